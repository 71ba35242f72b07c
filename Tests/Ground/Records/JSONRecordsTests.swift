// The layouts of JSON exports.

import Base
import Testing

@testable import Records

@Suite struct JSONRecordsTests {
  @Test(arguments: [
    "A\nB", "\u{FEFF}A\r\n\r\n\u{FEFF}B\r\n", "A,\nB,", "[A,B]", "// films\n[\n  A,\n  B,\n]\n", "[A]\n[B]",
    "```json\nA\nB\n```", #"{"count": 2, "films": [A, B], "next": null}"#, "{\n  \"id\": 1,\n  \"t\": \"]}\\\"\"\n}\nB",
  ])
  func everyLayoutGivesTheSameRecords(layout: String) throws {
    let reading = try Reading(
      layout.replacing("A", with: #"{"id":1,"t":"]}\""}"#).replacing("B", with: #"{"id":2,"t":[{}]}"#))
    #expect(reading.failure == nil && reading.refusedLines.isEmpty)
    #expect(reading.rows == [cells(1, "]}\""), cells(2, .array([.object([])]))])
  }

  @Test(arguments: [
    #"{"mine": [{"id":1,"t":"a"}, {"id":2,"t":"b"}], "tags": ["x"]}"#,
    #"{"ok": true, "reply": {"page": 1, "hits": [{"id":1,"t":"a"}, {"id":2,"t":"b"}]}}"#,
    #"{"0": {"id":1,"t":"a"}, "1": {"id":2,"t":"b"}}"#, #"{"id": {"0":1,"1":2}, "t": {"1":"b","0":"a"}}"#,
    #"{"id": [1,2], "t": ["a","b"]}"#, #"{"columns": ["id","t"], "index": [0,1], "data": [[1,"a"], [2,"b"]]}"#,
  ])
  func recordsAreFoundInsideOneObject(text: String) throws {
    for layout in [text, text.replacing(", ", with: ",\n  ")] {
      let reading = try Reading(layout)
      #expect(reading.failure == nil && reading.refusedLines.isEmpty)
      #expect(reading.rows == [cells(1, "a"), cells(2, "b")])
    }
  }

  @Test func whatIsLeftOutBesideTheRecordsIsNamed() throws {
    let reading = try Reading(#"{"mine": [{"id":1}], "theirs": [{"name":"b"}], "one": {"id":3}}"#)
    #expect(reading.rows == [cells(1)])
    #expect(reading.warnings == [#"The field "theirs" is ignored."#, #"The field "one" is ignored."#])
  }

  @Test func aTableOfColumnsMayBeLongerThanARecord() throws {
    let column = (0..<80_000).map { #""\#($0)":\#($0)"# }.joined(separator: ",")
    let reading = try Reading(#"{"id":{\#(column)},"t":{\#(column)}}"#)
    #expect(reading.rows.count == 80_000 && reading.rows.last == cells(79_999, 79_999))
  }

  @Test func aRecordWithAListIsNotAWrapper() throws {
    #expect(try Reading(#"{"films":[{"id":9}],"id":1}"#).records.map(\.names) == [["films", "id"]])
  }

  @Test func pythonsNaNIsAnEmptyValue() throws {
    #expect(try Reading(#"{"id":1,"a":NaN,"b":"NaN","c":NaN}"#).rows == [cells(1, .null, "NaN", .null)])
  }

  @Test func aTrailingCommaIsNamed() throws {
    #expect(try Reading(#"{"id":1, }"#).records.first?.problem?.contains("remove the comma") == true)
  }

  @Test func aBadRecordCostsOnlyItself() throws {
    let lines = try Reading("no JSON\n{\"id\":1\n{\"id\":2}\n[3]")
    #expect(lines.refusedLines == [1, 2, 4] && lines.rows == [cells(2)])
    let array = try Reading("[\n{\"id\":\nnope},\n7,\n{\"id\":2}]")
    #expect(array.refusedLines == [3, 4] && array.rows == [cells(2)])
    #expect(try Reading("[{\"id\":1},\n{\"id\":2}").failure?.message.contains("complete") == true)
  }

  @Test func recordsHaveLimits() throws {
    let long = #"{"id":"\#(String(repeating: "a", count: 1 << 20))"}"#
    let lines = try Reading(long + "\n{\"id\":2}")
    #expect(lines.records.first == Record(line: 1, problem: "The line is longer than the limit of 1 MiB."))
    #expect(lines.rows == [cells(2)])
    #expect(try Reading("[\n\(long)]").failure?.line == 2)
    #expect(try Reading(String(repeating: "[", count: 100_000)).failure?.message.contains("deeper") == true)
  }
}
