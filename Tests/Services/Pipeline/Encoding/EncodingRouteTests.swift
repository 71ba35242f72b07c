// What the encoding service answers, held against its document.

import Base
import HTTP
import TestWeb
import Testing
import World

@testable import Encoding
@testable import Web

extension Bed {
  /// Has a route's handler answer, on this node.
  func ask(_ operation: String, parameters: [String: String] = [:], json: String = "{}") throws -> SiteAnswer {
    let table = RouteTable(service.routes)
    let route = try #require(table.routes.first { $0.operation == operation })
    var request = WebRequest(
      head: try Site.head("GET / HTTP/1.1\r\nHost: a"), parameters: parameters, body: .empty, local: Endpoint("a", 1),
      host: "127.0.0.1", ids: RequestIDs(time: world.timeUUIDs.next(), seed: []))
    request.json = RequestValue(try JSON(parsing: json))
    let asked = request
    let response = try run {
      do { return try await route.handler(asked) } catch { return Problem(error).response }
    }
    return try Site(table).read(response, of: route)
  }
}

@Suite struct EncodingRouteTests {
  private let bed = Bed()
  private let upload = UUID(high: 9, low: 9)

  @Test func aJobIsMadeAndFollowed() throws {
    bed.seams.files = ["uploads/\(upload)"]
    let made = try bed.ask("createEncode", json: #"{"video_id":"film","title":"Film","upload_id":"\#(upload)"}"#)
    #expect(made.status == 202)
    let id = try #require(made.json?["job_id"]?.string)
    #expect(made.header("Location") == "/api/v1/encodes/\(id)")
    bed.seams.tools = { _, _ in ([], ["moov atom not found"], .exited(code: 1)) }
    bed.start()
    bed.pass(10)
    let job = try bed.ask("encode", parameters: ["job_id": id])
    #expect(job.status == 200)
    #expect(job.json?["state"]?.string == "failed" && job.json?["worker"]?.string == "a")
    #expect(job.json?["reason"]?.string == "the source cannot be read: moov atom not found")
  }

  @Test func whatIsNotThere() throws {
    #expect(try bed.ask("encode", parameters: ["job_id": "\(upload)"]).problem == "no-job")
    #expect(
      try bed.ask("createEncode", json: #"{"video_id":"film","upload_id":"\#(upload)"}"#).problem == "no-upload")
  }
}
