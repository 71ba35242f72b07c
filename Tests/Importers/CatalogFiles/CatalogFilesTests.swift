// Catalogues with other people's column names and values, and our own export.

import Base
import Catalog
import Glibc
import Records
import Testing
import Text
import Titles

@testable import CatalogFiles

struct Reading {
  let reader: CatalogReader
  var titles: [JSON] = []

  var warnings: [String] { reader.warnings.groups.map(\.message) }
  var refusals: [Findings.Group] { reader.refusals.groups }

  init(
    _ lines: String..., columns: String = "", dateOrder: TypedDate.Order? = nil, makesIDs: Bool = false,
    clearsEmpty: Bool = false
  ) throws {
    var template = Array("/tmp/marquee-catalog-XXXXXX".utf8CString)
    let descriptor = mkstemp(&template)
    defer { close(descriptor) }
    let path = String(decoding: template.dropLast().map { UInt8($0) }, as: UTF8.self)
    defer { unlink(path) }
    let bytes = Array(lines.joined(separator: "\n").utf8)
    try #require(write(descriptor, bytes, bytes.count) == bytes.count)
    reader = CatalogReader(
      try ColumnMapping(columns), dateOrder: dateOrder, makesIDs: makesIDs, clearsEmpty: clearsEmpty)
    var found: [JSON] = []
    _ = try reader.read(RecordFile(path)) { found.append(try JSON(parsing: $0.utf8)) }
    titles = found
  }
}

@Suite struct CatalogFilesTests {
  @Test func commonNamesAndEmptyValuesAreUnderstood() throws {
    let line = #"{"id":0,"title":1917,"year":"2019","synopsis":"","genres":"","thumbnail":"https://a/b","w":3,"h":4}"#
    let reading = try Reading(line, line.replacing(":0", with: ":1"))
    #expect(
      reading.titles.first?.text
        == #"{"video_id":"0","title":"1917","release_year":2019,"artwork":{"thumbnail":"https://a/b"}}"#)
    #expect(reading.reader.warnings.groups.map(\.count) == [1] && reading.warnings[0].contains(#""w", "h""#))
    #expect(reading.reader.columnUses[2] == ColumnUse(name: "year", field: "release_year", example: "2019"))
  }

