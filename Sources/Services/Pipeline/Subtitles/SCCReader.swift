// Reads Scenarist files: each line has a timecode and the CEA-608 byte pairs that are sent from then on, one a frame.
// ffmpeg's reader ignores both that pace and the drop-frame flag, which puts captions up to seconds early.

enum SCCReader {
  static func recognises(_ lines: [Line]) -> Bool {
    var first = lines.first { !$0.isBlank }?.bytes ?? []
    return first.skip("scenarist_scc")
  }

  static func cues(_ lines: [Line]) throws(SubtitleFailure) -> CueList {
    var decoder = CaptionDecoder()
    var timecode = Timecode(frameRate: 30, isFractional: true)
    var frame = 0
    for line in lines.filter({ !$0.isBlank }).dropFirst() {
      let words = line.bytes.split(whereSeparator: \.isSpace)
      let fields = words[0].split(omittingEmptySubsequences: false) { ":;.,".utf8.contains($0) }
      timecode.dropsFrames = words[0].contains { ";.,".utf8.contains($0) }
      guard let start = timecode.frame(fields.map { Int($0.text) ?? -1 }) else {
        throw SubtitleFailure(line, "does not start with a timecode such as 01:00:02:15 or 01:00:02;15")
      }
      if start > frame { decoder.pause() }
      frame = max(frame, start)
      for word in words.dropFirst() {
        guard word.count == 4, let pair = UInt16(word.text, radix: 16) else {
          throw SubtitleFailure(line, "has \"\(word.text.prefix(20))\" where four hexadecimal digits must be")
        }
        guard decoder.take(pair, at: timecode.milliseconds(ofFrame: frame)) else {
          throw SubtitleFailure(line, "has captions for channel CC2; export each channel as a file of its own")
        }
        guard decoder.textBytes <= CueList.maxTextBytes else {
          throw SubtitleFailure(line, "takes the text over 2 MiB")
        }
        frame += 1
      }
    }
    return CueList(cues: decoder.finish(), hasSlowTimecode: timecode.isSlow)
  }
}
