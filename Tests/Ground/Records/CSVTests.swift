// Delimited text as spreadsheets and people save it, and the encodings of all text files.

import Base
import Testing

@testable import Records

@Suite struct CSVTests {
  @Test(arguments: [",", ";", "\t", "|"], ["\n", "\r\n", "\r"])
  func anySeparatorAndLineEndBelowTitleRows(separator: String, end: String) throws {
    let lines = ["Films, autumn; all", "", "id~title", #"1~"a,;|"#, #"""b""""#, "~", "id~title", "# note", "2~ c "]
    let reading = try Reading(lines.joined(separator: end).replacing("~", with: separator))
    #expect(reading.rows == [cells("1", "a,;|\n\"b\""), cells("2", "c")])
    #expect(reading.records.map(\.line) == [4, 9] && reading.warnings.isEmpty)
  }

  @Test func strayQuotesNeverJoinRows() throws {
    let csv = try Reading("id,title\n1,12\" Single\n2,\"Crocodile\" Dundee\n3,c")
    #expect(csv.rows == [cells("1", "12\" Single"), cells("3", "c")] && csv.refusedLines == [3])
    #expect(
      try Reading("id\ttitle\n2\t\"Crocodile\" Dundee\n3\t\\N").rows == [
        cells("2", "\"Crocodile\" Dundee"), cells("3", .null),
      ])
    #expect(try Reading("id\ttitle\n1\t\"Weird Al\n2\tSingle 12\"").warnings.count == 1)
    #expect(try Reading("id,title\n1,\"open\n2,b\n").failure?.line == 2)
    #expect(try Reading("id,title\n1,\"open\n2,\"b\"\n").failure?.line == 2)
  }

  @Test func anUnquotedSeparatorIsNotMisread() throws {
    #expect(try Reading("id,title,plot\n1,a,b\n2,Hello, World,\n3,Hello, World,c").refusedLines == [3, 4])
    let short = try Reading("id,title,plot\n1,a")
    #expect(short.rows == [cells("1", "a", .null)] && short.warnings.count == 1)
  }

  @Test func aMissingHeaderIsNamed() throws {
    let failure = try Reading("Report\nName;Year\nAlien;1979").failure
    #expect(failure?.line == 2 && failure?.message.hasSuffix(#""Name", "Year". Add one."#) == true)
    #expect(try Reading(" \n").failure == nil)
    #expect(try Reading([0x28, 0xB5, 0x2F, 0xFD, 0]).failure?.message.contains("Unpack") == true)
  }

  @Test func encodingsAreDetectedOrNamed() throws {
    let text = "id;title\r\n1;Le été où il a été très âgé à Noël\r\n"
    let wanted = [cells("1", "Le été où il a été très âgé à Noël")]
    let latin = try Reading(text.unicodeScalars.map { UInt8($0.value) })
    #expect(latin.rows == wanted && latin.warnings.count == 1)
    #expect(try Reading("\u{FEFF}" + text).rows == wanted)
    #expect(try Reading([0xFF, 0xFE] + text.utf16.flatMap { [UInt8($0), 0] }).rows == wanted)
    let unmarked: [UInt8] = text.utf16.flatMap { [0, UInt8($0)] }
    #expect(try Reading(unmarked).failure?.message.contains("--encoding") == true)
    #expect(try Reading(unmarked, encoding: "utf-16be").rows == wanted)
    #expect(try Reading(Array("id,t\n1,".utf8) + [0xDF], encoding: "cp1251").rows == [cells("1", "Я")])
    #expect(try Reading(Array("id,t\n1,a\n2,".utf8) + [0xFF], encoding: "ascii").failure?.line == 3)
    #expect(try Reading(text, encoding: "nonsense").failure?.message.contains("--encoding") == true)
  }

  @Test(arguments: [0, 1100])
  func aBadByteInUTF8IsRefusedBeforeAnyRecord(fillerRows: Int) throws {
    let filler = String(repeating: "3," + String(repeating: "a", count: 1000) + "\n", count: fillerRows)
    let reading = try Reading(Array("id,title\n1,Été à Zürich\n\(filler)2,caf".utf8) + [0xE9])
    #expect(reading.records.isEmpty && reading.failure?.line == fillerRows + 3)
    #expect(reading.failure?.message.contains("not valid UTF-8") == true)
  }

  @Test func aLegacyEncodingThatShowsLateIsGuessedAndReported() throws {
    let filler = String(repeating: "3," + String(repeating: "a", count: 1000) + "\n", count: 1100)
    let title = "Le été où il a été très âgé à Noël"
    let reading = try Reading(Array("id,title\n\(filler)2,".utf8) + title.unicodeScalars.map { UInt8($0.value) })
    #expect(reading.rows.last == cells("2", .string(title)) && reading.warnings.count == 1)
  }

  @Test func charactersAndLineEndsMaySpanBlocks() throws {
    func padded(_ length: Int) -> String { "id,t\n1," + String(repeating: "a", count: length - 7) }
    let block = InputFile.blockBytes
    #expect(try Reading(padded(block - 1) + "\r\n2,b").records.map(\.line) == [2, 3])
    #expect(try Reading(padded(block - 4) + "\n2,é").rows.last == cells("2", "é"))
    let japanese = Array((padded(block - 4) + "\n2,").utf8) + [0x83, 0x5C]
    #expect(try Reading(japanese, encoding: "SHIFT_JIS").rows.last == cells("2", "ソ"))
    let wide = Array(("\u{FEFF}" + padded(block / 2 - 5) + "\n2,🎬").utf16).withUnsafeBytes { Array($0) }
    #expect(try Reading(wide).rows.last == cells("2", "🎬"))
  }

  @Test func rowsHaveLimits() throws {
    let long = String(repeating: "a", count: 3 << 20)
    let reading = try Reading("id,t\n1,\(long)\n2,b")
    #expect(reading.refusedLines == [2] && reading.rows == [cells("2", "b")])
    #expect(try Reading(long).failure == RecordFailure("The line is longer than the limit of 2 MiB.", line: 1))
    #expect(try Reading("id" + String(repeating: ",a", count: 1000)).failure?.message.contains("1000 columns") == true)
  }

  @Test(arguments: [
    "=1+1", "+1", "-1", "@SUM(A1)", "\t=1", " =1", "＝1", "'=1", "''=1", "'Til Death", "NULL", "#N/A", " a ", "a\"b,\nc",
    "\u{1B}[2J\u{9B}\u{202E}\r", "_x000D_", "_x000D\r", "_x1080_", "\"\u{301}",
  ])
  func writtenTextIsHarmlessAndReadsBack(text: String) throws {
    let line = CSVWriter.row([7, .string(text)])
    let start = line.unicodeScalars.dropFirst(3).first { $0 != " " }
    #expect(!"=+-@\t＝".unicodeScalars.contains { $0 == start })
    #expect(!line.unicodeScalars.contains(where: "\u{1B}\u{9B}\u{202E}\r".unicodeScalars.contains))
    #expect(try Reading(CSVWriter.header(["id", "text"]) + "\n" + line).rows == [cells("7", .string(text))])
  }
}
