// Removing a published title's audio, and following the changes of its tracks. `SubtitleFiles` has the routes for
// subtitles, and a dub is added by an encode job.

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

struct TrackRoutes {
  let context: EncodingContext

  var routes: [Route] {
    let invalid = (400, "The video ID or the track name is invalid.")
    let noStore = (503, "Too few nodes are up.")
    return [
      Route(
        .delete, "/api/v1/videos/{video_id}/audio/{track}", access: .content, operation: "removeAudio",
        summary: "Removes an audio track, such as de or en.commentary, from a published title.",
        answers: [
          (204, "The change is queued, if the title has that track."), invalid, (409, "It needs feature level 4."),
          noStore,
        ]
      ) { request in
        guard let name = AudioTrackName(name: request.parameters["track"] ?? "") else {
          throw Problem.badRequest("A track name is \(AudioTrackName.rule).")
        }
        try context.require(.lateTracks, for: "Removing audio")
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
        let pending = context.trackChanges.isEnabled ? try await context.trackChanges.pending(of: id) : []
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
