// Builds the text of a WebVTT cue: text is escaped, tags are balanced, and no line is blank, which would end the cue.

struct CueText {
  enum Tag: String {
    case bold = "b"
    case italic = "i"
    case underline = "u"
    case ruby
    case rubyText = "rt"
  }

  /// While it is set, text is dropped: ASS writes vector drawings in its place.
  var isDrawing = false
  /// What the tags in the text have said so far.
  var position = ASSPosition()

  private var output: [UInt8] = []
  /// The tags that are open in the output, and those that apply to the next text; the outermost first.
  private var written: [Tag] = []
  private var wanted: [Tag] = []
  /// Spaces or a line break, held back until more text follows.
  private var gap: [UInt8] = []

  mutating func set(_ tag: Tag, isOn: Bool) {
    if !isOn {
      wanted.removeAll { $0 == tag || (tag == .ruby && $0 == .rubyText) }
      // Two rubies in a row must not merge.
      if tag == .ruby { closeUnwanted() }
    } else if !wanted.contains(tag) {
      wanted.append(tag)
    }
  }

  mutating func breakLine() { gap = [0x0A] }

  mutating func append(_ byte: UInt8) {
    switch byte {
    case 0x20, 0x09: if gap != [0x0A] { gap.append(0x20) }
    case ..<0x20, 0x7F: break
    case UInt8(ascii: "<"): append(verbatim: "&lt;".utf8)
    case UInt8(ascii: ">"): append(verbatim: "&gt;".utf8)
    case UInt8(ascii: "&"): append(verbatim: "&amp;".utf8)
    default: append(verbatim: CollectionOfOne(byte))
    }
  }

  /// Appends what is valid cue text already.
  mutating func append(verbatim bytes: some Sequence<UInt8>) {
    if isDrawing { return }
    closeUnwanted()
    if !output.isEmpty { output += gap }
    gap.removeAll(keepingCapacity: true)
    for tag in wanted.dropFirst(written.count) { output += "<\(tag.rawValue)>".utf8 }
    written = wanted
    output += bytes
  }

  mutating func finish() -> String {
    wanted = []
    closeUnwanted()
    return output[...].text
  }

  private mutating func closeUnwanted() {
    while !wanted.starts(with: written), let tag = written.popLast() { output += "</\(tag.rawValue)>".utf8 }
  }
}
