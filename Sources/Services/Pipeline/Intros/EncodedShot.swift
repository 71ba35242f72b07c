// An encode divides a long shot into equal parts. Their boundaries are no cuts, and a marker must not snap to them.

public struct EncodedShot: Sendable {
  let frames: Range<Int>
  /// Whether it is a later part of a long shot. Nil if the encode's report does not say.
  let continues: Bool?

  public init(frames: Range<Int>, continues: Bool?) {
    self.frames = frames
    self.continues = continues
  }

  /// The frames at which the video cuts, including its start and its end.
  public static func cuts(of shots: [EncodedShot]) -> [Int] {
    guard let first = shots.first, let last = shots.last else { return [] }
    let inner = zip(shots, shots.dropFirst()).filter { !$1.mayContinue($0) }.map { $1.frames.lowerBound }
    return [first.frames.lowerBound] + inner + [last.frames.upperBound]
  }

  /// In doubt, a cut is left out. A marker then ends at another one, inside the shared audio.
  private func mayContinue(_ previous: EncodedShot) -> Bool {
    continues ?? (abs(frames.count - previous.frames.count) <= 1)
  }
}
