// A finished encode. It becomes its title's row at once or, where it is held, waits 30 days for an editor.

import Base
import Media
import Query

/// What becomes the `encodes` row.
struct Publication: Sendable {
  var videoID: String
  var title: String?
  var jobID: UUID
  var attemptID: UUID
  var dashPath: String
  var hlsPath: String
  var variants: JSON
  var audioTracks: JSON
  var subtitleTracks: JSON
  var segmentMilliseconds: Int64
  var durationMilliseconds: Int64
  var holders: [String]
  /// The index of its thumbnails.
  var trickPlayPath: String?
  var chapters = JSON.array([])
  /// `verdict`, `remarks`, and `overruled` once it is.
  var quality = JSON.object([])

  var isHeld: Bool { quality["verdict"]?.string == Verdict.hold.rawValue }
}

extension Publication {
  /// As `held_encodes` has it.
  var json: JSON {
    .present([
      "video_id": .string(videoID), "title": title.map(JSON.string),
      "attempt_id": .string("\(attemptID)"), "dash": .string(dashPath), "hls": .string(hlsPath), "variants": variants,
      "audio": audioTracks, "subtitles": subtitleTracks, "segment_ms": .integer(segmentMilliseconds),
      "duration_ms": .integer(durationMilliseconds), "holders": .array(holders.map(JSON.string)),
      "trick_play": trickPlayPath.map(JSON.string), "chapters": chapters, "quality": quality,
    ])
  }

  init?(_ row: ResultRow) throws(QueryFailure) {
    let text: String = try row.optional("publication") ?? ""
    guard let json = try? JSON(parsing: text), let videoID = json["video_id"]?.string,
      let attempt = UUID(json["attempt_id"]?.string ?? ""), let dash = json["dash"]?.string,
      let hls = json["hls"]?.string, let variants = json["variants"], let audio = json["audio"],
      let subtitles = json["subtitles"], let segment = json["segment_ms"]?.integer,
      let duration = json["duration_ms"]?.integer, let holders = json["holders"]?.array,
      let chapters = json["chapters"], let quality = json["quality"]
    else { return nil }
    self.init(
      videoID: videoID, title: json["title"]?.string, jobID: try row.required("job_id"), attemptID: attempt,
      dashPath: dash, hlsPath: hls,
      variants: variants, audioTracks: audio, subtitleTracks: subtitles, segmentMilliseconds: segment,
      durationMilliseconds: duration, holders: holders.compactMap(\.string), trickPlayPath: json["trick_play"]?.string,
      chapters: chapters, quality: quality)
  }
}
