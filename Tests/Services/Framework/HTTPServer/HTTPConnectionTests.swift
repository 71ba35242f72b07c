// Connections over a wire in memory: raw bytes in, raw bytes out, with handlers that answer when the test says so.

import Base
import Crypto
import HTTP
import TestWorld
import Testing
import World

@testable import HTTPServer
@testable import Web

/// Both ends of one connection.
private final class Pipe: ByteStream {
  let peer: Endpoint
  let local = Endpoint("127.0.0.1", 8080)
  var handler: (any StreamHandler)?
  private var writer = ByteWriter()
  private var sends: [(Bool) -> Void] = []
  var isPaused = false
  var isFinished = false
  var isAborted = false
  var maxQueuedBytes = 64 << 20
  var allowsHalfOpen = false
  var receivedBytes: UInt64 = 0
  var sentBytes: UInt64 = 0
  /// What the client has not taken.
  var queuedBytes = 0
  var takesAll = true

  init(from host: String = "127.0.0.1") { peer = Endpoint(host, 50_000) }

  func withOutput(_ body: (inout ByteWriter) -> Void) {
    guard !isAborted, !isFinished else { return }
    let before = writer.count
    body(&writer)
    count(writer.count - before)
  }

  private func count(_ bytes: Int) { if takesAll { sentBytes += UInt64(bytes) } else { queuedBytes += bytes } }

  func pauseReading() { isPaused = true }
  func resumeReading() { isPaused = false }
  func close() { isAborted = true }
  func finish() { isFinished = true }

  func sendFile(_ file: any DiskFile, offset: Int64, count: Int64, completion: @escaping (Bool) -> Void) {
    guard let file = file as? HTTPTestFile else { return completion(false) }
    writer.append(Array(file.bytes[Int(offset)..<Int(offset + count)]))
    self.count(Int(count))
    sends.append(completion)
  }

  /// The kernel takes what is queued.
  func takeAll() {
    sentBytes += UInt64(queuedBytes)
    queuedBytes = 0
    let sends = sends
    self.sends = []
    for completion in sends { completion(true) }
    handler?.drained()
  }

  /// What went out since the last look; dates are cut out.
  func said() -> String {
    let text = String(decoding: writer.take(), as: UTF8.self)
    return text.split(separator: "\r\n", omittingEmptySubsequences: false).filter {
      !$0.hasPrefix("Date: ") && !$0.hasPrefix("Access-Control") && !$0.hasPrefix("X-")
    }.joined(separator: "\n")
  }
}

private final class HTTPTestFile: DiskFile {
  let path = "f"
  let bytes: [UInt8]
  init(_ text: String) { bytes = [UInt8](text.utf8) }
  var sizeBytes: Int64 { Int64(bytes.count) }
  func read(at offset: Int64, count: Int, completion: @escaping DiskCompletion<[UInt8]>) {}
  func write(_ bytes: [UInt8], at offset: Int64, completion: @escaping DiskCompletion<Void>) {}
  func sync(completion: @escaping DiskCompletion<Void>) {}
  func close() {}
}

private final class HTTPTestWire: Wire {
  final class Stub: Listener {
    let local: Endpoint
    var isClosed = false
    init(_ local: Endpoint) { self.local = local }
    func close() { isClosed = true }
  }
  var accept: ((any ByteStream) -> (any StreamHandler)?)?
  var stub: Stub?

  func listen(
    _ endpoint: Endpoint, accept: @escaping (any ByteStream) -> (any StreamHandler)?
  ) throws(WireFailure) -> any Listener {
    self.accept = accept
    let stub = Stub(endpoint)
    self.stub = stub
    return stub
  }

  func connect(to endpoint: Endpoint, handler: any StreamHandler, timeout: Duration) -> any ByteStream { Pipe() }
}

/// A listener with the routes that the tests here need.
private final class HTTPSetup {
  let wire = HTTPTestWire()
  let loop: TestLoop
  let dispatcher: Dispatcher
  let listener: HTTPListener
  private var pipes: [Pipe] = []
  var waiting: [(WebResponse) -> Void] = []
  var log: [String] = []

