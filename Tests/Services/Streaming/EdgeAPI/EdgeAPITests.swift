import Base
import Testing
import Web

@testable import EdgeAPI

@Suite struct EdgeAPITests {
  private func record(_ field: String, _ value: JSON) throws -> EdgeRecord {
    let usual = JSON.object(["name": "a", "url": "http://a", "site": "s", "capacity_bytes": .integer(1 << 30)])
    let members = (usual.members ?? []).filter { $0.key != field } + [JSON.Member(field, value)]
    return try EdgeRecord(request: RequestValue(.object(members)))
  }

  @Test(arguments: [
    ("name", "origin"), ("name", "a,b"), ("name", ".."), ("site", "a\"b"), ("url", "edge.example"), ("url", "ftp://a"),
    ("url", "http://a/media"), ("url", "http://a:0"), ("url", "http://u@a"), ("url", "http://a\"<"), ("url", "http://"),
  ]) func badFieldsAreNamed(field: String, value: String) {
    #expect(throws: Problem.self) { try record(field, .string(value)) }
  }

  @Test func aURLBecomesAnOrigin() throws {
    #expect(try record("url", "HTTPS://Edge.Example:443/").url == "https://edge.example")
  }

  @Test func aWindowMaySpanMidnight() throws {
    let fill = try record("fill", .object(["window": "22:30-04:00"])).fill
    let midnight: Int64 = 20_000 * 86_400
    #expect([-91, -90, 239, 240].map { fill.isOpen(atSeconds: midnight + $0 * 60) } == [false, true, true, false])
    #expect(fill.day(atSeconds: midnight - 60) == fill.day(atSeconds: midnight + 60))
    for bad in ["2-14", "02:00-02:00", "24:00-01:00", "02:00"] {
      #expect(throws: Problem.self) { try record("fill", .object(["window": .string(bad)])) }
    }
  }

  @Test func onlyTheEdgesKeyOpensItsInstructionsOrSignsItsTokens() throws {
    let own = try #require(EdgeKey(String(repeating: "a", count: 64)))
    let other = try #require(EdgeKey(String(repeating: "b", count: 64)))
    var instructions = EdgeInstructions.blank
    instructions.mediaKeys = [[1, 2, 3]]
    let sealed = instructions.sealed(with: own, nonce: [UInt8](repeating: 0, count: 12))
    #expect(EdgeInstructions(sealed: sealed, with: own) == instructions)
    #expect(EdgeInstructions(sealed: sealed, with: other) == nil)
    let authorization = own.authorization(id: "x", nowSeconds: 1000)
    #expect(own.verify(authorization: authorization, nowSeconds: 1010) == "x")
    #expect(own.verify(authorization: authorization, nowSeconds: 2000) == nil)
    #expect(other.verify(authorization: authorization, nowSeconds: 1010) == nil)
  }
}
