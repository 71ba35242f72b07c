// A player's one request while it plays: it renews the stream, and may carry the position and events.
//
// Each part is done whatever becomes of the others. The status is the renewal's, since only that decides whether the
// player may go on.

import Base
import Slots
import Titles
import Web
import World

extension PlaybackService {
  private static let maxLeaseBytes = 128

  var heartbeatRoute: Route {
    Route(
      .put, "/api/v1/playback/heartbeat", access: .profile, lookup: .remembered, whenSignedOut: .signedOut,
      importance: .playback, operation: "playbackHeartbeat",
      summary: "Renews a stream, and saves its position and events. A player must call it every 20 seconds.",
      body: .json(heartbeatFields),
      answers: [
        (200, "The stream was renewed."), (400, "The request is malformed."), (404, "The account has no such profile."),
      ] + StreamRenewal.refusals,
      result: .json(
        StreamRenewal.fields + [
          RouteField("position_problem", .object([]), isRequired: false, "Why the position was not saved."),
          RouteField("events_problem", .object([]), isRequired: false, "Why the events were not saved."),
        ])
    ) { try await self.heartbeat($0) }
  }

  private var heartbeatFields: [RouteField] {
    let own = [
      Profile.field, RouteField("playback_session_id", .string, format: "uuid", "From the manifest response."),
      RouteField("video_id", .string),
      RouteField("lease", .string, isRequired: false, "From the last response. It makes the renewal much cheaper."),
    ]
    let parts = (PositionReport.fields + events.eventFields).filter { part in !own.contains { $0.name == part.name } }
    return own
      + parts.map { part in
        var optional = part
        optional.isRequired = false
        return optional
      }
  }

  private func heartbeat(_ request: WebRequest) async throws -> WebResponse {
    let json = request.json
    let id = try json["playback_session_id"].uuid()
    _ = try json["video_id"].identifier()
    let lease = try json.optional("lease")?.text(maxBytes: Self.maxLeaseBytes)
    let hasPosition = json.optional("position_ms") != nil || json.optional("completed") != nil
    let hasEvents = json.optional("events") != nil
    let saving = world.spawner.begin { [self] in
      var problems: [JSON.Member] = []
      do {
        if hasPosition {
          _ = try await store(PositionReport(request.json, isHeartbeat: true), for: request.profile, from: request.host)
        }
      } catch { problems.append(JSON.Member("position_problem", Problem(error).json)) }
      do {
        if hasEvents { try await events.saveEvents(of: request) }
      } catch { problems.append(JSON.Member("events_problem", Problem(error).json)) }
      return problems
    }
    let renewal: StreamRenewal
    do { renewal = try await streams.renew(id, of: request.account, lease: lease) } catch {
      _ = await saving.result()
      throw error
    }
    return WebResponse(json: renewal.json.adding(try await saving.result().get()))
  }
}
