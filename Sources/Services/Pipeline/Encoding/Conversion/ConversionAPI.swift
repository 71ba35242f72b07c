// The JSON of the routes that find and convert titles without an `avc1` ladder.

import Web

public struct UnconvertedTitles: APIObject, Sendable {
  public static let blank = Self()
  public var videoIDs: [String] = []
  public var nextAfter: String?

  public mutating func list(_ field: inout APIFields) {
    field("video_ids", &videoIDs, "Films and episodes. It may be empty although more follow.")
    field("next_after", &nextAfter, "If present, more titles may follow. Pass it as after.")
  }
}
