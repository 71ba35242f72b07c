// A legal page, rendered by libcmark. Raw HTML stays text, and libcmark drops links that could run a script.

import CMark
import Web

struct Markdown: Sendable {
  static let maxBytes = 256 << 10
  private static let maxHTMLBytes = 1 << 20
  private static let maxReferenceBytes = 16 << 20
  private static let remedy = "Save the page as Markdown or plain text."

  let source: String
  private(set) var html = ""
  private(set) var warnings: [String]

  /// Call it off the event loop.
  /// - Parameter keepsLineBreaks: for postal addresses.
  init(_ bytes: [UInt8], encoding: String? = nil, keepsLineBreaks: Bool = false) throws(Problem) {
    let file = try UploadedText(bytes, encoding: encoding, remedy: Self.remedy)
    source = file.text
    warnings = file.warnings
    try check()
    let options = keepsLineBreaks ? CMARK_OPT_HARDBREAKS : CMARK_OPT_DEFAULT
    guard let root = unsafe cmark_parse_document(source, source.utf8.count, options) else { throw .inside() }
    defer { unsafe cmark_node_free(root) }
    if unsafe Self.turnHTMLIntoText(root) { warnings.append("HTML tags are shown as text. Use Markdown instead.") }
    guard let rendered = unsafe cmark_render_html(root, options) else { throw .inside() }
    defer { unsafe free(rendered) }
    html = unsafe String(cString: rendered)
    guard html.utf8.count <= Self.maxHTMLBytes else {
      throw .unusableFile("The page is over 1 MiB as HTML. Shorten it.")
    }
    if html.contains("<img src=\"http") { warnings.append("Images from other sites are not shown.") }
    let hasTable = source.split(separator: "\n").contains { line in
      line.allSatisfy { "|-: ".contains($0) } && line.contains("|") && line.contains("-")
    }
    if hasTable { warnings.append("Tables are not part of CommonMark, and are shown as text. Use a list instead.") }
  }

  private func check() throws(Problem) {
    let start = source.drop(while: \.isWhitespace).prefix(16).lowercased()
    if start.hasPrefix("<!doctype") || start.hasPrefix("<html") { throw .unusableFile("It is HTML. \(Self.remedy)") }
    // libcmark 0.30 copies a link definition for each use, without a limit. A definition contains no blank line.
    let longest = source.split(separator: "\n\n").filter { $0.utf8.contains("]:".utf8) }.map(\.utf8.count).max() ?? 0
    guard longest * source.utf8.count(where: { $0 == UInt8(ascii: "[") }) <= Self.maxReferenceBytes else {
      throw .unusableFile("It has too many reference links. Write them as [text](URL).")
    }
  }

  /// libcmark would leave it out, and with it words such as `<Company>`.
  /// - Returns: whether there was any.
  private static func turnHTMLIntoText(_ root: OpaquePointer) -> Bool {
    let iterator = unsafe cmark_iter_new(root)
    defer { unsafe cmark_iter_free(iterator) }
    var isFound = false
    // The iterator has already moved past a leaf that it returns.
    while unsafe cmark_iter_next(iterator) != CMARK_EVENT_DONE {
      let node = unsafe cmark_iter_get_node(iterator)
      let type = unsafe cmark_node_get_type(node)
      guard type == CMARK_NODE_HTML_BLOCK || type == CMARK_NODE_HTML_INLINE else { continue }
      isFound = true
      let text = unsafe cmark_node_new(CMARK_NODE_TEXT)
      unsafe cmark_node_set_literal(text, cmark_node_get_literal(node))
      if type == CMARK_NODE_HTML_BLOCK {
        let paragraph = unsafe cmark_node_new(CMARK_NODE_PARAGRAPH)
        unsafe cmark_node_append_child(paragraph, text)
        unsafe cmark_node_replace(node, paragraph)
      } else {
        unsafe cmark_node_replace(node, text)
      }
      unsafe cmark_node_free(node)
    }
    return isFound
  }
}
