// What the sheets of an xlsx workbook share (ECMA-376 part 1, 18): their list, the strings and the number formats.

final class Workbook {
  struct Sheet {
    var name: String
    var part: String
    var isHidden: Bool
  }

  private struct Relationship {
    /// The last word of its type's URL.
    var type: Substring
    var part: String
  }

  private static let maxSmallPartBytes = 32 << 20
  private static let maxStringBytes = 512 << 20
  private static let maxStrings = 8_000_000

  let archive: ZipArchive
  private(set) var sheets: [Sheet] = []
  private(set) var strings: [String] = []
  /// By a cell's style number.
  private(set) var formats: [NumberFormat] = []
  private(set) var is1904 = false

  init(_ archive: ZipArchive) throws {
    self.archive = archive
    let top = archive.size(of: "_rels/.rels") == nil ? [:] : try relationships(of: "")
    let main = top.values.first { $0.type == "officeDocument" }?.part ?? "xl/workbook.xml"
    let other = RecordFailure("The file is a zip archive, but not an .xlsx workbook. Save the table as .xlsx or CSV.")
    guard archive.size(of: main) != nil, main.hasSuffix(".xml") else { throw other }
    let parts = try relationships(of: main)
    try readTags(main) { name, attributes in
      if name == "workbookPr" { is1904 = ["1", "true"].contains(attributes["date1904"]) }
      guard name == "sheet", let part = parts[attributes["id"] ?? ""], part.type == "worksheet" else { return }
      let isHidden = ["hidden", "veryHidden"].contains(attributes["state"])
      sheets.append(Sheet(name: attributes["name"] ?? "", part: part.part, isHidden: isHidden))
    }
    guard !sheets.isEmpty else { throw other }
    if let part = parts.values.first(where: { $0.type == "styles" })?.part { try readFormats(part) }
    if let part = parts.values.first(where: { $0.type == "sharedStrings" })?.part, archive.size(of: part) != nil {
      try readStrings(part)
    }
  }

  /// By ID.
  private func relationships(of part: String) throws -> [String: Relationship] {
    let steps = part.split(separator: "/")
    let folder = Array(steps.dropLast())
    var found: [String: Relationship] = [:]
    try readTags((folder + ["_rels", "\(steps.last ?? "").rels"]).joined(separator: "/")) { _, attributes in
      guard let id = attributes["Id"], let target = attributes["Target"] else { return }
      var path = target.hasPrefix("/") ? [] : folder
      for step in target.split(separator: "/") where step != "." {
        if step == ".." { _ = path.popLast() } else { path.append(step) }
      }
      let type = attributes["Type"]?.split(separator: "/").last ?? ""
      found[id] = Relationship(type: type, part: path.joined(separator: "/"))
    }
    return found
  }

  private func readFormats(_ part: String) throws {
    var custom: [Int: NumberFormat] = [:]
    var section = ""
    try readTags(part) { name, attributes in
      let id = attributes["numFmtId"].flatMap { Int($0) } ?? 0
      switch name {
      case "numFmts", "cellStyleXfs", "cellXfs", "dxfs": section = name
      case "numFmt" where section == "numFmts": custom[id] = NumberFormat(code: attributes["formatCode"] ?? "")
      case "xf" where section == "cellXfs": formats.append(custom[id] ?? NumberFormat(id: id))
      default: break
      }
    }
  }

  private func readStrings(_ part: String) throws {
    try check(part, maxBytes: Self.maxStringBytes)
    var text = RichText()
    try XMLStream.read(part, of: archive) { event in
      try text.take(event)
      guard case .end("si", _) = event else { return true }
      guard strings.count < Self.maxStrings else {
        throw RecordFailure("The workbook has more than the limit of \(Self.maxStrings) texts. Save it as CSV.")
      }
      strings.append(text.finish())
      return true
    }
  }

  private func readTags(_ part: String, each: (_ name: String, _ attributes: [String: String]) -> Void) throws {
    try check(part, maxBytes: Self.maxSmallPartBytes)
    try XMLStream.read(part, of: archive) { event in
      if case .start(let name, let attributes) = event { each(name, attributes) }
      return true
    }
  }

  private func check(_ part: String, maxBytes: Int) throws(RecordFailure) {
    guard (archive.size(of: part) ?? 0) > maxBytes else { return }
    throw RecordFailure(
      "The workbook's \(part.shortened) unpacks to more than the limit of \(Limits.text(maxBytes)). Save it as CSV.")
  }
}

/// A string's runs joined, without the reading aids (furigana) that Japanese Excel stores beside them.
struct RichText {
  private var text = ""
  private var isPhonetic = false

  mutating func take(_ event: XMLEvent) throws(RecordFailure) {
    switch event {
    case .start("rPh", _): isPhonetic = true
    case .end("rPh", _): isPhonetic = false
    case .end("t", let run) where !isPhonetic: text += run
    default: return
    }
    guard text.utf8.count <= Limits.rowBytes else {
      throw RecordFailure("A cell is longer than the limit of \(Limits.text(Limits.rowBytes)).")
    }
  }

  mutating func finish() -> String {
    defer { text = "" }
    return SpreadsheetText.unescaped(text) { _ in true }
  }
}
