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
