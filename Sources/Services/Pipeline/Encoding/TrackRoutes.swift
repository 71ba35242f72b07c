// Removing a published title's audio, undoing removals, and following the changes of its tracks. `SubtitleFiles` has
// the routes for subtitles, and a dub is added by an encode job.

import Base
import Media
import Web

public struct PendingTrackChange: APIListItem {
  public static let listName = "changes"
  public static var blank: Self { Self() }
  public var type = ""
  public var track = ""
  public var isRemoval = false
  public var problem: String?

  public mutating func list(_ field: inout APIFields) {
    field("type", &type, kind: .oneOf(["audio", "subtitles"]))
    field("track", &track)
    field("is_removal", &isRemoval)
    field("problem", &problem, "Why the last try failed. It is tried again for a week.")
  }
}

public struct RemovedTrack: APIListItem {
  public static let listName = "tracks"
  public static var blank: Self { Self() }
  public var type = ""
  public var track = ""

  public mutating func list(_ field: inout APIFields) {
    field("type", &type, kind: .oneOf(["audio", "subtitles"]))
    field("track", &track)
  }
}

public struct TrackRoutes {
  private static let invalid = (400, "The video ID or the track name is invalid.")

  let context: EncodingContext

  public static let removeAudio = Operation<NoContent, NoContent>(
    .delete, "/api/v1/videos/{video_id}/audio/{track}", access: .content, name: "removeAudio",
    summary: "Removes an audio track, such as de or en.commentary, from a published title.",
    answers: [
      (204, "The change is queued, if the title has that track. Later encodes leave it out."), invalid,
      (409, "The title has too many removed tracks."),
    ])
  public static let changes = Operation<NoContent, APIList<PendingTrackChange>>(
    .get, "/api/v1/videos/{video_id}/track-changes", access: .content, name: "trackChanges",
    summary: "Lists the changes of a title's audio and subtitles that viewers do not get yet.",
    answers: [(200, "The changes. They are usually published within two seconds."), invalid])
  public static let removed = Operation<NoContent, APIList<RemovedTrack>>(
    .get, "/api/v1/videos/{video_id}/removed-tracks", access: .content, name: "removedTracks",
    summary: "Lists the audio and subtitle tracks that were removed from a title, which its encodes leave out.",
    answers: [(200, "The tracks."), invalid])
  public static let restore = Operation<NoContent, NoContent>(
    .delete, "/api/v1/videos/{video_id}/removed-tracks/{type}/{track}", access: .content, name: "restoreTrack",
    summary: "Undoes the removal of a track. The type is audio or subtitles.",
    answers: [(204, "The title's next encode has the track, if its source does."), invalid])

  var routes: [Route] {
    [
      Self.removeAudio.perform { request, _ in
        guard let name = AudioTrackName(name: request.parameters["track"] ?? "") else {
          throw Problem.badRequest("A track name is \(AudioTrackName.rule).")
        }
        try await context.trackChanges.removeAudio(name, of: try Self.videoID(in: request))
      },
      Self.changes.route { request, _ in
        APIList(
          try await context.trackChanges.pending(of: try Self.videoID(in: request)).map {
            PendingTrackChange(
              type: $0.track.type, track: $0.track.name, isRemoval: $0.contentAt == nil, problem: $0.problem)
          })
      },
      Self.removed.route { request, _ in
        let tracks = try await context.removedTracks(of: try Self.videoID(in: request))
        return APIList(tracks.map { RemovedTrack(type: $0.type, track: $0.name) })
      },
      Self.restore.perform { request, _ in
        guard let track = TitleTrack(type: request.parameters["type"] ?? "", name: request.parameters["track"] ?? "")
        else {
          throw Problem.badRequest("The path must end with a type and a track, such as audio/de or subtitles/en.sdh.")
        }
        try await context.trackChanges.undoRemoval(of: track, of: try Self.videoID(in: request))
      },
    ]
  }

  static func videoID(in request: WebRequest) throws(Problem) -> String {
    let id = request.parameters["video_id"] ?? ""
    if let problem = VideoID.problem(with: id) { throw .badRequest(problem) }
    return id
  }
}
