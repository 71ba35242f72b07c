// Markers come from editors or from an encode's `Chapters`. Manifests hand them to players.

import Base
import Web

/// A stretch that a player offers to skip.
public struct Marker: Hashable, Sendable {
  private static let kinds = ["intro", "recap", "credits"]

  public var kind: String
  public var fromMilliseconds: Int64
  public var toMilliseconds: Int64
  public var episodeID: String?

  public init(kind: String, fromMilliseconds: Int64, toMilliseconds: Int64) {
    self.kind = kind
    self.fromMilliseconds = fromMilliseconds
    self.toMilliseconds = toMilliseconds
  }
}

extension [Marker] {
  /// Whether one of these has the marker's kind, or overlaps it.
  public func overrides(_ marker: Marker) -> Bool {
    contains {
      $0.kind == marker.kind
        || ($0.fromMilliseconds < marker.toMilliseconds && marker.fromMilliseconds < $0.toMilliseconds)
    }
  }

  /// These, and those of the others that they do not override.
  public func overriding(_ others: [Marker]) -> [Marker] { self + others.filter { !overrides($0) } }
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
  init?(chapter: JSON) {
    switch chapter["title"]?.string?.lowercased() {
    case "intro", "opening", "op", "opening credits", "opening titles", "main titles", "title sequence": kind = "intro"
    case "recap", "previously", "previously on": kind = "recap"
    case "credits", "end credits", "closing credits", "ending credits", "end titles": kind = "credits"
    default: return nil
    }
    (fromMilliseconds, toMilliseconds) = (chapter["from_ms"]?.integer ?? 0, chapter["to_ms"]?.integer ?? 0)
  }
}
