// The bitrate that an encode saves against the fixed ladder at equal quality. The fixed ladder is not encoded: the
// quality of its renditions is read from the shots' curves, so the saving is an estimate.

import Glibc
import Media

struct Saving {
  /// The quality at which the two are compared.
  var vmaf: Double
  var kbps: Double
  var fixedKbps: Double

  /// `40% less`, in steps of five: the curves are no more exact than that. Nil where that is 0%.
  var amount: String? {
    let share = 1 - kbps / fixedKbps
    let percent = (abs(share) * 20).rounded() * 5
    guard percent > 0 else { return nil }
    return share < 0 ? "\(whole(percent))% more" : "\(whole(min(percent, 95)))% less"
  }
}

extension Report {
  private typealias Spot = (kbps: Double, vmaf: Double)

  /// At the top rendition's VMAF, or at the nearest that the fixed ladder has. Nil where nothing was measured, or where
  /// the top rendition's curve does not reach that far.
  var saving: Saving? {
    let top = rungs[0]
    let fixed: [Spot] = rungs.compactMap { rung in
      guard rung.isComparable(to: top), rung.rendition.twinOf == nil else { return nil }
      return mean(rung, \.atFixedRate).map { (Double(rung.rendition.rung.fixedKbps), $0) }
    }
    let scores = fixed.map(\.vmaf)
    guard let measured = mean(top, \.scores.mean), let lowest = scores.min(), let highest = scores.max() else {
      return nil
    }
    let vmaf = min(max(measured, lowest), highest)
    let own = vmaf == measured ? kbps(top) : Self.kbps(reaching: vmaf, on: top.curve)
    guard let own, let fixedKbps = Self.kbps(reaching: vmaf, on: fixed) else { return nil }
    return Saving(vmaf: vmaf, kbps: own, fixedKbps: fixedKbps)
  }

  /// The lowest bitrate that has this VMAF; nil outside the points. Between two of them, the logarithm of the bitrate
  /// is taken to be linear in that of the distance from a perfect score, as in `Tools/bench --encoding`.
  private static func kbps(reaching vmaf: Double, on points: [Spot]) -> Double? {
    let sorted = points.sorted { $0.kbps < $1.kbps }
    guard let index = sorted.firstIndex(where: { $0.vmaf >= vmaf }) else { return nil }
    let above = sorted[index]
    guard index > 0 else { return above.vmaf == vmaf ? above.kbps : nil }
    let below = sorted[index - 1]
    let share = log((101 - vmaf) / (101 - below.vmaf)) / log((101 - above.vmaf) / (101 - below.vmaf))
    return below.kbps * pow(above.kbps / below.kbps, share)
  }
}
