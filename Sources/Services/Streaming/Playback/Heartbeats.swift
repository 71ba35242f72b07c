// A player's one request while it plays: it renews the stream, and may carry the position and events.
//
// Each part is done whatever becomes of the others. The status is the renewal's, since only that decides whether the
// player may go on.
//
// A current lease lets an access token serve for heartbeats after it has expired, which saves most token refreshes.
// The other parts then wait until the renewal has found that the device is still signed in.

import Base
import Slots
import Titles
import Viewers
import Web
import World

private struct Heartbeat: APIObject {
  /// Optional here, and left to `PositionReport` and `EventBatch`, so that a malformed part cannot fail the renewal.
  private static let partFields = (PositionReport.fields + EventBatch.fields.filter { $0.name != "episode_id" }).filter
  {
    !["profile_id", "playback_session_id", "video_id"].contains($0.name)
  }

  static var blank: Self { Self() }
  var streamID = UUID.blank
  var videoID = ""
  var lease: String?
  var isLast: Bool?
  /// Only the schema needs them.
  var parts = partFields

  mutating func list(_ field: inout APIFields) {
    field.profileID()
    field("playback_session_id", &streamID, "From the manifest response.")
    field("video_id", &videoID) { try $0.identifier() }
    field("lease", &lease, "From the last response. It makes the renewal much cheaper.") { try $0.text(maxBytes: 128) }
    field("is_last", &isLast, "Also ends the stream, so that a closing app needs one request and no token refresh.")
    var unread: JSON?
    for part in parts { field(part.name, &unread, part.note, kind: part.kind, format: part.format) }
  }
}

private struct HeartbeatAnswer: APIObject {
  static let schemaName = "HeartbeatResponse"
  static var blank: Self { Self() }
  var renewal = StreamRenewal.blank
  var positionProblem: JSON?
  var eventsProblem: JSON?

  mutating func list(_ field: inout APIFields) {
    renewal.list(&field)
    field("position_problem", &positionProblem, "Why the position was not saved.", kind: Problem.kind)
    field("events_problem", &eventsProblem, "Why the events were not saved.", kind: Problem.kind)
  }
}

/// Loop-bound.
final class Heartbeats {
  /// A heartbeat's position and events, while they are being saved side by side.
  private struct Parts {
    let position: Pending<Void>?
    let events: Pending<Void>?

    func answer() async -> HeartbeatAnswer {
      var answer = HeartbeatAnswer()
      if case .failure(let error) = await position?.result() { answer.positionProblem = Problem(error).json }
      if case .failure(let error) = await events?.result() { answer.eventsProblem = Problem(error).json }
      return answer
    }
  }

  private static let expiredTokenSeconds: Int64 = 3600

  private let streams: any StreamSlots
  private let positions: Positions
  private let events: any PlayerEventSink
  private let spawner: Spawner

  init(streams: any StreamSlots, positions: Positions, events: any PlayerEventSink, world: World) {
    self.streams = streams
    self.positions = positions
    self.events = events
    spawner = world.spawner
  }

  var routes: [Route] { [positionRoute, heartbeatRoute] }

  private var positionRoute: Route {
    Route(
      .put, "/api/v1/playback/position", access: .profile, lookup: .remembered, priority: .streaming,
      operation: "playbackPosition",
      summary:
        "Saves a profile's playback position, such as at a pause. Without heartbeats, report every 10 seconds.",
      body: .request(PositionReport.self),
      answers: [
        (200, "The resume position, from this report or a newer one."),
        (400, "The request is malformed, or the position is past the end of the title."),
        (404, "No such title or episode, or the account has no such profile."),
      ],
      result: .response(SavedPosition.self)
    ) { request in
      let report = try PositionReport(request: request.json)
      let profile = try request.profile
      let resumeMilliseconds = try await self.positions.store(report, for: profile, from: request.host)
      if report.isCompleted, let id = report.sessionID { try? await self.positions.recorder?.save(id) }
      let bookmarks = Manifest.Bookmarks(resumeMilliseconds: resumeMilliseconds)
      return WebResponse(SavedPosition(videoID: report.videoID, profileID: profile.id, bookmarks: bookmarks))
    }
  }

