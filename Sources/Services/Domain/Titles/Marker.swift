// Editors set markers with a title; manifests hand them to players, and the credits end "Continue Watching".

import Base
import Web

/// A stretch that a player offers to skip.
public struct Marker: Hashable, Sendable {
  private static let kinds = ["intro", "recap", "credits"]
  public static let fields = [
    RouteField("kind", .oneOf(kinds)), RouteField("from_ms", .integer), RouteField("to_ms", .integer),
    RouteField("episode_id", .string, isRequired: false, "In a series, omit it to apply the marker to every episode."),
  ]

  var kind: String
  var fromMilliseconds: Int64
  var toMilliseconds: Int64
  var episodeID: String?

  public init(_ json: RequestValue) throws(Problem) {
    let json = try json.object(of: Self.fields.map(\.name))
    kind = try json["kind"].oneOf(Self.kinds)
    fromMilliseconds = try json["from_ms"].integer(in: 0...1_000_000_000)
    toMilliseconds = try json["to_ms"].integer(in: 0...1_000_000_000)
    episodeID = try json.optional("episode_id")?.identifier(maxBytes: Title.maxIDBytes)
    if toMilliseconds <= fromMilliseconds { throw json["to_ms"].refused("to_ms must be greater than from_ms.") }
  }

  /// Nil unless its title says what it is.
  /// - Parameter chapter: one of `EncodeFields.chapters`.
  public init?(chapter: JSON) {
    switch chapter["title"]?.string?.lowercased() {
    case "intro", "opening", "opening credits": kind = "intro"
    case "recap", "previously on": kind = "recap"
    case "credits", "end credits", "closing credits": kind = "credits"
    default: return nil
    }
    (fromMilliseconds, toMilliseconds) = (chapter["from_ms"]?.integer ?? 0, chapter["to_ms"]?.integer ?? 0)
  }

  public var json: JSON {
    .present([
      "kind": .string(kind), "from_ms": .integer(fromMilliseconds), "to_ms": .integer(toMilliseconds),
      "episode_id": episodeID.map(JSON.string),
    ])
  }
}
