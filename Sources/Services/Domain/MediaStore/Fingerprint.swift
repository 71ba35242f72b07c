// A file's name is its SHA-256, which takes all of it to check. Players ask for small ranges: so each block has a
// cheap checksum besides, made in the same pass.

import Base
import Codec
import Crypto
import World

public struct Fingerprint: Sendable {
  private static let blockBytes = BlockChecksums.blockBytes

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
  let checksums: BlockChecksums

  /// Nil unless there is a sum for each block.
  /// - Parameter sums: `Fingerprint.encodedSums`.
  init?(_ file: any DiskFile, _ status: DiskStatus, sums: [UInt8]) {
    guard let checksums = BlockChecksums(sizeBytes: file.sizeBytes, sums: sums) else { return nil }
    self.file = file
    self.status = status
    self.checksums = checksums
  }

  /// Reads the blocks, which leaves them in the page cache for who sends them.
  /// - Parameter ranges: within the file.
  func isSound(in ranges: [Range<Int64>]) async throws(DiskFailure) -> Bool {
    let size = BlockChecksums.blockBytes
    let blocks = ranges.filter { !$0.isEmpty }.flatMap { Int($0.lowerBound) / size...Int($0.upperBound - 1) / size }
    for block in Set(blocks).sorted() {
      let offset = Int64(block * size)
      guard checksums.matches(try await file.read(at: offset, count: size), at: offset) else { return false }
    }
    return true
  }
}
