// Subtitle files as people have them, and the WebVTT that is published for them.

import Subtitles
import Testing

/// The cues of the published file.
private func cues(_ file: String) throws(SubtitleFailure) -> [String] {
  try SubtitleFile(Array(file.utf8)).webVTT.dropLast().split(separator: "\n\n").dropFirst()
    .map(String.init)
}

@Suite struct SubtitleFileTests {
  private static let times = "00:01.000 --> 00:02.000\n"
  private static let two = [times + "One", "00:03.250 --> 00:04.500\nTwo"]

  @Test(arguments: [
    ("I <3 you", "I &lt;3 you"), ("<< Oui >> & <sighs>", "&lt;&lt; Oui &gt;&gt; &amp; &lt;sighs&gt;"),
    ("a <b and c> d", "a &lt;b and c&gt; d"), ("go --> there", "go --&gt; there"), ("{really}", "{really}"),
    ("<I>a</I> < b >c", "<i>a</i> <b>c</b>"), ("<i><b>a</i>b</b>", "<i><b>a</b></i><b>b</b>"),
    ("<i>\na\nb\n</i>", "<i>a\nb</i>"), ("<font color=\"#f00\">a</font><br/>b", "a\nb"), ("<<i>a</i>", "&lt;<i>a</i>"),
    ("{\\an2}{\\i1}a{\\i0}\\Nb", "<i>a</i>\nb"), ("C:\\New\\home", "C:\\New\\home"),
    ("&lt; &#39;&quot; &#60; R&D", "&lt; '\" &lt; R&amp;D"), ("<script>x</script>", "&lt;script&gt;x&lt;/script&gt;"),
    ("10:30 -> 11:00", "10:30 -&gt; 11:00"), ("a\n\nb", "a\nb"), ("1984", "1984"), ("a\u{1B}b", "ab"),
    ("\u{1B}[1;32mgreen\u{1B}[0m [5m]", "green [5m]"),
  ])
  func subRipTextStaysText(text: String, published: String) throws {
    #expect(try cues("1\n00:00:01,000 --> 00:00:02,000\n\(text)\n") == [Self.times + published])
  }

