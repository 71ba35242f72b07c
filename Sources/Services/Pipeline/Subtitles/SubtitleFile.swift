// Reads a SubRip, WebVTT or ASS file as people have them, and writes WebVTT that every player reads the same way.

import Text

/// Why a file cannot be published.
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

public struct SubtitleFile: Sendable {
  private static let maxRepairedMilliseconds = 5000

  public let webVTT: String
  /// The file's encoding, if it had to be guessed.
  public let guessedEncoding: String?

  /// The format is recognised by the content.
  /// - Parameters:
  ///   - language: a BCP 47 tag, which helps to guess a legacy encoding.
  ///   - encoding: the file's encoding, if the user names it.
  public init(_ bytes: [UInt8], language: String, encoding: String? = nil) throws(SubtitleFailure) {
    // Tools put a UTF-8 mark before text that is not all UTF-8, and pad files with zero bytes.
    var bytes = Array(bytes.trimmingPrefix(Line.byteOrderMark))
    if let end = bytes.firstIndex(of: 0), bytes[end...].allSatisfy({ $0 == 0 }) { bytes.removeSubrange(end...) }
    let decoded: DecodedText
    do { decoded = try DecodedText(bytes, encoding: encoding, language: language) } catch {
      throw SubtitleFailure(error.description)
    }
    let lines = Line.split(decoded.text)
    let isASS = lines.contains { $0.isSection("[events]") } && lines.contains { $0.value(of: "dialogue") != nil }
    let cues = try (isASS ? ASSReader.cues(lines) : CueListReader.cues(lines)).filter { !$0.text.isEmpty }
    guard !cues.isEmpty else {
      throw SubtitleFailure("the file has no cues; it must be SubRip (.srt), WebVTT (.vtt) or ASS (.ass, .ssa)")
    }
    webVTT = Self.write(cues.sorted { $0.start < $1.start })
    guessedEncoding = decoded.isGuessed ? decoded.encoding : nil
  }

  private static func write(_ cues: [Cue]) -> String {
    var text = "WEBVTT\n"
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
