// Reads a subtitle file as people have them, and writes WebVTT that every player reads the same way.

import Text

/// Why a file or a cue cannot be published.
public struct SubtitleFailure: Error, Equatable, CustomStringConvertible {
  public let description: String

  init(_ description: String) { self.description = description }

  init(_ line: Line, _ message: String) { description = "line \(line.number) \(message)" }
}

struct Cue {
  /// Milliseconds.
  var start: Int
  var end: Int
  /// WebVTT's cue settings, each with a space before it.
  var settings = ""
  /// WebVTT's cue text.
  var text = ""
}

struct CueList {
  /// For formats in which a few bytes can repeat much text.
  static let maxTextBytes = 2 << 20

  var cues: [Cue] = []
  var skipped = SkippedCues()
  /// Whether the times come from non-drop-frame timecode at a fractional rate.
  var hasSlowTimecode = false
}

public struct SubtitleFile: Sendable {
  /// Tells `AlignedSubtitles` how to count the source's start timecode.
  static let slowTimecodeNote = "NOTE non-drop-frame timecode"
  static let skippedNote = "NOTE left out "
  /// So many zero bytes in a row have replaced a cue.
  private static let hole = [UInt8](repeating: 0, count: 32)
  private static let maxRepairedMilliseconds = 5000

  public let webVTT: String
  /// The file's encoding, if it had to be guessed.
  public let guessedEncoding: String?
  /// How many cues were left out, and why.
  public let skippedCues: String?

  /// What is stored until it is published. A last comment carries `skippedCues` to `AlignedSubtitles`.
  public var stored: String { webVTT + (skippedCues.map { "\n\(Self.skippedNote)\($0)" } ?? "") }

  /// The format is recognised by the content.
  /// - Parameter encoding: the file's encoding, if the user names it.
  public init(_ bytes: [UInt8], encoding: String? = nil) throws(SubtitleFailure) {
    let isBinary = STLReader.recognises(bytes)
    let decoded = isBinary ? nil : try Self.decode(bytes, encoding: encoding)
    var list = if let decoded { try Self.cues(in: decoded.text) } else { try STLReader.cues(bytes) }
    list.cues = list.cues.filter { !$0.text.isEmpty }.sorted { $0.start < $1.start }
    if !isBinary, bytes.reversed().drop(while: { $0 == 0 }).contains(Self.hole) {
      list.skipped.add(SubtitleFailure("a part of the file is overwritten with zero bytes, perhaps several cues"))
    }
    // If most cues are unreadable, the rest are probably misread.
    if list.skipped.count > list.cues.count { throw list.skipped.reasons[0] }
    guard !list.cues.isEmpty else {
      throw SubtitleFailure("the file has no cues; it must be SubRip, WebVTT, ASS, TTML, SCC or EBU STL")
    }
    TextDirection.addMarks(to: &list.cues)
    webVTT = Self.write(list)
    skippedCues = list.skipped.summary
    guessedEncoding = decoded?.isGuessed == true ? decoded?.encoding : nil
  }

  private static func decode(_ bytes: [UInt8], encoding: String?) throws(SubtitleFailure) -> DecodedText {
    // Muxers pad cues and files with zero bytes. Those around the colons of a time belong to UTF-16 or UTF-32.
    let bytes = bytes.contains([0, UInt8(ascii: ":"), 0]) ? bytes : bytes.filter { $0 != 0 }
    do { return try DecodedText(bytes, encoding: encoding) } catch { throw SubtitleFailure(error.description) }
  }

  private static func cues(in text: String) throws(SubtitleFailure) -> CueList {
    let lines = Line.split(text)
    if SCCReader.recognises(lines) { return try SCCReader.cues(lines) }
    if TTMLReader.recognises(lines) { return try TTMLReader.cues(text) }
    let isASS = lines.contains { $0.isSection("[events]") } && lines.contains { $0.value(of: "dialogue") != nil }
    return isASS ? ASSReader.cues(lines) : CueListReader.cues(lines)
  }

  private static func write(_ list: CueList) -> String {
    let cues = list.cues
    var text = "WEBVTT\n" + (list.hasSlowTimecode ? "\n\(slowTimecodeNote)\n" : "")
    for (index, cue) in cues.enumerated() {
      var end = cue.end
      // Players never show a cue that does not end after its start.
      if end <= cue.start {
        end = cue.start + maxRepairedMilliseconds
        if index + 1 < cues.count, cues[index + 1].start > cue.start { end = min(end, cues[index + 1].start) }
      }
      text += "\n\(CueTime.text(cue.start)) --> \(CueTime.text(end))\(cue.settings)\n\(cue.text)\n"
    }
    return text
  }
}