  private var heartbeatRoute: Route {
    Route(
      .put, "/api/v1/playback/heartbeat", access: .profile, lookup: .remembered, whenSignedOut: .signedOut,
      priority: .streaming, operation: "playbackHeartbeat",
      summary: "Renews a stream, and saves its position and events. A player must call it every 20 seconds.",
      body: .request(Heartbeat.self),
      answers: [
        (200, "The stream was renewed."), (404, "The account has no such profile."),
      ] + StreamRenewal.refusals,
      result: .response(HeartbeatAnswer.self)
    ) { try await self.heartbeat($0) }
    .takingExpiredTokens(forSeconds: Self.expiredTokenSeconds) { [streams] request in
      guard let id = try? request.json["playback_session_id"].uuid(), let lease = Self.lease(of: request) else {
        return false
      }
      return streams.isCurrent(lease: lease, of: id)
    }
    .gathering()
    .preferringNode { Self.lease(of: $0).flatMap(LeaseToken.init)?.hostID }
  }

  private static func lease(of request: WebRequest) -> String? {
    try? request.json.optional("lease")?.text(maxBytes: 128)
  }

  private func heartbeat(_ request: WebRequest) async throws -> WebResponse {
    var heartbeat = Heartbeat(parts: [])
    try heartbeat.read(request.json)
    guard heartbeat.isLast == true else { return WebResponse(try await renewAndSave(heartbeat, request)) }
    let answer: HeartbeatAnswer
    do { answer = try await renewAndSave(heartbeat, request) } catch {
      // A stream that may not go on still holds its slot.
      try? await streams.end(heartbeat.streamID, of: request.account.userID)
      throw error
    }
    try await streams.end(heartbeat.streamID, of: request.account.userID)
    return WebResponse(answer)
  }

  private func renewAndSave(_ heartbeat: Heartbeat, _ request: WebRequest) async throws -> HeartbeatAnswer {
    let isLast = heartbeat.isLast == true
    var parts = request.bearer?.isExpired == true ? nil : beginSavingParts(of: request, isLast: isLast)
    let renewal: StreamRenewal
    do {
      renewal = try await streams.renew(
        heartbeat.streamID, of: request.account, lease: heartbeat.lease, isHeartbeat: !isLast
      ) { parts = parts ?? beginSavingParts(of: request, isLast: isLast) }
    } catch {
      _ = await parts?.answer()
      throw error
    }
    var answer = await (parts ?? beginSavingParts(of: request, isLast: isLast)).answer()
    answer.renewal = renewal
    return answer
  }

  private func beginSavingParts(of request: WebRequest, isLast: Bool) -> Parts {
    let hasPosition = request.json.optional("position_ms") != nil || request.json.optional("completed") != nil
    let hasEvents = request.json.optional("events") != nil
    return Parts(
      position: hasPosition ? spawner.begin { try await self.savePosition(of: request, isLast: isLast) } : nil,
      events: hasEvents ? spawner.begin { try await self.events.saveEvents(of: request, isHeartbeat: !isLast) } : nil)
  }

  private func savePosition(of request: WebRequest, isLast: Bool) async throws {
    var report = PositionReport(isHeartbeat: !isLast)
    try report.read(request.json)
    _ = try await positions.store(report, for: request.profile, from: request.host)
  }
}

private struct SavedPosition: APIObject {
  static var blank: Self { Self() }
  var videoID = ""
  var profileID = UUID.blank
  var bookmarks = Manifest.Bookmarks()

  mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID)
    field("profile_id", &profileID)
    field("bookmarks", &bookmarks)
  }
}
