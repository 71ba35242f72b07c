// Nodes with the fleet service, on one store.

import Access
import Base
import Crypto
import EdgeAPI
import HTTP
import Media
import MediaStore
import Query
import Ring
import Sessions
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Titles
import Web
import World

@testable import Fleet

final class Outside: MediaDirectory, PlayArchive, StreamAuthority {
  var plays: [String: [String: Double]] = [:]
  let clock: any Clock

  init(clock: any Clock) { self.clock = clock }

  let passSeconds: Int64 = 600
  var nowSeconds: Int64 { clock.wallSeconds }

  func honours(_ endsAt: Int64) -> Bool { nowSeconds < endsAt }
  func check(_ check: StreamCheck) -> StreamAllowance { StreamAllowance(endsAt: 7) }
  func members() -> [MediaNode] { [] }
  func plays(inHours hours: Range<Int64>) -> [String: [String: Double]] {
    hours.contains(clock.wallSeconds / 3600) ? plays : [:]
  }
}

/// Passes statements on to the store, and keeps count.
final class CountingRunner: StatementRunner {
  var statements: [String] = []
  var rows = 0
  /// Changes a statement on its way.
  var rewrite: (_ cql: String, _ isSerial: Bool) -> String = { cql, _ in cql }
  var hasQuorum = true
  private let store: EngineRunner

  init(_ store: EngineRunner) { self.store = store }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    statements.append(cql)
    guard hasQuorum || options.consistency == .one else {
      return completion(.failure(.request(.unavailable(options.consistency, required: 2, alive: 1))))
    }
    store.run(rewrite(cql, options.consistency == .serial), values, options, for: principal) { result in
      self.rows += (try? result.get())?.count ?? 0
      completion(result)
    }
  }

  func reset() {
    statements = []
    rows = 0
  }
}

/// What answers at http://NAME.
final class ProbedEdges: Fetch, FetchTransfer {
  enum Fault { case silent, redirects, otherEdge }

  var keys: [String: EdgeKey] = [:]
  var faults: [String: Fault] = [:]
  var urls: [String] = []
  private let loop: TestLoop

  init(_ loop: TestLoop) { self.loop = loop }

  func cancel() {}

  func start(
    _ request: FetchRequest, progress: ((FetchProgress) -> Void)?,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    urls.append(request.url)
    let name = String(request.url.split(separator: "/")[1])
    let fault = faults[name]
    guard fault != .silent, let key = fault == .otherEdge ? EdgeKey(String(repeating: "o", count: 64)) : keys[name]
    else {
      loop.timers.schedule(after: request.connectTimeout) { completion(.failure(.timedOut)) }
      return self
    }
    let nonce = String(request.url.split(separator: "=")[1])
    let body = EdgeProbe.answer(to: nonce, with: [1], key: key, salt: loop.world.entropy.bytes(12))
    let response = FetchResponse(status: fault == .redirects ? 302 : 200, headers: [], body: body, bodyBytes: 0)
    loop.completions.add { completion(.success(response)) }
    return self
  }
}

struct FleetNode {
  let host: TestHost
  let store: CountingRunner
  let service: FleetService
  let site: Site
  let jobs: JobRunner

  func priority(_ edges: String) throws -> [String] {
    let json = try site.get("/api/v1/steering?edges=\(edges)&_HLS_pathway=a&_HLS_throughput=1").json
    return json?["PATHWAY-PRIORITY"]?.array?.compactMap(\.string) ?? []
  }
}

final class Bed {
  let company: Company
  let outside: Outside
  let edges: ProbedEdges
  let cdnOrigin: String?
  var keys: [String: EdgeKey] = [:]
  private(set) var nodes: [FleetNode] = []
  var service: FleetService { nodes[0].service }
  var site: Site { nodes[0].site }

  /// - Parameter owns: which partitions are the first node's.
  init(cdnOrigin: String? = nil, owns: @escaping (String) -> Bool = { _ in true }) throws {
    company = try Company()
    self.cdnOrigin = cdnOrigin
    edges = ProbedEdges(company.loop)
    outside = Outside(clock: company.loop.world.clock)
    try addNode(owns: owns)
  }

