// A file's name is its SHA-256, which takes all of it to check. Players ask for small ranges: so each block has a
// cheap checksum besides, made in the same pass.

import Base
import Codec
import Crypto
import World

public struct Fingerprint: Sendable {
  static let blockBytes = 256 << 10

  /// 64 hexadecimal digits.
  public let sha256: String
  /// XXH3 of each block.
  let sums: [UInt64]

  /// Reads the whole file.
  /// - Parameter pause: behind each block.
  public init(of file: any DiskFile, _ world: World, pause: Duration = .zero) async throws {
    var hash = SHA256()
    var sums: [UInt64] = []
    for offset in stride(from: 0, to: file.sizeBytes, by: Self.blockBytes) {
      let block = try await file.read(at: offset, count: Self.blockBytes)
      hash.update(block)
      sums.append(XXH3.hash(block))
      if pause > .zero { try await world.spawner.sleep(pause) }
    }
    (sha256, self.sums) = (Hex.encode(hash.finish()), sums)
  }

  var encodedSums: [UInt8] {
    var writer = ByteWriter()
    for sum in sums { writer.uint64(sum) }
    return writer.take()
  }
}

/// An open file with its blocks' checksums. Loop-bound.
struct CheckedFile {
  let file: any DiskFile
  /// When it was opened.
  let status: DiskStatus
  private let sums: [UInt64]

  /// Nil unless there is a sum for each block.
  /// - Parameter sums: `Fingerprint.encodedSums`.
  init?(_ file: any DiskFile, _ status: DiskStatus, sums: [UInt8]) {
    let blocks = (Int(file.sizeBytes) + Fingerprint.blockBytes - 1) / Fingerprint.blockBytes
    guard blocks > 0, sums.count == 8 * blocks else { return nil }
    (self.file, self.status) = (file, status)
    self.sums = sums.withReader { reader in
      var all: [UInt64] = []
      while let sum = try? reader.uint64() { all.append(sum) }
      return all
    }
  }

  /// Reads the blocks, which leaves them in the page cache for who sends them.
  /// - Parameter ranges: within the file.
  func isSound(in ranges: [Range<Int64>]) async throws(DiskFailure) -> Bool {
    let size = Fingerprint.blockBytes
    let blocks = ranges.filter { !$0.isEmpty }.flatMap { Int($0.lowerBound) / size...Int($0.upperBound - 1) / size }
    for block in Set(blocks).sorted() {
      guard XXH3.hash(try await file.read(at: Int64(block * size), count: size)) == sums[block] else { return false }
    }
    return true
  }
}
