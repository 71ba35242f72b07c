// An encode's chapters: those of its source, and the sections that were detected in it. Because both are stored with
// the encode, a manifest needs no further read, and a new encode replaces what was detected in the old one.

import Base

public struct Chapters: Sendable {
  private static let detectedKey = "is_detected"

  /// Each is a `ListedChapter`.
  public let ofSource: [JSON]
  public var detected: [Marker]

  init(stored: [JSON]) {
    ofSource = stored.filter { $0[Self.detectedKey] == nil }
    detected = stored.filter { $0[Self.detectedKey] != nil }.compactMap(Marker.init(chapter:))
  }

  var stored: JSON {
    let added = detected.map { marker in
      JSON.object([
        JSON.Member("title", .string(marker.kind)), JSON.Member("from_ms", .integer(marker.fromMilliseconds)),
        JSON.Member("to_ms", .integer(marker.toMilliseconds)), JSON.Member(Self.detectedKey, .bool(true)),
      ])
    }
    return .array(ofSource + added)
  }

  /// Those that the source's chapters name.
  public var namedMarkers: [Marker] { ofSource.compactMap(Marker.init(chapter:)) }

  public var markers: [Marker] { namedMarkers.overriding(detected) }
}
