// The Dolby Vision metadata of some frames. Uncompressed frames cannot hold it, so a tiny HEVC stream beside them does:
// each of its frames is a key frame, followed by its RPU.

public struct DolbyVisionFrames: Sendable {
  /// Written by `EncodePlan.framesCommand`.
  public static let file = "rpus.hevc"
  /// An hour at 24 frames a second.
  public static let maxBytes = 64 << 20
  private static let startCode: [UInt8] = [0, 0, 1]

  private struct Frame {
    /// Its other NAL units, with their start codes.
    let picture: [UInt8]
    let rpu: DolbyVisionRPU
  }

  private var frames: [Frame] = []

  /// - Parameters:
  ///   - stream: in the byte stream format of ITU-T H.265, Annex B.
  ///   - wanted: the frames to keep, counted from its start.
  /// - Throws: `badOutput` if one of them has no RPU.
  public init(_ stream: [UInt8], keeping wanted: Range<Int>) throws(MediaFailure) {
    var picture: [UInt8] = []
    var number = 0
    // A start code may have one more zero before it.
    for unit in stream.split(separator: Self.startCode) where unit != [0] {
      guard unit.first.map({ $0 >> 1 }) == DolbyVisionRPU.unitType else {
        picture += Self.startCode + unit
        continue
      }
      if wanted.contains(number) { frames.append(Frame(picture: picture, rpu: DolbyVisionRPU(unit: unit))) }
      picture = []
      number += 1
    }
    guard frames.count == wanted.count else {
      throw MediaFailure(.badOutput, "only \(frames.count) of \(wanted.count) frames have Dolby Vision metadata")
    }
  }

  /// The stream of some of the kept frames, for a rendition of another size than the source.
  public func stream(of shot: Range<Int>, from source: PixelSize, to rendition: PixelSize) -> [UInt8] {
    frames[shot].flatMap { $0.picture + Self.startCode + $0.rpu.unit(scaledFrom: source, to: rendition) }
  }
}
