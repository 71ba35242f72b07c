// The routes that edges and players call, on the public listener.

import Base
import Crypto
import EdgeAPI
import HTTP
import Media
import Placement
import Web
import World

extension FleetService {
  /// From an edge's own site, and from the rest of its region.
  private static let maxSitePeers = 8
  private static let maxRegionPeers = 4

  var playerAndEdgeRoutes: [Route] {
    let refusals = [
      (401, "No edge of this name is registered, or the token is not signed with its key."),
      (503, "This node has not read the registry yet."),
    ]
    return [
      // hls.js never asks again after a 429, and this kind of route has no rate limit.
      Route(
        .get, Pathway.steeringPath, access: .open, priority: .streaming, operation: "steering",
        summary:
          "Returns a content steering manifest for HLS and DASH. It orders the edges that the query parameter edges"
          + " lists, drops those that are down or draining, and ends with the origin and those that the client's"
          + " network has left.",
        answers: [(200, "The steering manifest, as JSON.")], result: .file(["application/json"])
      ) { request in
        let list = request.head.target.parameter(Pathway.parameter) ?? ""
        let edges = self.edges(listedIn: list)
        let seconds = self.steeringSeconds(forEdgesListedIn: list)
        let url = request.arrival.origin + Pathway.steeringPath + Pathway.query(naming: self.listed(in: list))
        let asked = SteeringQuery(client: request.host, url: url, parameter: request.head.target.parameter)
        let manifest = self.steering(among: edges.map(\.id) + [Pathway.originID], seconds: seconds, for: asked)
        guard let tried = self.edgeToTry(for: request.host) else { return WebResponse(json: manifest) }
        let trial = JSON.object(["id": .string(tried.id), "origin": .string(tried.origin)])
        return WebResponse(json: manifest.adding([JSON.Member("MARQUEE-TRIAL", trial)]))
      },
      Route(
        .post, EdgePath.checkIn("{name}"), access: .open, priority: .streaming, operation: "edgeCheckIn",
        summary: "Takes an edge's report. It needs a bearer token that is signed with the edge's key.",
        body: .request(EdgeReport.self), answers: [(200, "Its instructions, sealed with its key.")] + refusals,
        result: .binary
      ) { request in
        let (edge, key, tokenID) = try self.authenticate(request)
        var report = try EdgeReport(request: request.json)
        report.checksStreams = true
        self.health.checkIns.take(report, of: edge)
        var instructions = self.instructions(for: edge)
        instructions.tokenID = tokenID
        return Self.bytes(instructions.sealed(with: key, nonce: self.host.world.entropy.bytes(SealingKey.nonceBytes)))
      },
      Route(
        .post, EdgePath.streamChecks("{name}"), access: .open, priority: .streaming, operation: "edgeStreamCheck",
        summary: "Tells an edge whether to serve a stream. It needs a bearer token that is signed with the edge's key.",
        body: .request(EdgeStreamCheck.self), answers: [(200, "The answer, sealed with its key.")] + refusals,
        result: .binary
      ) { try await self.checkStream($0) },
      Route(
        .get, EdgePath.list("{list}", of: "{name}"), access: .open, priority: .streaming, operation: "edgeList",
        summary: "Returns an edge's list plan or allowed. It needs a bearer token that is signed with the edge's key.",
        answers: [(200, "The list."), (404, "There is no such list now.")] + refusals, result: .binary
      ) { try await self.list($0) },
    ]
  }

  private func list(_ request: WebRequest) async throws -> WebResponse {
    let edge = try authenticate(request).edge.record
    let parts: [WebBodyPart]? =
      switch EdgeList(rawValue: request.parameters["list"] ?? "") {
      case .plan: try await lists.plan(of: edge.name, version: directory.planVersion(of: edge))
      case .allowed: try await lists.allowedFiles(version: directory.versions[.allowed])
      case nil: throw Problem.notFound()
      }
    guard let parts else { throw Problem.notFound("There is no plan yet, or a new one has just replaced it.") }
    var response = Self.bytes([])
    response.parts = parts
    return response
  }

  private func checkStream(_ request: WebRequest) async throws -> WebResponse {
    let (_, key, tokenID) = try authenticate(request)
    let check = try EdgeStreamCheck(request: request.json).check
    let answer: EdgeStreamAnswer
    do {
      answer = EdgeStreamAnswer(try await streams.check(check))
    } catch let problem as Problem where problem.status == 403 {
      answer = EdgeStreamAnswer(refusal: problem)
    }
    let nonce = host.world.entropy.bytes(SealingKey.nonceBytes)
    return Self.bytes(answer.sealed(with: key, for: check, tokenID: tokenID, nonce: nonce))
  }

  private static func bytes(_ bytes: [UInt8]) -> WebResponse {
    var response = WebResponse(200, contentType: "application/octet-stream", bytes: bytes)
    response.head.add("Cache-Control", "no-store")
    return response
  }

  private func authenticate(_ request: WebRequest) throws(Problem) -> (
    edge: RegisteredEdge, key: EdgeKey, tokenID: String
  ) {
    guard registry.isLoaded else { throw .busy("It has not read the registry of edges yet.") }
    guard let edge = registry.edges[request.parameters["name"] ?? ""], let key = EdgeKey(edge.key),
      let authorization = request.head.value(of: "authorization"),
      let tokenID = key.verify(authorization: authorization, nowSeconds: host.world.clock.wallSeconds)
    else {
      throw Problem(401, "edge-key", "Unknown edge, or wrong key", "Use the name and the key of marquee edge add.")
    }
    return (edge, key, tokenID)
  }

  private func instructions(for edge: RegisteredEdge) -> EdgeInstructions {
    let record = edge.record
    var instructions = EdgeInstructions.blank
    instructions.timeMilliseconds = host.world.clock.wallMilliseconds
    instructions.mediaKeys = addresses.keys
    instructions.passSeconds = addresses.lifetimeSeconds
    instructions.capacityBytes = record.capacityBytes
    instructions.isDraining = edge.isDraining
    instructions.fill = record.fill
    instructions.fillRequestMilliseconds = directory.versions.time(of: .fillRequest)
    instructions.planVersion = directory.planVersion(of: record)
    instructions.allowedVersion = directory.versions[.allowed]
    let site = peers(among: registry.edges.sites[record.site], count: Self.maxSitePeers) { $0.name != record.name }
    let region = peers(among: registry.edges.regions[record.region], count: Self.maxRegionPeers) {
      $0.site != record.site
    }
    instructions.peers = (site + region).map { EdgeInstructions.Peer(url: $0.url, isInSite: $0.site == record.site) }
    return instructions
  }

  /// The first that are healthy. The largest come first, and are the likeliest to have a file.
  private func peers(among names: [String]?, count: Int, admits: (EdgeRecord) -> Bool) -> [EdgeRecord] {
    var peers: [EdgeRecord] = []
    for name in names ?? [] {
      guard peers.count < count else { break }
      guard let edge = registry.edges[name], admits(edge.record) else { continue }
      if [.up, .draining].contains(state(of: edge)) { peers.append(edge.record) }
    }
    return peers
  }
}
