// Workbooks, built here part by part.

import Base
import Testing

@testable import Records

@Suite struct WorkbookTests {
  @Test func cellsKeepTheirColumnsAndText() throws {
    let strings =
      "<si><r><t>Mod</t></r><r><t>ern_x000D_ &amp;</t></r></si><si><t>東京</t><rPh><t>トウキョウ</t></rPh></si>"
    let sheet =
      row("Report") + row("id", "a", "b", "c")
      + #"<row r="7"><c r="A7"><v>1.0</v></c><c r="C7" t="s"><v>0</v></c><c t="s"><v>1</v></c></row>"#
      + #"<row><c><f>1+1</f><v>2</v></c><c t="e"><v>#REF!</v></c><c t="str"><f>A1</f><v>x</v></c></row>"#
    let reading = try Reading(workbook(["Films": sheet], strings: strings))
    #expect(reading.records.map(\.line) == [7, 8])
    #expect(reading.rows.first == cells(1, .null, "Modern\r &", "東京"))
    #expect(reading.rows.last == [.value(2), SpreadsheetText.error("#REF!"), .value("x"), .empty])
  }

  @Test(arguments: [("", 25_570), (#"date1904="1""#, 24_108)])
  func formatsTellDatesFromNumbers(properties: String, day: Int) throws {
    let codes = ["[h]:mm", "0000", "[Red]0 &quot;days&quot;"]
    let styles =
      "<numFmts>" + codes.enumerated().map { #"<numFmt numFmtId="\#(164 + $0)" formatCode="\#($1)"/>"# }.joined()
      + #"</numFmts><cellStyleXfs><xf numFmtId="0"/></cellStyleXfs><cellXfs>"#
      + [14, 164, 165, 166, 9].map { #"<xf numFmtId="\#($0)"/>"# }.joined() + "</cellXfs>"
    let values = ["\(day)", "0.0625", "7", "3", "1"].enumerated().map { #"<c s="\#($0)"><v>\#($1)</v></c>"# }
    let sheet = row("id") + "<row>\(values.joined())</row>"
    let found = try Reading(workbook(["Films": sheet], styles: styles, properties: properties)).rows.first
    #expect(found == [.date(milliseconds: 86_400_000), .duration(milliseconds: 5_400_000)] + cells("0007", 3, "100%"))
  }

  @Test func noSheetOrMergedCellIsPassedOverSilently() throws {
    let merged = #"<mergeCells><mergeCell ref="A2:A3"/></mergeCells>"#
    let book = try workbook([
      "Notes": row("Read me"), "Films": row("id") + row("a"), "Shows": row("id") + row("b") + merged,
    ])
    let first = try Reading(book)
    #expect(first.rows == [cells("a")] && first.warnings.map { $0.contains("\"Shows\"") } == [true])
    let chosen = try Reading(book, sheet: "shows")
    #expect(chosen.rows == [cells("b")] && chosen.warnings.map { $0.contains("Merged") } == [true])
    #expect(try Reading(book, sheet: "Other").failure?.message.contains("\"Films\"") == true)
  }

  @Test func aZipBombIsRefusedWhateverSizeItStates() throws {
    var bomb = try workbook(["Films": String(repeating: "<a/>", count: 5 << 20)])
    #expect(try Reading(bomb).failure?.message.contains("200 times its size") == true)
    let stated = withUnsafeBytes(of: UInt32(20 << 20 + 27).littleEndian) { Array($0) }
    for range in bomb.ranges(of: stated) { bomb.replaceSubrange(range, with: [99, 0, 0, 0]) }
    #expect(try Reading(bomb).failure?.message.contains("larger than its stated size") == true)
  }

  @Test func aSharedStringCountsEachTimeItIsUsed() throws {
    let rows = row("id") + String(repeating: #"<row><c t="s"><v>0</v></c></row>"#, count: 1000)
    let book = try workbook(["Films": rows], strings: "<si><t>\(String(repeating: "a", count: 1 << 20))</t></si>")
    #expect(try Reading(book).failure?.message.contains("200 times its size") == true)
  }

  @Test func damageIsNamed() throws {
    func failure(_ bytes: [UInt8]) throws -> String { try Reading(bytes).failure?.message ?? "" }
    #expect(try failure(workbook(["Films": row("id")]).dropLast(30)).contains("damaged"))
    #expect(try failure(zipped(["content.xml": "<a/>"])).contains("not an .xlsx"))
    #expect(try failure(workbook(["Films": String(repeating: "<a>", count: 100)])).contains("deeper"))
    #expect(try failure(workbook(["Films": row(String(repeating: "a", count: 3 << 20))])).contains("2 MiB"))
    #expect(try failure(workbook(["Films": #"<row><c t="s"><v>9</v></c></row>"#])).contains("missing"))
    #expect(try failure(zipped(["_rels/.rels": "<!DOCTYPE a [<!ENTITY b 'c'>]><a/>"])).contains("DOCTYPE"))
  }
}
