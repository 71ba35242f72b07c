// The caption formats of studios and broadcasters, and cues that count from a master's timecode.

import Subtitles
import Testing

private func webVTT(_ bytes: some Sequence<UInt8>) throws(SubtitleFailure) -> String {
  try SubtitleFile(Array(bytes)).webVTT
}

private func cues(_ bytes: some Sequence<UInt8>) throws -> [String] {
  try webVTT(bytes).dropLast().split(separator: "\n\n").filter { $0.contains("-->") }.map(String.init)
}

private func refusal(_ bytes: some Sequence<UInt8>) -> String {
  do { return try webVTT(bytes) } catch { return error.description }
}

private func skipped(_ bytes: some Sequence<UInt8>) throws -> String {
  try SubtitleFile(Array(bytes)).skippedCues ?? ""
}

@Suite struct SCCTests {
  private func file(_ lines: String...) -> String.UTF8View {
    (["Scenarist_SCC V1.0"] + lines).joined(separator: "\r\n\r\n").utf8
  }

  @Test func aPopOnCaptionShowsWhenItsLastCodeIsSent() throws {
    let words = "9420 9420 9140 9140 c8e9 91ae 91ae e3e1 e6dc 91e0 91e0 9137 9137 2080 4580 92a1 92a1 942f 942f"
    #expect(
      try cues(file("00:00:01:00\t" + words, "00:00:03:00\t942c 942c"))
        == ["00:01.568 --> 00:03.003 line:0 position:10% align:left\nHi <i>café</i>\n♪ É"])
  }

  @Test(arguments: ["00:00:02:00\t9420 c2 942f", "00:0x:02:00\t9420 c280 942f"])
  func aDamagedLineCostsItsCaption(line: String) throws {
    let lines = file("00:00:01:00\t9420 c180 942f", line, "00:00:03:00\t9420 4380 942f")
    #expect(try cues(lines).map { $0.drop { $0 != "\n" } } == ["\nA", "\nC"])
    #expect(try skipped(lines).hasPrefix("1 unreadable cue: line 5"))
  }

  @Test func dropFrameTimecodeKeepsUpWithTheClock() throws {
    for (separator, start) in [(":", "01:00:03.667"), (";", "01:00:00.063")] {
      #expect(try cues(file("01:00:00\(separator)00\t9420 c8e9 942f"))[0].hasPrefix(start))
    }
  }

  @Test func rollUpCaptionsKeepTheirEarlierLine() throws {
    let lines = file(
      "00:00:01:00\t9425 94ad 9470 c180", "00:00:02:00\t94ad c280", "00:00:03:00\t94ad 4380", "00:00:04:00\t942c")
    #expect(try cues(lines).map { $0.drop { $0 != "\n" } } == ["\nA", "\nA\nB", "\nB\nC"])
  }

  @Test func paintedRowsReplaceOneAnotherAndALongRowIsWhole() throws {
    let long = String(repeating: " c1c2", count: 20)
    let found = try cues(file("00:00:01:00\t9429 94f2" + long, "00:00:03:00\t9429 94f2 4380", "00:00:04:00\t942c"))
    let row = String(repeating: "AB", count: 20)
    #expect(found.map { String($0.drop { $0 != "\n" }.dropFirst()) } == [row, "C" + row.dropFirst()])
  }

  @Test func whatWouldBeMisreadIsRefused() {
    #expect(refusal(file("00:00:01:00\t9420 c8e")).hasPrefix("line 3 has \"c8e\""))
    #expect(refusal(file("00:00:01:31\t9420")).hasPrefix("line 3 does not start with a timecode"))
    #expect(refusal(file("00:00:01:00\t1c20 c8e9 1c2f")).contains("CC2"))
    let screen = String(repeating: " c8e9", count: 16)
    let flips = String(repeating: " 942f 8080", count: 140_000)
    #expect(refusal(file("00:00:01:00\t9420" + screen + flips)).contains("over 2 MiB"))
  }
}

@Suite struct STLTests {
  private func header(_ start: String = "850STL25.01100") -> [UInt8] {
    start.utf8 + [UInt8](repeating: 0x20, count: 1024 - start.utf8.count)
  }

  private func block(_ text: [UInt8], part: UInt8 = 0xFF, frame: UInt8 = 5, isComment: Bool = false) -> [UInt8] {
    [0, 1, 0, part, 0, 0, 0, 1, frame, 0, 0, 2, 0, 20, 2, isComment ? 1 : 0] + text
      + [UInt8](repeating: 0x8F, count: 112 - text.count)
  }

