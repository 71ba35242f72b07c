// One list of fields gives the JSON, the schema, and the reading of requests and responses.

import Base
import Testing
import Web

private enum Colour: String, CaseIterable, APIValue { case red, green }

private struct Part: APIListItem, Equatable {
  static let listName = "parts"
  static let blank = Part()
  var from = 0
  var to = 0

  mutating func list(_ field: inout APIFields) {
    field("from", &from)
    field("to", &to)
  }

  func validate(_ request: RequestValue) throws(Problem) {
    if to < from { throw request["to"].refused("Too small.") }
  }
}

private struct Sample: APIObject, Equatable {
  static let blank = Sample()
  var id: UUID?
  var name = ""
  var size: Int64?
  var failure: String?
  var colour = Colour.red
  var tags: Set<String> = []
  var shares: [String: Double] = [:]
  var parts: [Part] = []

  mutating func list(_ field: inout APIFields) {
    field("id", &id, presence: .responseOnly)
    field("name", &name, "Its name.")
    field("size", &size) { try $0.integer(in: 1...9) }
    field("failure", &failure, presence: .nullable)
    field("colour", &colour, presence: .defaulted)
    field("tags", &tags, presence: .defaulted)
    field("shares", &shares, presence: .defaulted)
    field("parts", &parts, presence: .defaulted)
  }
}

struct APIObjectTests {
  private let full = Sample(
    id: UUID("00000000-0000-4000-8000-000000000001"), name: "a", size: 3, failure: "late", colour: .green,
    tags: ["y", "x"], shares: ["b": 0.5, "a": 0.25], parts: [Part(from: 1, to: 2)])

  @Test func writesFieldsInOrderAndTellsNullFromAbsent() {
    #expect(Sample().json.text == #"{"name":"","failure":null,"colour":"red","tags":[],"shares":{},"parts":[]}"#)
    let expected =
      #"{"id":"00000000-0000-4000-8000-000000000001","name":"a","size":3,"failure":"late","colour":"green","#
      + #""tags":["x","y"],"shares":{"a":0.25,"b":0.5},"parts":[{"from":1,"to":2}]}"#
    #expect(full.json.text == expected)
  }

  @Test func aRequestLeavesOutWhatOnlyResponsesHave() throws {
    var expected = full
    expected.id = nil
    #expect(try Sample(request: RequestValue(full.requestJSON)) == expected)
  }

  @Test func aListIsOneNamedArray() {
    #expect(APIList(full.parts).json.text == #"{"parts":[{"from":1,"to":2}]}"#)
    #expect(APIList<Part>(response: full.json).items == full.parts)
  }

  @Test func verbatimJSONIsPassedOnUnchanged() throws {
    let json = try JSON(parsing: #"{"new":true,"to":2}"#)
    let part = try #require(APIVerbatim<Part>.apiValue(json))
    #expect(part.apiJSON == json)
    #expect(part.value == Part(to: 2))
    #expect(throws: Problem.self) { try APIVerbatim<Part>(request: RequestValue(json)) }
  }

  @Test func readsResponsesOfOtherReleases() throws {
    #expect(Sample(response: full.json) == full)
    let other = try JSON(parsing: #"{"name":"a","new":1,"size":"big","colour":"blue","parts":[{"to":2,"x":0},7]}"#)
    #expect(Sample(response: other) == Sample(name: "a", parts: [Part(to: 2)]))
    #expect(Sample(response: .null) == Sample())
  }

  @Test func readsRequestsWithDefaults() throws {
    let json = try JSON(parsing: #"{"name":"a","size":null,"tags":["x","x"],"shares":{"a":1}}"#)
    #expect(try Sample(request: RequestValue(json)) == Sample(name: "a", tags: ["x"], shares: ["a": 1]))
  }

  @Test(arguments: [
    (#"{"size":0}"#, "/name", "Expected a string of 1 to 256 bytes."),
    (#"{"name":"a","size":0}"#, "/size", "Expected an integer from 1 to 9."),
    (#"{"name":"a","id":"x"}"#, "/id", #"Unknown field "id"."#),
    (#"{"name":"a","colour":"blue"}"#, "/colour", "Expected one of: red, green."),
    (#"{"name":"a","shares":{"a":"x"}}"#, "/shares/a", "Expected a number."),
    (#"{"name":"a","parts":[{"form":1}]}"#, "/parts/0/form", #"Unknown field "form". Did you mean "from"?"#),
    (#"{"name":"a","parts":[{"from":2,"to":1}]}"#, "/parts/0/to", "Too small."),
  ])
  func refusesTheFirstWrongField(text: String, pointer: String, detail: String) throws {
    let request = RequestValue(try JSON(parsing: text))
    let problem = #expect(throws: Problem.self) { try Sample(request: request) }
    #expect(problem?.pointer == pointer)
    #expect(problem?.detail == detail)
  }

  @Test func describesRequestsAndResponses() throws {
    let route = Route(
      .put, "/sample", access: .open, operation: "sample", summary: "", body: .request(Sample.self),
      answers: [(200, "")], result: .response(Sample.self)
    ) { WebResponse(try Sample(request: $0.json)) }
    let document = RouteTable([route]).openAPI(version: "1")
    let operation = try #require(document["paths"]?["/sample"]?["put"])
    func schema(_ name: String, at reference: JSON?) throws -> JSON {
      #expect(reference?["$ref"]?.string == "#/components/schemas/" + name)
      return try #require(document["components"]?["schemas"]?[name])
    }
    let request = try schema("SampleRequest", at: operation["requestBody"]?["content"]?["application/json"]?["schema"])
    #expect(request["properties"]?["id"] == nil)
    let response = try schema("Sample", at: operation["responses"]?["200"]?["content"]?["application/json"]?["schema"])
    #expect(response["required"] == .array(["name", "failure"]))
    let properties = try #require(response["properties"])
    #expect(properties["id"]?.text == #"{"type":"string","format":"uuid"}"#)
    #expect(properties["name"]?.text == #"{"type":"string","description":"Its name."}"#)
    #expect(properties["size"]?.text == #"{"type":"integer","format":"int64"}"#)
    #expect(properties["failure"]?.text == #"{"type":["string","null"]}"#)
    #expect(try schema("Colour", at: properties["colour"])["enum"] == .array(["red", "green"]))
    #expect(try schema("Part", at: properties["parts"]?["items"])["required"] == .array(["from", "to"]))
    #expect(properties["shares"]?.text == #"{"type":"object","additionalProperties":{"type":"number"}}"#)
  }

  @Test func namesListsAfterTheirItems() {
    #expect(APIList<Part>.schemaName == "PartList")
    #expect(APIPage<Part>.schemaName == "PartPage")
  }
}