  init(limits: HTTPLimits = HTTPLimits(), maxConnections: Int = 10) throws {
    loop = TestLoop(wire: wire)
    let box = Box()
    let slow = [HTTPMethod.get, .delete].map { [spawner = loop.world.spawner] method in
      Route(method, "/slow", access: .open, operation: "slow\(method)", summary: "", answers: []) { _ in
        try await spawner.sleep(.seconds(1))
        box.setup?.log.append("finished")
        return WebResponse(204)
      }
    }
    let table = RouteTable(
      slow + [
        Route(.get, "/now", access: .open, operation: "now", summary: "", answers: []) { _ in
          WebResponse(200, contentType: "text/plain", bytes: [UInt8]("now".utf8))
        },
        Route(.get, "/later/{name}", access: .open, operation: "later", summary: "", answers: []) { request in
          let name = request.parameters["name"] ?? ""
          let response: WebResponse = await suspend { resume in
            box.setup?.log.append("asked \(name)")
            box.setup?.waiting.append(resume)
          }
          box.setup?.log.append("answered \(name)")
          return response
        },
        Route(.put, "/body", access: .open, maxBodyBytes: 100_000, operation: "body", summary: "", answers: []) {
          request in
          do throws(HTTPRefusal) {
            let bytes = try await request.body.collect(maxBytes: 1 << 20)
            return WebResponse(200, contentType: "text/plain", bytes: [UInt8]("got \(bytes.count)".utf8))
          } catch {
            box.setup?.log.append("body failed \(error.status)")
            throw error
          }
        },
        Route(.put, "/pieces", access: .open, maxBodyBytes: 100_000, operation: "pieces", summary: "", answers: []) {
          request in
          var sizes: [Int] = []
          while let piece = try await request.body.next() { sizes.append(piece.count) }
          let text = "\(sizes.reduce(0, +)) bytes in \(sizes.count) pieces"
          return WebResponse(200, contentType: "text/plain", bytes: [UInt8](text.utf8))
        },
        Route(.get, "/file", access: .open, operation: "file", summary: "", answers: []) { _ in
          WebResponse(
            head: ResponseHead(200),
            parts: [
              .bytes([UInt8]("<".utf8)), .file(HTTPTestFile("0123456789"), offset: 2, count: 5),
              .bytes([UInt8]("> ".utf8)),
            ])
        },
        Route(.get, "/page", access: .open, priority: .browsing, operation: "page", summary: "", answers: []) { _ in
          WebResponse(204)
        },
        Route(.get, "/large", access: .open, operation: "large", summary: "", answers: []) { _ in
          WebResponse(200, contentType: "text/plain", bytes: [UInt8](repeating: 0x78, count: 300_000))
        },
      ])
    dispatcher = Dispatcher(table: table, authorization: Authorization(bearerTokens: nil), world: loop.world)
    listener = HTTPListener(dispatcher: dispatcher, world: loop.world, limits: limits, maxConnections: maxConnections)
    box.setup = self
    try listener.listen(Endpoint("127.0.0.1", 8080))
  }

  private final class Box { weak var setup: HTTPSetup? }

  /// In a later tick than the last one: streams that were aborted have ended.
  /// - Parameter isSameTurn: who was sent away before has not ended yet.
  func connect(from host: String = "127.0.0.1", isSameTurn: Bool = false) -> Pipe? {
    for pipe in pipes where pipe.isAborted && !isSameTurn { end(pipe) }
    let pipe = Pipe(from: host)
    pipes.append(pipe)
    guard let handler = wire.accept?(pipe) else { return nil }
    pipe.handler = handler
    handler.opened(pipe)
    return pipe
  }

  func send(_ text: String, to pipe: Pipe) {
    pipe.handler?.received([UInt8](text.utf8).span.bytes)
    loop.drain()
  }

  func answer(_ text: String) {
    waiting.removeFirst()(WebResponse(200, contentType: "text/plain", bytes: [UInt8](text.utf8)))
    loop.drain()
  }

  func end(_ pipe: Pipe) {
    let handler = pipe.handler
    pipe.handler = nil
    handler?.closed(nil)
    loop.drain()
  }
}

