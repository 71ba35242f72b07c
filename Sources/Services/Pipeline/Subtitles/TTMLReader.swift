// Reads TTML and its profiles: IMSC, iTT, DFXP and EBU-TT. A paragraph is one cue, or one for each change of its spans.

import XML

struct TTMLReader {
  /// What an element has from its ancestors and itself.
  private struct Scope {
    /// Milliseconds.
    var begin = 0
    var end: Int?
    var style: [String: String] = [:]
    /// See `TTMLLayout.attributes`.
    var region: [String: String] = [:]
    var isTimed = false

    var isHidden: Bool { style["display"] == "none" }
  }

  private static let inherited = ["fontStyle", "fontWeight", "textDecoration", "textAlign", "space"]
  private static let used = inherited + TTMLLayout.attributes + ["ruby", "display"]
  /// A style may refer to others, so deep.
  private static let maxStyleDepth = 4
  /// How often one paragraph may change. Each change writes it again.
  private static let maxChanges = 200
  private static let rubyTags: [String: CueText.Tag] = ["container": .ruby, "text": .rubyText]

  private let clock: TTMLClock
  private let layout: TTMLLayout
  private var skipped: SkippedCues
  /// Styles and regions, by their IDs.
  private var styles: [String: [String: String]] = [:]
  private var cues: [Cue] = []
  private var textBytes = 0

  static func recognises(_ lines: [Line]) -> Bool {
    lines.first { !$0.isBlank }?.bytes.first == UInt8(ascii: "<")
      && lines.contains { line in ["/ttml", "/ttaf1"].contains { line.bytes.text.contains($0) } }
  }

  static func cues(_ text: String) throws(SubtitleFailure) -> CueList {
    let document = try TTMLDocument(text)
    let root = document.root
    var reader = TTMLReader(
      clock: try TTMLClock(root.plainAttributes), layout: TTMLLayout(root.plainAttributes), skipped: document.skipped)
    for _ in 0..<maxStyleDepth {
      for element in root.all("head/styling/style") + root.all("head/layout/region") {
        let own = element.all("style").reduce(reader.style(of: element)) { $0.merging(reader.style(of: $1)) { $1 } }
        reader.styles[element.plainAttributes["id"] ?? ""] = own
      }
    }
    let scope = try reader.scope(of: root, in: Scope())
    for body in root.all("body") { try reader.read(body, in: scope) }
    return CueList(cues: reader.cues, skipped: reader.skipped, hasSlowTimecode: reader.clock.hasSlowTimecode)
  }

  /// Only what is used, so that a style's size is bounded.
  private func style(of element: XMLElement) -> [String: String] {
    let own = element.plainAttributes
    let named = (own["style"] ?? "").split(separator: " ").compactMap { styles[String($0)] }
    let used = own.filter { Self.used.contains($0.key) }
    return (named + [used]).reduce([:]) { $0.merging($1) { $1 } }
  }

  private func scope(of element: XMLElement, in parent: Scope) throws(SubtitleFailure) -> Scope {
    let own = element.plainAttributes
    guard own["timeContainer"] != "seq" else {
      throw SubtitleFailure("it has a sequential time container; export it with a begin and an end for each subtitle")
    }
    guard !element.all("set").contains(where: { $0.plainAttributes["display"] != nil }) else {
      throw SubtitleFailure("it shows text by animation; export it with a begin and an end for each subtitle")
    }
    var scope = parent
    scope.isTimed = parent.isTimed || ["begin", "end", "dur"].contains { own[$0] != nil }
    let base = clock.isRelative ? parent.begin : 0
    if let begin = own["begin"] { scope.begin = base + (try clock.milliseconds(begin)) }
    if let end = own["end"] { scope.end = min(parent.end ?? .max, base + (try clock.milliseconds(end))) }
    if let length = own["dur"] { scope.end = min(scope.end ?? .max, scope.begin + (try clock.milliseconds(length))) }
    scope.style = parent.style.filter { Self.inherited.contains($0.key) }
    if let region = own["region"].flatMap({ styles[$0] }) {
      scope.style.merge(region) { first, _ in first }
      scope.region = region
    }
    let ownStyle = style(of: element)
    scope.style.merge(ownStyle) { $1 }
    // Many exporters put a box on the paragraph instead of its region.
    if element.name == "p", ownStyle["origin"] != nil { scope.region.merge(ownStyle) { $1 } }
    return scope
  }

