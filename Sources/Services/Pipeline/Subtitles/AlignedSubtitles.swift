// Subtitles for a master often count from its start timecode, such as 01:00:00:00, and no format says whether they do.
// So the cues are moved if they fit the title only that way.

public struct AlignedSubtitles: Sendable {
  /// Masters start at one hour or at ten.
  private static let usualStarts = [3_600_000, 36_000_000]
  /// A start timecode from here on is no accident of a camera.
  private static let minDeliberateStart = 1_800_000

  public let webVTT: String
  /// How much earlier the cues are now, in milliseconds.
  public let shift: Int
  /// Whether the source states no start timecode, or the cues fit both ways.
  public let isGuessed: Bool
  public let cueCount: Int
  public let cuesOutside: Int
  /// As in `SubtitleFile`.
  public let skippedCues: String?

  /// - Parameters:
  ///   - stored: see `SubtitleFile.stored`.
  ///   - timecode: the source's start, read as a clock, or 0. It is in milliseconds, as the title's `length` is.
  public init(_ stored: String, timecode: Int, length: Int) {
    var blocks = stored.split(separator: "\n\n")
    let hasSkipped = blocks.last?.hasPrefix(SubtitleFile.skippedNote) == true
    skippedCues = hasSkipped ? String(blocks.removeLast().dropFirst(SubtitleFile.skippedNote.count)) : nil
    let isSlow = blocks.dropFirst().first == Substring(SubtitleFile.slowTimecodeNote)
    if isSlow { blocks.remove(at: 1) }
    let cues = blocks.map(Self.cue)
    let count = cues.count { $0 != nil }
    func inside(_ shift: Int) -> Int { cues.count { $0.map { $0.end > shift && $0.start < shift + length } ?? false } }
    let starts = (timecode > 0 ? [timecode] : Self.usualStarts).map { isSlow ? $0 + $0 / 1000 : $0 }
    let start = starts.first { inside($0) * 2 > count }
    let gain = start.map { inside($0) - inside(0) } ?? -1
    let shift = gain > 0 || gain == 0 && timecode >= Self.minDeliberateStart ? start ?? 0 : 0
    self.shift = shift
    isGuessed = timecode > 0 ? gain == 0 : shift > 0
    cueCount = count
    cuesOutside = count - inside(shift)
    guard shift > 0 || isSlow || hasSkipped else {
      webVTT = stored
      return
    }
    let moved = zip(blocks, cues).compactMap { block, cue -> String? in
      guard let cue else { return String(block) }
      guard cue.end > shift else { return nil }
      return "\(CueTime.text(max(0, cue.start - shift))) --> \(CueTime.text(cue.end - shift))\(cue.text)"
    }
    webVTT = moved.joined(separator: "\n\n") + (hasSkipped ? "\n" : "")
  }

  /// Its text is all that follows the times.
  private static func cue(_ block: Substring) -> Cue? {
    var rest = Bytes(block.utf8)
    guard let start = CueTime.take(from: &rest), rest.skip(" -->"), let end = CueTime.take(from: &rest) else {
      return nil
    }
    return Cue(start: start, end: end, text: rest.text)
  }
}