private func get(_ path: String, _ fields: String = "") -> String { "GET \(path) HTTP/1.1\r\nHost: a\r\n\(fields)\r\n" }
private func ok(_ text: String, _ more: String = "") -> String {
  "HTTP/1.1 200 OK\nContent-Type: text/plain\nContent-Length: \(text.utf8.count)\n\(more)\n\(text)"
}

@Suite struct HTTPConnectionTests {
  @Test func aChangeOutlivesItsClientAndDelaysAStop() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send("DELETE /slow HTTP/1.1\r\nHost: a\r\n\r\n", to: pipe)
    setup.end(pipe)
    setup.listener.stop { setup.log.append("stopped") }
    #expect(setup.log.isEmpty)
    setup.loop.pass(.seconds(2))
    #expect(setup.log == ["finished", "stopped"])
  }

  @Test func aReadEndsWithItsClientAndIsNoServerError() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send(get("/slow"), to: pipe)
    setup.end(pipe)
    setup.loop.pass(.seconds(2))
    #expect(setup.log.isEmpty)
    #expect(setup.dispatcher.counters.byRoute.keys.map(\.status) == [400])
  }

  @Test func whoFindsNoPlaceIsToldSo() throws {
    let setup = try HTTPSetup(maxConnections: 2)
    let busy = try [setup.connect(), setup.connect()].map { try #require($0) }
    for pipe in busy { setup.send(get("/later/a"), to: pipe) }
    let third = try #require(setup.connect())
    setup.send(get("/now"), to: third)
    #expect(third.said().hasPrefix("HTTP/1.1 503 Service Unavailable"))
    #expect(third.isFinished)
    #expect(setup.listener.counters.refused == 1)
    #expect(setup.connect() == nil)
    for pipe in [busy[0], third] { setup.end(pipe) }
    let next = try #require(setup.connect())
    setup.send(get("/now"), to: next)
    #expect(next.said() == ok("now"))
  }

  /// Whether a new client is served, and which of the others made room for it.
  private func givingWay(_ setup: HTTPSetup, _ pipes: [Pipe], from host: String = "127.0.0.1") throws -> [Int] {
    let new = try #require(setup.connect(from: host))
    setup.send(get("/now"), to: new)
    #expect(new.said() == ok("now"))
    return pipes.indices.filter { pipes[$0].isAborted }
  }

  @Test func anIdleConnectionForPagesGivesWayFirst() throws {
    let setup = try HTTPSetup(maxConnections: 3)
    let pipes = try (0..<3).map { _ in try #require(setup.connect()) }
    setup.send(get("/now"), to: pipes[0])
    setup.send(get("/page") + get("/later/a"), to: pipes[1])
    setup.send(get("/page"), to: pipes[2])
    #expect(try givingWay(setup, pipes) == [2])
  }

  @Test func whoHasBeenIdleLongestGivesWay() throws {
    let setup = try HTTPSetup(maxConnections: 3)
    let pipes = try (0..<3).map { _ in try #require(setup.connect()) }
    setup.send(get("/later/a"), to: pipes[0])
    setup.send(get("/now"), to: pipes[1])
    setup.loop.clock.advance(.seconds(2))
    setup.send(get("/now"), to: pipes[2])
    #expect(try givingWay(setup, pipes) == [1])
  }

  /// A flood of connections that say nothing, or never end what they say, keeps nobody out.
  @Test(arguments: ["", "GET /now HTTP/1.1\r\nHost:"])
  func whoAsksNothingGivesWayAtOnce(said: String) throws {
    let setup = try HTTPSetup(maxConnections: 3)
    let pipes = try (0..<3).map { _ in try #require(setup.connect()) }
    for pipe in pipes where !said.isEmpty { setup.send(said, to: pipe) }
    #expect(try givingWay(setup, pipes) == [0])
  }

  /// The stream does not tell when a small answer has gone out.
  @Test func whoHasItsAnswerGivesWayAndWhoStillReadsDoesNot() throws {
    let setup = try HTTPSetup(maxConnections: 2)
    let pipes = try (0..<2).map { _ in try #require(setup.connect()) }
    for pipe in pipes {
      pipe.takesAll = false
      setup.send(get("/now"), to: pipe)
    }
    pipes[1].queuedBytes = 0
    #expect(try givingWay(setup, pipes) == [1])
    // Later it has read, too.
    setup.send(get("/later/a"), to: try #require(setup.connect()))
    pipes[0].queuedBytes = 0
    setup.loop.pass(.seconds(1))
    #expect(try givingWay(setup, pipes) == [0, 1])
  }

  /// A client that got its last answer and does not hang up has no right to its place either.
  @Test func whoIsToldGoodbyeGivesWay() throws {
    let setup = try HTTPSetup(maxConnections: 1)
    let pipe = try #require(setup.connect())
    setup.send(get("/now", "Connection: close\r\n"), to: pipe)
    #expect(pipe.isFinished)
    #expect(try givingWay(setup, [pipe]) == [0])
  }

  /// They are there until the loop's turn ends; who comes behind a burst must not be closed for that.
  @Test func aWholeBurstFindsPlaces() throws {
    let setup = try HTTPSetup(maxConnections: 64)
    let burst = (0..<128).map { _ in setup.connect(isSameTurn: true) }
    #expect(burst.allSatisfy { $0 != nil })
    #expect(setup.listener.counters.refused == 0)
  }

  @Test func whoComesFromTheAddressWithMostConnectionsGivesWay() throws {
    let setup = try HTTPSetup(maxConnections: 4)
    let pipes = try ["10.0.0.1", "10.0.0.2", "10.0.0.2", "10.0.0.3"].map { try #require(setup.connect(from: $0)) }
    #expect(try givingWay(setup, pipes, from: "10.0.0.4") == [1])
  }

  @Test func anAnswer() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send(get("/now"), to: pipe)
    #expect(pipe.said() == ok("now"))
    setup.send(get("/now", "Connection: close\r\n"), to: pipe)
    #expect(pipe.said() == ok("now", "Connection: close\n"))
    #expect(pipe.isFinished)
  }

  @Test func pipelinedAnswersAreInOrder() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send(get("/later/a") + get("/now") + get("/later/b"), to: pipe)
    #expect(pipe.said() == "")
    setup.answer("first")
    #expect(pipe.said() == ok("first") + ok("now"))
    setup.answer("third")
    #expect(pipe.said() == ok("third"))
    #expect(setup.log == ["asked a", "answered a", "asked b", "answered b"])
  }

  @Test func manyPipelinedRequestsDoNotPileUpCalls() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send(String(repeating: get("/now"), count: 2000), to: pipe)
    #expect(pipe.said().split(separator: "HTTP/1.1 200 OK").count == 2000)
    #expect(setup.listener.counters.requests == 2000)
  }

  @Test func whoAsksAndNeverReadsHoldsLittleAndGivesWay() throws {
    let setup = try HTTPSetup(maxConnections: 1)
    let pipe = try #require(setup.connect())
    pipe.takesAll = false
    setup.send(String(repeating: get("/now"), count: 2000), to: pipe)
    setup.loop.pass(.seconds(1))
    #expect(pipe.queuedBytes < 40_000)
    // Of so little a stream does not tell that it has gone.
    pipe.queuedBytes = 0
    setup.loop.pass(.seconds(1))
    #expect(pipe.queuedBytes > 0)
    let other = try #require(setup.connect())
    setup.send(get("/now"), to: other)
    #expect(pipe.isAborted && other.said() == ok("now"))
  }

  @Test func anAnswerAfterTheConnectionIsGoneGoesNowhere() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send(get("/later/a") + get("/now"), to: pipe)
    setup.end(pipe)
    #expect(setup.listener.openConnections == 0)
    setup.answer("late")
    #expect(setup.log == ["asked a", "answered a"])
    #expect(pipe.said() == "")
    #expect(setup.listener.dispatcher.counters.requestsInFlight == 0)
  }

  /// A stream that is aborted ends in a later tick.
  @Test func anAnswerBetweenTheAbortAndTheEndGoesNowhere() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    pipe.takesAll = false
    setup.send(get("/now") + get("/later/a"), to: pipe)
    setup.loop.pass(.seconds(61))
    #expect(pipe.isAborted)
    setup.answer("late")
    #expect(setup.log == ["asked a", "answered a"])
    setup.end(pipe)
    #expect(setup.listener.dispatcher.counters.requestsInFlight == 0)
  }

  @Test func bodies() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send("PUT /body HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhe", to: pipe)
    #expect(pipe.said() == "")
    setup.send("llo" + get("/now"), to: pipe)
    #expect(pipe.said() == ok("got 5") + ok("now"))
    setup.send("PUT /body HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n", to: pipe)
    setup.send("2\r\nde\r\n0\r\n\r\n", to: pipe)
    #expect(pipe.said() == ok("got 5"))
  }

  @Test func pipelinedBodiesAreAllRead() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    // More than a connection buffers, so reading pauses and must resume.
    let requests = String(repeating: "PUT /body HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhello", count: 1500)
    setup.send(requests, to: pipe)
    #expect(pipe.said() == String(repeating: ok("got 5"), count: 1500))
    #expect(!pipe.isPaused)
  }

  /// Chunks of one byte are handed over as they came, many together, and not one by one.
  @Test func smallChunksAreOnePiece() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send("PUT /pieces HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n", to: pipe)
    for _ in 0..<10 { setup.send(String(repeating: "1\r\nx\r\n", count: 1000), to: pipe) }
    setup.send("0\r\n\r\n", to: pipe)
    #expect(pipe.said() == ok("10000 bytes in 10 pieces"))
  }

  /// Whether a body's length is announced or not, its route's limit holds.
  @Test(arguments: [99_999, 100_000, 100_001])
  func bodiesInChunksHaveTheSameLimit(byteCount: Int) throws {
    let body = String(repeating: "x", count: byteCount)
    let chunks = "\(String(byteCount - 5, radix: 16))\r\n\(body.dropFirst(5))\r\n5\r\nxxxxx\r\n0\r\n\r\n"
    for text in ["Content-Length: \(byteCount)\r\n\r\n\(body)", "Transfer-Encoding: chunked\r\n\r\n\(chunks)"] {
      let setup = try HTTPSetup()
      let pipe = try #require(setup.connect())
      setup.send("PUT /body HTTP/1.1\r\nHost: a\r\n\(text)", to: pipe)
      #expect(pipe.said().hasPrefix("HTTP/1.1 \(byteCount > 100_000 ? 413 : 200) "))
    }
  }

  @Test func continuing() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send("PUT /body HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n", to: pipe)
    #expect(pipe.said() == "HTTP/1.1 100 Continue\n\n")
    setup.send("hi", to: pipe)
    #expect(pipe.said() == ok("got 2"))
    setup.send("PUT /body HTTP/1.1\r\nHost: a\r\nContent-Length: 200000\r\nExpect: 100-continue\r\n\r\n", to: pipe)
    #expect(pipe.said().hasPrefix("HTTP/1.1 413 Content Too Large\n"))
    #expect(pipe.isFinished)
  }

  @Test func aBodyCutOffFailsItsReader() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send("PUT /body HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhe", to: pipe)
    setup.end(pipe)
    #expect(setup.log == ["body failed 400"])
    #expect(setup.listener.dispatcher.counters.requestsInFlight == 0)
  }

  @Test func refusalsAreProblemDocuments() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send("GET / HTTP/1.1\nHost: a\n\n" + get("/now"), to: pipe)
    let said = pipe.said()
    #expect(said.hasPrefix("HTTP/1.1 400 Bad Request\nContent-Type: application/problem+json\n"))
    #expect(said.contains("\nConnection: close\n"))
    #expect(said.split(separator: "HTTP/1.1 ").count == 1)
    #expect(pipe.isFinished)
  }

  @Test func headsOfFiles() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    setup.send(get("/file"), to: pipe)
    #expect(pipe.said() == "HTTP/1.1 200 OK\nContent-Length: 8\n\n<23456> ")
    setup.send("HEAD /file HTTP/1.1\r\nHost: a\r\n\r\n", to: pipe)
    #expect(pipe.said() == "HTTP/1.1 200 OK\nContent-Length: 8\n\n")
  }

  @Test func aClientThatDoesNotReadIsNotServedFurther() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    pipe.takesAll = false
    setup.send(get("/large") + get("/now"), to: pipe)
    #expect(setup.listener.counters.requests == 1)
    pipe.takeAll()
    setup.loop.drain()
    #expect(setup.listener.counters.requests == 2)
    // Taken within the tick, which the stream does not tell of.
    pipe.handler?.received([UInt8]((get("/large") + get("/now")).utf8).span.bytes)
    while setup.loop.executor.run() {}
    #expect(setup.listener.counters.requests == 3)
    pipe.queuedBytes = 0
    setup.loop.drain()
    #expect(setup.listener.counters.requests == 4)
    setup.send(get("/large") + get("/now"), to: pipe)
    pipe.takeAll()
    setup.loop.drain()
    #expect(setup.listener.counters.requests == 6)
    setup.loop.pass(.seconds(61))
    #expect(pipe.isAborted)
  }

  @Test func deadlines() throws {
    let setup = try HTTPSetup()
    let silent = try #require(setup.connect())
    let slow = try #require(setup.connect())
    setup.send("GET / HT", to: slow)
    for _ in 0..<9 {
      setup.loop.pass(.seconds(1))
      setup.send("T", to: slow)
    }
    #expect(!silent.isFinished && !slow.isFinished)
    setup.loop.pass(.seconds(2))
    #expect(silent.isFinished && silent.said() == "")
    #expect(slow.isFinished && slow.said().hasPrefix("HTTP/1.1 408 "))
  }

  @Test func halfClosedClientsAreAnswered() throws {
    let setup = try HTTPSetup()
    let pipe = try #require(setup.connect())
    #expect(pipe.allowsHalfOpen)
    setup.send(get("/later/a"), to: pipe)
    pipe.handler?.ended()
    #expect(!pipe.isFinished)
    setup.answer("x")
    #expect(pipe.said() == ok("x"))
    #expect(pipe.isFinished)
  }

  @Test func stopping() throws {
    let setup = try HTTPSetup()
    let idle = try #require(setup.connect())
    let busy = try #require(setup.connect())
    setup.send(get("/later/a"), to: busy)
    var isStopped = false
    setup.listener.stop { isStopped = true }
    #expect(idle.isFinished && !busy.isFinished && setup.wire.stub?.isClosed == true)
    #expect(setup.connect() == nil)
    setup.end(idle)
    setup.answer("x")
    #expect(busy.said() == ok("x", "Connection: close\n"))
    #expect(!isStopped)
    setup.end(busy)
    #expect(isStopped)
  }

  /// Whatever comes in, in whatever pieces: no trap, and at most one answer a request.
  @Test func damage() throws {
    let seed: UInt64 = 20_261_125
    var generator = SeededGenerator(seed: seed)
    let whole = [UInt8](
      (get("/now") + "PUT /body HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n3\r\nabc\r\n0\r\n\r\n"
        + get("/file")).utf8)
    for round in 0..<500 {
      let setup = try HTTPSetup()
      let pipe = try #require(setup.connect())
      var bytes = whole
      for _ in 0..<(1 + generator.below(4)) {
        let at = generator.below(bytes.count)
        switch generator.below(3) {
        case 0: bytes[at] = UInt8(truncatingIfNeeded: generator.next())
        case 1: bytes.remove(at: at)
        default: bytes.insert(UInt8(truncatingIfNeeded: generator.next()), at: at)
        }
      }
      var start = 0
      while start < bytes.count {
        let end = min(bytes.count, start + 1 + generator.below(60))
        pipe.handler?.received(bytes[start..<end].span.bytes)
        setup.loop.drain()
        start = end
      }
      #expect(pipe.said().components("HTTP/1.1 ") <= 5, "seed \(seed), round \(round)")
      setup.end(pipe)
      #expect(setup.listener.dispatcher.counters.requestsInFlight == 0, "seed \(seed), round \(round)")
    }
  }
}

extension String {
  fileprivate func components(_ text: String) -> Int { split(separator: text, omittingEmptySubsequences: false).count }
}
