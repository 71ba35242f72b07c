// Files for the readers' tests, written to disk and read back.

import Base
import CZip
import Glibc
import Testing

@testable import Records

struct Reading {
  var records: [Record] = []
  var format = ""
  var warnings: [String] = []
  var failure: RecordFailure?

  var rows: [[RecordCell]] { records.filter { $0.problem == nil }.map(\.cells) }
  var refusedLines: [Int] { records.filter { $0.problem != nil }.map(\.line) }

  init(_ text: String, encoding: String? = nil) throws { try self.init(Array(text.utf8), encoding: encoding) }

  init(_ bytes: [UInt8], encoding: String? = nil, sheet: String? = nil) throws {
    let path = try temporaryFile(bytes)
    defer { unlink(path) }
    let layout = RecordLayout(headerAdvice: "Add one.", listNames: ["films"]) { $0.contains("id") }
    let findings = Findings()
    var found: [Record] = []
    do {
      format = try RecordFile(path, encoding: encoding, sheet: sheet).read(layout, warnings: findings) {
        found.append($0)
      }
    } catch let error as RecordFailure { failure = error }
    records = found
    warnings = findings.groups.map(\.message)
  }
}

func cells(_ values: JSON...) -> [RecordCell] { values.map(RecordCell.value) }

private func temporaryFile(_ bytes: [UInt8]) throws -> String {
  var template = Array("/tmp/marquee-records-XXXXXX".utf8CString)
  let descriptor = mkstemp(&template)
  defer { close(descriptor) }
  try #require(write(descriptor, bytes, bytes.count) == bytes.count)
  return String(decoding: template.dropLast().map { UInt8($0) }, as: UTF8.self)
}

func zipped(_ parts: [String: String]) throws -> [UInt8] {
  let path = try temporaryFile([])
  defer { unlink(path) }
  let archive = try #require(zip_open(path, ZIP_TRUNCATE, nil))
  for (name, text) in parts.sorted(by: { $0.key < $1.key }) {
    let source = try #require(zip_source_buffer(archive, strdup(text), zip_uint64_t(text.utf8.count), 1))
    try #require(zip_file_add(archive, name, source, 0) >= 0)
  }
  try #require(zip_close(archive) == 0)
  return try InputFile(InputSource(path)).block()
}

/// - Parameter sheets: each one's name, and the XML inside its `worksheet`.
func workbook(
  _ sheets: KeyValuePairs<String, String>, strings: String = "", styles: String = "", properties: String = ""
) throws -> [UInt8] {
  func link(_ id: String, _ type: String, _ target: String) -> String {
    #"<Relationship Id="\#(id)" Type="http://example.org/relationships/\#(type)" Target="\#(target)"/>"#
  }
  var parts = ["xl/texts.xml": "<sst>\(strings)</sst>", "xl/styles.xml": "<styleSheet>\(styles)</styleSheet>"]
  var links = link("t", "sharedStrings", "texts.xml") + link("s", "styles", "/xl/styles.xml")
  var list = ""
  for (number, sheet) in sheets.enumerated() {
    parts["xl/sheets/\(number).xml"] = "<x:worksheet>\(sheet.value)</x:worksheet>"
    links += link("r\(number)", "worksheet", "sheets/\(number).xml")
    list += #"<sheet name="\#(sheet.key)" r:id="r\#(number)"/>"#
  }
  parts["xl/workbook.xml"] = "<workbook><workbookPr \(properties)/><sheets>\(list)</sheets></workbook>"
  parts["xl/_rels/workbook.xml.rels"] = "<Relationships>\(links)</Relationships>"
  return try zipped(parts)
}

/// A row of inline strings.
func row(_ texts: String...) -> String {
  "<row>" + texts.map { #"<c t="inlineStr"><is><t>\#($0)</t></is></c>"# }.joined() + "</row>"
}
