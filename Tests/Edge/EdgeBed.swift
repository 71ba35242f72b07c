// An edge on a disk in memory, and upstreams whose faults a test chooses.

import Base
import Crypto
import Delivery
import EdgeAPI
import HTTP
import Media
import TestWeb
import TestWorld
import Web
import World

@testable import Edge
@testable import MediaStore

final class FakeUpstream: Fetch, FetchTransfer {
  enum Fault { case down, wrongBytes, cutOff, slow, trickling, busy }

  private final class Transfer: FetchTransfer {
    var isCancelled = false
    func cancel() { isCancelled = true }
  }

  static let node = "http://node"
  static let peer = "http://peer"

  let addresses = MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600)
  var instructions = EdgeInstructions.blank
  var key = EdgeKey(String(repeating: "k", count: 64))
  var files: [PublishedFile: [UInt8]] = [:]
  var peerFiles: Set<PublishedFile> = []
  var faults: [String: Fault] = [:]
  var lists: [EdgeList: [UInt8]] = [:]
  /// How far the edge's clock is behind the cluster's.
  var skewSeconds: Int64 = 0
  var report = EdgeReport.blank
  /// The answer to stream checks; nil for a node of an older release.
  var streamAnswer: EdgeStreamAnswer?
  /// The origin and the Range of each request for bytes.
  var ranges: [String] = []
  var shedRequests = 0
  private let loop: TestLoop

  init(_ loop: TestLoop) {
    self.loop = loop
    instructions.mediaKeys = addresses.keys
    instructions.capacityBytes = 1 << 30
    instructions.fill.window = "always"
  }

  var nowSeconds: Int64 { loop.clock.wallSeconds + skewSeconds }

  func cancel() {}

  func start(
    _ request: FetchRequest, progress: ((FetchProgress) -> Void)?,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    let result = answer(request)
    loop.completions.add { completion(result) }
    return self
  }

  /// A slow upstream sends one block a second, and a trickling one 10 kB.
  func stream(
    _ request: FetchRequest, received: @escaping ([UInt8]) -> Void,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    let result = answer(request)
    let fault = faults[Self.origin(request)]
    var rest = ((try? result.get())?.body ?? [])[...]
    if fault == .cutOff { rest = rest.prefix(300_000) }
    let transfer = Transfer()
    func send() {
      guard !transfer.isCancelled else { return completion(.failure(.cancelled)) }
      guard !rest.isEmpty else { return completion(fault == .cutOff ? .failure(.broken("cut")) : result) }
      let count = fault == .trickling ? 10_000 : BlockChecksums.blockBytes
      received(Array(rest.prefix(count)))
      rest = rest.dropFirst(count)
      guard fault == .slow || fault == .trickling else { return loop.completions.add(send) }
      loop.timers.schedule(after: .seconds(1), send)
    }
    loop.completions.add(send)
    return transfer
  }

  private static func origin(_ request: FetchRequest) -> String { request.url.hasPrefix(peer) ? peer : node }

  private func answer(_ request: FetchRequest) -> Result<FetchResponse, FetchFailure> {
    let origin = Self.origin(request)
    guard faults[origin] != .down else { return .failure(.unreachable("down")) }
    if faults[origin] == .busy, request.url.contains("/media/") {
      shedRequests += 1
      return .success(FetchResponse(status: 503, headers: [FetchHeader("Retry-After", "10")], body: [], bodyBytes: 0))
    }
    let (status, body) = request.url.contains("/media/") ? media(request, at: origin) : control(request)
    let date = FetchHeader("Date", HTTPDate.format(nowSeconds))
    return .success(FetchResponse(status: status, headers: [date], body: body, bodyBytes: Int64(body.count)))
  }

  private func control(_ request: FetchRequest) -> (Int, [UInt8]) {
    guard let key, let id = key.verify(authorization: request.headers[0].value, nowSeconds: nowSeconds) else {
      return (401, [])
    }
    guard case .bytes(let body) = request.body else {
      return (200, lists[request.url.hasSuffix("plan") ? .plan : .allowed] ?? [])
    }
    if request.url.hasSuffix("stream-checks") {
      guard let streamAnswer else { return (404, []) }
      let check = EdgeStreamCheck(response: (try? JSON(parsing: body)) ?? .null).check
      return (200, streamAnswer.sealed(with: key, for: check, tokenID: id, nonce: loop.world.entropy.bytes(12)))
    }
    report = EdgeReport(response: (try? JSON(parsing: body)) ?? .null)
    instructions.tokenID = id
    instructions.timeMilliseconds = loop.clock.wallMilliseconds + skewSeconds * 1000
    instructions.planVersion = lists[.plan].map(EdgeList.version) ?? ""
    instructions.allowedVersion = lists[.allowed].map(EdgeList.version) ?? ""
    return (200, instructions.sealed(with: key, nonce: loop.world.entropy.bytes(12)))
  }

  private func media(_ request: FetchRequest, at origin: String) -> (Int, [UInt8]) {
    let path = String(request.url.dropFirst(origin.count + "/media/".count).prefix { $0 != "?" })
    guard let (grant, endsAt) = try? addresses.verified(path), nowSeconds < endsAt else { return (403, []) }
    guard let file = PublishedFile(name: grant.file), let bytes = files[file],
      origin == Self.node || peerFiles.contains(file)
    else { return (404, []) }
    guard let field = request.headers.first?.value,
      case .ranges(let wanted) = RangeRequest(field, sizeBytes: Int64(bytes.count))
    else {
      let opened = try? loop.checksums(of: bytes)
      return (200, addresses.signed(opened?.encoded ?? [], about: file))
    }
    ranges.append("\(origin) \(field)")
    var body = Array(bytes[Int(wanted[0].lowerBound)..<Int(wanted[0].upperBound)])
    if faults[origin] == .wrongBytes { body[body.count - 1] ^= 1 }
    return (206, body)
  }
}

