// Reads the styles and the dialogue of an ASS or SSA script.

struct ASSReader {
  private struct Style {
    var tags: [CueText.Tag] = []
    var position = ASSPosition()
  }

  private static let maxColumns = 64
  private static let usualColumns = "layer start end style name marginl marginr marginv effect text"

  /// The names in the section's `Format` line.
  private var columns: [String] = []
  private var styles: [String: Style] = [:]
  private var canvas = ASSPosition.Canvas()
  /// SSA's styles number their alignments differently.
  private var isLegacy = false

  static func cues(_ lines: [Line]) -> CueList {
    var reader = ASSReader()
    var list = CueList()
    for line in lines {
      if line.isSection("[events]") {
        reader.columns = usualColumns.split(separator: " ").map(String.init)
      } else if line.isSection("[v4 styles]") {
        reader.isLegacy = true
      } else if let width = line.value(of: "playresx") {
        reader.canvas.width = Double(width.text)
      } else if let height = line.value(of: "playresy") {
        reader.canvas.height = Double(height.text)
      } else if let format = line.value(of: "format") {
        reader.columns = format.split(separator: UInt8(ascii: ","), maxSplits: maxColumns).map(\.trimmed.lowercased)
      } else if let style = line.value(of: "style") {
        reader.addStyle(reader.fields(of: style))
      } else if let dialogue = line.value(of: "dialogue") {
        guard let cue = reader.cue(reader.fields(of: dialogue)) else {
          list.skipped.add(SubtitleFailure(line, "lacks a valid start, end or text; a time is written as 0:01:02.50"))
          continue
        }
        // Scripts hide a line by giving it no duration.
        if cue.end != cue.start { list.cues.append(cue) }
      }
    }
    return list
  }

  /// The last field may contain commas.
  private func fields(of value: Bytes) -> [String: Bytes] {
    let fields = value.split(
      separator: UInt8(ascii: ","), maxSplits: max(0, columns.count - 1), omittingEmptySubsequences: false)
    return Dictionary(zip(columns, fields.map(\.trimmed))) { first, _ in first }
  }

  private mutating func addStyle(_ fields: [String: Bytes]) {
    let tags = zip(["bold", "italic", "underline"], CueText.styleTags)
    var style = Style(tags: tags.filter { ["1", "-1"].contains(fields[$0.0]?.text) }.map(\.1))
    style.position.apply(tag: isLegacy ? "a" : "an", argument: fields["alignment"] ?? [])
    styles[fields["name"]?.text ?? ""] = style
  }

  private func cue(_ fields: [String: Bytes]) -> Cue? {
    func time(_ column: String) -> Int? {
      var rest = fields[column] ?? []
      let time = CueTime.take(from: &rest)
      return rest.isEmpty ? time : nil
    }
    guard let start = time("start"), let end = time("end"), let markup = fields["text"] else { return nil }
    var text = CueText()
    let style = styles[fields["style"]?.text ?? ""] ?? Style()
    text.append(ass: markup, style: style.tags)
    let placement = text.position.placement(style: style.position, on: canvas)
    return Cue(start: start, end: end, settings: placement.settings, text: text.finish())
  }
}
