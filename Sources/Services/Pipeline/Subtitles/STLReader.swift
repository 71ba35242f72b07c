// Reads EBU STL (Tech 3264): a header, then blocks with a subtitle's timecodes and up to 112 bytes of its text.

import Text

struct STLReader {
  private static let headerBytes = 1024
  private static let blockBytes = 128
  /// By the header's character code table.
  private static let encodings = ["ISO_6937", "ISO-8859-5", "ISO-8859-6", "ISO-8859-7", "ISO-8859-8"]
  /// Extension block numbers.
  private static let lastBlock: UInt8 = 0xFF
  private static let userData: UInt8 = 0xFE
  private static let teletextRows = 23
  /// With fewer, the header counts the rows of a subtitle instead of the screen's.
  private static let minScreenRows = 11
  /// By a block's justification code.
  private static let alignments: [UInt8: CuePlacement.Alignment] = [1: .left, 3: .right]

  private let timecode: Timecode
  private let encoding: String
  private let rowCount: Int

  static func recognises(_ bytes: [UInt8]) -> Bool {
    bytes.count >= 11 && bytes[3..<6].text == "STL" && bytes[8..<11].text == ".01"
  }

  static func cues(_ bytes: [UInt8]) throws(SubtitleFailure) -> CueList {
    let spare = max(0, bytes.count - headerBytes) % blockBytes
    guard bytes.count >= headerBytes, bytes.suffix(spare).allSatisfy(\.isSpace) else {
      throw SubtitleFailure("the STL file ends within a block; it is cut off, or was changed as text")
    }
    guard let rate = Int(bytes[6..<8].text), rate > 0, let table = Int(bytes[12..<14].text),
      encodings.indices.contains(table)
    else { throw SubtitleFailure("the STL header has an unknown frame rate or character code table") }
    // Some tools write 23 for 23.976 fps. With 30 they do not say whether frames are dropped, so it counts as a clock.
    let reader = STLReader(
      timecode: Timecode(frameRate: rate == 23 ? 24 : rate, isFractional: rate == 23), encoding: encodings[table],
      rowCount: "12".utf8.contains(bytes[11]) ? teletextRows : Int(bytes[253..<255].text) ?? 0)
    var cues: [Cue] = []
    var skipped = SkippedCues()
    var text: [UInt8] = []
    for start in stride(from: headerBytes, to: bytes.count - spare, by: blockBytes) {
      let block = Array(bytes[start..<start + blockBytes])
      let isComment = block[15] == 1
      guard block[3] != userData, !isComment, block.contains(where: { $0 != 0 }) else { continue }
      text += block[16...].filter { $0 != 0x8F }
      guard block[3] == lastBlock else { continue }
      let number = cues.count + skipped.count + 1
      do { cues.append(try reader.cue(block, text[...], number: number)) } catch { skipped.add(error) }
      text = []
    }
    if !text.isEmpty {
      skipped.add(SubtitleFailure("the STL file ends within subtitle \(cues.count + skipped.count + 1)"))
    }
    return CueList(cues: cues, skipped: skipped, hasSlowTimecode: reader.timecode.isSlow)
  }

  private func cue(_ block: [UInt8], _ bytes: Bytes, number: Int) throws(SubtitleFailure) -> Cue {
    guard let start = timecode.frame(block[5..<9].map(Int.init)), let end = timecode.frame(block[9..<13].map(Int.init))
    else { throw SubtitleFailure("subtitle \(number) has a timecode that is invalid at \(timecode.frameRate) fps") }
    var text = CueText()
    var rest = bytes
    while !rest.isEmpty {
      let word = rest.take { $0 & 0x7F > 0x20 || $0 == 0xA0 }
      // The EBU's table has the dollar sign where ISO 6937 has none.
      let run = word.map { $0 == 0xA4 && encoding == Self.encodings[0] ? 0x24 : $0 }
      guard let decoded = run.isEmpty ? "" : try? DecodedText(run, encoding: encoding).text else {
        throw SubtitleFailure("subtitle \(number) is not valid \(encoding), which the STL header names")
      }
      for byte in decoded.utf8 { text.append(byte) }
      let codes = rest.take { $0 & 0x7F <= 0x20 && $0 != 0xA0 }
      // Teletext's colour codes show as spaces.
      if codes.contains(where: { $0 <= 0x20 }) { text.append(0x20) }
      if codes.contains(0x8A) { text.breakLine() }
      for code in codes where (0x80...0x83).contains(code) {
        text.set(code < 0x82 ? .italic : .underline, isOn: code.isMultiple(of: 2))
      }
    }
    return Cue(
      start: timecode.milliseconds(ofFrame: start), end: timecode.milliseconds(ofFrame: end),
      settings: placement(row: Int(block[13]), justification: block[14]).settings, text: text.finish())
  }

  private func placement(row: Int, justification: UInt8) -> CuePlacement {
    let alignment = Self.alignments[justification] ?? .center
    guard row > 0, rowCount >= Self.minScreenRows else { return CuePlacement(alignment: alignment) }
    return CuePlacement(anchor: .top, alignment: alignment, y: Double(100 * row) / Double(rowCount + 1)).snappedToEdges
  }
}
