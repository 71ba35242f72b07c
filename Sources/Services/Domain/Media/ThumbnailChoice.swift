// Picks the frame that each thumbnail shows. A shot's first frame shows exactly where a seek lands, but it may be part
// of a fade, a dissolve or a flash. Such frames have fewer tones than the rest of their shot, so frames are compared by
// the entropy of their luma histogram: it is 0 for a blank frame, and falls by one bit when the contrast is halved.

import World

public struct ThumbnailChoice: Sendable {
  private static let key = "lavfi.entropy.entropy.normal.Y"
  /// The first frame is kept if it has this share of the highest entropy. Another frame needs the second share.
  private static let shareToKeep: Float = 0.94
  private static let shareToReplace: Float = 0.97

  private let trickPlay: TrickPlay
  /// By frame, in bits.
  private var entropies: [Float] = []

  public init(_ trickPlay: TrickPlay) { self.trickPlay = trickPlay }

  /// The run whose lines `take` reads.
  /// - Parameter input: the encoder's file of `TrickPlay.rung`; absolute.
  public func command(_ tools: MediaTools, input: String) -> ProcessCommand {
    let filters = "scale=64:36:flags=area,format=gray,entropy,metadata=print:key=\(Self.key):file=-"
    let output = ["-vf", filters, "-fps_mode", "passthrough", "-f", "null", "-"]
    return trickPlay.command(tools, input: input, output: output, directory: nil)
  }

  public mutating func take(line: String) {
    guard line.hasPrefix(Self.key), entropies.count < (trickPlay.spans.last?.upperBound ?? 0) else { return }
    let value = Float(line.dropFirst(Self.key.count + 1)) ?? 0
    entropies.append(value.isFinite ? value : 0)
  }

  /// The same thumbnails, each with its representative frame.
  public var chosen: TrickPlay {
    var chosen = trickPlay
    chosen.frames = trickPlay.spans.map(frame)
    return chosen
  }

  private func frame(for span: Range<Int>) -> Int {
    let measured = span.clamped(to: entropies.indices)
    guard let highest = entropies[measured].max(), entropies[span.lowerBound] < Self.shareToKeep * highest else {
      return span.lowerBound
    }
    let middle = span.lowerBound + span.count / 2
    let good = measured.filter { entropies[$0] >= Self.shareToReplace * highest }
    return good.min { abs($0 - middle) < abs($1 - middle) } ?? middle
  }
}