  @Test func webVTTKeepsItsMarkupAndSettings() throws {
    let file = """
      WEBVTT - a title
      Kind: captions

      STYLE
      ::cue { color: red }

      intro
      00:01.000 --> 00:02.000 line:0 region:r align:start
      <v Jo><c.loud>1 &lt; 2</c> <00:01.500><ruby>漢<rt>かん</rt></ruby>字

      NOTE not shown,
      nor this

      second
      01:00:03.000 --> 01:00:04.000
      NOTE {this}
      """
    #expect(
      try cues(file) == [
        "00:01.000 --> 00:02.000 line:0 align:start\n1 &lt; 2 <ruby>漢<rt>かん</rt></ruby>字",
        "01:00:03.000 --> 01:00:04.000\nNOTE {this}",
      ])
  }

  @Test(arguments: [
    "00:00:03,25 --> 00:00:04,5", "0:0:3.250-->0:0:4.500", "00:03,250 -> 00:04,500", "00:00:03:250 –> 00:00:04:500",
    "00: 00: 03,250 - -> 00: 00: 04,500", "00:00:03,250000 --> 00:00:04,5000  X1:1 X2:2 Y1:3 Y2:4",
  ])
  func timesAreReadAsMeant(timing: String) throws {
    #expect(try cues("1\n00:00:01 --> 00:00:01,1000\nOne\n\n2\n\(timing)\nTwo") == Self.two)
  }

  @Test(
    arguments: [
      "1|A|One||2|B|Two|", "A|One|B|Two", "1|A|One|2|B|Two", "A title||1||A||One||||2||B||Two", "7|B|Two||3|A|One",
      "\u{FEFF}1|A|One| |\u{FEFF}1|B|Two|\u{1A}", "1 |A |One | |2 |B |Two |\0\0", "WEBVTT|A|One||B|Two",
    ], ["\n", "\r\n", "\r", "\r\r\n"])
  func noCueIsLost(layout: String, lineEnd: String) throws {
    let parts = ["A": "00:00:01,000 --> 00:00:02,000", "B": "00:00:03,250 --> 00:00:04,500"]
    let lines = layout.split(separator: "|", omittingEmptySubsequences: false).map { line in
      line.count <= 2 ? parts[String(line.prefix(1))].map { $0 + line.dropFirst() } ?? String(line) : String(line)
    }
    #expect(try cues(lines.joined(separator: lineEnd)) == Self.two)
  }

  @Test func aCuesNumberMayEndInAFullStop() throws {
    #expect(try cues("1.\n00:01,0 --> 00:02,0\nOne\n\n2.\n00:03,25 --> 00:04,5\nTwo") == Self.two)
  }

  @Test func aNumberCanBeDialogue() throws {
    #expect(try cues("00:01,0 --> 00:02,0\n1984\n\n00:03,25 --> 00:04,5\nTwo").first == Self.times + "1984")
    #expect(try cues("1\n00:01,0 --> 00:02,0\n1984\n\n2\n00:03,25 --> 00:04,5\nTwo").first == Self.times + "1984")
  }

  @Test func aCueWithoutADurationIsShown() throws {
    #expect(
      try cues("00:01,0 --> 00:00,0\nOne\n\n00:02,0 --> 00:02,0\nTwo") == [Self.two[0], "00:02.000 --> 00:07.000\nTwo"])
  }

  @Test(arguments: [
    "00:00:0x,000 --> 00:00:04,000", "00:00:03,000 00:00:04,000", "00:00:03:12 --> 00:00:04:00", "00:00:03,000 -->",
    "00:00:03,000 --> 00:00:04,000 Two", "O0:00:03,000 --> 00:00:04,000", "99999999999999999999:00:03,0 --> 00:04,0",
  ])
  func aDamagedTimingCostsItsCueAndIsNamed(timing: String) throws {
    let text = "1\n00:01,0 --> 00:02,0\nOne\n\n2\n\(timing)\nLost\n\n3\n00:03,25 --> 00:04,5\nTwo"
    #expect(try cues(text) == Self.two)
    let file = try SubtitleFile(Array(text.utf8))
    let published = AlignedSubtitles(file.stored, timecode: 0, length: 9000)
    #expect(published.skippedCues?.hasPrefix("1 unreadable cue: line 6 has no valid times") == true)
    #expect(published.skippedCues?.contains("-->") == false)
    #expect(published.webVTT == file.webVTT)
  }

  @Test(arguments: [
    "WEBVTT\n\na\n00:01.000 --> 00:02.000\nOne\n\nb\n00:00:03.000 -- 00:00:04.000\nLost\n\nc\n",
    "1\n00:01,0 --> 00:02,0\nOne\n\n2\nLost\n\n3\n",
  ])
  func aCueWithoutTimesIsNotTheTextOfTheOneBefore(start: String) throws {
    let text = start + "00:03.250 --> 00:04.500\nTwo"
    #expect(try cues(text) == Self.two)
    #expect(try SubtitleFile(Array(text.utf8)).skippedCues?.hasPrefix("1 unreadable cue") == true)
  }

  @Test func aFileOfMostlyDamagedCuesIsRefused() {
    let damaged = String(repeating: "\n\n00:00:03:12 --> 00:00:04:00\nLost", count: 2)
    let failure = #expect(throws: SubtitleFailure.self) { try cues(Self.two[0] + damaged) }
    #expect(failure?.description.hasPrefix("line 4 has no valid times") == true)
  }

  @Test(arguments: [1, 40])
  func zeroBytesAreIgnoredAndALongRunIsNamed(count: Int) throws {
    let text = Self.two.joined(separator: String(repeating: "\0", count: count) + "\n\n")
    #expect(try cues(text) == Self.two)
    let wide: [UInt8] = text.utf8.flatMap { [$0, 0] }
    let file = try SubtitleFile([0xFF, 0xFE] + wide)
    #expect(file.webVTT.hasSuffix("\nTwo\n"))
    #expect((file.skippedCues == nil) == (count == 1))
  }

  @Test(arguments: [
    (#"{\an8}"#, " line:0"), (#"{\a6\an1}"#, " line:0"), (#"{\an4}"#, " line:50%,center align:left"),
    (#"{\an9\pos(96, 72)}"#, " line:25% position:25% align:right"), (#"{\an0\pos(nan,1e99)\alpha&H6}"#, ""),
    (#"<font face="Monospace">{\an7}"#, ""),
  ])
  func subRipKeepsItsPosition(tags: String, settings: String) throws {
    #expect(try cues(Self.times + tags + "a") == ["00:01.000 --> 00:02.000\(settings)\na"])
  }

  @Test(arguments: [("V4+", 8), ("V4", 6)])
  func assIsPlacedByItsStyleAndItsCanvas(version: String, top: Int) throws {
    let file = """
      PlayResX: 1000
      PlayResY: 500
      [\(version) Styles]
      Format: Name, Alignment
      Style: Sign,\(top)
      [Events]
      Format: Start, End, Style, Text
      Dialogue: 0:00:01.00,0:00:02.00,Sign,{\\move(200,200,0,0)}a
      """
    #expect(try cues(file) == ["00:01.000 --> 00:02.000 line:40% position:20%\na"])
  }

  @Test func hebrewThatStartsWithALatinWordIsMarkedOnce() throws {
    let hebrew = "NASA שלחה אותנו לכאן.\nשלום"
    let marked = Self.times + "\u{200F}" + hebrew
    #expect(try cues(Self.times + hebrew) == [marked])
    #expect(try cues(marked) == [marked])
    #expect(try cues(Self.times + "They said שלום") == [Self.times + "They said שלום"])
  }

  @Test(arguments: ["", "WEBVTT\n", "{1}{25}MicroDVD", "1\n00:01,0 --> 00:02,0\n<i></i>", "PK\u{3}\u{4}\0\0a"])
  func whatHasNoCuesIsRefused(file: String) { #expect(throws: SubtitleFailure.self) { try cues(file) } }

  @Test func assIsReducedToItsText() throws {
    let file = """
      [V4+ Styles]
      Format: Name, Bold, Italic
      Style: Thought,0,-1
      [Events]
      Format: Layer, Start, End, Style, Text
      Dialogue: 0,0:00:03.25,0:00:04.50,Thought,Hm{\\i0\\blur2}, no{\\r} yes
      Comment: 0,0:00:01.00,0:00:02.00,Default,unseen
      Dialogue: 0,0:00:01.00,0:00:02.00,Default,{\\p1}m 0 0 l 1 1{\\p0}{note}{\\fad(1,2)\\b1}I <3{\\b0}\\N\\Nyou {
      """
    #expect(
      try cues(file) == [Self.times + "<b>I &lt;3</b>\nyou {", "00:03.250 --> 00:04.500\n<i>Hm</i>, no <i>yes</i>"])
    let damaged = file + "\nDialogue: 0,soon,later,Default,Lost"
    #expect(try cues(damaged) == cues(file))
    #expect(try SubtitleFile(Array(damaged.utf8)).skippedCues?.contains("line 9 lacks") == true)
  }

  @Test func aLegacyEncodingIsGuessedOrNamed() throws {
    let file = Array("00:01,0 --> 00:02,0\n".utf8) + [0xC4, 0xE0]
    let guessed = try SubtitleFile(file)
    #expect(guessed.webVTT == "WEBVTT\n\n\(Self.times)Да\n" && guessed.guessedEncoding == "WINDOWS-1251")
    let named = try SubtitleFile(file, encoding: "latin1")
    #expect(named.webVTT.hasSuffix("Äà\n") && named.guessedEncoding == nil)
  }

  @Test func utf16WithoutAMarkMustBeNamed() throws {
    let file = "00:01,0 --> 00:02,0\nДа".utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    let failure = #expect(throws: SubtitleFailure.self) { try SubtitleFile(file) }
    #expect(failure?.description.contains("UTF-16") == true)
    #expect(try SubtitleFile(file, encoding: "utf-16le").webVTT.hasSuffix("Да\n"))
  }

  @Test func aTruncatedFileNeverCrashes() {
    let file = Array("1\n00:00:01,000 --> 00:00:02,000 line:0\n<i>é&#x41;{\\b1}\\N</i>\n\n2\n".utf8)
    let read = (0...file.count).compactMap { try? SubtitleFile(Array(file.prefix($0))) }
    #expect(read.count > 20 && read.allSatisfy { $0.webVTT.hasPrefix("WEBVTT\n\n00:01.000 --> ") })
  }
}
