// The routes with which operators manage edges, on the admin listener.

import Base
import EdgeAPI
import Web
import World

extension FleetService {
  /// Every node reads all of them, and their reports, once a second.
  private static let maxEdges = 500
  private static let noEdge = Problem(404, "no-edge", "No such edge", "marquee edge list shows their names.")
  private static let noQuorum = (503, "Too few nodes are up.")

  var registryRoutes: [Route] {
    [
      Route(
        .get, "/edges", access: .operations, listener: .admin, operation: "edges", summary: "Lists the edge caches.",
        answers: [(200, "The edges, by name."), Self.noQuorum], result: .response(APIList<EdgeStatus>.self)
      ) { _ in
        try await self.followStrictly()
        return WebResponse(APIList(self.statuses))
      },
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
        try await self.checkAgainstOthers(record)
        guard try await self.registry.update(record) else { throw Self.noEdge }
        return try await self.changed()
      },
      Route(
        .delete, "/edges/{name}", access: .operations, listener: .admin, operation: "removeEdge",
        summary: "Removes an edge from the registry. It stops serving.",
        answers: [(204, "Removed."), (404, "No such edge."), Self.noQuorum]
      ) { request in
        try await self.followStrictly()
        guard let edge = self.registered?[request.parameters["name"] ?? ""] else { throw Self.noEdge }
        try await self.registry.remove(edge.record.name)
        return try await self.changed()
      },
      drainRoute(isDraining: true), drainRoute(isDraining: false),
    ]
  }

  var deliveryRoutes: [Route] {
    [
      Route(
        .get, "/delivery", access: .operations, listener: .admin, operation: "delivery",
        summary: "Returns the summary of the current plan, and each edge's fill and traffic.",
        answers: [(200, "The status."), Self.noQuorum], result: .response(DeliveryStatus.self)
      ) { _ in
        try await self.followStrictly()
        return WebResponse(DeliveryStatus(plan: try await self.planner.summary(self.versions), edges: self.statuses))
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
      guard try await self.registry.set(isDraining: isDraining, of: request.parameters["name"] ?? "") else {
        throw Self.noEdge
      }
      return try await self.changed()
    }
  }

  private func requestRoute(_ word: String, _ mark: DocumentName, operation: String, _ summary: String) -> Route {
    Route(
      .post, "/delivery/\(word)", access: .operations, listener: .admin, operation: operation, summary: summary,
      answers: [(202, "Accepted. GET /delivery shows the result."), (409, "There are no edges."), Self.noQuorum],
      result: .response(DeliveryRequest.self)
    ) { _ in
      try await self.followStrictly()
      guard !self.statuses.isEmpty else { throw Self.conflict("There are no edges. Add one with marquee edge add.") }
      let time = max(self.host.world.clock.wallMilliseconds, self.versions.time(of: mark) + 1)
      try await self.documents.set("\(time)", of: mark)
      return WebResponse(DeliveryRequest(milliseconds: time), status: 202)
    }
  }

  private func changed() async throws -> WebResponse {
    try await followStrictly()
    return WebResponse(204)
  }

  private func add(_ record: EdgeRecord) async throws -> AddedEdge {
    guard host.featureLevel >= .three else {
      throw Self.conflict(FeatureLevel.three.refusal(of: "An edge", at: host.featureLevel))
    }
    try await checkAgainstOthers(record)
    guard statuses.count < Self.maxEdges else { throw Self.conflict("A cluster has at most \(Self.maxEdges) edges.") }
    let key = Hex.encode(host.world.entropy.bytes(32))
    guard try await registry.add(record, key: key) else {
      throw Self.conflict("There is an edge \(record.name) already. Update it, or remove it first.")
    }
    // The key must reach the operator, whatever happens to this read.
    try? await followStrictly()
    return AddedEdge(record: record, key: key)
  }

  private func checkAgainstOthers(_ record: EdgeRecord) async throws {
    try await followStrictly()
    for other in statuses.map(\.record) where other.name != record.name {
      if other.url == record.url { throw Self.conflict("Edge \(other.name) has this URL.") }
      if other.site == record.site, other.region != record.region {
        throw Self.conflict("Site \(other.site) is in region \(other.region), as edge \(other.name) says.")
      }
    }
  }

  private static func conflict(_ detail: String) -> Problem { Problem(409, "edges", "Conflict", detail) }
}
