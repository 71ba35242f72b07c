// A load balancer with active health checks, as the supplied HAProxy file sets one up.

import Base
import Workloads
import World

struct ViewerRequest {
  var method: FetchMethod
  var path: String
  var body: JSON?
  var token = ""
  var timeout = Duration.seconds(5)
}

struct ViewerAnswer {
  /// 0 if there was none.
  var status = 0
  var json = JSON.null
  var hadQuorum = false

  var isSuccess: Bool { (200..<300).contains(status) }
  /// Whether another try may do better.
  var isPassing: Bool { status == 0 || status >= 500 }
  var text: String { "\(status) \(json["title"]?.string ?? "")" }
}

final class SimulatedBalancer {
  private static let maxFailedChecks = 2

  let addresses: [String]
  private let keepsAffinity: Bool
  private let world: World
  /// By node, in a row.
  private var failedQuorumChecks: [Int]
  private var failedReadyChecks: [Int]
  private var turn = 0

  init(addresses: [String], keepsAffinity: Bool, world: World) {
    self.addresses = addresses
    self.keepsAffinity = keepsAffinity
    self.world = world
    failedQuorumChecks = addresses.map { _ in 0 }
    failedReadyChecks = failedQuorumChecks
  }

  func check(_ node: Int) async {
    func passes(_ path: String) async -> Bool {
      await send(ViewerRequest(method: .get, path: path, timeout: .seconds(1)), to: node).isSuccess
    }
    let hasQuorum = await passes("/quorum")
    failedQuorumChecks[node] = hasQuorum ? 0 : failedQuorumChecks[node] + 1
    let isReady = hasQuorum ? true : await passes("/ready")
    failedReadyChecks[node] = isReady ? 0 : failedReadyChecks[node] + 1
  }

  /// - Parameter affinity: a heartbeat's or a start's, which chooses its node; nil for round robin.
  func send(_ request: ViewerRequest, affinity: Int? = nil) async -> ViewerAnswer {
    var nodes = addresses.indices.filter { failedQuorumChecks[$0] < Self.maxFailedChecks }
    let hasQuorum = !nodes.isEmpty
    if !hasQuorum { nodes = addresses.indices.filter { failedReadyChecks[$0] < Self.maxFailedChecks } }
    guard !nodes.isEmpty else { return ViewerAnswer(status: 503) }
    if let affinity, hasQuorum, keepsAffinity { return await send(request, to: nodes[affinity % nodes.count]) }
    turn += 1
    var answer = ViewerAnswer(status: 503)
    for place in turn..<turn + (affinity == nil ? 1 : nodes.count) where answer.status == 503 {
      answer = await send(request, to: nodes[place % nodes.count])
    }
    return answer
  }

  func send(_ request: ViewerRequest, to node: Int) async -> ViewerAnswer {
    let headers = [
      FetchHeader("Authorization", "Bearer \(request.token)"), FetchHeader("Content-Type", "application/json"),
    ]
    let fetch = FetchRequest(
      request.method, "http://\(addresses[node]):8080\(request.path)", headers: headers,
      body: .bytes(request.body?.utf8 ?? []), timeout: request.timeout)
    guard let response = try? await world.fetch.send(fetch) else { return ViewerAnswer() }
    let json = (try? JSON(parsing: response.body)) ?? .null
    return ViewerAnswer(status: response.status, json: json, hadQuorum: response.hadQuorum)
  }
}
