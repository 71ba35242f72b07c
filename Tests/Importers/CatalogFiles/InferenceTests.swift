// What the reader concludes from a whole column, from flags and from names.

import Base
import Catalog
import Glibc
import Records
import Testing
import Titles

@testable import CatalogFiles

@Suite struct InferenceTests {
  private func read(_ column: String, _ cells: String) throws -> Reading {
    let rows = cells.split(separator: " ").enumerated().map { "t\($0)\tT\t\($1)" }
    return try Reading("id\ttitle\t\(column)", rows.joined(separator: "\n"))
  }

  private func values(_ reading: Reading) -> String {
    reading.titles.map { $0.members?.dropFirst(2).first?.value.text ?? "-" }.joined(separator: " ")
  }

  @Test(arguments: [
    ("popularity", "12.345 7.5 1.000", "12 8 1"), ("popularity", "1,000 12,345 7,5", "1 12 8"),
    ("popularity", "1.000 7,5", "1000 8"), ("popularity", "1.000 12.345", "1 12"),
    ("duration_seconds", "5.400 0.5", "5400 500"), ("duration_seconds", "5.400 1.000,5", "5400000 1000500"),
    ("duration_ms", "5.400 5.400.000", "5400 5400000"), ("duration_ms", "900.000 5400000.000", "900 5400000"),
    ("live_from", "01/02/1970 01/13/1970", "86400000 1036800000"),
    ("live_from", "02/01/1970 13/01/1970", "86400000 1036800000"),
    ("live_from", "01.02.1970 01.13.1970", "86400000 1036800000"),
    ("isAdult", "1 0 TRUE no", "true - true -"), ("Director", "Lang|Murnau", #"["Lang","Murnau"]"#),
  ])
  func aColumnIsReadAsAWhole(column: String, cells: String, wanted: String) throws {
    let reading = try read(column, cells)
    #expect(values(reading) == wanted && reading.warnings.isEmpty)
  }

  @Test(arguments: [("1.000 5", "1000 5"), ("2500.5 high -3", "1000 - -"), ("2.345 7.5 7,5", "- 8 8")])
  func anOddPopularityCostsNoRow(cells: String, wanted: String) throws {
    let reading = try read("popularity", cells)
    #expect(values(reading) == wanted && !reading.warnings.isEmpty)
  }

  @Test(arguments: [
    ("live_from", "01/02/2027 13/01/2027 01/13/2027"), ("duration_seconds", "5.400 1.5 1,5"), ("adult", "maybe 0"),
  ])
  func whatStaysUnclearIsRefused(column: String, cells: String) throws {
    #expect(try read(column, cells).refusals.map(\.lines) == [[2]])
  }

  @Test func aPipeIsReadAsAWholeToo() throws {
    var ends: [Int32] = [0, 0]
    try #require(pipe(&ends) == 0)
    defer { close(ends[0]) }
    let bytes = Array("id,title,popularity\na,A,1.000\nb,B,7.5\n".utf8)
    #expect(write(ends[1], bytes, bytes.count) == bytes.count)
    close(ends[1])
    var found: [Int64?] = []
    _ = try CatalogReader(ColumnMapping()).read(RecordFile("/dev/fd/\(ends[0])")) {
      found.append(try JSON(parsing: $0.utf8)["popularity"]?.integer)
    }
    #expect(found == [1, 8])
  }

  @Test func anAdultFlagOverridesMilderRatings() throws {
    let reading = try Reading(
      "id,title,isAdult,adult,mpaa,ratings.DE", "a,A,1,0,PG,FSK 6", "b,B,1,,NC-17,", "c,C,0,,G,")
    let titles = try reading.titles.map { try Title(checking: $0) }
    #expect(titles.map(\.rating) == ["18+", "NC-17", "G"] && titles.first?.ratings["DE"] == "18+")
  }

  @Test(arguments: [
    ("Postman, The (Postino, Il)", "The Postman (Il Postino)"), ("Misérables, Les", "Les Misérables"),
    ("Avventura, L'", "L'Avventura"), ("Die, Mommie, Die", "Die, Mommie, Die"), ("Paris, Texas", "Paris, Texas"),
  ])
  func articlesThatWereMovedForSortingGoBack(sorted: String, shown: String) throws {
    #expect(try Reading("id,title", #"a,"\#(sorted) (1995)""#).titles.first?["title"]?.string == shown)
  }

  @Test func yearsAndPlaceholdersLeaveTheText() throws {
    let reading = try Reading("id,title,genres", #"a,"Alder, The (1995)",(no genres listed)"#, "b,(1995),")
    #expect(
      reading.titles.first?.text
        == #"{"video_id":"a","title":"The Alder","dated_title":"Alder, The (1995)","release_year":1995}"#)
    #expect(reading.titles.last?["title"] == "(1995)" && reading.warnings.count == 1)
    for file in ["id,title,year\na,A (1995),2001", #"{"video_id":"a","title":"A (1995)","state":"live"}"#] {
      #expect(try Reading(file).titles.first?["title"] == "A (1995)")
    }
  }

  @Test func idsAreMadeFromNamesOnRequest() throws {
    let file = "Title,Year\nAlder,2001\nAlder,1950\nL'Été / 2,\n東京 2,\n大阪 2,"
    let failure = #expect(throws: RecordFailure.self) { _ = try Reading(file) }
    #expect(failure?.message.contains("--make-ids") == true)
    #expect(try Reading(#"{"title":"Alder"}"#).refusals.first?.message.contains("--make-ids") == true)
    let ids = try Reading(file, makesIDs: true).titles.compactMap { $0["video_id"]?.string }
    #expect(ids.prefix(3) == ["alder-2001", "alder-1950", "l-ete-2"] && Set(ids).count == 5)
    let wrapped = try Reading(#"{"name":"Mine","titles":[{"title":"Alder"}]}"#, makesIDs: true)
    #expect(wrapped.titles.map { $0["video_id"] } == ["alder"])
  }
}
