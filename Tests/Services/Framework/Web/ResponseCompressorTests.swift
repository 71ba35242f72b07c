import Base
import Codec
import HTTP
import TestWeb
import TestWorld
import Testing
import World

@testable import Web

private final class CountingWorkers: Workers {
  private let workers: any Workers
  var isFull = false
  private(set) var runs = 0

  init(_ workers: any Workers) { self.workers = workers }

  func run<Value: Sendable>(
    _ work: @Sendable @escaping () -> Value, completion: @escaping (Value) -> Void
  ) throws(WorkersRefused) {
    if isFull { throw WorkersRefused() }
    runs += 1
    try workers.run(work, completion: completion)
  }
}

private func text(bytes count: Int) -> [UInt8] { (0..<count).map { UInt8(ascii: "a") + UInt8($0 % 23) } }

@Suite struct CompressedResponseTests {
  private static let gzip = "Accept-Encoding: gzip"
  private let site: Site

  init() {
    func route(_ method: HTTPMethod, _ name: String, _ handler: @escaping Route.Handler) -> Route {
      Route(method, "/\(name)", access: .open, operation: name, summary: "", answers: [], handler: handler)
    }
    let body = text(bytes: 5000)
    var options = DispatcherOptions()
    options.compressedOperations = ["tagged", "small", "image", "packed", "change", "failure"]
    let routes = [
      route(.get, "tagged") { WebResponse(tagged: body, for: $0) },
      route(.get, "unlisted") { WebResponse(tagged: body, for: $0) },
      route(.get, "small") { _ in WebResponse(200, json: text(bytes: 1023)) },
      route(.get, "image") { _ in WebResponse(200, contentType: "image/png", bytes: body) },
      route(.post, "change") { _ in WebResponse(200, json: body) },
      route(.get, "failure") { _ in WebResponse(500, json: body) },
      route(.get, "packed") { _ in
        var response = WebResponse(200, json: body)
        response.head.add("Content-Encoding", "br")
        return response
      },
    ]
    site = Site(RouteTable(routes), options: options)
  }

  @Test(arguments: [
    ("gzip", true), ("gzip, deflate, br, zstd", true), ("br, GZIP;q=0.1", true), ("*", true), ("identity", false),
    ("gzip;q=0, *", false), ("gzip; q=0.000", false), ("*;q=0", false), ("br", false), ("", false),
  ])
  func theClientChooses(accepted: String, isCompressed: Bool) throws {
    let answer = try site.get("/tagged", "Accept-Encoding: \(accepted)")
    #expect(answer.header("Content-Encoding") == (isCompressed ? "gzip" : nil))
    #expect(answer.header("Vary") == "Accept-Encoding")
    let body = isCompressed ? Gzip.compress(text(bytes: 5000), level: 1) : text(bytes: 5000)
    #expect(answer.text == String(decoding: body, as: UTF8.self))
  }

  @Test(arguments: ["GET /unlisted", "GET /small", "GET /image", "GET /packed", "POST /change", "GET /failure"])
  func othersAreLeftAlone(request: String) throws {
    let answer = try site.ask("\(request) HTTP/1.1\r\nHost: a\r\n\(Self.gzip)")
    #expect(answer.header("Content-Encoding") != "gzip")
    #expect(answer.text.hasPrefix("abc"))
    #expect(answer.header("ETag")?.hasPrefix("W/") != true)
  }

  @Test func theTagIsWeakAndStillValidates() throws {
    let strong = try #require(try site.get("/tagged").header("ETag"))
    #expect(try site.get("/tagged", Self.gzip).header("ETag") == "W/" + strong)
    for known in [strong, "W/" + strong] {
      let answer = try site.get("/tagged", "\(Self.gzip)\r\nIf-None-Match: \(known)")
      #expect(answer.status == 304)
      #expect(answer.header("ETag") == "W/" + strong)
      #expect(answer.header("Vary") == "Accept-Encoding")
      #expect(answer.header("Content-Encoding") == nil)
    }
  }
}

@Suite struct ResponseCompressorTests {
  private let loop = TestLoop()
  private let workers: CountingWorkers
  private let compressor: ResponseCompressor

  init() {
    workers = CountingWorkers(loop.world.workers)
    compressor = ResponseCompressor(operations: ["page"], workers: workers)
  }

  private func coding(of body: [UInt8]) throws -> String? {
    let route = Route(.get, "/", access: .open, operation: "page", summary: "", answers: []) { _ in WebResponse(200) }
    let head = try Site.head("GET / HTTP/1.1\r\nHost: a\r\nAccept-Encoding: gzip")
    return try loop.run {
      var response = WebResponse(200, json: body)
      await self.compressor.compress(&response, for: head, of: route)
      return response.head.value(of: "Content-Encoding")
    }
  }

  @Test func aLargeBodyIsCompressedOffTheLoopAndOnce() throws {
    #expect(try coding(of: text(bytes: 30_000)) == "gzip")
    #expect(workers.runs == 0)
    for _ in 0..<3 { #expect(try coding(of: text(bytes: 100_000)) == "gzip") }
    #expect(workers.runs == 1)
    #expect(try coding(of: text(bytes: 99_999) + [0]) == "gzip")
    #expect(workers.runs == 2)
  }

  @Test func withoutAWorkerALargeBodyGoesOutAsItIs() throws {
    workers.isFull = true
    #expect(try coding(of: text(bytes: 100_000)) == nil)
  }
}
