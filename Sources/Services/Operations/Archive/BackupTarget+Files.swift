// Media files in a target. A file is a list of chunks, which is written after them and pruned before them.

import Base
import Codec
import World

extension BackupTarget {
  private static let fileChunkBytes = 8 << 20

  static func key(ofFile name: String) -> String {
    "media/\(Hex.encode([UInt8(truncatingIfNeeded: XXH3.hash(Array(name.utf8)))]))/\(name)"
  }

  /// Lifecycle rules skip small objects such as a list of chunks, so the first chunk is looked at too.
  public func hasReadable(file name: String) async throws -> Bool {
    guard let chunks = try await unlessDamaged({ try await chunks(ofFile: name) }) else { return false }
    guard let first = chunks.first else { return true }
    return try await store.has(Self.key(ofChunk: first))
  }

  /// The caller must hold a lock.
  /// - Parameter didRead: is told each chunk's size, and may slow the upload down.
  public func put(file name: String, from file: any DiskFile, didRead: (Int) async throws -> Void) async throws {
    var chunks: [String] = []
    for offset in stride(from: 0, to: file.sizeBytes, by: Self.fileChunkBytes) {
      let bytes = try await file.read(at: offset, count: Self.fileChunkBytes)
      chunks.append(try await putChunk(bytes))
      try await didRead(bytes.count)
    }
    try await put(Self.key(ofFile: name), names: chunks)
  }

  /// - Returns: false if the target lacks the file.
  public func get(file name: String, _ take: ([UInt8]) async throws -> Void) async throws -> Bool {
    guard let chunks = try await findChunks(ofFile: name) else { return false }
    do {
      try await getEach(chunks.map(Self.key(ofChunk:))) { try await take($1.get()) }
    } catch let failure as BackupFailure where failure.isDamage {
      throw BackupFailure(
        "\(failure): put it back, or delete \(address)/\(Self.key(ofFile: name)) to go on without that media file",
        isDamage: true)
    }
    return true
  }

  /// Nil if the target lacks the file.
  func findChunks(ofFile name: String) async throws -> [String]? {
    let key = Self.key(ofFile: name)
    guard let bytes = try await find(key) else { return nil }
    return try decoding(bytes, of: key) { (reader: inout ByteReader) throws(DecodeError) in try reader.names() }
  }

  /// Those that the base backup lists, and those that were copied later.
  func files(of base: BaseName, _ manifest: Manifest) async throws -> Set<String> {
    var files = Set(manifest.files)
    for key in try await publications(around: base).later { files.formUnion(try await names(in: key)) }
    return files
  }

  func chunks(ofFile name: String) async throws -> [String] { try await names(in: Self.key(ofFile: name)) }

  /// Keeps files that no base backup lists yet from being pruned.
  public func record(published files: [String], nowSeconds: Int64) async throws {
    try await put("published/\(nowSeconds.padded)-\(Hex.encode(world.entropy.bytes(4)))", names: files)
  }

  /// The keys of those records that were made after a base backup began, and of the earlier ones.
  func publications(around base: BaseName) async throws -> (later: [String], earlier: [String]) {
    let keys = try await store.list("published").filter { Int64(seconds: $0.prefix(10)) != nil }.map {
      "published/\($0)"
    }
    let first = "published/\(base.beganSeconds.padded)"
    return (keys.filter { $0 >= first }, keys.filter { $0 < first })
  }

  func names(in key: String) async throws -> [String] {
    try await get(key) { (reader: inout ByteReader) throws(DecodeError) in try reader.names() }
  }

  private func put(_ key: String, names: [String]) async throws {
    var writer = ByteWriter()
    writer.names(names)
    try await put(key, writer.take())
  }
}
