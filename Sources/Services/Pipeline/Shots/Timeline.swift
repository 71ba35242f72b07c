// The numbers of all frames, and the transitions that are read from them. Fades are surest and come first, then cuts
// outside them, then dissolves that touch neither.

struct Timeline: Sendable {
  struct Dissolve {
    var frames: ClosedRange<Int>
    /// How badly it fits; of two that overlap, the better stays.
    var doubt: Float

    func moved(by offset: Int) -> Dissolve {
      Dissolve(frames: frames.lowerBound + offset...frames.upperBound + offset, doubt: doubt)
    }
  }

  /// Below it a frame shows nothing.
  static let blankContrast: Float = 3
  /// A cut differs from the frame before by more than this.
  static let cutDifference: Float = 4
  /// Up to this unlikeness, a frame can only be a jump cut.
  static let cutUnlikeness: Float = 0.2

  var measures: [Measures] = []
  /// All that might be one; many overlap.
  var dissolves: [Dissolve] = []
  let framesPerSecond: Double

  init(framesPerSecond: Double) { self.framesPerSecond = framesPerSecond > 0 ? min(framesPerSecond, 240) : 24 }

  /// At least one.
  func frames(seconds: Double) -> Int { max(1, Int((seconds * framesPerSecond).rounded())) }

  /// In order, each at a frame of its own within `1..<measures.count`.
  func transitions() -> [Transition] {
    var found: [Transition] = []
    var isTaken = [Bool](repeating: false, count: measures.count)
    func claim(_ frames: ClosedRange<Int>) { for frame in frames { isTaken[frame] = true } }
    for blank in blanks() {
      let out = ramp(from: blank, step: -1)
      let back = ramp(from: blank, step: 1)
      // A side without a ramp is left to be a cut; a film's first and last fade divide nothing.
      if let out { claim(out + 1...blank.upperBound) }
      if let back { claim(blank.lowerBound + 1...back) }
      guard out != nil, back != nil else { continue }
      found.append(Transition(frame: (blank.lowerBound + blank.upperBound + 1) / 2, kind: .fade))
    }
    var lastCut: Int?
    for frame in measures.indices.dropFirst() where !isTaken[frame] && isCut(frame) {
      isTaken[frame] = true
      // A white or blended frame between two shots differs from both.
      if let lastCut, frame - lastCut < frames(seconds: 0.15) { continue }
      found.append(Transition(frame: frame, kind: .cut))
      lastCut = frame
    }
    for span in dissolves.sorted(by: { $0.doubt < $1.doubt }).map(\.frames) {
      guard !span.dropFirst().contains(where: { isTaken[$0] || isChangeOfLight($0) }) else { continue }
      // A long one is found in parts too: its surroundings are taken with it.
      claim(max(0, span.lowerBound - span.count / 4)...min(measures.count - 1, span.upperBound + span.count / 4))
      found.append(Transition(frame: (span.lowerBound + span.upperBound) / 2, kind: .dissolve))
    }
    return found.sorted { $0.frame < $1.frame }
  }

  /// A cut stands out from the changes around it: in what movement does not explain, or, for a jump cut, in a plain
  /// difference that has no like nearby. Shakes and pans last for several frames, and so hide themselves.
  private func isCut(_ frame: Int) -> Bool {
    let own = measures[frame]
    guard !own.isFlash, own.difference > Self.cutDifference else { return false }
    // Three at least: drawn films hold a picture for as many frames.
    let reach = max(3, frames(seconds: 0.16))
    let around = (max(1, frame - reach)...min(measures.count - 1, frame + reach))
      .filter { $0 != frame && !isChangeOfLight($0) }.map { measures[$0] }
    // The search fits some frames of a pan less well, so only a clear change is compared with what it leaves.
    let changes = around.map { own.unexplained > 0.36 ? $0.unexplained : $0.unlikeness }
    // The second largest, for the largest may be another cut.
    let usual = changes.sorted(by: >).dropFirst().first ?? 0
    if own.unexplained > Self.cutUnlikeness, own.unexplained > 1.5 * usual + 0.08 { return true }
    return own.unlikeness > 0.06 && own.difference > 2.5 * (around.map(\.difference).max() ?? 0) + 2
  }

  /// A shaking camera can pass for a flash, but changes the picture far more than its brightness.
  private func isChangeOfLight(_ frame: Int) -> Bool {
    let own = measures[frame]
    return own.isFlash && abs(own.brightness - measures[frame - 1].brightness) > 0.5 * own.difference
  }

  /// Runs of black or white frames that are no flash. A quick fade has no frame that is quite blank, so one counts
  /// whose contrast is small beside that of the moments before and after.
  private func blanks() -> [ClosedRange<Int>] {
    var runs: [ClosedRange<Int>] = []
    let reach = frames(seconds: 0.3)
    for (frame, own) in measures.enumerated() where !own.isFlash && !(45...200).contains(own.brightness) {
      let sides = [max(0, frame - reach), min(measures.count - 1, frame + reach)].map { measures[$0].contrast }
      guard own.contrast < max(Self.blankContrast, 0.25 * (sides.min() ?? 0)) else { continue }
      if let last = runs.last, frame - last.upperBound <= reach {
        runs[runs.count - 1] = last.lowerBound...frame
      } else {
        runs.append(frame...frame)
      }
    }
    return runs
  }

  /// The frame at which the picture is back, going from a blank; nil where it is back at once, or never.
  private func ramp(from blank: ClosedRange<Int>, step: Int) -> Int? {
    let edge = step < 0 ? blank.lowerBound : blank.upperBound
    let way = (1...max(2, frames(seconds: 1))).map { edge + step * $0 }.filter(measures.indices.contains)
    func light(_ frame: Int) -> Float {
      abs(measures[frame].brightness - measures[edge].brightness) + measures[frame].contrast - measures[edge].contrast
    }
    let full = way.map(light).max() ?? 0
    guard full > 0, let next = way.first, light(next) < 0.6 * full else { return nil }
    // A cut soon after the fade is not a part of it.
    let end = way.dropFirst().first { light($0) > 0.8 * full || light($0) <= light($0 - step) }
    guard let end, light(end) - light(end - step) < 0.6 * full else { return nil }
    return isFaded(blank, from: end) ? end : nil
  }

  /// A fade goes at least two thirds of the way to black or white. A pan across the sky or a dark wall does not.
  private func isFaded(_ blank: ClosedRange<Int>, from lit: Int) -> Bool {
    measures[blank].contains { own in
      let remaining = min(own.brightness - 16, 235 - own.brightness)
      return remaining <= 0.5 * abs(measures[lit].brightness - own.brightness)
    }
  }
}
