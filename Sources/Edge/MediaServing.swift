// The part of an edge that each of its loops has: a listener for players and other edges.

import Base
import Delivery
import EdgeAPI
import HTTPServer
import Web
import World

/// Loop-bound.
final class MediaServing {
  struct Figures: Sendable {
    let served: ServedCounts
    let requests: WebCounters
    let connections: Int
  }

  let listener: HTTPListener
  let healthRoute: Route
  let media: EdgeMedia

  /// - Parameters:
  ///   - key: gets a content key from a node.
  ///   - health: throws unless players should be sent here.
  ///   - probe: answers a node's probe.
  init(
    cache: any ChunkSource, streams: any StreamAdmission, terms: CurrentTerms, maxConnections: Int, world: World,
    log: Logger, key: @escaping (_ path: String) async throws -> FetchResponse,
    health: @escaping () async throws -> Void, probe: @escaping (_ nonce: String) async throws -> [UInt8],
    name: String
  ) {
    media = EdgeMedia(cache: cache, gate: MediaGate(streams: streams), terms: terms, fetchKey: key)
    healthRoute = Route(
      .get, "/health", access: .open, priority: .cluster, operation: "health",
      summary: "Says whether players should be sent here.", answers: [(200, "Yes."), (503, "No; see detail.")],
      result: .file(["application/json"])
    ) { _ in
      do { try await health() } catch let problem as Problem { return problem.response }
      return WebResponse(json: .object(["status": "ok", "name": .string(name)]))
    }
    listener = Self.listener(
      for: [media.route, healthRoute, Self.probeRoute(probe)], audience: .everybody, maxConnections: maxConnections,
      world: world, log: log)
  }

  private static func probeRoute(_ answer: @escaping (_ nonce: String) async throws -> [UInt8]) -> Route {
    Route(
      .get, EdgeProbe.path, access: .open, priority: .cluster, operation: "probe",
      summary: "Proves to a node that this URL leads to the edge, and that its disk works.",
      answers: [(200, "The proof."), (503, "Its disk fails.")], result: .binary
    ) { request in
      let nonce = request.head.target.parameter(EdgeProbe.parameter)?.prefix(EdgeProbe.maxNonceBytes) ?? ""
      guard let bytes = try? await answer(String(nonce)) else {
        return Problem(503, "edge", "The edge's disk fails", "Its log has the cause.").response
      }
      var response = WebResponse(200, contentType: "application/octet-stream", bytes: bytes)
      response.head.add("Cache-Control", "no-store")
      return response
    }
  }

  static func listener(
    for routes: [Route], audience: Audience, maxConnections: Int, world: World, log: Logger
  ) -> HTTPListener {
    var options = DispatcherOptions(audience: audience)
    options.busyStatus = 429
    let dispatcher = Dispatcher(
      table: RouteTable(routes), authorization: Authorization(bearerTokens: nil), options: options, world: world,
      logger: log)
    return HTTPListener(dispatcher: dispatcher, world: world, maxConnections: maxConnections)
  }

  var figures: Figures {
    Figures(served: media.counter.counts, requests: listener.dispatcher.counters, connections: listener.openConnections)
  }

  /// Returns when the responses under way have ended.
  func stop() async {
    await suspend { (resume: @escaping (()) -> Void) in listener.stop { resume(()) } }
  }
}
