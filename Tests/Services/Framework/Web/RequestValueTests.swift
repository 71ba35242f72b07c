import Base
import TestWeb
import Testing

@testable import Web

@Suite struct RequestValueTests {
  /// The JSON pointer of what is refused; nil where nothing is.
  private func refused(_ text: String, _ read: (RequestValue) throws -> Void) throws -> String? {
    do { try read(RequestValue(try JSON(parsing: text))) } catch let problem as Problem { return problem.pointer }
    return nil
  }

  @Test func valuesAreRead() throws {
    let json = RequestValue(
      try JSON(
        parsing: #"{"t":"a b","i":"ab","u":"8a6ff4c2-3a5e-4b8f-9d34-0f5a2f6d1c11","n":5,"b":true,"l":["x"],"z":null}"#))
    #expect(try json["t"].text() == "a b")
    #expect(try json["i"].identifier() == "ab")
    #expect(try json["u"].uuid().description == "8a6ff4c2-3a5e-4b8f-9d34-0f5a2f6d1c11")
    #expect(try json["n"].integer(in: 5...5) == 5)
    #expect(try json["b"].boolean())
    #expect(try json["l"].items().map { item throws(Problem) in try item.text() } == ["x"])
    #expect(try json.optional("z")?.text() == nil)
    #expect(try json.optional("missing")?.text() == nil)
    #expect(try json.optional("t")?.text() == "a b")
  }

  @Test(arguments: ["{}", #"{"a":null}"#, #"{"a":7.5}"#, #"{"a":{}}"#])
  func whatIsMissingOrOfAnotherTypeIsNamed(text: String) throws {
    #expect(try refused(text) { _ = try $0["a"].text() } == "/a")
    #expect(try refused(text) { _ = try $0["a"].identifier() } == "/a")
    #expect(try refused(text) { _ = try $0["a"].uuid() } == "/a")
    #expect(try refused(text) { _ = try $0["a"].integer(in: 0...9) } == "/a")
    #expect(try refused(text) { _ = try $0["a"].boolean() } == "/a")
    #expect(try refused(text) { _ = try $0["a"].items() } == "/a")
  }

  @Test(arguments: [
    (#"{"a":""}"#, "/a"), (#"{"a":"12345"}"#, "/a"), (#"{"a":"1\u0000"}"#, "/a"), (#"{"a":"1234"}"#, nil),
    // Two characters of two bytes each.
    (#"{"a":"éé"}"#, nil), (#"{"a":"ééé"}"#, "/a"),
  ])
  func textsHaveBounds(text: String, pointer: String?) throws {
    #expect(try refused(text) { _ = try $0["a"].text(maxBytes: 4) } == pointer)
  }

  @Test func whatStandsDeeperIsNamedByItsPath() throws {
    #expect(try refused(#"{"a":{"b":[1,"x"]}}"#) { _ = try $0["a"]["b"].items()[1].boolean() } == "/a/b/1")
    #expect(try refused(#"{"a":{"b":1,"c/~d":2}}"#) { _ = try $0["a"].object(of: ["b"]) } == "/a/c~1~0d")
    #expect(try refused(#"{"a":[]}"#) { _ = try $0["a"].object(of: ["b"]) } == "/a")
    #expect(try refused(#"{"a":{"b":1}}"#) { _ = try $0["a"].object(of: ["b", "c"]) } == nil)
  }

  /// The message for an object that has only this field.
  private func message(forField name: String) -> String? {
    let value = RequestValue(.object([JSON.Member(name, .null)]))
    do { _ = try value.object(of: ["video_id", "title"]) } catch { return error.json["detail"]?.string }
    return nil
  }

  @Test(arguments: ["titel", "ttle", "titles", "tible", "Title"])
  func aMisspeltFieldGetsASuggestion(name: String) {
    #expect(message(forField: name) == "Unknown field \"\(name)\". Did you mean \"title\"?")
  }

  @Test func anUnknownFieldIsQuotedAndShortened() {
    #expect(message(forField: "videoId") == #"Unknown field "videoId". Did you mean "video_id"?"#)
    #expect(message(forField: "name") == #"Unknown field "name"."#)
    #expect(message(forField: "a\nb") == #"Unknown field "a\nb"."#)
    let shown = String(repeating: "x", count: 64)
    #expect(message(forField: shown + "y") == "Unknown field \"\(shown)\".")
  }

  @Test func listsHaveBounds() throws {
    let items = Array(repeating: "1", count: RequestValue.maxItems).joined(separator: ",")
    #expect(try refused(#"{"a":[\#(items)]}"#) { _ = try $0["a"].items() } == nil)
    #expect(try refused(#"{"a":[\#(items),1]}"#) { _ = try $0["a"].items() } == "/a")
  }
}

@Suite struct JSONBodyTests {
  func ask(_ body: String, type: String? = "application/json") throws -> SiteAnswer {
    let site = Site(
      RouteTable([
        Route(
          .post, "/echo", access: .open, operation: "echo", summary: "",
          body: .json(.init(fields: [RouteField("a", .integer)])),
          answers: []
        ) { request in
          WebResponse(json: .integer(try request.json.optional("a")?.integer(in: 0...9) ?? -1))
        }
      ]))
    let field = type.map { "Content-Type: \($0)\r\n" } ?? ""
    return try site.ask(
      "POST /echo HTTP/1.1\r\nHost: a\r\n\(field)Content-Length: 1\r\n\r\n", body: RequestBody([UInt8](body.utf8)))
  }

  @Test func objectsAreRead() throws {
    #expect(try ask(#"{"a":1}"#).text == "1")
    #expect(try ask("{}", type: "Application/JSON; charset=utf-8").status == 200)
    #expect(try ask("{}", type: nil).status == 200)
  }

  @Test(arguments: ["", "[]", "1", "{", #"{"a":1,"a":2}"#, "{} x", "{\"a\":\u{1}}"])
  func others(body: String) throws { #expect(try ask(body).status == 400) }

  @Test func whatTheRouteDoesNotShowIsRefused() throws {
    let answer = try ask(#"{"a":1,"b":2}"#)
    #expect(answer.status == 400)
    #expect(answer.json?["pointer"]?.string == "/b")
  }

  @Test func otherTypesAndSizes() throws {
    #expect(try ask("{}", type: "text/plain").status == 415)
    #expect(try ask("a=b", type: "application/x-www-form-urlencoded").status == 415)
    #expect(try ask(#"{"a":""# + String(repeating: "x", count: 70_000) + #""}"#).status == 413)
  }
}
