import Base
import Testing

@testable import HTTP

@Suite struct ResponseTests {
  func written(_ head: ResponseHead, _ framing: ResponseFraming, closes: Bool = false) -> String {
    var writer = ByteWriter()
    writer.responseHead(head, framing: framing, closes: closes, date: "D")
    return String(decoding: writer.bytes, as: UTF8.self)
  }

  @Test func heads() {
    var head = ResponseHead(200)
    head.add("Content-Type", "text/plain")
    #expect(
      written(head, .length(5)) == "HTTP/1.1 200 OK\r\nDate: D\r\nContent-Type: text/plain\r\nContent-Length: 5\r\n\r\n"
    )
    #expect(
      written(ResponseHead(404), .length(0), closes: true)
        == "HTTP/1.1 404 Not Found\r\nDate: D\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
    #expect(written(ResponseHead(204), .none) == "HTTP/1.1 204 No Content\r\nDate: D\r\n\r\n")
  }

  @Test func valuesCannotBeginAnotherField() {
    var head = ResponseHead(200)
    head.add("X", "a\r\nSet-Cookie: b\u{0}é")
    #expect(written(head, .none) == "HTTP/1.1 200 OK\r\nDate: D\r\nX: a%0d%0aSet-Cookie: b%00%c3%a9\r\n\r\n")
  }

  @Test func fieldsAreReplaced() {
    var head = ResponseHead(200)
    head.add("Vary", "a")
    head.set("vary", "b")
    #expect(head.fields.count == 1)
    #expect(head.value(of: "VARY") == "b")
  }
}

@Suite struct DateTests {
  @Test(arguments: [
    (784_111_777, "Sun, 06 Nov 1994 08:49:37 GMT"), (0, "Thu, 01 Jan 1970 00:00:00 GMT"),
    (951_782_400, "Tue, 29 Feb 2000 00:00:00 GMT"), (4_107_542_399, "Sun, 28 Feb 2100 23:59:59 GMT"),
    (1_764_081_012, "Tue, 25 Nov 2025 14:30:12 GMT"), (253_402_300_799, "Fri, 31 Dec 9999 23:59:59 GMT"),
  ])
  func bothWays(seconds: Int64, text: String) {
    #expect(HTTPDate.format(seconds) == text)
    #expect(HTTPDate.parse(text) == seconds)
  }

  @Test(arguments: [
    "", "Sun Nov  6 08:49:37 1994", "Sunday, 06-Nov-94 08:49:37 GMT", "Mon, 06 Nov 1994 08:49:37 GMT",
    "Sun, 31 Feb 1994 08:49:37 GMT", "Sun, 06 Nov 1994 24:49:37 GMT", "Sun, 06 Nov 1994 08:49:37 UTC",
    "Sun, -6 Nov 1994 08:49:37 GMT", "Sun, 06 Nov 1994 08:49:3é GMT",
  ])
  func refused(text: String) { #expect(HTTPDate.parse(text) == nil) }

  @Test func clamped() {
    #expect(HTTPDate.format(-5) == HTTPDate.format(0))
    #expect(HTTPDate.format(.max) == HTTPDate.format(253_402_300_799))
  }
}

@Suite struct RangeTests {
  @Test(arguments: [
    (nil, RangeRequest.whole), ("bytes=0-0", .ranges([0..<1])), ("bytes=0-99", .ranges([0..<100])),
    ("bytes=90-", .ranges([90..<100])), ("bytes=90-1000", .ranges([90..<100])), ("bytes=-10", .ranges([90..<100])),
    ("bytes=-1000", .ranges([0..<100])), ("BYTES=5-9", .ranges([5..<10])),
    ("bytes=0-4, 10-14", .ranges([0..<5, 10..<15])),
    ("bytes=0-4,200-", .ranges([0..<5])), ("bytes=90-99999999999999999999", .ranges([90..<100])),
    ("bytes=100-", .unsatisfiable), ("bytes=200-300,400-", .unsatisfiable), ("bytes=-0", .unsatisfiable),
    // Not understood, or not worth it: answered whole.
    ("bytes=", .whole), ("bytes=-", .whole), ("bytes=5-4", .whole), ("bytes=a-b", .whole), ("bytes=1", .whole),
    ("bytes=+1-2", .whole), ("bytes=1-2-3", .whole), ("items=0-1", .whole), ("bytes=0-4,3-9", .whole),
    ("bytes=10-14,0-4", .whole), ("bytes=0-4,,6-7", .whole), ("bytes 0-4", .whole),
  ])
  func fields(field: String?, expected: RangeRequest) {
    #expect(RangeRequest(field, sizeBytes: 100) == expected, "\(field ?? "none")")
  }

  @Test func manyRangesAreAnsweredWhole() {
    let many = "bytes=" + (0..<17).map { "\($0 * 2)-\($0 * 2)" }.joined(separator: ",")
    #expect(RangeRequest(many, sizeBytes: 100) == .whole)
  }

  @Test func nothingOfNothing() {
    #expect(RangeRequest("bytes=0-", sizeBytes: 0) == .unsatisfiable)
    #expect(RangeRequest("bytes=-5", sizeBytes: 0) == .unsatisfiable)
    #expect(RangeRequest(nil, sizeBytes: 0) == .whole)
  }
}
