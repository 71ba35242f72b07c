// Rights over HTTP, for operators: who has changed what stands in the node's log.

import Base
import Titles
import Web

extension RightsWindow {
  fileprivate static let requestFields = [
    RouteField(
      "is_blackout", .boolean, isRequired: false, "Whether this is a blackout, which overrides all other windows."),
    RouteField("territories", .array(of: .string), isRequired: false, "ISO 3166 country codes. Default: all."),
    RouteField("plans", .array(of: .oneOf(Plan.names)), isRequired: false, "Default: all plans."),
    RouteField(
      "starts_at_ms", .integer, format: "int64", isRequired: false, "Start, in Unix milliseconds. Default: no start."),
    RouteField(
      "ends_at_ms", .integer, format: "int64", isRequired: false,
      "End (exclusive), in Unix milliseconds. Default: no end."),
  ]
  private static let fields = [RouteField("window_id", .string, format: "uuid")] + requestFields
  /// The year 9999's end.
  private static let maxMilliseconds: Int64 = 253_402_300_799_999

  fileprivate static let rightsFields = [
    RouteField(
      "taken_down_at_ms", .integer, format: "int64", isRequired: false, "Absent unless the title is taken down."),
    RouteField("taken_down_why", .string, isRequired: false),
    RouteField("windows", .array(of: .object(fields)), "A title without windows may be shown everywhere."),
  ]

  fileprivate init(_ id: UUID, _ json: RequestValue) throws(Problem) {
    self.init(id: id)
    isBlackout = try json.optional("is_blackout")?.boolean() ?? false
    territories = Set(
      try (json.optional("territories")?.items() ?? []).map { item throws(Problem) in try item.country() })
    plans = Set(try (json.optional("plans")?.items() ?? []).map { item throws(Problem) in try item.oneOf(Plan.names) })
    startsAt = try json.optional("starts_at_ms")?.integer(in: 0...Self.maxMilliseconds)
    endsAt = try json.optional("ends_at_ms")?.integer(in: 0...Self.maxMilliseconds)
    if let startsAt, let endsAt, endsAt <= startsAt {
      throw json["ends_at_ms"].refused("ends_at_ms must be later than starts_at_ms.")
    }
  }

  fileprivate var json: JSON {
    var members = [
      JSON.Member("window_id", .string("\(id)")), JSON.Member("is_blackout", .bool(isBlackout)),
      JSON.Member("territories", .array(territories.sorted().map(JSON.string))),
      JSON.Member("plans", .array(plans.sorted().map(JSON.string))),
    ]
    if let startsAt { members.append(JSON.Member("starts_at_ms", .integer(startsAt))) }
    if let endsAt { members.append(JSON.Member("ends_at_ms", .integer(endsAt))) }
    return .object(members)
  }
}

extension TitleRights {
  fileprivate var json: JSON {
    var members = [JSON.Member("windows", .array(windows.map(\.json)))]
    if let takeDown {
      members.append(JSON.Member("taken_down_at_ms", .integer(takeDown.atMilliseconds)))
      members.append(JSON.Member("taken_down_why", .string(takeDown.why)))
    }
    return .object(members)
  }
}

extension LicensingService: Service {
  private static let noQuorum = (503, "Too few nodes are up for a quorum.")

  public var routes: [Route] {
    [
      Route(
        .get, "/licences/{video_id}", access: .operations, listener: .admin, operation: "licences",
        summary: "Returns where, when and on which plans a title may be shown.",
        answers: [(200, "The title's rights."), Self.noQuorum], result: .json(RightsWindow.rightsFields)
      ) { request in
        WebResponse(json: try await self.rights(of: try request.videoID).json)
      },
      Route(
        .post, "/licences/{video_id}/windows", access: .operations, listener: .admin, operation: "addWindow",
        summary: "Adds a window in which a title may be shown, or a blackout.",
        body: .json(RightsWindow.requestFields),
        answers: [
          (201, "The window was added."), (400, "The request is malformed."), (409, "The title has too many windows."),
          Self.noQuorum,
        ],
        result: .json([
          RouteField("window_id", .string, format: "uuid"),
          RouteField("is_published", .boolean, "Whether the title has a published encode."),
        ])
      ) { request in
        let window = try RightsWindow(request.ids.id(), request.json)
        guard try await self.add(window, to: try request.videoID) else {
          throw Problem(
            409, "windows", "Too many licence windows", "The limit is \(Self.maxWindows) per title. Remove one first.")
        }
        return WebResponse(
          201,
          json: .object([
            "window_id": .string("\(window.id)"),
            "is_published": .bool(try await self.isPublished(try request.videoID)),
          ]))
      },
      Route(
        .delete, "/licences/{video_id}/windows/{window_id:uuid}", access: .operations, listener: .admin,
        operation: "removeWindow", summary: "Removes a window or a blackout.",
        answers: [
          (204, "The window was removed."), (400, "window_id is not a UUID."), (404, "The title has no such window."),
          Self.noQuorum,
        ]
      ) { request in
        guard let id = UUID(request.parameters["window_id"] ?? "") else {
          throw Problem.badRequest("window_id is not a UUID.")
        }
        guard try await self.remove(id, of: try request.videoID) else {
          throw Problem(404, "no-window", "The title has no such window")
        }
        return WebResponse(204)
      },
      Route(
        .put, "/licences/{video_id}/take-down", access: .operations, listener: .admin, operation: "takeDown",
        summary: "Takes a title down. New playback is refused immediately, and active streams end within minutes.",
        body: .json([RouteField("why", .string)]),
        answers: [
          (204, "The title is taken down."), (400, "The request is malformed."),
          (404, "Nothing is published under this id."),
          Self.noQuorum,
        ]
      ) { request in
        let why = try request.json["why"].text()
        // Whoever mistypes an id must not believe that it is done.
        guard try await self.isPublished(try request.videoID) else {
          throw Problem(404, "no-title", "No such title", "Nothing is published under this video_id.")
        }
        try await self.takeDown(try request.videoID, why: why)
        return WebResponse(204)
      },
      Route(
        .delete, "/licences/{video_id}/take-down", access: .operations, listener: .admin, operation: "restore",
        summary: "Reverses a takedown, so that the title's windows apply again.",
        answers: [(204, "The title is no longer taken down."), Self.noQuorum]
      ) { request in
        try await self.takeDown(try request.videoID, why: nil)
        return WebResponse(204)
      },
    ]
  }
}

extension WebRequest {
  fileprivate var videoID: String {
    get throws(Problem) { try RequestValue(.string(parameters["video_id"] ?? "")).identifier() }
  }
}
