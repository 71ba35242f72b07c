// The small copies of frames that a decoding run writes. Shots are found in them, and their digests show whether a
// later run has decoded the same frames.

import Media
import Shots
import World

struct Thumbnails: Sendable {
  /// How many are read at once.
  private static let pieceFrames = 256

  var detector: ShotDetector?
  /// By frame.
  private(set) var digests: [UInt64] = []

  init(detector: ShotDetector? = nil) { self.detector = detector }

  /// - Parameter bytes: of whole thumbnails.
  private mutating func take(_ bytes: [UInt8]) {
    detector?.take(bytes)
    for start in stride(from: 0, to: bytes.count, by: ShotDetector.frameBytes) {
      digests.append(Self.digest(bytes[start...].prefix(ShotDetector.frameBytes)))
    }
  }

  /// FNV-1a: it is to notice an accident, not an enemy.
  static func digest(_ values: ArraySlice<some BinaryInteger>) -> UInt64 {
    values.reduce(0xCBF2_9CE4_8422_2325) { ($0 ^ UInt64(truncatingIfNeeded: $1)) &* 0x100_0000_01B3 }
  }

  /// These, and the ones that a tool has just written. Its file is removed.
  /// - Parameter overlap: so many at the start must equal the last known ones, and are not added.
  func addingWritten(in attempt: Attempt, repeating overlap: Int = 0) async throws -> Thumbnails {
    let path = "\(attempt.directory)/\(EncodePlan.thumbnailsFile)"
    let file = try await attempt.world.disk.open(path, .read)
    defer { file.close() }
    let overlapBytes = overlap * ShotDetector.frameBytes
    if overlap > 0 {
      var repeated = Thumbnails()
      repeated.take(try await file.read(at: 0, count: overlapBytes))
      guard repeated.digests == digests.suffix(overlap) else { throw MediaFailure.wrongFrames }
    }
    let count = Self.pieceFrames * ShotDetector.frameBytes
    var seen = self
    for offset in stride(from: Int64(overlapBytes), to: file.sizeBytes, by: count) {
      let bytes = try await file.read(at: offset, count: count)
      seen = try await attempt.beside { [seen] in
        var more = seen
        more.take(bytes)
        return more
      }
      try attempt.goOn()
    }
    try await attempt.world.disk.remove(path)
    return seen
  }
}

extension MediaFailure {
  static let wrongFrames = MediaFailure(.badOutput, "seeking returned the wrong frames")
}
