// What staff have done, who, and when: each change of theirs, and each look at a customer's account, is noted in the
// node's log and in the store, where no node's end takes it away.

import Base
import HTTP
import Query
import World

extension AdmittedRequest {
  /// Not what customers do, nor the copies that nodes send one another.
  var isAudited: Bool {
    guard case .scope = route.access, bearer != nil || route.listener == .admin else { return false }
    return route.method != .get || route.access == .support
  }
}

/// Loop-bound.
public final class AuditService {
  private static let maxBodyBytes = 2000
  private static let maxShown = 500

  private let session: AvailableSession
  private let world: World
  private let logger: Logger

  public init(session: AvailableSession, world: World, logger: Logger = .silent) {
    self.session = session
    self.world = world
    self.logger = logger
  }

  private static func day(of milliseconds: Int64) -> Int64 { milliseconds / 86_400_000 }

  /// Notes a request that was served; whoever asked is answered whether or not the store takes it.
  func note(_ request: WebRequest, of route: Route, status: Int) async {
    let who = request.bearer?.subject ?? ""
    let about = RequestContext.current?.subject ?? route.path(with: request.parameters)
    logger.info(
      "staff action", ["operation": route.operation, "about": about, "by": who, "status": "\(status)"])
    let id = world.timeUUIDs.next()
    let what = request.json.json.members.map { members in
      let body = JSON.object(members.filter { $0.key != "password" })
      return String(decoding: body.utf8.prefix(Self.maxBodyBytes), as: UTF8.self)
    }
    _ = try? await session.execute(
      "INSERT INTO marquee.audit (day, id, who, operation, about, what, status) VALUES (?, ?, ?, ?, ?, ?, ?)",
      [
        .int(Self.day(of: TimeUUIDs.milliseconds(of: id) ?? 0)), .uuid(id), .text(who), .text(route.operation),
        .text(about),
        .text(what), .int(Int64(status)),
      ])
  }

  /// - Parameter daysBack: 0: today's, by Greenwich.
  func entries(daysBack: Int64) async throws(QueryFailure) -> [JSON] {
    let rows = try await session.execute(
      "SELECT id, who, operation, about, what, status FROM marquee.audit WHERE day = ? LIMIT \(Self.maxShown)",
      [.int(Self.day(of: world.clock.wallMicroseconds / 1000) - daysBack)])
    return try rows.map { row throws(QueryFailure) in
      let id: UUID = try row.required("id")
      var members = [
        JSON.Member("at_ms", .integer(TimeUUIDs.milliseconds(of: id) ?? 0)),
        JSON.Member("status", .integer(try row.required("status"))),
      ]
      for name in ["who", "operation", "about", "what"] {
        if let text: String = try row.optional(name) { members.append(JSON.Member(name, .string(text))) }
      }
      return .object(members)
    }
  }
}

extension AuditService: Service {
  public var routes: [Route] {
    [
      Route(
        .get, "/audit", access: .operations, listener: .admin, operation: "audit",
        summary: "Returns one day of the audit log of staff actions.",
        query: [RouteField("days_back", .integer, isRequired: false, "Days before today (UTC). Default: 0.")],
        answers: [(200, "The entries, newest first."), (400, "days_back is not an integer from 0 to 400.")],
        result: .json([
          RouteField(
            "changes",
            .array(
              of: .object([
                RouteField("at_ms", .integer, format: "int64"), RouteField("status", .integer),
                RouteField("who", .string, "The token's subject."), RouteField("operation", .string),
                RouteField("about", .string), RouteField("what", .string, isRequired: false, "The request body."),
              ])))
        ])
      ) { request in
        let days = try request.query.optional("days_back")?.integer(in: 0...400) ?? 0
        return WebResponse(json: .object(["changes": .array(try await self.entries(daysBack: days))]))
      }
    ]
  }
}