extension TestLoop {
  fileprivate func checksums(of bytes: [UInt8]) throws -> BlockChecksums? {
    let other = TestLoop()
    other.disk.put("file", bytes)
    let sums = try other.run { try await Fingerprint(of: other.disk.open("file", .read), other.world).encodedSums }
    return BlockChecksums(sizeBytes: Int64(bytes.count), sums: sums)
  }
}

final class EdgeBed {
  struct Answer {
    var status = 0
    var body: [UInt8] = []
    /// False while it is under way, and if it was cut off.
    var isWhole = false
  }

  final class Request { var answer = Answer() }

  let loop = TestLoop()
  let upstream: FakeUpstream
  private var server: EdgeServer?
  private let key: EdgeKey?

  init(_ change: (FakeUpstream) -> Void = { _ in }) throws {
    upstream = FakeUpstream(loop)
    key = upstream.key
    change(upstream)
    try restart()
    pass(seconds: 2)
  }

  func restart() throws {
    server?.stop {}
    loop.drain()
    guard let key else { return }
    var settings = EdgeSettings()
    settings.name = "edge"
    settings.nodes = [FakeUpstream.node]
    settings.outageGraceSeconds = 100
    let own = loop.world
    let world = World(
      clock: own.clock, timers: own.timers, entropy: own.entropy, wire: own.wire, disk: own.disk,
      processes: own.processes, workers: own.workers, fetch: upstream, tick: own.tick, spawner: own.spawner)
    let server = EdgeServer(settings: settings, key: key, world: world, transfers: upstream, log: .silent) { nil }
    self.server = server
    try loop.run { try await server.loadCache() }
    server.start()
  }

  func pass(seconds: Int) { for _ in 0..<(4 * seconds) { loop.pass(.milliseconds(250)) } }

  func publish(bytes count: Int, type: String = "mp4") -> PublishedFile {
    // 251 does not divide a block, so no two blocks are alike.
    let pattern = loop.world.entropy.bytes(251)
    var bytes = pattern
    while bytes.count < count { bytes += bytes }
    bytes.removeLast(bytes.count - count)
    let file = PublishedFile(sha256: Hex.encode(SHA256.digest(bytes)), type: type)
    upstream.files[file] = bytes
    return file
  }

  func plan(_ files: [PublishedFile]) {
    let items = files.map { PlannedFiles.Item(file: $0, sizeBytes: Int64(upstream.files[$0]?.count ?? 0)) }
    upstream.lists[.plan] = PlannedFiles(items).encoded
  }

  func path(_ file: PublishedFile, seconds: Int64 = 600) -> String {
    let playback = UUID(high: 1, low: 2)
    let pass = upstream.addresses.pass(for: playback, nowSeconds: upstream.nowSeconds, lifetimeSeconds: seconds)
    return upstream.addresses.path(.init(file: file.name, playback: playback), pass: pass).text
  }

  func chunk(_ number: Int, of file: PublishedFile) -> MemoryDisk.Contents? {
    loop.disk.files["cache/\(file.sha256.prefix(2))/\(file.name)/\(number)"]
  }

  /// Starts a request; the loop must run for it to go on.
  func begin(_ path: String, _ field: String = "Accept: */*", isAdmin: Bool = false) throws -> Request {
    let request = Request()
    let head = try Site.head("GET \(path) HTTP/1.1\r\nHost: localhost\r\n\(field)")
    guard let dispatcher = (isAdmin ? server?.adminListener : server?.listener)?.dispatcher else { return request }
    func take(_ response: WebResponse) {
      request.answer.status = response.head.status
      loop.world.spawner.spawn {
        request.answer.isWhole = (try? await Self.send(response.parts, to: request)) != nil
      }
    }
    let here = Endpoint("127.0.0.1", 1)
    switch dispatcher.decide(head) {
    case .answer(let response): take(response)
    case .serve(let admitted): dispatcher.serve(admitted, head, body: .empty, local: here, peer: here, answer: take)
    }
    return request
  }

  private static func send(_ parts: [WebBodyPart], to request: Request) async throws {
    for part in parts {
      switch part {
      case .bytes(let bytes): request.answer.body += bytes
      case .file(let file, let offset, let count):
        request.answer.body += (file as? MemoryFile)?.contents.bytes[Int(offset)..<Int(offset + count)] ?? []
      case .later(_, let make): try await send(make(), to: request)
      }
    }
  }

  func get(_ path: String, _ field: String = "Accept: */*") throws -> Answer {
    let request = try begin(path, field)
    loop.drain()
    return request.answer
  }

  func serves(_ file: PublishedFile) throws -> Bool { try get(path(file)).body == upstream.files[file] }

  func metric(_ name: String) throws -> Int? {
    let request = try begin("/metrics", isAdmin: true)
    loop.drain()
    let lines = String(decoding: request.answer.body, as: UTF8.self).split(separator: "\n")
    return lines.first { $0.hasPrefix("marquee_edge_\(name) ") }?.split(separator: " ").last.flatMap { Int($0) }
  }
}
