// A track is brought to the loudness that is asked for (EBU R 128) by one gain from its start to its end. Where that
// would push its peaks too high it stays quieter: a limiter would change the mix.

import Glibc

public struct Loudness: Sendable {
  /// They print both figures as they stand, ten times a second.
  static let filters =
    "ebur128=metadata=1:peak=true,ametadata=print:key=lavfi.r128.I:file=-:direct=1,"
    + "ametadata=print:key=lavfi.r128.true_peak:file=-:direct=1"
  /// dBTP. R 128 allows -1, and AAC overshoots.
  private static let ceiling = -2.0
  /// What is quieter still is no programme, but a room's noise.
  private static let maxGain = 20.0

  /// LUFS; the meter says -70 of silence.
  private var integrated = -70.0
  /// 1 is full scale.
  private var truePeak = 0.0

  public init() {}

  public mutating func take(line: String) {
    let parts = line.split(separator: "=")
    guard parts.count == 2, let value = Double(parts[1]), abs(value) < 1e6 else { return }
    if parts[0] == "lavfi.r128.I" { integrated = value }
    if parts[0] == "lavfi.r128.true_peak" { truePeak = value }
  }

  /// In decibels, to a tenth; and a remark where the target is not reached.
  public func gain(toLUFS target: Int, for track: AudioPlan) -> (decibels: Double, remark: Remark?) {
    guard integrated > -70, truePeak > 0 else { return (0, nil) }
    let wanted = Double(target) - integrated
    let gain = (min(wanted, Self.ceiling - 20 * log10(truePeak), Self.maxGain) * 10).rounded(.down) / 10
    let text =
      "audio \(track.source.origin) (\(track.format.rawValue)) is at \(Int((integrated + gain).rounded())) LUFS,"
      + " not \(target): "
      + (gain == Self.maxGain ? "the source is too quiet" : "more gain would exceed the peak limit")
    return (gain, wanted - gain > 1 ? Remark(.loudness, .pass, text) : nil)
  }
}
