// What staff have done, who, and when: each change of theirs, and each look at a customer's account, is noted in the
// node's log and in the store, where no node's end takes it away.

import Base
import HTTP
import Sessions
import World

extension AdmittedRequest {
  /// Not what customers do, nor the copies that nodes send one another.
  var isAudited: Bool {
    if context.staffName != nil { return true }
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

  public func configure(_ options: inout DispatcherOptions, for listener: RouteListener) { options.audit = self }

  private static func day(of milliseconds: Int64) -> Int64 { milliseconds / 86_400_000 }

  /// Notes a request that was served; whoever asked is answered whether or not the store takes it.
  func note(_ request: WebRequest, of route: Route, status: Int) async {
    let byPassword = RequestContext.current?.staffName.map { Bearer.staffPrefix + $0 }
    let who = byPassword ?? request.bearer?.subject ?? ""
    let secrets = byPassword == nil ? ["password"] : ["password", "code"]
    let about = RequestContext.current?.subject ?? route.path(with: request.parameters)
    logger.info(
      "staff action", ["operation": route.operation, "about": about, "by": who, "status": "\(status)"])
    let id = world.timeUUIDs.next()
    let what = request.json.json.members.map { members in
      let body = JSON.object(members.filter { !secrets.contains($0.key) })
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
  func entries(daysBack: Int64) async throws(QueryFailure) -> [AuditEntry] {
    let rows = try await session.execute(
      "SELECT id, who, operation, about, what, status FROM marquee.audit WHERE day = ? LIMIT \(Self.maxShown)",
      [.int(Self.day(of: world.clock.wallMicroseconds / 1000) - daysBack)])
    return try rows.map { row throws(QueryFailure) in
      let id: UUID = try row.required("id")
      return AuditEntry(
        atMilliseconds: TimeUUIDs.milliseconds(of: id) ?? 0, status: try row.required("status"),
        who: try row.optional("who") ?? "", operation: try row.optional("operation") ?? "",
        about: try row.optional("about") ?? "", what: try row.optional("what"))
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
        result: .response(APIList<AuditEntry>.self)
      ) { request in
        let days = try request.query.optional("days_back")?.integer(in: 0...400) ?? 0
        return WebResponse(APIList(try await self.entries(daysBack: days)))
      }
    ]
  }
}

extension AuditService {
  public static let tables = [
    ServiceTable(
      "marquee.audit",
      "What staff have changed, by days since 1970.",
      """
      (day INT, id TIMEUUID, who TEXT, operation TEXT, about TEXT, what TEXT, status INT, PRIMARY KEY ((day), id))
      WITH CLUSTERING ORDER BY (id DESC) AND default_time_to_live = 34560000
      """)
  ]
}
