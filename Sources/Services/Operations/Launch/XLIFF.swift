// Reads XLIFF 1.2 and 2.x, and writes XLIFF 1.2.

import Base
import Web
import XML

struct XLIFF {
  struct Unit {
    var source: String
    /// Empty if it is not translated.
    var target: String
    var state = State.finished
  }

  enum State: Comparable {
    case finished
    /// Marked as untranslated or unreviewed. So is a template that was filled in with a text editor.
    case unconfirmed
    /// A translator has marked it as needing work.
    case draft

    init(attribute: String) {
      switch attribute {
      case "needs-l10n", "needs-adaptation": self = .draft
      case "new", "initial": self = .unconfirmed
      default: self = attribute.hasPrefix("needs-") ? .unconfirmed : .finished
      }
    }
  }

  private static let remedy = "Download the template, translate it, and save it as XLIFF 1.2 or 2.0."

  /// As the file spells them.
  private(set) var targetLanguages: Set<String> = []
  private(set) var units: [Unit] = []
  let warnings: [String]

  init(_ bytes: [UInt8], encoding: String?) throws(Problem) {
    let file = try UploadedText(bytes, encoding: encoding, remedy: Self.remedy)
    warnings = file.warnings
    var text = file.text.drop(while: \.isWhitespace)
    guard text.hasPrefix("<") else {
      let isPO = text.hasPrefix("msgid ") || text.contains("\nmsgid ")
      throw .unusableFile("It is \(isPO ? "a gettext PO file" : "not XML"). \(Self.remedy)")
    }
    // The declaration names the encoding that the text no longer has.
    if text.hasPrefix("<?xml") { text = text.drop { $0 != ">" }.dropFirst() }
    let root: XMLElement
    do { root = try XMLElement.root(of: Array(text.utf8)) } catch {
      throw .unusableFile("Its XML is malformed (\(error)). In a text, write & as &amp; and < as &lt;.")
    }
    guard root.name == "xliff" else { throw .unusableFile("It is XML, but not XLIFF. \(Self.remedy)") }
    collect(root)
  }

  static func text(of units: [Unit], language: String) -> String {
    let body = units.map { unit in
      let state = unit.target.isEmpty ? "needs-translation" : "translated"
      return """
            <trans-unit id="\(WebResponse.digest(Array(unit.source.utf8)))">
              <source>\(unit.source.escapedForMarkup)</source>
              <target state="\(state)">\(unit.target.escapedForMarkup)</target>
            </trans-unit>

        """
    }
    return """
      <?xml version="1.0" encoding="UTF-8"?>
      <xliff version="1.2" xmlns="urn:oasis:names:tc:xliff:document:1.2">
      <file original="texts" datatype="plaintext" source-language="en" target-language="\(language)">
        <header><note>Keep placeholders such as {0}. {service} is the name of the service.</note></header>
        <body>
      \(body.joined())  </body>
      </file>
      </xliff>

      """
  }

  private mutating func collect(_ element: XMLElement) {
    guard element.name == "trans-unit" || element.name == "unit" else {
      if let tag = element.attributes["target-language"] ?? element.attributes["trgLang"], !tag.isEmpty {
        targetLanguages.insert(tag)
      }
      for child in element.children { collect(child) }
      return
    }
    let data = element.all("originalData/data")
    let segments = element.children.filter { $0.name == "segment" || $0.name == "ignorable" }
    var unit = Unit(source: "", target: "")
    var isWhole = true
    for part in element.name == "unit" ? segments : [element] {
      let source = part.all("source").map { Self.content(of: $0, data: data) }.joined()
      let target = part.all("target").map { Self.content(of: $0, data: data) }.joined()
      // Tools fill an untranslated target with its source.
      let state = part.all("target").first?.attributes["state"] ?? part.attributes["state"] ?? ""
      let isCopy = target == source && ["new", "needs-translation", "initial"].contains(state)
      if part.name != "ignorable", target.isEmpty || isCopy { isWhole = false }
      unit.state = max(unit.state, State(attribute: state))
      unit.source += source
      unit.target += target.isEmpty ? source : target
    }
    units.append(isWhole ? unit : Unit(source: unit.source, target: ""))
  }

  /// Tools wrap segments and placeholders in inline elements, which are replaced by what they stand for.
  private static func content(of element: XMLElement, data: [XMLElement]) -> String {
    if element.text.isEmpty, element.children.isEmpty {
      let attributes = element.attributes
      if let id = attributes["dataRef"], let found = data.prefix(32).first(where: { $0.attributes["id"] == id }) {
        return String(found.text.unicodeScalars.prefix(32))
      }
      return attributes["equiv-text"] ?? attributes["equiv"] ?? ""
    }
    let bytes = Array(element.text.utf8)
    var text = ""
    var start = 0
    for child in element.children {
      text += String(decoding: bytes[start..<child.textOffset], as: UTF8.self) + content(of: child, data: data)
      start = child.textOffset
    }
    return text + String(decoding: bytes[start...], as: UTF8.self)
  }
}
