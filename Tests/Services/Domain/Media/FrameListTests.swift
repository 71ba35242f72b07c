import Base
import Testing

@testable import Media

/// 25 frames a second.
private func master(_ format: String = "mov,mp4", packets: Int = 200, bytes: Int = 1000) throws -> SourceInfo {
  try SourceInfo(
    ffprobe: """
      {"streams":[{"index":0,"codec_type":"video","codec_name":"prores","width":1000,"height":1000,
      "r_frame_rate":"25/1","nb_read_packets":"\(packets)","nb_frames":"\(packets)"}],
      "format":{"format_name":"\(format)","duration":"\(packets / 25)","size":"\(bytes)"}}
      """)
}

private func lines(_ frames: some Sequence<Int>) -> [String] {
  frames.map { "0, \(Survey.pictureMark), \($0 * 40_000), \(39_000 + $0)" }
}

private func listing(_ frames: some Sequence<Int>) -> FrameList {
  var list = FrameList()
  for line in lines(frames) { list.take(line: line) }
  return list
}

@Suite struct FrameListTests {
  private let tools = MediaTools(ffmpegPath: "/ffmpeg", ffprobePath: "/ffprobe", maxEncodeCPUSeconds: 100)

  @Test func onlyALongSourceWithAnIndexHasWindows() throws {
    let sources = try [master(), master("matroska,webm"), master("mpegts"), master("avi"), master(packets: 100)]
    #expect(sources.map { $0.needsWindows(tools) } == [true, true, false, false, false])
    #expect(sources[0].windowFrames(tools) == 100)
  }

  @Test func aSourceHasSpansByItsLengthOrItsSize() throws {
    let sources = try [
      master(packets: 2975), master(packets: 3000), master(packets: 1000, bytes: 1 << 30), master(packets: 180_000),
      master("mpegts", packets: 180_000), master(packets: 100, bytes: 1 << 40),
    ]
    #expect(sources.map { $0.spans(chunkSeconds: 20).count } == [1, 2, 4, 64, 1, 2])
    let spans = sources[1].spans(chunkSeconds: 20)
    #expect(spans == [SourceSpan(from: nil, to: 60_240_000), SourceSpan(from: 60_000_000, to: nil)])
  }

  @Test func windowsAndSpansGiveWhatOneRunGives() throws {
    let source = try master()
    let frames = Array(0..<120) + Array(150..<230)
    var first = listing(frames[..<100])
    var all = FrameList()
    let words = first.command(tools, input: "/a", of: source, in: .whole, addingFrames: 100).arguments.joined(
      separator: " ")
    #expect(words.contains("-ss 3759000us") && words.contains("-frames:v 106"))
    let second = try listing(frames[147...]).encoded.withReader { try FrameList(from: &$0) }
    let steps = [first.append(window: listing(frames[94..<150])), all.append(span: first), all.append(span: second)]
    #expect(steps == [true, true, true] && all.isComplete(for: source))
    var joined = Survey(source)
    var whole = Survey(source)
    joined.add(all)
    for line in lines(frames) { whole.take(line: line) }
    #expect(joined.encoded == whole.encoded)
  }

  @Test(arguments: [Array(95..<200), Array(93..<200), [], Array(94..<150) + Array(120..<150)])
  func aWindowThatDoesNotContinueIsRefused(frames: [Int]) throws {
    var list = listing(0..<100)
    let isTaken = list.append(window: listing(frames))
    #expect(!isTaken)
  }

  @Test func aSpanThatContradictsTheOneBeforeIsRefused() throws {
    var list = listing(0..<100)
    let isTaken = list.append(span: listing([95, 97] + Array(98..<200)))
    #expect(!isTaken)
  }

  @Test func onlyQuickTimeMayHaveFewerFramesThanPackets() throws {
    #expect(
      try ["mov", "mxf", "matroska"].map { listing(0..<150).isComplete(for: try master($0)) } == [true, false, false])
    var late = listing(0..<100)
    let isTaken = late.append(span: listing(110..<200))
    #expect(try isTaken && !late.isComplete(for: master()) && late.isComplete(for: master(packets: 190)))
  }
}

@Suite struct PacketListTests {
  /// A megabyte for each.
  private func packets(_ frames: some Sequence<Int>, of source: SourceInfo) -> PacketList {
    var list = PacketList(source)
    for (number, frame) in frames.enumerated() {
      list.take(line: "\(Double(frame) / 25),0.040000,\(100 + number * 1_000_000),\(frame % 10 == 0 ? "K" : "_")__")
    }
    return list
  }

  @Test func aSpanNeedsItsPacketsAndBothEndsOfTheFile() throws {
    let source = try master(packets: 1000, bytes: 1_000_005_000)
    let index = try #require(packets(0..<1000, of: source).index).encoded.withReader { try SourceIndex(from: &$0) }
    let ranges = index.ranges(for: SourceSpan(from: 20_000_000, to: 22_000_000))?.map { [$0.offset, $0.end] }
    #expect(ranges == [[0, 20_000_100], [480_000_100, 590_000_100], [990_000_100, 1_000_005_000]])
    #expect(index.ranges(for: SourceSpan(from: 39_000_000, to: nil))?.map(\.offset) == [0, 960_000_100])
    #expect(index.ranges(for: SourceSpan(from: nil, to: 25_000_000)) == nil)
  }

  @Test func reorderedPacketsAreSortedButAJumpBackIsNot() throws {
    let source = try master(bytes: 1 << 30)
    #expect(packets([0, 3, 1, 2], of: source).frames.map { Array($0.times) } == [0, 40_000, 80_000, 120_000])
    for frames in [[0, 1, 1], [100, 101, 0, 1]] { #expect(packets(frames, of: source).frames?.count == nil) }
    let index = packets(0..<100, of: try master("avi", bytes: 1 << 30)).index
    #expect(index?.encoded == nil)
  }
}
