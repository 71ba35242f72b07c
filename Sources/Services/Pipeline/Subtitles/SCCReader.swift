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
    var skipped = SkippedCues()
    for line in lines.filter({ !$0.isBlank }).dropFirst() {
      let words = line.bytes.split(whereSeparator: \.isSpace)
      let fields = words[0].split(omittingEmptySubsequences: false) { ":;.,".utf8.contains($0) }
      var own = timecode
      own.dropsFrames = words[0].contains { ";.,".utf8.contains($0) }
      guard let start = own.frame(fields.map { Int($0.text) ?? -1 }) else {
        skipped.add(SubtitleFailure(line, "does not start with a timecode such as 01:00:02:15 or 01:00:02;15"))
        decoder.discard(at: nil)
        continue
      }
      timecode = own
      if start > frame { decoder.pause() }
      frame = max(frame, start)
      if let word = words.dropFirst().first(where: { Self.pair($0) == nil }) {
        skipped.add(SubtitleFailure(line, "has \"\(word.prefix(20).text)\" where four hexadecimal digits must be"))
        decoder.discard(at: timecode.milliseconds(ofFrame: frame))
        continue
      }
      for pair in words.dropFirst().compactMap(Self.pair) {
        guard decoder.take(pair, at: timecode.milliseconds(ofFrame: frame)) else {
          throw SubtitleFailure(line, "has captions for channel CC2; export each channel as a file of its own")
        }
        guard decoder.textBytes <= CueList.maxTextBytes else {
          throw SubtitleFailure(line, "takes the text over 2 MiB")
        }
        frame += 1
      }
    }
    return CueList(cues: decoder.finish(), skipped: skipped, hasSlowTimecode: timecode.isSlow)
  }

  private static func pair(_ word: Bytes) -> UInt16? { word.count == 4 ? UInt16(word.text, radix: 16) : nil }
}
