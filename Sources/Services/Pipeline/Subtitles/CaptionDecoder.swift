// Turns channel CC1 of CEA-608 into cues. A pop-on caption is one cue. Roll-up and paint-on captions appear one
// character at a time; each becomes a cue that shows the finished lines from their first character on.

struct CaptionDecoder {
  private enum Mode: Equatable {
    case popOn, paintOn, text
    case rollUp(rows: Int)
  }

  /// Where the basic set differs from ASCII.
  private static let basic: [UInt8: Character] = [
    0x2A: "á", 0x5C: "é", 0x5E: "í", 0x5F: "ó", 0x60: "ú", 0x7B: "ç", 0x7C: "÷", 0x7D: "Ñ", 0x7E: "ñ", 0x7F: "█",
  ]
  private static let special = Array("®°½¿™¢£♪à èâêîôû")
  private static let extended = Array(#"ÁÉÓÚÜü‘¡*’—©℠•“”ÀÂÇÈÊËëÎÏïÔÙùÛ«»ÃãÍÌìÒòÕõ{}\^_|~ÄäÖöß¥¤¦ÅåØø┌┐└┘"#)
  /// By the low bits of an address code's first byte, the upper of its two rows.
  private static let addressedRows = [10, 0, 2, 11, 13, 4, 6, 8]

  private var cues: [Cue] = []
  /// The size of all cues. Two bytes can show a whole screen again.
  private(set) var textBytes = 0
  private var shown = CaptionScreen()
  private var hidden = CaptionScreen()
  /// Nil while nothing shows.
  private var shownSince: Int?
  private var mode = Mode.popOn
  private var row = CaptionScreen.rowCount - 1
  private var column = 0
  private var isItalic = false
  /// Control codes are usually sent twice.
  private var lastControl: UInt16?
  /// Milliseconds.
  private var now = 0

  /// The screen that characters go to.
  private var target: CaptionScreen {
    get { mode == .popOn ? hidden : shown }
    set { if mode == .popOn { hidden = newValue } else { shown = newValue } }
  }

  /// Frames without data have passed, so the next control code is no repetition.
  mutating func pause() { lastControl = nil }

  /// - Returns: false if the pair is for the second channel.
  mutating func take(_ withParity: UInt16, at milliseconds: Int) -> Bool {
    let pair = withParity & 0x7F7F
    let first = UInt8(pair >> 8)
    let second = UInt8(pair & 0xFF)
    now = milliseconds
    guard (0x10...0x1F).contains(first) else {
      lastControl = nil
      for byte in [first, second] where byte >= 0x20 { write(Self.basic[byte] ?? Character(Unicode.Scalar(byte))) }
      return true
    }
    let isRepeated = pair == lastControl
    lastControl = isRepeated ? nil : pair
    if !isRepeated, first < 0x18 { control(first, second) }
    return first < 0x18
  }

  /// Data was lost, which may have erased either memory. Clears both, so that no caption lingers or returns.
  /// - Parameter milliseconds: if it is unknown, the caption that shows has no length, which `SubtitleFile` repairs.
  mutating func discard(at milliseconds: Int?) {
    if let start = shownSince, let cue = shown.cue(from: start, to: milliseconds ?? start) { cues.append(cue) }
    shown = CaptionScreen()
    hidden = CaptionScreen()
    shownSince = nil
  }

  mutating func finish() -> [Cue] {
    discard(at: nil)
    return cues
  }

  private mutating func control(_ first: UInt8, _ second: UInt8) {
    switch (first, second) {
    case (_, 0x40...): address(first, second)
    case (0x14...0x15, 0x20...0x2F): command(second)
    case (0x11, 0x20...0x2F):
      write(" ")
      isItalic = second >= 0x2E
    case (0x11, 0x30...): write(Self.special[Int(second) - 0x30])
    case (0x12...0x13, 0x20...):
      // It replaces a plain character that was sent for older decoders.
      column = max(0, column - 1)
      write(Self.extended[Int(first - 0x12) * 32 + Int(second) - 0x20])
    case (0x17, 0x21...0x23): column = min(column + Int(second) - 0x20, CaptionScreen.columnCount - 1)
    default: break
    }
  }

  private mutating func address(_ first: UInt8, _ second: UInt8) {
    guard mode != .text else { return }
    let next = Self.addressedRows[Int(first & 7)] + (second & 0x20 != 0 && first != 0x10 ? 1 : 0)
    if case .rollUp = mode { moveShownRows(by: next - row) }
    if mode == .paintOn { show(shown) }
    row = next
    column = second & 0x10 != 0 ? Int(second & 0x0E) * 2 : 0
    isItalic = second & 0x1E == 0x0E
  }

  private mutating func command(_ code: UInt8) {
    switch code {
    case 0x20: mode = .popOn
    case 0x29: mode = .paintOn
    case 0x2A, 0x2B: mode = .text
    case 0x25...0x27:
      if mode == .popOn || mode == .paintOn {
        show(CaptionScreen())
        row = CaptionScreen.rowCount - 1
        column = 0
      }
      mode = .rollUp(rows: Int(code) - 0x23)
    case 0x21:
      column = max(0, column - 1)
      erase(column...column)
    case 0x24: erase(column...CaptionScreen.columnCount)
    case 0x2C: show(CaptionScreen())
    case 0x2D: roll()
    case 0x2E: hidden = CaptionScreen()
    case 0x2F:
      let next = hidden
      hidden = shown
      show(next)
      mode = .popOn
    default: break
    }
  }

  private mutating func erase(_ columns: ClosedRange<Int>) {
    let kept = target.rows[row]?.filter { !columns.contains($0.key) }
    target.rows[row] = kept
  }

  private mutating func roll() {
    guard case .rollUp(let count) = mode else { return }
    show(CaptionScreen(rows: shown.rows.filter { (row - count + 2...row).contains($0.key) }))
    moveShownRows(by: -1)
    column = 0
    isItalic = false
  }

  private mutating func moveShownRows(by distance: Int) {
    shown.rows = Dictionary(uniqueKeysWithValues: shown.rows.map { ($0.key + distance, $0.value) })
  }

  private mutating func write(_ character: Character) {
    guard mode != .text else { return }
    if mode != .popOn { shownSince = shownSince ?? now }
    let place = min(column, CaptionScreen.columnCount - 1)
    target.rows[row, default: [:]][place] = CaptionScreen.Cell(character: character, isItalic: isItalic)
    column = place + 1
  }

  /// Ends the current cue.
  private mutating func show(_ next: CaptionScreen) {
    if let start = shownSince, start < now, let cue = shown.cue(from: start, to: now) {
      cues.append(cue)
      textBytes += cue.text.utf8.count
    }
    shown = next
    shownSince = next.rows.isEmpty ? nil : now
  }
}
