// An uploaded subtitle file in any encoding. What is published has cues, and no markup but WebVTT's.

import Subtitles

func fuzz(_ bytes: [UInt8]) {
  guard let file = try? SubtitleFile(bytes) else { return }
  require(file.webVTT.hasPrefix("WEBVTT\n\n"), "no cue follows the header")
  require(AlignedSubtitles(file.stored, timecode: 1000, length: 9000).cueCount > 0, "the cues cannot be read back")
  let lines = file.webVTT.utf8.split(separator: 0x0A)
  require(!lines.contains { $0.contains("<script".utf8) }, "text became markup")
}