  @Test func aSubtitleKeepsItsRowBesideADamagedOne() throws {
    var placed = block([0x42])
    placed[13] = 12
    placed[14] = 3
    let file = header() + block([0x41], frame: 29) + placed
    #expect(try cues(file) == ["00:01.200 --> 00:02.000 line:50% align:right\nB"])
    #expect(try skipped(file).hasPrefix("1 unreadable cue: subtitle 1"))
  }

  @Test func textContinuesInExtensionBlocksAndCommentsAreLeftOut() throws {
    let first: [UInt8] = [0x0D, 0x0B, 0x0B] + "caf".utf8 + [0xC2, 0x65, 0x0A, 0x0A, 0x8A, 0x8A, 0x80] + "<t".utf8
    let file =
      header() + block(Array("note".utf8), isComment: true) + block(first, part: 0) + block([0x6F, 0x81, 0xA4])
    #expect(try cues(file) == ["00:01.200 --> 00:02.000\ncafé\n<i>&lt;to</i>$"])
    #expect(try cues(header("850STL25.01101") + block([0xB4, 0xD0]) + [0x1A])[0].hasSuffix("Да"))
  }

  @Test func whatWouldBeMisreadIsRefused() {
    #expect(refusal(header() + block([0x41]).dropLast(9)).contains("ends within a block"))
    #expect(refusal(header() + block([0x41], part: 0)).contains("ends within subtitle 1"))
    #expect(refusal(header() + block([0x41], frame: 29)).contains("invalid at 25 fps"))
    #expect(refusal(header("850STL25.01109") + block([0x41])).contains("character code table"))
  }
}

@Suite struct TTMLTests {
  private func file(_ body: String, root: String = "", head: String = "") -> String.UTF8View {
    """
    <?xml version="1.0" encoding="UTF-16"?>
    <tt xmlns="http://www.w3.org/ns/ttml" \(root)><head>\(head)</head><body>\(body)</body></tt>
    """.utf8
  }

