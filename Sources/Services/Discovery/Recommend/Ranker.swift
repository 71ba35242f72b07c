// How the model's parts are blended into one score. The standard settings were chosen on a validation split
// (Cluster/docs/design/recommendations.md). The others are there for experiments.

import Glibc

public enum Ranker: String, CaseIterable, Sendable {
  case standard
  /// All viewings count alike, whenever they were.
  case longTerm = "long_term"
  /// Only the last few viewings count.
  case recent
  /// Without metadata.
  case viewings
  /// Without what others have watched.
  case metadata
  /// The same for everybody.
  case popular

  struct Blend {
    var weights: Float = 1
    var successors: Float = 0.4
    var metadata: Float = 0.05
    /// For the most watched title. By default it only orders what nothing else speaks for.
    var popularity: Float = 0.001
    /// What the oldest viewings still count.
    var floor: Float = 0.1
  }

  var blend: Blend {
    switch self {
    case .standard: Blend()
    case .longTerm: Blend(successors: 0, floor: 1)
    case .recent: Blend(successors: 0.8, floor: 0)
    case .viewings: Blend(metadata: 0)
    case .metadata: Blend(weights: 0, successors: 0, popularity: 0)
    case .popular: Blend(weights: 0, successors: 0, metadata: 0, popularity: 1)
    }
  }
}

/// A title that a profile has watched, rated or listed.
public struct SeenTitle: Equatable, Sendable {
  public var slot: Int
  /// What it says of the viewer's liking, as in `Viewings.add`.
  public var weight: Float
  /// How many titles the profile has watched since; nil if it has no place among the viewings.
  public var age: Int?

  public init(slot: Int, weight: Float = 1, age: Int? = nil) {
    self.slot = slot
    self.weight = weight
    self.age = age
  }

  /// - Parameter halfLife: in viewings.
  func weight(halfLife: Float, floor: Float) -> Float {
    guard let age else { return weight }
    return weight * (floor + (1 - floor) * exp2(-Float(age) / halfLife))
  }
}
