// Published manifests name every rung of a title. Who may not watch the largest is given the same files cut: pictures
// that the plan does not include are left out, and so is a rung whose twin it includes. The rest stands as
// HLSPlaylists.swift and DASHManifest.swift wrote it.

public enum ManifestCut {
  /// A comment that stands with a twin.
  static let twinMark = "in place of the next"

  /// - Parameters:
  ///   - text: an MPD or a multivariant playlist; a media playlist has nothing to leave out.
  ///   - maxLines: of the largest picture that it is to name, as rungs are called (720 for `720p`).
  public static func cut(_ text: String, maxLines: Int) -> String {
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    let kept = text.hasPrefix("#EXTM3U") ? playlist(lines, maxLines) : mpd(lines, maxLines)
    return kept.joined(separator: "\n")
  }

  /// A variant is a line that says what it is, its playlist, and a twin's mark.
  private static func playlist(_ lines: [String], _ maxLines: Int) -> [String] {
    var (isLeftOut, isReplaced) = (false, false)
    return lines.filter { line in
      if line == "# \(twinMark)" {
        isReplaced = !isLeftOut
        return false
      }
      guard line.hasPrefix("#EXT-X-STREAM-INF:"), let width = number(behind: "RESOLUTION=", in: line),
        let height = number(behind: "RESOLUTION=\(width)x", in: line)
      else { return !isLeftOut || line.isEmpty || line.hasPrefix("#") }
      (isLeftOut, isReplaced) = (isReplaced || Ladder.box(of: PixelSize(width, height)) > maxLines, false)
      return !isLeftOut
    }
  }

  private static func mpd(_ lines: [String], _ maxLines: Int) -> [String] {
    var kept: [String] = []
    var largest: PixelSize?
    var (isLeftOut, isReplaced) = (false, false)
    for line in lines {
      if line.contains("<!-- \(twinMark) -->") {
        isReplaced = !isLeftOut
        continue
      }
      if line.contains("<Representation "), let width = number(behind: " width=\"", in: line),
        let height = number(behind: " height=\"", in: line)
      {
        let size = PixelSize(width, height)
        (isLeftOut, isReplaced) = (isReplaced || Ladder.box(of: size) > maxLines, false)
        if !isLeftOut, largest == nil { largest = size }
      }
      if !isLeftOut { kept.append(line) }
      if line.contains("</Representation>") { isLeftOut = false }
    }
    // A set of pictures says how large they are at most; the largest stands first.
    guard let largest else { return kept }
    for set in kept.indices where kept[set].contains(" maxWidth=\"") {
      for (name, value) in [(" maxWidth=\"", largest.width), (" maxHeight=\"", largest.height)] {
        guard let before = number(behind: name, in: kept[set]) else { continue }
        kept[set] = kept[set].replacing("\(name)\(before)\"", with: "\(name)\(value)\"")
      }
    }
    return kept
  }

  /// Up to six digits: no picture has more.
  private static func number(behind name: String, in line: String) -> Int? {
    guard let range = line.firstRange(of: name) else { return nil }
    return Int(line[range.upperBound...].prefix(6).prefix { $0.isASCII && $0.isNumber })
  }
}
