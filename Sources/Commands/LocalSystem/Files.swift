// The few files and processes that the command line itself touches, over the C library: configuration, secrets, pid
// files and logs of the nodes it starts. Nodes go through World's Disk instead. All calls that touch unsafe memory
// stand here.

import Base
import Glibc

/// Why a file could not be read or written.
public struct FileFailure: Error, CustomStringConvertible {
  public var path: String
  var call: String
  public var number: Int32
  /// The limit that the file exceeds, if that is the cause.
  public var maxBytes: Int?

  public init(_ path: String, _ call: String, _ number: Int32 = errno) {
    self.path = path
    self.call = call
    self.number = number
  }

  public init(_ path: String, exceeds maxBytes: Int) {
    self.init(path, "read", EFBIG)
    self.maxBytes = maxBytes
  }

  /// The cause, without the path.
  public var reason: String {
    guard let maxBytes else { return Files.reason(number) }
    let limit = byteSizeText(Int64(maxBytes)).replacing(".0 ", with: " ")
    return "the file is larger than the limit of \(limit); check that it is the right file, or make it smaller"
  }

  public var description: String { maxBytes == nil ? "\(path): \(call): \(reason)" : "\(path): \(reason)" }
}

/// Changes when a file is written to or replaced.
public struct FileVersion: Equatable, Sendable, CustomStringConvertible {
  public let sizeBytes: Int64
  let modifiedSeconds: Int
  public let nanoseconds: Int

  public var description: String { "\(sizeBytes) \(modifiedSeconds) \(nanoseconds)" }
}

public enum Files {
  /// An errno in words.
  public static func reason(_ number: Int32) -> String {
    unsafe String(cString: strerror(number))
  }

  /// Bytes of a file.
  public static func size(_ path: String) throws(FileFailure) -> Int64 { try version(path).sizeBytes }

  /// A regular file's.
  public static func version(_ path: String) throws(FileFailure) -> FileVersion {
    var status = stat()
    guard unsafe stat(path, &status) == 0 else { throw FileFailure(path, "open") }
    guard status.st_mode & S_IFMT == S_IFREG else { throw FileFailure(path, "open", EISDIR) }
    return FileVersion(
      sizeBytes: Int64(status.st_size), modifiedSeconds: status.st_mtim.tv_sec, nanoseconds: status.st_mtim.tv_nsec)
  }

  /// `S_IFREG`, `S_IFLNK`, ...: of the name itself, not of what a link names. Nil where it cannot be looked at.
  public static func type(of path: String) -> mode_t? {
    var status = stat()
    return unsafe lstat(path, &status) == 0 ? status.st_mode & S_IFMT : nil
  }

  public static func exists(_ path: String) -> Bool { unsafe access(path, F_OK) == 0 }

  /// The limit for a file that has none of its own.
  public static let defaultMaxBytes = 16 << 20