  @Test(arguments: [
    ("", "00:00:01.25", "00:01.250"), ("", "1500ms", "00:01.500"),
    (#"ttp:tickRate="10000000""#, "25000000t", "00:02.500"),
    (#"ttp:frameRate="24" ttp:frameRateMultiplier="1000 1001""#, "01:00:00:12", "01:00:00.501"),
    (#"ttp:frameRate="24" ttp:frameRateMultiplier="1:1""#, "01:00:00:12", "01:00:00.500"),
    (#"ttp:frameRate="24.0" ttp:frameRateMultiplier="1""#, "01:00:00:12", "01:00:00.500"),
    (#"ttp:frameRate="24" ttp:frameRateMultiplier=" 1000/1001 ""#, "01:00:00:12", "01:00:00.501"),
    (#"ttp:frameRate="23.976""#, "01:00:00:12", "01:00:00.501"),
    (#"ttp:frameRate="23.98" ttp:frameRateMultiplier="1000:1001""#, "01:00:00:12", "01:00:00.501"),
    (#"ttp:timeBase="smpte" ttp:frameRate="24" ttp:frameRateMultiplier="999 1000""#, "01:00:00:00", "01:00:03.600"),
    (#"ttp:timeBase="smpte" ttp:frameRateMultiplier="1000 1001" ttp:dropMode="dropNTSC""#, "00:10:00:00", "09:59.999"),
  ])
  func times(root: String, time: String, expected: String) throws {
    #expect(try cues(file(#"<p begin="\#(time)" dur="1s">a</p>"#, root: root))[0].hasPrefix(expected + " -->"))
  }

  @Test(arguments: [
    ("24", "1:0"), ("24", "2:1"), ("24", "1 x"), ("24", "1 1 1"), ("24", ""), ("24.5", "1"), ("nan", "1"),
  ])
  func aRateWithoutAPlainMeaningIsRefused(rate: String, multiplier: String) {
    let root = #"ttp:frameRate="\#(rate)" ttp:frameRateMultiplier="\#(multiplier)""#
    #expect(refusal(Array(file(#"<p begin="1s" dur="1s">a</p>"#, root: root))).contains("ttp:frameRate"))
  }

  @Test func stylesRegionsAndNestedTimes() throws {
    let head = """
      <styling><style xml:id="b" style="a"/><style xml:id="a" tts:fontStyle="italic"/></styling>
      <layout><region xml:id="top" tts:origin="10% 5%"/></layout>
      """
    let body = """
      <div begin="10s"><p begin="1s" end="2s" region="top">One
          <span style="b">two &amp; <span tts:fontStyle="normal">three</span></span> four<br/>five
      <metadata>x</metadata></p>
      <p><span begin="3s" end="4s">six</span></p></div>
      """
    let expected = [
      "00:11.000 --> 00:12.000 line:0\nOne <i>two &amp;</i> three four\nfive", "00:13.000 --> 00:14.000\nsix",
    ]
    #expect(try cues(file(body, head: head)) == expected)
  }

  @Test(arguments: [
    (#"origin="10% 10%" extent="80% 80%" displayAlign="after""#, ""), (#"origin="10% 80%""#, ""),
    (#"origin="200px 200px" extent="500px 100px" textAlign="start""#, " line:40% position:20% align:left"),
    (#"origin="10% 10%" extent="80% 80%" writingMode="tbrl""#, " vertical:rl line:0 position:10% align:start"),
    (#"writingMode="tbrl" displayAlign="after" textAlign="center""#, " vertical:rl line:-1"),
  ])
  func aRegionPlacesItsParagraphs(region: String, settings: String) throws {
    let placed = file(
      #"<p begin="1s" end="2s" region="r">a</p>"#, root: #"tts:extent="1000px 500px""#,
      head: #"<layout><region xml:id="r" \#(region)/></layout>"#)
    #expect(try cues(placed) == ["00:01.000 --> 00:02.000\(settings)\na"])
  }

  @Test(arguments: [
    "<p>b</p>", #"<p begin="soon">b</p>"#, #"<div begin="soon"><p>b</p></div>"#, #"<p begin="3s">b & <span>c</p>"#,
  ])
  func aDamagedParagraphCostsOnlyItself(paragraph: String) throws {
    let damaged = file(paragraph + #"<p begin="1s" end="2s">a</p>"#)
    #expect(try cues(damaged) == ["00:01.000 --> 00:02.000\na"])
    #expect(try skipped(damaged).hasPrefix("1 unreadable cue: "))
  }

  @Test func aSpanShowsOnlyInItsOwnTime() throws {
    let body = #"<p begin="1s" end="4s">a <span begin="1s" dur="1s">b</span><span tts:display="none">c</span></p>"#
    let expected = ["00:01.000 --> 00:02.000\na", "00:02.000 --> 00:03.000\na b", "00:03.000 --> 00:04.000\na"]
    #expect(try cues(file(body)) == expected)
  }

  @Test func whatWouldBeMisreadIsRefused() {
    #expect(refusal(file("<p>a</p>")) == "subtitle 1 has no times")
    #expect(refusal(file(#"<p begin="00:00:01:40">a</p>"#)).contains("not valid at 30 fps"))
    #expect(refusal(file(#"<div timeContainer="seq"/>"#)).contains("sequential"))
    #expect(refusal(file("<p>a & b</p>")).hasPrefix("the file is not valid XML: line 2"))
  }
}

@Suite struct AlignedSubtitlesTests {
  private func aligned(_ minutes: [Int], timecode: Int, length: Int = 120) throws -> AlignedSubtitles {
    let file = minutes.map { "\($0 / 60):\($0 % 60):00,000 --> \($0 / 60):\($0 % 60):02,000\nA\n" }.joined()
    return AlignedSubtitles(try webVTT(file.utf8), timecode: timecode * 60_000, length: length * 60_000)
  }

  @Test func cuesMoveOnlyIfTheyFitBetter() throws {
    let cases: [(minutes: [Int], timecode: Int, expected: String)] = [
      ([61, 130, 170], 60, "60 false 0"), ([1, 70, 110], 60, "0 false 0"), ([70, 110], 60, "60 true 0"),
      ([0, 601, 650, 700], 600, "600 false 1"), ([601, 700], 0, "600 true 0"), ([70, 110], 0, "0 false 0"),
      ([1, 2, 300], 0, "0 false 1"), ([5, 6], 1, "0 true 0"),
    ]
    for (minutes, timecode, expected) in cases {
      let found = try aligned(minutes, timecode: timecode)
      #expect("\(found.shift / 60_000) \(found.isGuessed) \(found.cuesOutside)" == expected, "\(minutes)")
    }
    #expect(
      try aligned([0, 601, 602], timecode: 600).webVTT.hasPrefix("WEBVTT\n\n01:00.000 --> 01:02.000\nA\n\n02:00"))
  }

  @Test func aStartTimecodeIsCountedAsTheFileCounts() throws {
    for separator in [":", ";"] {
      let stored = try webVTT("Scenarist_SCC V1.0\n01:00:01\(separator)00\t9420 c8e9 942f".utf8)
      let moved = AlignedSubtitles(stored, timecode: 3_600_000, length: 10_000)
      #expect(moved.webVTT.hasPrefix("WEBVTT\n\n00:01.06"))
    }
  }
}
