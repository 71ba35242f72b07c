// The SHA-256 of an upload, computed as its bytes arrive, so that completing it need not read a whole master again.

import Base
import Crypto
import World

/// Hashes the start of one file. It is kept in memory only; after a restart it catches up from the disk. Loop-bound.
final class UploadHash {
  private static let blockBytes = 1 << 20

  private(set) var hashedBytes: Int64 = 0
  private var hash = SHA256()

  /// Ignores a piece that does not continue what has been hashed.
  /// - Parameter piece: is on the disk at this offset.
  func take(_ piece: [UInt8], at offset: Int64) {
    guard offset == hashedBytes else { return }
    hash.update(piece)
    hashedBytes += Int64(piece.count)
  }

  /// Reads and hashes what the file has beyond `hashedBytes`, or about `maxBytes` of that.
  func catchUp(with file: any DiskFile, maxBytes: Int64 = .max) async throws(DiskFailure) {
    let start = hashedBytes
    while hashedBytes < file.sizeBytes, hashedBytes - start < maxBytes {
      let offset = hashedBytes
      let block = try await file.read(at: offset, count: Int(min(Int64(Self.blockBytes), file.sizeBytes - offset)))
      guard !block.isEmpty else { throw .tooShort(file.path) }
      take(block, at: offset)
    }
  }

  /// The size and digest of what has been hashed. More can be hashed afterwards.
  var result: ReceivedFile { ReceivedFile(sizeBytes: hashedBytes, sha256: Hex.encode(hash.digestSoFar)) }
}
