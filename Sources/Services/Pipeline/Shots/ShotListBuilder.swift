// Reads the transitions from a film's evidence block by block, so that memory does not grow with the film's measures.
// Blocks start at fixed frames, so the result does not depend on the parts in which the evidence arrives.

public struct ShotListBuilder: Sendable {
  static let blockFrames = 8192
  /// A block is read with so many frames on either side. It exceeds any part's overlap.
  private static let marginFrames = 2048

  private let framesPerSecond: Double
  /// From `firstFrame` to the last known frame.
  private var window = ShotEvidence()
  private var firstFrame = 0
  private var transitions: [Transition] = []
  /// By frame, for the blocks that were read.
  private var complexities: [ShotList.Complexity] = []

  public init(framesPerSecond: Double, expectedFrames: Int = 0) {
    self.framesPerSecond = framesPerSecond
    complexities.reserveCapacity(expectedFrames)
  }

  private var frameCount: Int { firstFrame + window.measures.count }

  /// Adds the next part.
  /// - Parameter overlap: how many of the known frames the part repeats at its start.
  public mutating func append(_ next: ShotEvidence, overlap: Int) {
    window.append(next, overlap: overlap)
    // The next part may still change the last frames, so they wait for it.
    while frameCount >= complexities.count + Self.blockFrames + 2 * Self.marginFrames { readBlock() }
  }

  public consuming func finish() -> ShotList {
    while complexities.count < frameCount { readBlock() }
    return ShotList(transitions: transitions, complexities: complexities)
  }

  private mutating func readBlock() {
    let start = complexities.count - firstFrame
    let block = start..<min(start + Self.blockFrames, window.measures.count)
    var timeline = Timeline(framesPerSecond: framesPerSecond)
    timeline.measures = Array(window.measures.prefix(block.upperBound + Self.marginFrames))
    timeline.dissolves = window.dissolves.filter { $0.frames.upperBound < timeline.measures.count }
    for found in timeline.transitions() where block.contains(found.frame) {
      transitions.append(Transition(frame: firstFrame + found.frame, kind: found.kind))
    }
    complexities += window.measures[block].map { ShotList.Complexity(spatial: $0.spatial, temporal: $0.temporal) }
    let spent = max(0, block.upperBound - Self.marginFrames)
    window.removeFirst(spent)
    firstFrame += spent
  }
}
