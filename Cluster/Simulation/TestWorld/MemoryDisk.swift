// Files in memory, with a capacity that can run out, and power that can fail.

import World

/// A disk of files by path. Everything but the bytes is what it needs to be for a service to run.
public final class MemoryDisk: Disk {
  public final class Contents {
    public var bytes: [UInt8] = [] { didSet { changes += 1 } }
    public var isInMemory = true
    fileprivate var changes: Int64 = 0
    /// How many of them the last sync found.
    fileprivate var syncedBytes = 0
    /// Whether its directory was synced with its name, as renaming does.
    fileprivate var isNamed = false
    fileprivate var modifiedMicroseconds: Int64 = 0
    public init() {}

    /// Flips a bit as a bad disk does: without a write, and so only once the file has left the page cache.
    public func rot(at offset: Int) {
      bytes[offset] ^= 1
      changes -= 1
      isInMemory = false
    }
  }

  public let root = "/memory"
  /// By path below the root.
  public var files: [String: Contents] = [:]
  public var freeBytes: Int64 = 1 << 40
  /// Writes fail once so many bytes were written.
  public var fullAfterBytes = Int.max
  /// Calls of `open`.
  public var opened = 0
  /// Runs a completion, never within the call that asked for it.
  public var later: (@escaping () -> Void) -> Void
  /// What files note when they are made or written, since the Unix epoch.
  public var wallMicroseconds: () -> Int64 = { 0 }

  public init(later: @escaping (@escaping () -> Void) -> Void) { self.later = later }

  /// What an absolute path below the root is called here.
  public func relativePath(_ absolute: String) -> String { String(absolute.dropFirst(root.count + 1)) }

  /// What was never synced is gone.
  public func losePower() {
    for (path, contents) in files {
      contents.bytes = Array(contents.bytes.prefix(contents.syncedBytes))
      if !contents.isNamed { files[path] = nil }
    }
  }

  private func answer<Value>(
    _ completion: @escaping DiskCompletion<Value>, _ path: String, _ body: @escaping () -> Result<Value, DiskFailure>
  ) {
    later {
      do throws(DiskFailure) {
        if !path.isEmpty { _ = try DiskPath.checked(path) }
        completion(body())
      } catch { completion(.failure(error)) }
    }
  }

  public func makeDirectories(_ path: String, completion: @escaping DiskCompletion<Void>) {
    answer(completion, path) { .success(()) }
  }

  public func open(_ path: String, _ mode: DiskOpenMode, completion: @escaping DiskCompletion<any DiskFile>) {
    answer(completion, path) {
      self.opened += 1
      switch mode {
      case .read: if self.files[path] == nil { return .failure(.notFound(path)) }
      case .create: if self.files[path] != nil { return .failure(.exists(path)) }
      case .write: break
      }
      let contents = self.files[path] ?? self.put(path, [])
      return .success(MemoryFile(path: path, contents: contents, disk: self))
    }
  }

  public func rename(_ source: String, to target: String, completion: @escaping DiskCompletion<Void>) {
    answer(completion, source) {
      guard let contents = self.files.removeValue(forKey: source) else { return .failure(.notFound(source)) }
      contents.isNamed = true
      self.files[target] = contents
      return .success(())
    }
  }

  public func status(_ path: String, completion: @escaping DiskCompletion<DiskStatus?>) {
    answer(completion, path) {
      .success(
        self.files[path].map {
          DiskStatus(
            sizeBytes: Int64($0.bytes.count), isDirectory: false, modifiedMicroseconds: $0.modifiedMicroseconds)
        })
    }
  }

  public func list(_ path: String, completion: @escaping DiskCompletion<[String]>) {
    answer(completion, path) {
      let below = self.files.keys.filter { $0.hasPrefix(path + "/") }.map { $0.dropFirst(path.count + 1) }
      return .success(Set(below.map { String($0.prefix { $0 != "/" }) }).sorted())
    }
  }

  public func remove(_ path: String, completion: @escaping DiskCompletion<Void>) {
    answer(completion, path) {
      self.files = self.files.filter { $0.key != path && !$0.key.hasPrefix(path + "/") }
      return .success(())
    }
  }

  public func replace(_ path: String, with bytes: [UInt8], completion: @escaping DiskCompletion<Void>) {
    answer(completion, path) {
      self.put(path, bytes, isSynced: true).isNamed = true
      return .success(())
    }
  }

  public func space(completion: @escaping DiskCompletion<DiskSpace>) {
    answer(completion, "") { .success(DiskSpace(freeBytes: self.freeBytes, totalBytes: 1 << 40)) }
  }

  /// Writes a whole file at once. Its name is not synced.
  @discardableResult
  public func put(_ path: String, _ bytes: [UInt8], isSynced: Bool = false) -> Contents {
    let contents = Contents()
    (contents.bytes, contents.syncedBytes) = (bytes, isSynced ? bytes.count : 0)
    contents.modifiedMicroseconds = wallMicroseconds()
    files[path] = contents
    return contents
  }

  public func put(_ path: String, _ text: String) { put(path, [UInt8](text.utf8)) }

  /// A file's bytes as UTF-8; nil when there is none.
  public func text(_ path: String) -> String? { files[path].map { String(decoding: $0.bytes, as: UTF8.self) } }
}

/// A file of a `MemoryDisk`, opened.
public final class MemoryFile: DiskFile {
  public let path: String
  public let contents: MemoryDisk.Contents
  private let disk: MemoryDisk

  init(path: String, contents: MemoryDisk.Contents, disk: MemoryDisk) {
    self.path = path
    self.contents = contents
    self.disk = disk
  }

  public var sizeBytes: Int64 { Int64(contents.bytes.count) }
  public var changeStamp: Int64? { contents.changes }
  public var isInMemory: Bool { contents.isInMemory }

  public func read(at offset: Int64, count: Int, completion: @escaping DiskCompletion<[UInt8]>) {
    let bytes = Array(contents.bytes.dropFirst(Int(offset)).prefix(count))
    disk.later { completion(.success(bytes)) }
  }

  public func write(_ bytes: [UInt8], at offset: Int64, completion: @escaping DiskCompletion<Void>) {
    disk.later {
      guard self.contents.bytes.count + bytes.count <= self.disk.fullAfterBytes else {
        completion(.failure(.full(self.path)))
        return
      }
      self.contents.bytes.replaceSubrange(Int(offset)..., with: bytes)
      self.contents.modifiedMicroseconds = self.disk.wallMicroseconds()
      completion(.success(()))
    }
  }

  public func sync(completion: @escaping DiskCompletion<Void>) {
    disk.later { [contents] in
      contents.syncedBytes = contents.bytes.count
      completion(.success(()))
    }
  }

  public func close() {}
}
