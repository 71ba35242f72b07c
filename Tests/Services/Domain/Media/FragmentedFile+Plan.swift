import TestWorld

@testable import Media

extension FragmentedFile {
  /// A shot as a plan wants it.
  static func video(_ plan: EncodePlan, _ rung: Rung, frames: Int) -> [UInt8] {
    header(timescale: Int(plan.timescale), entry: avc1(rung.size.width, rung.size.height))
      + pictureFragment((0..<frames).map { $0 == 0 ? 900 : 100 + $0 % 7 }, duration: Int(plan.frameTicks), at: 0)
  }

  static func scan(_ file: [UInt8]) throws(MediaFailure) -> TrackFile {
    var scan = TrackScan(sizeBytes: Int64(file.count))
    while let wanted = scan.wanted {
      try scan.take(Array(file[Int(wanted.offset)..<Int(wanted.end)]))
    }
    return try scan.finish()
  }

  /// The published file.
  static func carryOut(_ track: PackedTrack, _ sources: [[UInt8]]) -> [UInt8] {
    track.pieces.flatMap { piece -> [UInt8] in
      switch piece {
      case .bytes(let bytes): bytes
      case .source(let range, let file): Array(sources[file][Int(range.offset)..<Int(range.end)])
      }
    }
  }
}