  @Test func aRowNeedsOnlyAnIDAndWhatItChanges() throws {
    let sheet = "id,mpaa,translations.de.synopsis\na,R,\nb,NULL,Neu"
    #expect(
      try Reading(sheet).titles.map(\.text) == [
        #"{"video_id":"a","maturity_rating":"R"}"#, #"{"video_id":"b","translations":{"de":{"synopsis":"Neu"}}}"#,
      ])
    let line = #"{"id":"s","episodes":[{"episode_id":"e","synopsis":"New"}]}"#
    #expect(try Reading(line).titles.first?["episodes"]?.text == #"[{"episode_id":"e","synopsis":"New"}]"#)
  }

  @Test func onlyAnExplicitValueClearsAField() throws {
    let line = #"{"id":"a","mpaa":null,"cast":[],"synopsis":"","state":null,"ratings":{"DE":null}}"#
    #expect(
      try Reading(line).titles.map(\.text)
        == [#"{"video_id":"a","ratings":{"DE":null},"maturity_rating":null,"cast":null}"#])
    #expect(try Reading(#"{"id":"a","mpaa":NaN}"#).titles.map(\.text) == [#"{"video_id":"a"}"#])
    let sheet = "id,title,mpaa,certification,ratings.DE,translations.de.title,translations.de.synopsis\na,,,R,,,"
    #expect(
      try Reading(sheet, clearsEmpty: true).titles.map(\.text)
        == [#"{"video_id":"a","maturity_rating":"R","ratings":{"DE":null},"translations":{"de":null}}"#])
  }

  @Test(arguments: [#"";""#, #"" , ""#, #"[""]"#, "[null]", #""['']""#])
  func aListWithoutNamesIsAnEmptyCell(value: String) throws {
    let line = #"{"id":"a","genres":\#(value),"cast":"[]"}"#
    #expect(try Reading(line).titles.map(\.text) == [#"{"video_id":"a","cast":[]}"#])
    #expect(try Reading(line, clearsEmpty: true).titles.first?["genres"]?.array == [])
  }

  @Test func aNullNameHasAWarning() throws {
    #expect(try Reading(#"{"id":"a","title":null}"#).warnings == ["A title's name cannot be cleared, so it is kept."])
  }

  @Test func anEditedRowRenamesItsEpisodeInALaterList() throws {
    let row = #"{"video_id":"e","title":"New","state":"live","episode_of":"s","listed_as":"x1-x2"}"#
    let series = #"{"video_id":"s","episodes":[{"episode_id":"e","title":"Old"}]}"#
    let rows = try [row, series].map { CatalogCSV.row(try JSON(parsing: $0)) }
    let titles = try Reading(CatalogCSV.header, rows[0], rows[1]).titles
    #expect(titles.first?["listed_as"] == "x1-x2" && titles.last?["episodes"]?[0]?["title"] == "New")
  }

  @Test func aSeriesPastTheLimitGoesToTheNodeWithAWarning() throws {
    let synopsis = String(repeating: "a", count: 16_000)
    let episodes = (1...70).map { #"{"season":1,"episode":\#($0),"id":"e\#($0)","title":"E","plot":"\#(synopsis)"}"# }
    let reading = try Reading(
      #"{"id":"s","title":"S","type":"series","episodes":[\#(episodes.joined(separator: ","))]}"#)
    #expect(reading.titles.count == 1 && reading.warnings.map { $0.contains("1 MiB") } == [true])
  }

  @Test func aGenreHasItsFirstSpelling() throws {
    let reading = try Reading("id,title,genre", "a,A,Café", "b,B,CAFÉ", "c,C,Cafe\u{301}", "d,D,Ｃａｆé", "e,E,Café|café")
    #expect(reading.refusals.isEmpty)
    let genres = reading.titles.flatMap { $0["genres"]?.array ?? [] }
    #expect(genres.count >= 5 && genres.allSatisfy { $0.string?.utf8.elementsEqual("Café".utf8) == true })
    #expect(reading.reader.warnings.groups.map(\.lines) == [[3, 5, 6]])
  }

  @Test func aQuotedIDIsUnwrappedAndALinksTextIsReported() throws {
    let reading = try Reading("id\ttitle\tposter", "=\"007\"\tA\tLink")
    #expect(reading.titles.first?["video_id"] == "007" && reading.warnings.first?.contains("no URL") == true)
  }

  @Test(
    arguments: [
      ("Release Year", "1927.0", "1927"), ("year", "1.927", "1927"), ("Jahr", "１９２７", "1927"),
      ("release_date", "10/01/1927", "1927"), ("year", "2008–2013", "2008"), ("year", "n/a", nil),
      ("release_date", "19270110", "1927"), ("popularity", "88.6", "89"), ("rating", "-18", #""-18""#),
      ("live_from", "1/13/1970 1:00 PM", "1083600000"), ("live_from", "02.01.1970 0:00", "86400000"),
      ("live_from", "1970/01/02", "86400000"), ("live_from", "2 Jan 1970", "86400000"),
      ("live_from", "January 2, 1970, 1:00 AM", "90000000"),
      ("duration_ms", "5,400,000", "5400000"), ("duration_ms", "5.4E+06", "5400000"),
      ("Runtime (min)", "92,5", "5550000"),
      ("duration", "1h 30m", "5400000"), ("duration", "PT1H30M", "5400000"), ("length", "1:30:00", "5400000"),
      ("duration", "90 min.", "5400000"), ("type", "TV Show", #""series""#), ("Status", "Published", #""live""#),
      ("rating", "PG-13", #""PG-13""#), ("rating", "12", #""12""#), ("maturity_rating", "6", #""6""#),
      ("genre", "Drama|War", #"["Drama","War"]"#), ("actors", "Lon Chaney, Jr., Ann", #"["Lon Chaney, Jr.","Ann"]"#),
      ("genre", "Drama / War", #"["Drama","War"]"#), ("cast", #"{Ann,"Chaney, Lon"}"#, #"["Ann","Chaney, Lon"]"#),
      ("cast", #"['O\'Neil', "D'Arcy"]"#, #"["O'Neil","D'Arcy"]"#),
      ("genres", "[{'id': 1, 'name': 'War'}]", #"["War"]"#), ("genres", #"[" War "]"#, #"["War"]"#),
      ("live_from", "1970-01-02T01:00+01:00", "86400000"), ("ratings.de", "FSK 6", #"{"DE":"FSK 6"}"#),
    ] as [(String, String, String?)])
  func valuesAreReadAsTyped(column: String, cell: String, wanted: String?) throws {
    let reading = try Reading("id\ttitle\t\(column)", "a\tA\t\(cell)")
    #expect(reading.titles.map { $0.members?.dropFirst(2).first?.value.text } == [wanted])
    #expect(reading.warnings.isEmpty)
  }

  @Test(arguments: [
    ("rating", "8"), ("rating", "7.8"), ("rating", "8/10"), ("duration", "5400"), ("duration", "1:30"),
    ("duration", "2 Seasons"), ("status", "Released"), ("episodes", "24"),
  ])
  func ambiguousValuesAreLeftOutWithAWarning(column: String, cell: String) throws {
    let reading = try Reading("id\ttitle\t\(column)", "a\tA\t\(cell)")
    #expect(reading.titles.map(\.members?.count) == [2] && reading.reader.warnings.groups.map(\.example) == [cell])
  }

  @Test(arguments: [
    ("year", "27"), ("year", "1927.5"), ("duration_seconds", "5.400"), ("duration_ms", "1e999"), ("state", "soon"),
    ("synopsis", "#REF!"), ("live_from", "2026-02-30"), ("video_id", "1.23457E+11"), ("Title", "B"),
    ("poster", "javascript:x"), ("rating", "#N/A"), ("live_from", "03/04/2027"), ("live_from", "1804183200"),
    ("live_from_ms", "1.798E+12"), ("live_from", "27-01-15"),
  ])
  func wrongValuesRefuseTheTitle(column: String, cell: String) throws {
    let reading = try Reading("id\ttitle\t\(column)", "a\tA\t\(cell)")
    #expect(reading.titles.isEmpty && reading.refusals.map(\.lines) == [[2]])
  }

  @Test(arguments: [
    ("release_date", "14-Sep-94", "1994"), ("year", "9/14/04", "2004"), ("release_date", "37006", "2001"),
    ("live_from", "02-Jan-70", "86400000"), ("live_from", "25570.5", "129600000"),
  ])
  func guessedDatesHaveAWarning(column: String, cell: String, wanted: String) throws {
    let reading = try Reading("id\ttitle\t\(column)", "a\tA\t\(cell)")
    #expect(reading.titles.map { $0.members?.last?.value.text } == [wanted] && reading.warnings.count == 1)
  }

  @Test func theUserSaysWhetherDayOrMonthComesFirst() throws {
    let file = "id,title,live_from\na,A,01/02/1970"
    #expect(try Reading(file).refusals.map { $0.message.contains("--date-order") } == [true])
    #expect(try Reading(file, dateOrder: .monthFirst).titles.first?["live_from_ms"] == .integer(86_400_000))
    #expect(try Reading(file, dateOrder: .dayFirst).titles.first?["live_from_ms"] == .integer(31 * 86_400_000))
  }

  @Test func rowsOfUnitsAndTotalsAreSkipped() throws {
    let reading = try Reading(
      "id,title,duration_minutes", ",,min", "7,Total,90", "sum,Sum of All Fears,1", ",,5", "Total:,2,91", ",Summe,91",
      "Average,-,45")
    #expect(reading.titles.compactMap { $0["video_id"]?.string } == ["7", "sum"])
    #expect(
      reading.reader.warnings.groups.map(\.lines) == [[2], [4], [6, 7, 8]] && reading.refusals.map(\.lines) == [[5]])
  }

  @Test func aRowOfUnitsGivesTheDurationsUnit() throws {
    #expect(try Reading("id,title,runtime", ",,(h)", "a,A,1.5").titles.first?["duration_ms"] == .integer(5_400_000))
    #expect(try Reading("id,title,duration_minutes", ",,seconds", "a,A,5400").refusals.map(\.lines) == [[3]])
  }

  @Test func repeatedErrorsAreSummarised() throws {
    let rows = (0..<300).map { "a/\($0),A,\nb\($0),B,\($0 + 1)" }.joined(separator: "\n")
    let reading = try Reading("id,title,year", rows, "c,C,1999", "c,D,1999")
    #expect(reading.refusals.map(\.count) == [300, 300] && reading.refusals.map(\.example) == ["a/0", "1"])
    #expect(reading.refusals[0].lines == [2, 4, 6, 8, 10] && reading.titles.count == 2)
    #expect(reading.warnings.map { $0.contains("same ID") } == [true])
  }

  @Test func ratingsThatAreNotUnderstoodAreNamed() throws {
    let reading = try Reading("id,title,mpaa,ratings.DE", "a,A,Family,FSK 6", "b,B,PG,Jugend", "c,C,Family,")
    #expect(reading.reader.warnings.groups.map(\.lines) == [[2, 4], [3]])
    #expect(reading.warnings[0].contains("\"Family\"") && reading.warnings[1].contains("\"Jugend\""))
  }

  @Test func theStrictestRatingColumnCounts() throws {
    let reading = try Reading(
      "id,title,certification,rating,ratings.DE", "a,A,PG,TV-MA,", "b,B,,R,", "c,C,R,G,", "d,D,,,18")
    #expect(reading.titles.map { $0["maturity_rating"]?.string } == ["TV-MA", "R", "R", nil])
    #expect(reading.reader.warnings.groups.isEmpty)
  }

  @Test func theBestColumnWinsUnlessTheUserChooses() throws {
    let header = "name,id,video_id,title,Genre 1,Genre 2,Nr"
    #expect(
      try Reading(header, "N,1,a,T,War,Drama,7").titles.first?.text
        == #"{"video_id":"a","title":"T","genres":["War","Drama"]}"#)
    let chosen = try Reading(header, "N,1,a,T,,,7", columns: "nr=video_id,Title=ignore,Typo=cast")
    #expect(chosen.titles.first?.text == #"{"title":"N","video_id":"7"}"#)
    #expect(chosen.warnings.last?.contains("typo") == true)
    #expect(throws: RecordFailure.self) { try ColumnMapping("a=colour") }
  }

  @Test(arguments: [
    ("Territories", "GB", true), ("Territories", "", false), ("licenceEnd", "2027-01-02", true),
    ("Available until", "2027-01-02", true), ("Hidden", "yes", true), ("Hidden", "no", false), ("Min. age", "18", true),
    ("Status", "Embargoed", true), ("Country", "DE", true),
    ("Production country", "DE", false), ("IMDb Rating", "7.8", false), ("Language", "de", false),
    ("endYear", "1999", false), ("Remarks", "withdrawn", true), ("Publisher", "North", false),
  ])
  func anIgnoredColumnThatCouldRestrictRefusesItsRow(column: String, cell: String, isRefused: Bool) throws {
    let table = "id,title,\(column)\na,A,\(cell)\nb,B,"
    let reading = try Reading(table)
    #expect(reading.titles.count == (isRefused ? 1 : 2))
    #expect(reading.refusals.map { $0.message.contains("\(column)=ignore") } == (isRefused ? [true] : []))
    #expect(try Reading(table, columns: "\(column)=ignore").titles.count == 2)
  }

  @Test(arguments: [
    ("Published", "false", true), ("Published", "", true), ("Active", "", true),
    ("Territoire(s)", "FR, BE", true), ("Gebiet", "DE AT", true), ("País", "España", true),
    ("Страны", "RU", true), ("Only in", "United Kingdom", true), ("Not in", "us", true),
    ("Gültig bis", "31.12.2026", true), ("Valid through", "2026-12-31", true),
    ("Date de fin", "31/12/2026", true), ("配信終了日", "2026年12月31日", true), ("Rights end year", "2025", true),
    ("Sichtbar", "nein", true), ("Veröffentlicht", "nein", true), ("Aktiv", "FALSCH", true),
    ("Offline", "yes", true), ("Pulled", "1", true), ("Mindestalter", "18", true), ("18+", "yes", true),
    ("Edad mínima", "16+", true), ("Subscription", "premium", true), ("User plan", "premium", true),
    ("Notes", "UK only", true), ("Published", "true", false), ("Visible", "WAHR", false),
    ("Hidden", "FALSCH", false), ("Expiry", "NULL", false), ("numVotes", "12", false), ("averageRating", "7.3", false),
    ("budget", "0", false),
    ("revenue", "1500000000", false), ("date_added", "September 25, 2021", false), ("video", "False", false),
    ("original_language", "de", false), ("vote_average", "7", false), ("number_of_seasons", "3", false),
    ("last_air_date", "2013-09-29", false), ("in_production", "True", false), ("timestamp", "1147880044", false),
    ("User rating", "8", false), ("Notes", "restored", false),
  ])
  func aValueIsJudgedByItsShapeUnlessItsColumnIsHarmless(column: String, cell: String, isRefused: Bool) throws {
    let table = "id\ttitle\t\(column)\na\tA\t\(cell)"
    #expect(try Reading(table).titles.isEmpty == isRefused)
    #expect(try Reading(table, columns: "\(column)=ignore").titles.count == 1)
  }

  @Test func anEpisodesRatingIsNotDropped() throws {
    let line =
      #"{"id":"s","title":"S","type":"series","episodes":["#
      + #"{"season":1,"episode":2,"id":"e","title":"E","maturity_rating":"TV-MA"}]}"#
    #expect(try Reading(line).titles.isEmpty)
    #expect(try Reading(line, columns: "episodes.maturity_rating=ignore").titles.count == 1)
  }

  @Test func episodesAreReadLikeColumns() throws {
    let reading = try Reading(
      #"{"id":"s","title":"S","type":"series","episodes":["#
        + #"{"Season":"1","episode":2.0,"id":3,"title":4,"plot":"","x":100}]}"#)
    #expect(
      reading.titles.first?["episodes"]?.text
        == #"[{"season_number":1,"episode_number":2,"episode_id":"3","title":"4"}]"#)
    #expect(reading.warnings.map { $0.contains("episodes.x") } == [true])
  }

  @Test func anExportImportsUnchanged() throws {
    let film = #"""
      {"video_id":"-007","title":"=cmd|' /C calc'!A0","synopsis":" a\n\t\"b\"\u009b ","genres":["N/A"],
      "cast":["Keaton, Buster","a;b"],"maturity_rating":"6","release_year":1927,"duration_ms":5400,
      "state":"draft","live_from_ms":1798000000000,"popularity":1000,"artwork":{"poster":"/a_x0080_"}}
      """#
    let series = #"""
      {"video_id":"s","title":"NULL","type":"series","genres":["War","@home"],"cast":["Davis, Sammy"],
      "directors":["Lang, Fritz"],"trailer_id":"007","licensor":"=North",
      "other_licensors":[{"name":"South","territories":["DE"],"last_day":"2027-01-31"}],
      "ratings":{"DE":"6"},"translations":{"de":{"title":"'S'"}},
      "markers":[{"kind":"intro","from_ms":0,"to_ms":9}],
      "episodes":[{"season_number":0,"episode_number":1,"episode_id":"e","title":"+1"}]}
      """#
    let titles = try [film, series].map { try JSON(parsing: $0) }
    let reading = try Reading(CatalogCSV.header, titles.map(CatalogCSV.row).joined(separator: "\n"))
    #expect(try reading.titles.map { try Title(checking: $0) } == titles.map { try Title(checking: $0) })
    #expect(reading.warnings.isEmpty)
  }
}
