// The cues of a file that could not be read. They are left out, and the editor gets a QC finding.

struct SkippedCues {
  private static let maxReasons = 3

  private(set) var count = 0
  /// Those of the first cues.
  private(set) var reasons: [SubtitleFailure] = []

  mutating func add(_ reason: SubtitleFailure) {
    count += 1
    if reasons.count < Self.maxReasons { reasons.append(reason) }
  }

  /// One line that can be a WebVTT comment, although reasons quote the file. Nil if no cue was skipped.
  var summary: String? {
    guard count > 0 else { return nil }
    let all = reasons.map(\.description) + (count > reasons.count ? ["and \(count - reasons.count) more"] : [])
    let scalars = all.joined(separator: "; ").unicodeScalars.filter { $0.properties.generalCategory != .control }
    let text = Array(String(String.UnicodeScalarView(scalars)).utf8).replacing(Array("-->".utf8), with: Array("→".utf8))
    return "\(count) unreadable \(count == 1 ? "cue" : "cues"): \(text[...].text)"
  }
}
