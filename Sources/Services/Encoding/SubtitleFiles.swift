// Subtitles that come beside a clip. They become WebVTT as they come in, so that a bad file is refused at once and
// costs no encode; they stay in the store, and every encode of the title publishes them.

import Media
import Query
import Web

/// Loop-bound.
struct SubtitleFiles {
  private static let maxTracks = 64
  private static let path = "/api/v1/videos/{video_id}/subtitles/{track}"
  private static let row = "marquee.subtitles WHERE video_id = ? AND track = ?"

  let session: AvailableSession
  let converter: Converter

  func tracks(of id: String) async throws(QueryFailure) -> [SubtitleTrack] {
    let rows = try await session.execute(
      "SELECT track FROM marquee.subtitles WHERE video_id = ? LIMIT \(Self.maxTracks)", [.text(id)])
    return try rows.map { row throws(QueryFailure) in SubtitleTrack(name: try row.required("track")) }
      .compactMap(\.self)
  }

  func webVTT(_ track: SubtitleTrack, of id: String) async throws(QueryFailure) -> String? {
    try await session.execute("SELECT webvtt FROM \(Self.row)", [.text(id), .text(track.name)]).first?
      .optional("webvtt")
  }

  private func put(_ file: [UInt8], as track: SubtitleTrack, of id: String) async throws {
    guard try await tracks(of: id).count(where: { $0 != track }) < Self.maxTracks else {
      throw Problem(
        409, "subtitle-tracks", "Too many subtitle tracks",
        "A title can have at most \(Self.maxTracks). Remove one first.")
    }
    let unreadable = Problem(
      422, "not-subtitles", "The subtitles cannot be read",
      "Send a UTF-8 SubRip, ASS or WebVTT file with at least one cue.")
    let text: String
    do {
      text = String(decoding: try await converter.convert(file, track.conversion(of: file))[0], as: UTF8.self)
    } catch is ConversionFailure { throw unreadable }
    guard text.contains(" --> ") else { throw unreadable }
    _ = try await session.execute(
      "INSERT INTO marquee.subtitles (video_id, track, webvtt) VALUES (?, ?, ?)",
      [.text(id), .text(track.name), .text(text)])
  }

  var routes: [Route] {
    [
      Route(
        .put, Self.path, access: .content, maxBodyBytes: UInt64(SubtitleTrack.maxBytes), operation: "putSubtitles",
        summary: "Uploads a SubRip, ASS or WebVTT file as a subtitle track, such as en, en.forced or pt-BR.sdh.",
        body: .binary,
        answers: [
          (204, "Stored. The title's next encode publishes the track."),
          (400, "The video ID or the track name is invalid."),
          (409, "The title has too many subtitle tracks."), (413, "The file is larger than 2 MiB."),
          (422, "The file cannot be read as subtitles."),
          (503, "Too many uploads at once, or too few nodes are up."),
        ]
      ) { request in
        let (id, track) = try Self.named(by: request)
        try await converter.admit(or: Problem.busy("Other subtitles are being converted.")) {
          try await put(request.body.collect(maxBytes: SubtitleTrack.maxBytes), as: track, of: id)
        }
        return WebResponse(204)
      },
      Route(
        .delete, Self.path, access: .content, operation: "removeSubtitles", summary: "Removes a subtitle track.",
        answers: [
          (204, "Removed. The title's next encode omits the track."),
          (400, "The video ID or the track name is invalid."),
        ]
      ) { request in
        let (id, track) = try Self.named(by: request)
        _ = try await session.execute("DELETE FROM \(Self.row)", [.text(id), .text(track.name)])
        return WebResponse(204)
      },
    ]
  }

  private static func named(by request: WebRequest) throws(Problem) -> (id: String, track: SubtitleTrack) {
    let id = request.parameters["video_id"] ?? ""
    if let problem = VideoID.problem(with: id) { throw .badRequest(problem) }
    guard let track = SubtitleTrack(name: request.parameters["track"] ?? "") else {
      throw .badRequest("A track name is a language tag, optionally with .forced or .sdh: en, en.forced, pt-BR.sdh.")
    }
    return (id, track)
  }
}
