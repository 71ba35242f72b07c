// What the detector found, and the same as pieces of a length that an encoder can work with.

public struct Transition: Equatable, Sendable {
  public enum Kind: String, Sendable { case cut, dissolve, fade }

  /// The first frame of the new shot; the middle of a gradual transition.
  public var frame: Int
  public var kind: Kind
}

public struct Shot: Equatable, Sendable {
  public var frames: Range<Int>
  /// The mean luma gradient of its thumbnails, 0 to 255.
  public var spatial: Double
  /// The mean absolute luma difference of neighbouring frames within it, 0 to 255.
  public var temporal: Double
  /// A later part of a long shot that was divided.
  public var continues: Bool

  public init(frames: Range<Int>, spatial: Double, temporal: Double, continues: Bool) {
    self.frames = frames
    self.spatial = spatial
    self.temporal = temporal
    self.continues = continues
  }
}

public struct ShotList: Sendable {
  /// What `Shot` averages, for one frame.
  struct Complexity {
    let spatial: Float
    let temporal: Float
  }

  public let frameCount: Int
  /// In order, each at a frame of its own within `1..<frameCount`.
  public let transitions: [Transition]
  private let complexities: [Complexity]

  init(transitions: [Transition], complexities: [Complexity]) {
    frameCount = complexities.count
    self.transitions = transitions
    self.complexities = complexities
  }

  /// They cover `0..<frameCount` without gaps. A shot shorter than `minFrames` is joined to the next, the last to the
  /// one before; one longer than `maxFrames` is divided into equal parts.
  /// - Parameter maxFrames: at least `2 * minFrames - 1`, or parts may be too short.
  public func shots(minFrames: Int, maxFrames: Int) -> [Shot] {
    guard frameCount > 0 else { return [] }
    var starts = [0]
    for frame in transitions.map(\.frame) where min(frame - (starts.last ?? 0), frameCount - frame) >= minFrames {
      starts.append(frame)
    }
    return zip(starts, starts.dropFirst() + [frameCount]).flatMap { start, end in
      let (length, parts) = (end - start, (end - start - 1) / max(1, maxFrames) + 1)
      return (0..<parts).map {
        shot(start + length * $0 / parts..<start + length * ($0 + 1) / parts, continues: $0 > 0)
      }
    }
  }

  private func shot(_ frames: Range<Int>, continues: Bool) -> Shot {
    let spatial = complexities[frames].reduce(0) { $0 + Double($1.spatial) } / Double(frames.count)
    let temporal =
      complexities[frames].dropFirst().reduce(0) { $0 + Double($1.temporal) } / Double(max(1, frames.count - 1))
    return Shot(frames: frames, spatial: spatial, temporal: temporal, continues: continues)
  }
}
