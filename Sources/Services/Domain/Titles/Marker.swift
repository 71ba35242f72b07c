// Editors set markers with a title; manifests hand them to players, and the credits end "Continue Watching".

import Base
import Web

/// A stretch that a player offers to skip.
public struct Marker: Hashable, Sendable {
  private static let kinds = ["intro", "recap", "credits"]

  public var kind: String
  public var fromMilliseconds: Int64
  var toMilliseconds: Int64
  public var episodeID: String?
}

extension Marker: APIObject {
  public static let blank = Marker(kind: "", fromMilliseconds: 0, toMilliseconds: 0)

  public mutating func list(_ field: inout APIFields) {
    field("kind", &kind, kind: .oneOf(Self.kinds)) { try $0.oneOf(Self.kinds) }
    field("from_ms", &fromMilliseconds) { try $0.integer(in: 0...1_000_000_000) }
    field("to_ms", &toMilliseconds) { try $0.integer(in: 0...1_000_000_000) }
    field("episode_id", &episodeID, "In a series, omit it to apply the marker to every episode.") {
      try $0.identifier(maxBytes: Title.maxIDBytes)
    }
  }

  public func validate(_ request: RequestValue) throws(Problem) {
    if toMilliseconds <= fromMilliseconds { throw request["to_ms"].refused("to_ms must be greater than from_ms.") }
  }

  /// Nil unless its title says what it is.
  /// - Parameter chapter: a `ListedChapter`.
  public init?(chapter: JSON) {
    switch chapter["title"]?.string?.lowercased() {
    case "intro", "opening", "opening credits": kind = "intro"
    case "recap", "previously on": kind = "recap"
    case "credits", "end credits", "closing credits": kind = "credits"
    default: return nil
    }
    (fromMilliseconds, toMilliseconds) = (chapter["from_ms"]?.integer ?? 0, chapter["to_ms"]?.integer ?? 0)
  }
}