  /// The whole file. A regular file over the limit is refused unread, a pipe when it reaches the limit.
  public static func read(_ path: String, maxBytes: Int = defaultMaxBytes) throws(FileFailure) -> [UInt8] {
    let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileFailure(path, "open") }
    defer { close(descriptor) }
    var status = stat()
    let size = unsafe fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFREG ? Int(status.st_size) : 0
    guard size <= maxBytes else { throw FileFailure(path, exceeds: maxBytes) }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(size)
    var piece = [UInt8](repeating: 0, count: 1 << 16)
    while true {
      let count = unsafe Glibc.read(descriptor, &piece, piece.count)
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw FileFailure(path, "read") }
      if count == 0 { return bytes }
      guard bytes.count + count <= maxBytes else { throw FileFailure(path, exceeds: maxBytes) }
      bytes += piece[..<count]
    }
  }

  /// The last bytes of a file that may be large.
  public static func tail(_ path: String, maxBytes: Int) throws(FileFailure) -> [UInt8] {
    try piece(path, at: nil, maxBytes: maxBytes)
  }

  /// - Parameter offset: nil: as near to the end as can be.
  public static func piece(_ path: String, at offset: Int?, maxBytes: Int) throws(FileFailure) -> [UInt8] {
    let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileFailure(path, "open") }
    defer { close(descriptor) }
    let start = offset ?? max(0, lseek(descriptor, 0, SEEK_END) - maxBytes)
    var bytes = [UInt8](repeating: 0, count: maxBytes)
    let count = unsafe pread(descriptor, &bytes, maxBytes, start)
    guard count >= 0 else { throw FileFailure(path, "read") }
    return Array(bytes[..<count])
  }

  /// A file that Marquee or the kernel wrote. For a user's file, use `decodedText`.
  public static func text(_ path: String) throws(FileFailure) -> String {
    String(decoding: try read(path), as: UTF8.self)
  }

  /// Whoever but its owner may read or write a file or folder, as bits of its mode; none where it is not there. What
  /// root owns a group may read, as it may with PostgreSQL: so keys are given to one service among several.
  public static func strangersRights(_ path: String) -> mode_t {
    var status = stat()
    guard unsafe stat(path, &status) == 0 else { return 0 }
    return status.st_mode & (status.st_uid == 0 ? 0o027 : 0o077)
  }

  /// - Throws: where others can read or change a file that holds a secret; what is not there is its reader's to miss.
  public static func checkSecret(_ path: String) throws(CommandFailure) {
    guard strangersRights(path) == 0 else {
      throw CommandFailure("other users can read or change the secret file \(path): chmod 600 \(path)")
    }
  }

  /// Replaces a file in one step: written beside it, then renamed.
  public static func write(_ text: String, to path: String, mode: mode_t = 0o644) throws(FileFailure) {
    guard [nil, S_IFREG, S_IFLNK, S_IFDIR].contains(type(of: path)) else { throw FileFailure(path, "replace", ENOTSUP) }
    let partial = path + ".partial"
    // What an earlier write left, or somebody else has put there, is not written to.
    unsafe unlink(partial)
    let descriptor = unsafe open(partial, O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, mode)
    guard descriptor >= 0 else { throw FileFailure(partial, "open") }
    let failure = writeAll(text, to: descriptor)
    close(descriptor)
    if let failure {
      remove(partial)
      throw FileFailure(partial, "write", failure)
    }
    guard unsafe rename(partial, path) == 0 else { throw FileFailure(path, "rename") }
  }

  /// Writes a command's output where the user asks for it, which may be a link, a pipe or a device.
  public static func writeOutput(_ text: String, to path: String) throws(FileFailure) {
    guard let type = type(of: path), type != S_IFREG else { return try write(text, to: path) }
    let descriptor = unsafe open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else { throw FileFailure(path, "open") }
    defer { close(descriptor) }
    if let failure = writeAll(text, to: descriptor) { throw FileFailure(path, "write", failure) }
  }

  /// - Returns: the error number of a failure.
  public static func writeAll(_ text: String, to descriptor: Int32) -> Int32? {
    let bytes = Array(text.utf8)
    var written = 0
    while written < bytes.count {
      let count = unsafe bytes.withUnsafeBytes { buffer in
        unsafe Glibc.write(descriptor, buffer.baseAddress.map { unsafe $0 + written }, buffer.count - written)
      }
      if count < 0, errno == EINTR { continue }
      guard count > 0 else { return errno }
      written += count
    }
    return nil
  }

  public static func remove(_ path: String) { unsafe unlink(path) }

  public static func isFolder(_ path: String) -> Bool {
    guard let folder = unsafe opendir(path) else { return false }
    unsafe closedir(folder)
    return true
  }

  /// Removes a folder with all that is in it.
  public static func removeFolder(_ path: String) {
    for name in names(in: path) {
      let inner = "\(path)/\(name)"
      if unsafe unlink(inner) != 0 { removeFolder(inner) }
    }
    unsafe rmdir(path)
  }

  /// Makes a folder and those above it.
  public static func makeFolders(_ path: String) throws(FileFailure) {
    var prefix = path.hasPrefix("/") ? "" : "."
    for part in path.split(separator: "/") where part != "." {
      prefix += "/" + part
      if unsafe mkdir(prefix, 0o755) != 0, errno != EEXIST { throw FileFailure(prefix, "mkdir") }
    }
  }

  /// Names in a folder, sorted; empty if it cannot be read.
  public static func names(in folder: String) -> [String] {
    guard let handle = unsafe opendir(folder) else { return [] }
    defer { unsafe closedir(handle) }
    var names: [String] = []
    while let entry = unsafe readdir(handle) {
      let name = unsafe withUnsafePointer(to: entry.pointee.d_name) { pointer in
        unsafe pointer.withMemoryRebound(to: CChar.self, capacity: 256) { unsafe String(cString: $0) }
      }
      if name != ".", name != ".." { names.append(name) }
    }
    return names.sorted()
  }

  /// A path from the root, by the folder this process was started in.
  public static func absolute(_ path: String) -> String {
    if path.hasPrefix("/") { return path }
    guard let here = link("/proc/self/cwd") else { return path }
    let rest = path.hasPrefix("./") ? String(path.dropFirst(2)) : path
    return rest.isEmpty || rest == "." ? here : here + "/" + rest
  }

  /// The absolute path without symbolic links; nil, with `errno` set, if there is none.
  public static func resolved(_ path: String) -> String? {
    guard let real = unsafe realpath(path, nil) else { return nil }
    defer { unsafe free(real) }
    return unsafe String(cString: real)
  }

  public static func folder(of path: String) -> String {
    guard let slash = path.lastIndex(of: "/") else { return "." }
    return slash == path.startIndex ? "/" : String(path[..<slash])
  }

  /// What a symbolic link names.
  public static func link(_ path: String) -> String? {
    var buffer = [UInt8](repeating: 0, count: 4096)
    let count = unsafe buffer.withUnsafeMutableBytes { bytes in
      guard let start = unsafe bytes.bindMemory(to: CChar.self).baseAddress else { return -1 }
      return unsafe readlink(path, start, bytes.count)
    }
    return count > 0 ? String(decoding: buffer[..<count], as: UTF8.self) : nil
  }

  /// Bytes from the kernel, for secrets.
  public static func randomBytes(_ count: Int) throws(FileFailure) -> [UInt8] {
    let path = "/dev/urandom"
    let descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileFailure(path, "open") }
    defer { close(descriptor) }
    var bytes = [UInt8](repeating: 0, count: count)
    guard unsafe Glibc.read(descriptor, &bytes, count) == count else { throw FileFailure(path, "read") }
    return bytes
  }
}

/// A file or folder that one process at a time has; whoever ends lets go of it.
public struct FileLock {
  private let descriptor: Int32

  /// Waits until others have let go.
  public init(_ path: String) throws(FileFailure) {
    descriptor = unsafe open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileFailure(path, "open") }
    guard flock(descriptor, LOCK_EX) == 0 else { throw FileFailure(path, "flock") }
  }

  /// Nil where another process has it.
  public init?(free path: String) throws(FileFailure) {
    descriptor = unsafe open(path, O_RDONLY | O_CREAT | O_CLOEXEC, 0o644)
    guard descriptor >= 0 else { throw FileFailure(path, "open") }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
      close(descriptor)
      return nil
    }
  }

  /// The same for a folder that exists.
  public init?(freeFolder path: String) throws(FileFailure) {
    descriptor = unsafe open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileFailure(path, "open") }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
      let failure = FileFailure(path, "flock")
      close(descriptor)
      guard failure.number == EWOULDBLOCK else { throw failure }
      return nil
    }
  }

  public func release() { close(descriptor) }
}
