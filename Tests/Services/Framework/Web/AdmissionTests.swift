import Base
import HTTP
import Sessions
import TestWeb
import TestWorld
import Testing
import World

@testable import Web

/// A node whose handlers take 10 ms each, and whose requests all queue.
private final class BusyNode {
  let loop = TestLoop()
  var handled: [String] = []
  var statuses: [String: [Int]] = [:]
  var degradedCount = 0
  private lazy var site = Site(
    RouteTable([
      route(.get, "page", .browsing), route(.post, "start", .starting), route(.put, "beat", .streaming),
      route(.get, "health", .cluster),
    ]), loop: loop)

  init() { loop.world.scheduler.sliceNanoseconds = 0 }

  private func route(_ method: HTTPMethod, _ name: String, _ priority: Priority) -> Route {
    Route(method, "/\(name)", access: .open, priority: priority, operation: name, summary: "", answers: []) { _ in
      #expect(RequestContext.current?.priority == priority && Priority.current == priority)
      if RequestContext.current?.shouldDegrade == true { self.degradedCount += 1 }
      self.handled.append(name)
      self.loop.clock.advance(.milliseconds(10))
      return WebResponse(200)
    }
  }

  /// - Returns: nil if it is refused at once.
  @discardableResult
  func send(_ line: String, fields: String = "", busy: Int = 0) throws -> AdmittedRequest? {
    let head = try Site.head("\(line) HTTP/1.1\r\nHost: a:1\(fields)")
    switch site.dispatcher.decide(head, connections: ConnectionUse(busy: busy)) {
    case .answer(let response):
      #expect(try SiteAnswer(response).header("Retry-After") == "1")
      statuses[line, default: []].append(response.head.status)
      return nil
    case .serve(let admitted):
      let here = Endpoint("127.0.0.1", 1)
      site.dispatcher.serve(admitted, head, body: .empty, local: here, peer: here) {
        self.statuses[line, default: []].append($0.head.status)
      }
      return admitted
    }
  }

  func turn() {
    _ = loop.timers.runDue()
    loop.executor.run()
  }
}

@Suite struct AdmissionTests {
  private let node = BusyNode()

  @Test func aBurstQueuesAndPlaybackGoesFirst() throws {
    for _ in 0..<50 { try node.send("GET /page", fields: "\r\nPriority: u=0") }
    for line in ["POST /start", "PUT /beat", "GET /health"] { try node.send(line) }
    node.loop.drain()
    #expect(node.handled.prefix(3) == ["health", "beat", "start"])
    #expect(node.statuses["GET /page"] == Array(repeating: 200, count: 50))
    #expect(node.degradedCount == 0)
  }

  @Test func overloadShedsPagesEarlyAndNoHeartbeat() throws {
    for turn in 0..<1000 {
      for _ in 0..<5 { try node.send("GET /page") }
      if turn % 2 == 0 { try node.send("PUT /beat") }
      node.turn()
    }
    #expect(node.handled.count == 1000)
    node.loop.drain()
    #expect(node.handled.count < 1025, "the queue holds more than a quarter of a second")
    #expect(node.statuses["PUT /beat"] == Array(repeating: 200, count: 500))
    #expect(
      Int(node.loop.world.scheduler.meter.shedCount(.browsing)) == node.statuses["GET /page"]?.count { $0 == 503 })
    #expect(node.degradedCount > 0)
    node.loop.pass(.seconds(1))
    #expect(try node.send("GET /page")?.context.shouldDegrade == false)
  }

  @Test func abandonedRequestsAreDroppedBeforeTheyStart() throws {
    for line in ["GET /page", "POST /start", "PUT /beat"] { try node.send(line)?.noteClientLeft() }
    try node.send("GET /page", fields: "\r\nPrefer: wait=1")
    node.loop.pass(.seconds(2))
    #expect(node.handled == ["beat"])
    #expect(node.statuses == ["GET /page": [503, 503], "POST /start": [503], "PUT /beat": [200]])
  }

  @Test func pagesLeaveConnectionsForPlayback() throws {
    func admitted(_ line: String) throws -> Int { try (0..<1000).count { _ in try node.send(line) != nil } }
    #expect(try admitted("GET /page") == 769)
    #expect(try admitted("POST /start") == 128)
    #expect(try admitted("PUT /beat") == 1000)
  }

  @Test func pagesAreRefusedWhileHandshakesPileUp() throws {
    node.loop.world.scheduler.enqueue(Workload(.starting, .handshake)) {}
    node.loop.clock.advance(.milliseconds(250))
    #expect(try (0..<100).count { _ in try node.send("GET /page") != nil } == 16)
    #expect(try (0..<100).allSatisfy { _ in try node.send("PUT /beat") != nil })
  }

  @Test func pagesKeepSomeConnections() throws {
    #expect(try (0..<100).count { _ in try node.send("GET /page", busy: 1000) != nil } == 64)
  }

  @Test func operatorsAreServedByANodeThatRefusesOthers() throws {
    let route = Route(.get, "/metrics", access: .open, listener: .admin, operation: "m", summary: "", answers: []) {
      _ in WebResponse(200)
    }
    #expect(route.priority == .cluster)
    for _ in 0..<100 { #expect(try node.send("GET /health", busy: 5000) != nil) }
  }
}
