// What a node says of itself: liveness to everybody, metrics and state to operators on a listener of their own. These
// routes stand here and not with the frame or a service, since what they tell stands here: NodeMetrics, RingReport.

import Base
import HTTP
import Query
import Ring
import Sessions
import Web
import World

/// Routes about the node.
enum NodeRoutes {
  enum Trouble {
    /// It starts or stops.
    case notReady
    /// It reads and coordinates still.
    case takesNoWrites(why: String)
  }

  /// The services' routes with liveness and the OpenAPI document of them all.
  /// - Parameter trouble: why the node does not do all that it should; nil: it does.
  static func api(_ services: [any Service], more: [Route] = [], version: String, trouble: @escaping () -> Trouble?)
    -> RouteTable
  {
    var table = RouteTable(services.flatMap(\.taggedRoutes).filter { $0.listener == .api } + more)
    table.add(health(NodeOperations.health, trouble))
    table.addDocument(version: version)
    return table
  }

  /// What reading a node's state asks for: nothing where only this machine reaches the operators' listener.
  static func reading(at listener: Endpoint) -> RouteAccess {
    InternetAddress.isLoopback(listener.host) ? .open : .operations
  }

  /// The operators' listener.
  /// - Parameters:
  ///   - reading: what is asked of who reads; `/health` is told to everybody, as on the API's listener.
  ///   - metrics: Prometheus' text format.
  ///   - trouble: why the node does not do all that it should; nil: it does.
  static func admin(
    _ services: [any Service] = [], reading: RouteAccess, metrics: @escaping () -> String,
    trouble: @escaping () -> Trouble?
  ) -> RouteTable {
    var table = RouteTable([
      health(NodeOperations.adminHealth, trouble),
      NodeOperations.metrics.rawRoute(access: reading == .open ? .open : nil) { _ in
        WebResponse(200, contentType: "text/plain; version=0.0.4; charset=utf-8", bytes: [UInt8](metrics().utf8))
      },
    ])
    for route in services.flatMap(\.taggedRoutes) where route.listener == .admin { table.add(route) }
    return table
  }

  /// Has members leave.
  /// - Parameter remove: dead ones, or this node, alone (none) or with others; answers why not, or nil: it has begun.
  static func removeMembers(
    among members: @escaping () -> [Member], _ remove: @escaping ([UUID], @escaping (String?) -> Void) -> Void
  ) -> Route {
    NodeOperations.removeMembers.rawRoute { request in
      let hostIDs = try hostIDs(request, among: members())
      if let refusal = await suspend({ remove(hostIDs, $0) }) { throw staying(refusal) }
      return WebResponse(202)
    }
  }

  /// Says whether members could leave.
  /// - Parameter refusal: why they could not; nil: they could.
  static func tryRemoval(
    access: RouteAccess, among members: @escaping () -> [Member], _ refusal: @escaping ([UUID]) -> String?
  ) -> Route {
    NodeOperations.tryRemoval.rawRoute(access: access) { request in
      if let refusal = refusal(try hostIDs(request, among: members())) { throw staying(refusal) }
      return WebResponse(204)
    }
  }

  /// Goes on without members that are lost for good.
  static func abandonMembers(
    among members: @escaping () -> [Member], _ abandon: @escaping ([UUID], @escaping (String?) -> Void) -> Void
  ) -> Route {
    NodeOperations.abandonMembers.rawRoute { request in
      let hostIDs = try hostIDs(request, among: members())
      if let refusal = await suspend({ abandon(hostIDs, $0) }) { throw staying(refusal) }
      return WebResponse(202)
    }
  }

  /// None for the node that is asked.
  private static func hostIDs(_ request: WebRequest, among members: [Member]) throws(Problem) -> [UUID] {
    let names = (request.parameters["host_ids"] ?? "").split(separator: ",")
    if names == ["local"] { return [] }
    let groups = names.compactMap { MemberGroup(String($0)) }
    guard !names.isEmpty, groups.count == names.count else {
      throw .badRequest(
        "Expected a comma-separated list of host IDs, each of which may follow rack-of- or datacenter-of-.")
    }
    var seen: Set<UUID> = []
    return groups.flatMap { $0.hostIDs(among: members) }.filter { seen.insert($0).inserted }
  }

  private static func staying(_ refusal: String) -> Problem {
    Problem(409, "member-stays", "The node cannot leave", refusal)
  }

  /// Makes the services' tables those of this release.
  /// - Parameter upgrade: does it, unless there are obstacles.
  static func upgradeSchema(_ upgrade: @escaping () async throws(QueryFailure) -> SchemaUpgrade) -> Route {
    NodeOperations.upgradeSchema.rawRoute { _ in
      let done: SchemaUpgrade
      do throws(QueryFailure) { done = try await upgrade() } catch {
        // Whoever orders changes had no majority.
        let isLate = error.code == QueryFailure.server("").code
        throw isLate
          ? Problem(503, "schema", "Too few nodes are available", "\(error.message). Retry when a majority is up.")
          : Problem(409, "schema", "The schema cannot be changed", error.message)
      }
      guard done.obstacles.isEmpty else {
        throw Problem(409, "schema", "The schema cannot be changed", done.obstacles.joined(separator: "; "))
      }
      return WebResponse(json: done.json)
    }
  }

  private static func health(
    _ operation: Operation<NoContent, NoContent>, _ trouble: @escaping () -> Trouble?
  ) -> Route {
    operation.rawRoute(failure: .response(HealthFailure.self)) { _ in
      switch trouble() {
      case nil: WebResponse(HealthStatus(status: "ok"))
      case .notReady: WebResponse(HealthFailure(status: "not ready"), status: 503)
      case .takesNoWrites(let why): WebResponse(HealthFailure(status: "takes no writes", why: why), status: 503)
      }
    }
  }
}

struct HealthStatus: APIObject {
  static var blank: Self { Self() }
  var status = ""

  mutating func list(_ field: inout APIFields) { field("status", &status) }
}

private struct HealthFailure: APIObject {
  static var blank: Self { Self() }
  var status = ""
  var why: String?

  mutating func list(_ field: inout APIFields) {
    field("status", &status)
    field("why", &why)
  }
}

extension SchemaUpgrade {
  var json: JSON { SchemaChanges(statements: statements, obstacles: obstacles).json }
}
