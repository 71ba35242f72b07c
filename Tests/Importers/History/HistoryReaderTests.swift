// Files of viewings and ratings as other systems write them.

import Glibc
import Records
import Testing
import Titles

@testable import History

@Suite struct HistoryReaderTests {
  private let problems = Findings()

  private func read(_ lines: String..., change: (inout HistoryReader) -> Void = { _ in }) throws -> [ImportedViewing] {
    var template = Array("/tmp/marquee-history-XXXXXX".utf8CString)
    let descriptor = mkstemp(&template)
    defer { close(descriptor) }
    let path = String(decoding: template.dropLast().map { UInt8($0) }, as: UTF8.self)
    defer { unlink(path) }
    let bytes = Array(lines.joined(separator: "\r\n").utf8)
    try #require(write(descriptor, bytes, bytes.count) == bytes.count)
    var reader = HistoryReader()
    change(&reader)
    return try reader.read(path, problems: problems, warnings: Findings()).rows.sorted { $0.line < $1.line }
  }

  @Test func timesAreDatesOrUnixTimes() throws {
    let rows = try read(
      "E-Mail;Title;Watched At", "a@example.org;A;2026-11-03 20:15", "a@example.org;B;1793736900",
      "a@example.org;C;1793736900000", "a@example.org;D;2026-11-03T21:15:00+01:00", "a@example.org;E;1.79E+09")
    #expect(rows.map(\.watchedAtMilliseconds) == Array(repeating: 1_793_736_900_000, count: 4))
    #expect(problems.groups.map(\.lines) == [[6]])
  }

  @Test func aDateThatNoNodeTakesRefusesOnlyItsRow() throws {
    let rows = try read("email,title,date", "a@example.org,A,2026-11-03", "a@example.org,B,9999-01-01")
    #expect(rows.map(\.line) == [2] && problems.groups.map(\.lines) == [[3]])
  }

  @Test func theWholeFileDecidesTheOrderOfDayAndMonth() throws {
    let rows = try read("email,title,date", "a@example.org,A,03/11/2026", "a@example.org,B,30/11/2026")
    #expect(rows.first?.watchedAtMilliseconds == 1_793_664_000_000)
    #expect(try read("email,title,date", "a@example.org,A,03/11/2026").isEmpty)
    #expect(problems.groups.first?.message.contains("--date-order") == true)
  }

  @Test(arguments: [
    ["5", "3", "1"], ["9", "5", "4"], ["3.5", "2.5", "0.5"], ["up", "", "dislike"], ["1", "0", "-1"],
  ])
  func ratingsOfAnyScaleBecomeThumbs(ratings: [String]) throws {
    let lines = ratings.map { "a@example.org,A,2026-11-03,\($0)" }
    #expect(try read("email,title,date,rating", lines[0], lines[1], lines[2]).map(\.thumb) == [.up, nil, .down])
  }

  @Test func anUnclearScaleOrAMissingAccountStopsTheImport() throws {
    #expect(throws: RecordFailure.self) { try read("email,title,rating", "a@example.org,A,3") }
    #expect(try read("email,title,rating", "a@example.org,A,3") { $0.ratingScale = 3 }.map(\.thumb) == [.up])
    #expect(throws: RecordFailure.self) { try read("Title,Date", "A,2026-11-03") }
  }

  @Test func aMistypedRatingDoesNotDecideTheScale() throws {
    let lines = ["5", "4", "44"].map { "a@example.org,A,\($0)" }
    #expect(throws: RecordFailure.self) { try read("email,title,rating", lines[0], lines[1], lines[2]) }
  }

  @Test func netflixsViewingActivityIsReadWithoutItsTrailers() throws {
    let rows = try read(
      "Profile Name,Start Time,Duration,Attributes,Title,Supplemental Video Type,Device Type,Bookmark",
      "Ada,2026-11-03 20:15:00,00:20:00,,Dark: Season 1: Secrets (Episode 1),,TV,00:31:00",
      "Ada,2026-11-03 20:14:00,00:00:30,,Trailer: Dark,TRAILER,TV,00:00:30"
    ) { $0.account = "a@example.org" }
    #expect(rows.map(\.positionMilliseconds) == [1_860_000] && rows.first?.profile == "Ada" && problems.groups.isEmpty)
  }
}
