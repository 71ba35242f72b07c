// Reads SubRip and WebVTT. Cues are found by their timing lines, not by blank lines and numbers, which real files often
// lack or have too many of. A cue whose timing line cannot be read is counted, so that none is lost silently.

struct CueListReader {
  private static let arrowParts = ["-", "–", "—", " ", "\t", "\u{A0}"]
  private static let settingNames = ["line", "position", "size", "align", "vertical"]
  private static let blockNames = ["NOTE", "STYLE", "REGION", "WEBVTT"]
  /// ffmpeg starts every closed caption with this when it writes SubRip, and drops the position that it belongs to.
  private static let captionPrefix = #"<font face="Monospace">{\an7}"#

  private let isWebVTT: Bool
  private var cues: [Cue] = []
  /// The lines since the last timing line.
  private var pending: [Line] = []
  /// Whether the first cue has a number.
  private var isNumbered = false
  /// Whether the last cue has no valid times. It gets no text, and so is not published.
  private var isSkipping = false
  /// The last cue's number, if it has one.
  private var number: Int?
  private var skipped = SkippedCues()

  private init(isWebVTT: Bool) { self.isWebVTT = isWebVTT }

  static func cues(_ lines: [Line]) -> CueList {
    var reader = CueListReader(isWebVTT: lines.first { !$0.isBlank }?.bytes.starts(with: "WEBVTT".utf8) == true)
    var isInComment = false
    for line in lines {
      if let cue = timing(line.bytes) {
        reader.start(cue)
        isInComment = false
        continue
      }
      isInComment = !line.isBlank && (isInComment || reader.startsComment(line))
      if isInComment { continue }
      guard !reader.isMeantAsTiming(line) else {
        let found = line.bytes.prefix(60).text
        reader.skipped.add(
          SubtitleFailure(line, "has no valid times: \"\(found)\"; a time is written as 00:01:02,500"))
        reader.start(nil)
        continue
      }
      reader.pending.append(line)
    }
    reader.finishCue()
    return CueList(cues: reader.cues, skipped: reader.skipped)
  }

  private mutating func start(_ cue: Cue?) {
    let next = removeIdentifier()?.integer
    if let number, let next { skipCuesWithoutTimes(after: number, before: next) }
    number = next
    finishCue()
    cues.append(cue ?? Cue(start: 0, end: 0))
    isSkipping = cue == nil
  }

  /// A cue that has lost its timing line shows by the gap in the numbers. It would otherwise be the last cue's text.
  private mutating func skipCuesWithoutTimes(after last: Int, before next: Int) {
    let starts = pending.indices.dropFirst().filter { index in
      guard pending[index - 1].isBlank, let number = pending[index].integer else { return false }
      return number > last && number < next && pending.dropFirst(index + 1).first?.isBlank == false
    }
    for index in starts { skipped.add(SubtitleFailure(pending[index], "begins a cue that has no times")) }
    if let first = starts.first { pending.removeSubrange(first...) }
  }

  private static func timing(_ line: Bytes) -> Cue? {
    var rest = line
    guard let first = rest.first, first.isDigit || first == UInt8(ascii: "-"), let start = CueTime.take(from: &rest)
    else { return nil }
    while rest.skip(anyOf: arrowParts) {}
    guard rest.skip(anyOf: [">", "&gt;", "→"]), let end = CueTime.take(from: &rest) else { return nil }
    _ = rest.skip("\u{A0}")
    let words = rest.split(whereSeparator: \.isSpace)
    // What follows the times must be settings or SubRip's coordinates. Dialogue there would be lost.
    guard rest.first?.isSpace != false, words.allSatisfy({ $0.contains(UInt8(ascii: ":")) }) else { return nil }
    return Cue(start: start, end: end, settings: words.filter(isSetting).map { " " + $0.text }.joined())
  }

  private static func isSetting(_ word: Bytes) -> Bool {
    var value = word
    let name = value.take(while: \.isLetter).text
    return settingNames.contains(name) && value.skip(":") && !value.isEmpty
      && value.allSatisfy { $0.isLetter || $0.isDigit || "%.,-".utf8.contains($0) }
  }

  /// Whether the line opens a block of WebVTT that is not a cue.
  private func startsComment(_ line: Line) -> Bool {
    guard isWebVTT, pending.last?.isBlank ?? cues.isEmpty else { return false }
    return Self.blockNames.contains(line.bytes.prefix { !$0.isSpace }.text)
  }

  private func isMeantAsTiming(_ line: Line) -> Bool {
    let colons = line.bytes.count { $0 == UInt8(ascii: ":") }
    let digits = line.bytes.count(where: \.isDigit)
    let hasArrow = line.bytes.indices.contains { line.bytes[$0...].starts(with: "-->".utf8) }
    if hasArrow, digits >= 10 { return true }
    let followsName = isWebVTT && pending.dropLast().last?.isBlank == true
    let startsCue = pending.last.map { $0.isBlank || $0.isNumber || followsName } ?? cues.isEmpty
    guard startsCue, line.bytes.first?.isDigit == true else { return false }
    return hasArrow || (colons >= 2 && digits >= 8 && (!cues.isEmpty || pending.last?.isNumber == true))
  }

  /// Removes the next cue's number or name from the end of the pending lines, but not a number that is dialogue.
  private mutating func removeIdentifier() -> Line? {
    guard let index = pending.lastIndex(where: { !$0.isBlank }) else { return nil }
    if cues.isEmpty { isNumbered = pending[index].isNumber }
    let touchesTiming = index == pending.count - 1
    let followsBlank = index > 0 && pending[index - 1].isBlank
    let followsText = pending[..<index].contains { !$0.isBlank }
    let isIdentifier =
      if pending[index].isNumber, isNumbered {
        touchesTiming || (followsBlank && followsText)
      } else {
        (isWebVTT || pending[index].isNumber) && touchesTiming && followsBlank
      }
    return isIdentifier ? pending.remove(at: index) : nil
  }

  private mutating func finishCue() {
    defer { pending = [] }
    guard !cues.isEmpty, !isSkipping else { return }
    var text = CueText()
    for line in pending {
      text.append(markup: line.bytes, isWebVTT: isWebVTT)
      text.breakLine()
    }
    cues[cues.count - 1].text = text.finish()
    if cues[cues.count - 1].settings.isEmpty, pending.first?.bytes.starts(with: Self.captionPrefix.utf8) != true {
      cues[cues.count - 1].settings = text.position.placement().settings
    }
  }
}
