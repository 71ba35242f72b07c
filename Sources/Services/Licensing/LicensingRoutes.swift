// Rights over HTTP, for operators: who has changed what stands in the node's log.

import Base
import Titles
import Web

extension RightsWindow {
  fileprivate static let requestFields = [
    RouteField("is_blackout", .boolean, isRequired: false, "It forbids, whatever others admit."),
    RouteField("territories", .array(of: .string), isRequired: false, "Countries (ISO 3166); none: everywhere."),
    RouteField("plans", .array(of: .oneOf(Plan.names)), isRequired: false, "None: all."),
    RouteField("starts_at_ms", .integer, format: "int64", isRequired: false, "Since the Unix epoch; none: always."),
    RouteField("ends_at_ms", .integer, format: "int64", isRequired: false, "The first moment behind it."),
  ]
  private static let fields = [RouteField("window_id", .string, format: "uuid")] + requestFields
  /// The year 9999's end.
  private static let maxMilliseconds: Int64 = 253_402_300_799_999

  fileprivate static let rightsFields = [
    RouteField("taken_down_at_ms", .integer, format: "int64", isRequired: false, "Missing where it is not."),
    RouteField("taken_down_why", .string, isRequired: false),
    RouteField("windows", .array(of: .object(fields)), "None: it may be shown everywhere."),
  ]

  fileprivate init(_ id: UUID, _ json: RequestValue) throws(Problem) {
    self.init(id: id)
    isBlackout = try json.optional("is_blackout")?.boolean() ?? false
    territories = Set(
      try (json.optional("territories")?.items() ?? []).map { item throws(Problem) in try item.country() })
    plans = Set(try (json.optional("plans")?.items() ?? []).map { item throws(Problem) in try item.oneOf(Plan.names) })
    startsAt = try json.optional("starts_at_ms")?.integer(in: 0...Self.maxMilliseconds)
    endsAt = try json.optional("ends_at_ms")?.integer(in: 0...Self.maxMilliseconds)
    if let startsAt, let endsAt, endsAt <= startsAt { throw json["ends_at_ms"].refused("It ends before it begins.") }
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
  private static let noQuorum = (503, "Too few nodes are up to say so for sure.")

  public var routes: [Route] {
    [
      Route(
        .get, "/licences/{video_id}", access: .operations, listener: .admin, operation: "licences",
        summary: "Where, when and on which plans a title may be shown.",
        answers: [(200, "Its rights."), Self.noQuorum], result: .json(RightsWindow.rightsFields)
      ) { request in
        WebResponse(json: try await self.rights(of: try request.videoID).json)
      },
      Route(
        .post, "/licences/{video_id}/windows", access: .operations, listener: .admin, operation: "addWindow",
        summary: "Adds a window in which a title may be shown, or a blackout.",
        body: .json(RightsWindow.requestFields),
        answers: [
          (201, "It holds."), (400, "The request is malformed."), (409, "The title has as many as it may."),
          Self.noQuorum,
        ],
        result: .json([
          RouteField("window_id", .string, format: "uuid"),
          RouteField("is_published", .boolean, "Whether there is something to show yet."),
        ])
      ) { request in
        let window = try RightsWindow(request.ids.id(), request.json)
        guard try await self.add(window, to: try request.videoID) else {
          throw Problem(409, "windows", "No room for another window", "A title has at most \(Self.maxWindows).")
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
        operation: "removeWindow", summary: "Takes a window or a blackout away.",
        answers: [(204, "It is gone."), (400, "No window's id."), (404, "There is none."), Self.noQuorum]
      ) { request in
        guard let id = UUID(request.parameters["window_id"] ?? "") else {
          throw Problem.badRequest("window_id is no UUID.")
        }
        guard try await self.remove(id, of: try request.videoID) else {
          throw Problem(404, "no-window", "The title has no such window")
        }
        return WebResponse(204)
      },
      Route(
        .put, "/licences/{video_id}/take-down", access: .operations, listener: .admin, operation: "takeDown",
        summary: "Nobody begins the title any more; who plays it is at its end within minutes.",
        body: .json([RouteField("why", .string)]),
        answers: [
          (204, "It is taken down."), (400, "The request is malformed."), (404, "Nothing is published under this id."),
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
        summary: "Its windows decide again.", answers: [(204, "It is not taken down."), Self.noQuorum]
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
