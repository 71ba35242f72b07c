// The route and the path that come from an operation's declaration.

import Base
import HTTP
import TestWeb
import Testing

@testable import Web

private struct Note: APIObject {
  static let blank = Note()
  var text = ""

  mutating func list(_ field: inout APIFields) { field("text", &text) }
}

private func declare<Input, Output>(_ method: HTTPMethod, _ pattern: String, status: Int) -> Operation<Input, Output> {
  Operation(method, pattern, access: .support, name: "note", summary: "A note.", answers: [(status, "Done.")])
}

@Suite struct OperationDeclarationTests {
  private let add: Operation<Note, Note> = declare(.post, "/notes/{name}", status: 201)
  private let remove: Operation<NoContent, NoContent> = declare(.delete, "/notes/{name}", status: 204)

  private var echo: Route {
    add.route { request, note in Note(text: "\(request.parameters["name"] ?? ""): \(note.text)") }
  }

  private func ask(_ route: Route, _ path: String, _ json: String = "", scope: String = "support") throws -> SiteAnswer
  {
    let site = Site(RouteTable([route]))
    return try site.ask(route.method, path, token: site.token(scopes: [scope]), json: json)
  }

  @Test func theRouteIsTypedAndAnswersWithTheFirstStatus() throws {
    let answer = try ask(echo, "/notes/a", #"{"text": "b"}"#)
    #expect(answer.status == 201)
    #expect(answer.text == #"{"text":"a: b"}"#)
  }

  @Test(arguments: ["{}", #"{"text": 1}"#, #"{"text": "b", "more": 1}"#, "[]", "{"])
  func aMalformedRequestIsRefused(json: String) throws {
    #expect(try ask(echo, "/notes/a", json).status == 400)
  }

  @Test func noContentHasNoBody() throws {
    let route = remove.perform { _, _ in }
    let answer = try ask(route, "/notes/a")
    #expect(answer.status == 204 && answer.text.isEmpty)
    #expect(route.members == nil && echo.members == ["text"])
  }

  @Test func accessIsAsDeclaredUnlessTheNodeChangesIt() throws {
    #expect(try ask(remove.perform { _, _ in }, "/notes/a", scope: "content").status == 403)
    #expect(try ask(remove.perform(access: .content) { _, _ in }, "/notes/a", scope: "content").status == 204)
  }

  @Test func openAPIAddsTheStandardAnswers() {
    let entry = RouteTable([echo]).openAPI(version: "1")["paths"]?["/notes/{name}"]?["post"]
    #expect(entry?["operationId"] == "note")
    for status in ["201", "400", "401", "503"] { #expect(entry?["responses"]?[status] != nil) }
  }

  @Test func theStandardAnswersAreProblemsWhateverTheRouteFailsWith() {
    let route = Route(
      .get, "/notes/{name}", access: .open, operation: "note", summary: "", answers: [(404, "")], failure: .html
    ) { _ in WebResponse(404) }
    let responses = RouteTable([route]).openAPI(version: "1")["paths"]?["/notes/{name}"]?["get"]?["responses"]
    #expect(responses?["404"]?["content"]?["text/html"] != nil)
    for status in ["400", "503"] { #expect(responses?[status]?["content"]?[Problem.contentType] != nil) }
  }

  @Test(arguments: ["a b", "a?b=c#d", "50%", "a,b", "zoë+1@example.org"])
  func aParameterArrivesAsItWasGiven(name: String) throws {
    let answer = try ask(echo, add.declaration.path([name]), #"{"text": "b"}"#)
    #expect(answer.json?["text"]?.string == "\(name): b")
  }

  @Test func onlyTheLastParameterKeepsItsSlashes() {
    let file: Operation<NoContent, NoContent> = declare(.get, "/notes/{id:uuid}/files/{path...}", status: 204)
    #expect(file.declaration.parameters == ["id", "path"])
    #expect(file.declaration.path(["a/b", "c/d e"]) == "/notes/a%2Fb/files/c/d%20e")
  }
}
