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

struct TrackRoutes {
  let context: EncodingContext
  private let invalid = (400, "The video ID or the track name is invalid.")
  private let noStore = (503, "Too few nodes are up.")

  var routes: [Route] { changeRoutes + removalRoutes }

  private var removalRoutes: [Route] {
    let path = "/api/v1/videos/{video_id}/removed-tracks"
    return [
      Route(
        .get, path, access: .content, operation: "removedTracks",
        summary: "Lists the audio and subtitle tracks that were removed from a title, which its encodes leave out.",
        answers: [(200, "The tracks."), invalid, noStore], result: .response(APIList<RemovedTrack>.self)
      ) { request in
        let tracks = try await context.removedTracks(of: try Self.videoID(in: request))
        return WebResponse(APIList(tracks.map { RemovedTrack(type: $0.type, track: $0.name) }))
      },
      Route(
        .delete, "\(path)/{type}/{track}", access: .content, operation: "restoreTrack",
        summary: "Undoes the removal of a track. The type is audio or subtitles.",
        answers: [(204, "The title's next encode has the track, if its source does."), invalid, noStore]
      ) { request in
        guard let track = TitleTrack(type: request.parameters["type"] ?? "", name: request.parameters["track"] ?? "")
        else {
          throw Problem.badRequest("The path must end with a type and a track, such as audio/de or subtitles/en.sdh.")
        }
        try await context.trackChanges.undoRemoval(of: track, of: try Self.videoID(in: request))
        return WebResponse(204)
      },
    ]
  }

  private var changeRoutes: [Route] {
    [
      Route(
        .delete, "/api/v1/videos/{video_id}/audio/{track}", access: .content, operation: "removeAudio",
        summary: "Removes an audio track, such as de or en.commentary, from a published title.",
        answers: [
          (204, "The change is queued, if the title has that track. Later encodes leave it out."), invalid,
          (409, "The title has too many removed tracks."), noStore,
        ]
      ) { request in
        guard let name = AudioTrackName(name: request.parameters["track"] ?? "") else {
          throw Problem.badRequest("A track name is \(AudioTrackName.rule).")
        }
        try await context.trackChanges.removeAudio(name, of: try Self.videoID(in: request))
        return WebResponse(204)
      },
      Route(
        .get, "/api/v1/videos/{video_id}/track-changes", access: .content, operation: "trackChanges",
        summary: "Lists the changes of a title's audio and subtitles that viewers do not get yet.",
        answers: [(200, "The changes. They are usually published within two seconds."), invalid, noStore],
        result: .response(APIList<PendingTrackChange>.self)
      ) { request in
        let id = try Self.videoID(in: request)
        let pending = try await context.trackChanges.pending(of: id)
        return WebResponse(
          APIList(
            pending.map {
              PendingTrackChange(
                type: $0.track.type, track: $0.track.name, isRemoval: $0.contentAt == nil, problem: $0.problem)
            }))
      },
    ]
  }

  static func videoID(in request: WebRequest) throws(Problem) -> String {
    let id = request.parameters["video_id"] ?? ""
    if let problem = VideoID.problem(with: id) { throw .badRequest(problem) }
    return id
  }
}
