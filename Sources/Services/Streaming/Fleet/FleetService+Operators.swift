// The routes with which operators manage edges, on the admin listener.

import Base
import EdgeAPI
import Sessions
import Web
import World

extension FleetService {
  private static let maxEdges = 4096
  private static let noEdge = Problem(404, "no-edge", "No such edge", "marquee edge list shows their names.")
  private static let noQuorum = (503, "Too few nodes are up.")
  private static var regionField: RouteField {
    RouteField("region", .string, isRequired: false, "Only the edges of this region.")
  }

  var registryRoutes: [Route] {
    [
      Route(
        .get, "/edges", access: .operations, listener: .admin, operation: "edges", summary: "Lists the edge caches.",
        query: [Self.regionField, RouteField("name", .string, isRequired: false, "Only the edge with this name.")],
        answers: [(200, "The edges, by name."), Self.noQuorum], result: .response(APIList<EdgeStatus>.self)
      ) { WebResponse(APIList(try await self.statuses(for: $0))) },
      Route(
        .post, "/edges", access: .operations, listener: .admin, operation: "addEdge",
        summary: "Registers an edge cache, and creates its key.", body: .request(EdgeRecord.self),
        answers: [(201, "Registered."), (409, "It conflicts with another edge, or with the cluster."), Self.noQuorum],
        result: .response(AddedEdge.self)
      ) { request in WebResponse(try await self.add(EdgeRecord(request: request.json)), status: 201) },
      Route(
        .put, "/edges/{name}", access: .operations, listener: .admin, operation: "updateEdge",
        summary: "Replaces an edge's registration. Its name and its key stay.", body: .request(EdgeRecord.self),
        answers: [(204, "Changed."), (404, "No such edge."), (409, "It conflicts with another edge."), Self.noQuorum]
      ) { request in
        let record = try EdgeRecord(request: request.json)
        guard record.name == request.parameters["name"] else { throw request.json["name"].refused("It cannot change.") }
        return try await self.change(record.name) { edge, edges in
          try self.check(record, among: edges)
          edge?.record = record
        }
      },
      Route(
        .delete, "/edges/{name}", access: .operations, listener: .admin, operation: "removeEdge",
        summary: "Removes an edge from the registry. It stops serving.",
        answers: [(204, "Removed."), (404, "No such edge."), Self.noQuorum]
      ) { request in try await self.change(request.parameters["name"] ?? "") { edge, _ in edge = nil } },
      drainRoute(isDraining: true), drainRoute(isDraining: false),
    ]
  }

  var deliveryRoutes: [Route] {
    [
      Route(
        .get, "/delivery", access: .operations, listener: .admin, operation: "delivery",
        summary: "Returns the summary of the current plan, and each edge's fill and traffic.",
        query: [Self.regionField],
        answers: [(200, "The status."), Self.noQuorum], result: .response(DeliveryStatus.self)
      ) { request in
        let edges = try await self.statuses(for: request)
        let regions = Set(edges.map(\.record.region))
        var plan = self.directory.summary(of: regions.sorted())
        plan?.sites.removeAll { !regions.contains($0.region) }
        return WebResponse(DeliveryStatus(plan: plan, edges: edges))
      },
      requestRoute("plan", .planRequest, operation: "planDelivery", "Asks for a new plan now."),
      requestRoute("fill", .fillRequest, operation: "fillEdges", "Has every edge fill now, also outside its window."),
    ]
  }

  private func drainRoute(isDraining: Bool) -> Route {
    Route(
      isDraining ? .put : .delete, "/edges/{name}/drain", access: .operations, listener: .admin,
      operation: isDraining ? "drainEdge" : "resumeEdge",
      summary: isDraining ? "Steers players away from an edge." : "Steers players to a drained edge again.",
      answers: [(204, "Done."), (404, "No such edge."), Self.noQuorum]
    ) { request in
      try await self.change(request.parameters["name"] ?? "") { edge, _ in edge?.isDraining = isDraining }
    }
  }

  private func requestRoute(_ word: String, _ mark: DocumentName, operation: String, _ summary: String) -> Route {
    Route(
      .post, "/delivery/\(word)", access: .operations, listener: .admin, operation: operation, summary: summary,
      answers: [(202, "Accepted. GET /delivery shows the result."), (409, "There are no edges."), Self.noQuorum],
      result: .response(DeliveryRequest.self)
    ) { _ in
      try await self.registry.followStrictly()
      guard !self.registry.edges.isEmpty else {
        throw Self.conflict("There are no edges. Add one with marquee edge add.")
      }
      let time = max(self.host.world.clock.wallMilliseconds, try await self.documents.versions().time(of: mark) + 1)
      try await self.documents.set("\(time)", of: mark)
      try await self.documents.announce()
      return WebResponse(DeliveryRequest(milliseconds: time), status: 202)
    }
  }

  private func statuses(for request: WebRequest) async throws -> [EdgeStatus] {
    try await registry.followStrictly()
    try await health.follow()
    do { try await directory.refresh() } catch let failure as QueryFailure where failure.lacksReplicas {
      // The last known plan is shown.
    }
    let name = try request.query.optional("name")?.text()
    let region = try request.query.optional("region")?.text()
    return statuses(try await health.reports()).filter { status in
      (name == nil || name == status.record.name) && (region == nil || region == status.record.region)
    }
  }

  /// Changes a registered edge, or removes it if `edit` sets it to nil.
  private func change(_ name: String, edit: (inout RegisteredEdge?, KnownEdges) throws -> Void) async throws
    -> WebResponse
  {
    try await registry.change(name) { edges in
      var edge = edges[name]
      guard edge != nil else { throw Self.noEdge }
      try edit(&edge, edges)
      return edge
    }
    return WebResponse(204)
  }

  private func add(_ record: EdgeRecord) async throws -> AddedEdge {
    let key = Hex.encode(host.world.entropy.bytes(32))
    try await registry.change(record.name) { edges in
      try check(record, among: edges)
      guard edges[record.name] == nil else {
        throw Self.conflict("There is an edge \(record.name) already. Update it, or remove it first.")
      }
      guard edges.byName.count < Self.maxEdges else {
        throw Self.conflict("A cluster has at most \(Self.maxEdges) edges.")
      }
      return RegisteredEdge(record: record, key: key, isDraining: false)
    }
    return AddedEdge(record: record, key: key)
  }

  private func check(_ record: EdgeRecord, among edges: KnownEdges) throws {
    if let other = edges.namesByURL[record.url], other != record.name {
      throw Self.conflict("Edge \(other) has this URL.")
    }
    let neighbour = edges.sites[record.site]?.first { $0 != record.name }.flatMap { edges[$0]?.record }
    if let other = neighbour, other.region != record.region {
      throw Self.conflict("Site \(other.site) is in region \(other.region), as edge \(other.name) says.")
    }
  }

  private static func conflict(_ detail: String) -> Problem { Problem(409, "edges", "Conflict", detail) }
}