  /// - Returns: its index.
  @discardableResult
  func addNode(owns: @escaping (String) -> Bool = { _ in false }) throws -> Int {
    let world = company.loop.world
    let store = CountingRunner(EngineRunner(engine: company.bed.engine))
    let host = TestHost(company.loop, store: store)
    host.hostID = Company.id(nodes.count)
    let others = OtherNodes(world: world, directory: outside, localHostID: "a", bearerTokens: nil)
    let service = FleetService(
      host: host, addresses: MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600), streams: outside,
      store: FileStore(world: world, directory: "media", others: others), plays: outside, shelf: company.shelf,
      cdnOrigin: cdnOrigin, makeFetch: { [edges] _ in edges })
    let jobs = JobRunner(world: world, session: nil) { owns(String(decoding: $0, as: UTF8.self)) }
    jobs.start(service.jobs)
    let site = Site(RouteTable(service.routes), loop: company.loop)
    nodes.append(FleetNode(host: host, store: store, service: service, site: site, jobs: jobs))
    return nodes.count - 1
  }

  @discardableResult
  func operate(_ method: HTTPMethod, _ path: String, _ json: String = "", through node: Int = 0) throws -> SiteAnswer {
    company.loop.clock.advance(.microseconds(100))
    return try nodes[node].site.ask(method, path, token: site.token(scopes: ["operations"]), json: json)
  }

  @discardableResult
  func add(_ name: String, site: String = "s", bytes: Int64 = 1_200_000, _ more: String = "", through node: Int = 0)
    throws -> SiteAnswer
  {
    let json = #"{"name":"\#(name)","url":"http://\#(name)","site":"\#(site)","capacity_bytes":\#(bytes)\#(more)}"#
    let answer = try operate(.post, "/edges", json, through: node)
    if let key = answer.json?["key"]?.string { keys[name] = EdgeKey(key) }
    edges.keys = keys
    return answer
  }

  func checkIn(_ name: String, as signer: String? = nil, trouble: String? = nil, at node: Int = 0) throws -> Int {
    var report = EdgeReport.blank
    report.trouble = trouble
    let token = keys[signer ?? name]?.authorization(id: "x", nowSeconds: company.now / 1000).dropFirst(7) ?? ""
    return try nodes[node].site.ask(.post, EdgePath.checkIn(name), token: String(token), json: report.json.text).status
  }

  /// A check-in without its HTTP request.
  func report(_ name: String, at node: Int = 0, _ change: (inout EdgeReport) -> Void = { _ in }) {
    var report = EdgeReport.blank
    change(&report)
    let service = nodes[node].service
    if let edge = service.registry.edges[name] { service.health.checkIns.take(report, of: edge) }
  }

  /// - Parameter each: runs at the start of every second.
  func pass(seconds: Int, each: () throws -> Void) throws {
    for _ in 0..<seconds {
      try each()
      company.pass(seconds: 1)
    }
  }

  func priority(_ edges: String) throws -> [String] { try nodes[0].priority(edges) }

  /// A title with one video file of a megabyte.
  @discardableResult
  func publish(_ id: String, version: String = "") throws -> PublishedFile {
    func store(_ bytes: [UInt8], _ type: String) -> PublishedFile {
      let file = PublishedFile(sha256: Hex.encode(SHA256.digest(bytes)), type: type)
      company.loop.disk.put("media/\(file.name)", bytes)
      return file
    }
    let video = store(Array((id + version).utf8) + [UInt8](repeating: 0, count: 1_000_000), "mp4")
    let mpd = store(Array(#"<AdaptationSet contentType="video"><BaseURL>\#(video.name)</BaseURL>"#.utf8), "mpd")
    try company.cql("INSERT INTO marquee.encodes (video_id, dash_path) VALUES ('\(id)', '\(mpd.name)')")
    company.add(title: id)
    return video
  }

  func document<Value: ByteCodable>(_ name: DocumentName) throws -> Value? {
    let documents = service.documents
    return try company.loop.run { try await documents.read(name, in: documents.versions()) }
  }

  /// What a node would send the edge.
  func videos(plannedFor name: String, at node: Int = 0) throws -> [PublishedFile] {
    let service = nodes[node].service
    guard let edge = service.registry.edges[name]?.record else { return [] }
    let bytes = try company.loop.run {
      try await Self.join(service.lists.plan(of: name, version: service.directory.planVersion(of: edge)) ?? [])
    }
    return PlannedFiles.decoded(bytes)?.items.map(\.file).filter { $0.type == "mp4" } ?? []
  }

  static func join(_ parts: [WebBodyPart]) async throws -> [UInt8] {
    var bytes: [UInt8] = []
    for part in parts {
      if case .bytes(let more) = part { bytes += more }
      if case .later(_, let make) = part { bytes += try await join(make()) }
    }
    return bytes
  }
}