  private mutating func read(_ element: XMLElement, in parent: Scope) throws(SubtitleFailure) {
    let scope = try scope(of: element, in: parent)
    guard !scope.isHidden else { return }
    for child in element.children where child.name == "div" || child.name == "p" {
      do {
        if child.name == "p" { try read(paragraph: child, in: scope) } else { try read(child, in: scope) }
      } catch {
        // Some exporters give each paragraph a division of its own.
        let isOneCue = child.name == "p" || child.children.map(\.name) == ["p"]
        guard isOneCue, textBytes <= CueList.maxTextBytes else { throw error }
        skipped.add(error)
      }
    }
  }

  private mutating func read(paragraph element: XMLElement, in parent: Scope) throws(SubtitleFailure) {
    let scope = try scope(of: element, in: parent)
    guard !scope.isHidden else { return }
    let subject = "subtitle \(cues.count + skipped.count + 1)"
    let settings = layout.placement(in: scope.region, textAlign: scope.style["textAlign"]).settings
    let changes = try times(within: element, scope).filter { $0 >= scope.begin && $0 < scope.end ?? .max }
    let starts = changes.union([scope.begin]).sorted()
    guard starts.count <= Self.maxChanges else { throw SubtitleFailure("\(subject) changes too often") }
    for (number, start) in starts.enumerated() {
      var text = CueText()
      var isAfterSpace = true
      try write(element, scope, at: start, to: &text, &isAfterSpace)
      let written = text.finish()
      guard scope.isTimed || starts.count > 1 || written.isEmpty else {
        throw SubtitleFailure("\(subject) has no times")
      }
      let end = number + 1 < starts.count ? starts[number + 1] : scope.end ?? start
      cues.append(Cue(start: start, end: end, settings: settings, text: written))
      textBytes += written.utf8.count
      guard textBytes <= CueList.maxTextBytes else { throw SubtitleFailure("its text is over 2 MiB") }
    }
  }

  /// When spans appear and disappear.
  private func times(within element: XMLElement, _ scope: Scope) throws(SubtitleFailure) -> Set<Int> {
    var found: Set<Int> = []
    for span in element.all("span") {
      let own = try self.scope(of: span, in: scope)
      found.formUnion(try times(within: span, own).union([own.begin, own.end ?? own.begin]))
    }
    return found
  }

  private func write(
    _ element: XMLElement, _ scope: Scope, at time: Int, to text: inout CueText, _ isAfterSpace: inout Bool
  ) throws(SubtitleFailure) {
    guard !scope.isHidden, scope.begin <= time, time < scope.end ?? .max else { return }
    guard scope.style["ruby"] != "delimiter" else { return }
    let ruby = Self.rubyTags[scope.style["ruby"] ?? ""]
    if let ruby { text.set(ruby, isOn: true) }
    let bytes = Array(element.text.utf8)
    var offset = 0
    for child in element.children + [nil] {
      text.set(.italic, isOn: ["italic", "oblique"].contains(scope.style["fontStyle"]))
      text.set(.bold, isOn: scope.style["fontWeight"] == "bold")
      text.set(.underline, isOn: scope.style["textDecoration"] == "underline")
      let end = child?.textOffset ?? bytes.count
      for byte in bytes[offset..<end] {
        if byte == 0x0A, scope.style["space"] == "preserve" { text.breakLine() }
        if !byte.isSpace || !isAfterSpace { text.append(byte.isSpace ? 0x20 : byte) }
        isAfterSpace = byte.isSpace
      }
      offset = end
      if child?.name == "br" { text.breakLine() }
      if let child, child.name == "span" {
        try write(child, try self.scope(of: child, in: scope), at: time, to: &text, &isAfterSpace)
      }
    }
    if let ruby { text.set(ruby, isOn: false) }
  }
}

extension XMLElement {
  /// Documents choose their own prefixes.
  fileprivate var plainAttributes: [String: String] {
    Dictionary(attributes.map { (String($0.key.split(separator: ":").last ?? ""), $0.value) }, uniquingKeysWith: min)
  }
}
