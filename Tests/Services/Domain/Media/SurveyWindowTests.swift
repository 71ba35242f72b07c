import Testing

@testable import Media

@Suite struct SurveyWindowTests {
  private let tools = MediaTools(ffmpegPath: "/ffmpeg", ffprobePath: "/ffprobe", maxEncodeCPUSeconds: 100)

  private func source(_ format: String = "mov,mp4", packets: Int = 200) throws -> SourceInfo {
    try SourceInfo(
      ffprobe: """
        {"streams":[{"index":0,"codec_type":"video","codec_name":"prores","width":1000,"height":1000,
        "r_frame_rate":"25/1","nb_read_packets":"\(packets)"}],"format":{"format_name":"\(format)"}}
        """)
  }

  private func listing(_ frames: some Sequence<Int>, of source: SourceInfo, isWindow: Bool = true) -> Survey {
    var survey = Survey(source, isWindow: isWindow)
    for frame in frames { survey.take(line: "0, \(Survey.pictureMark), \(frame * 40_000), \(39_000 + frame)") }
    return survey
  }

  @Test func onlyALongSourceWithAnIndexHasWindows() throws {
    let sources = try [source(), source("matroska,webm"), source("mpegts"), source("avi"), source(packets: 100)]
    #expect(sources.map { $0.windowFrames(tools) } == [100, 100, nil, nil, nil])
  }

  @Test func windowsGiveWhatOneRunGives() throws {
    let source = try source()
    let frames = Array(0..<120) + Array(150..<230)
    var survey = Survey(source)
    let first = survey.append(window: listing(frames[..<100], of: source))
    let words = survey.command(tools, input: "/a", addingFrames: 100).arguments.joined(separator: " ")
    #expect(words.contains("-ss 3759000us") && words.contains("-frames:v 106"))
    let second = survey.append(window: listing(frames[94...], of: source))
    #expect(first && second && survey.isComplete && survey.command(tools, input: "/a") == nil)
    #expect(survey.encoded == listing(frames, of: source, isWindow: false).encoded)
  }

  @Test(arguments: [Array(95..<200), Array(93..<200), [], Array(94..<150) + Array(120..<150)])
  func aWindowThatDoesNotContinueIsRefused(frames: [Int]) throws {
    let source = try source()
    var survey = listing(0..<100, of: source, isWindow: false)
    let isTaken = survey.append(window: listing(frames, of: source))
    #expect(!isTaken)
  }

  @Test func onlyQuickTimeMayHaveFewerFramesThanPackets() throws {
    #expect(
      try ["mov", "mxf", "matroska"].map { listing(0..<150, of: try source($0)).isComplete } == [true, false, false])
  }
}
