// The properties by which attempts are grouped and filtered.

import Web

/// As the table and the API call them.
public enum AttemptDimension: String, CaseIterable, APIValue, Sendable {
  case videoID = "video_id"
  case episodeID = "episode_id"
  case device, browser, system
  case appVersion = "app_version"
  case country, source, error

  var index: Int { Self.allCases.firstIndex(of: self) ?? 0 }
}

/// A value for each dimension; empty where it is unknown.
struct AttemptSlice: Hashable, Comparable, Sendable {
  /// Replaces the values for which there is no space.
  static let other = "other"

  /// In the order of the dimensions.
  var values = [String](repeating: "", count: AttemptDimension.allCases.count)

  subscript(dimension: AttemptDimension) -> String {
    get { values[dimension.index] }
    set { values[dimension.index] = newValue }
  }

  static func < (a: Self, b: Self) -> Bool { a.values.lexicographicallyPrecedes(b.values) }
}
