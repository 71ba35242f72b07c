// Media files in a target. A file is a list of chunks, which is written after them and pruned before them.

import Base
import Codec
import World

extension BackupTarget {
  private static let fileChunkBytes = 8 << 20

  static func key(ofFile name: String) -> String {
    "media/\(Hex.encode([UInt8(truncatingIfNeeded: XXH3.hash(Array(name.utf8)))]))/\(name)"
  }

  public func has(file name: String) async throws -> Bool { try await store.has(Self.key(ofFile: name)) }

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

  public func get(file name: String, _ take: ([UInt8]) async throws -> Void) async throws {
    for chunk in try await chunks(ofFile: name) { try await take(try await get(Self.key(ofChunk: chunk))) }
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
