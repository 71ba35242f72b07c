import Testing
import World

@testable import Media

@Suite struct ProbeTests {
  private let trailer = """
    {"programs":[],"streams":[{"index":0,"codec_name":"h264","codec_type":"video","width":1280,"height":720,
    "pix_fmt":"yuv420p","field_order":"progressive","r_frame_rate":"24/1","avg_frame_rate":"24/1",
    "time_base":"1/12288","start_time":"0.000000","disposition":{"attached_pic":0}},
    {"index":1,"codec_name":"mp3","codec_type":"audio","sample_rate":"44100","channels":2,"r_frame_rate":"0/0",
    "avg_frame_rate":"0/0","time_base":"1/44100","tags":{"language":"eng"}}],
    "format":{"format_name":"mov,mp4,m4a,3gp,3g2,mj2","start_time":"0.000000","duration":"55.125000"}}
    """

  @Test func readsAClip() throws {
    let info = try SourceInfo(ffprobe: trailer)
    #expect(info.video.storedSize == PixelSize(1280, 720))
    #expect(info.video.displaySize == PixelSize(1280, 720))
    #expect(info.video.claimedRates == [Rational(24), Rational(24)])
    #expect(info.durationMicroseconds == 55_125_000)
    #expect(info.audio.map(\.language) == ["en"])
  }

  private func video(_ members: String) throws -> VideoSource {
    let base = #""index":0,"codec_type":"video","codec_name":"h264","time_base":"1/1000""#
    return try SourceInfo(ffprobe: #"{"streams":[{\#(base),\#(members)}],"format":{}}"#).video
  }

  @Test func displaySizeFollowsPixelShapeAndRotation() throws {
    let wide = try video(#""width":720,"height":576,"sample_aspect_ratio":"64:45""#)
    #expect(wide.displaySize == PixelSize(1024, 576))
    let turned = try video(#""width":1920,"height":1080,"side_data_list":[{"rotation":-90}]"#)
    #expect(turned.rotation == 90 && turned.displaySize == PixelSize(1080, 1920))
    let other = try video(#""width":1920,"height":1080,"side_data_list":[{},{"rotation":90}]"#)
    #expect(other.rotation == 270 && other.displaySize == PixelSize(1080, 1920))
    let absurd = try video(#""width":64,"height":48,"sample_aspect_ratio":"1000:1""#)
    #expect(absurd.sampleAspect == Rational(1))
    #expect(try video(#""width":64,"height":48,"field_order":"tt""#).isInterlaced)
    #expect(try video(#""width":64,"height":48,"color_transfer":"arib-std-b67""#).colour.matrix == "bt2020nc")
  }

  @Test func refusesWhatIsNoClip() {
    func streams(_ members: String) -> String { #"{"streams":[{"index":0,\#(members)}],"format":{}}"# }
    let cases: [(String, MediaFailure?)] = [
      ("", nil), ("{}", nil), ("[1]", nil), (#"{"streams":[],"format":{}}"#, MediaFailure(.noVideo)),
      (streams(#""codec_type":"audio","codec_name":"aac""#), MediaFailure(.noVideo)),
      // A cover image is no picture.
      (streams(#""codec_type":"video","codec_name":"mjpeg","disposition":{"attached_pic":1}"#), MediaFailure(.noVideo)),
      (streams(#""codec_type":"video","width":8,"height":8"#), nil),
      (streams(#""codec_type":"video","codec_name":"x""#), nil),
      (streams(#""codec_type":"video","codec_name":"x","width":99999,"height":720,"time_base":"1/1""#), nil),
    ]
    for (text, expected) in cases {
      do throws(MediaFailure) {
        _ = try SourceInfo(ffprobe: text)
        Issue.record("accepted: \(text)")
      } catch {
        #expect(error.code.isFinal)
        if let expected { #expect(error == expected) }
      }
    }
  }

  @Test func languagesAreTagsOrUndetermined() {
    #expect(Language.tag("eng") == "en" && Language.tag("DEU") == "de" && Language.tag("pt-br") == "pt-br")
    for text in [nil, "", "x", "en\"><x", "a very long language name"] { #expect(Language.tag(text) == "und") }
  }

  @Test func whatIsLeftOutIsTold() throws {
    let info = try source(
      Array(repeating: sound(), count: 33) + [#""codec_type":"subtitle","codec_name":"dvb_subtitle""#])
    #expect(info.audio.count == 32 && info.remarks.map(\.verdict) == [.look, .look])
  }

  @Test(arguments: [(1, "smpte2084"), (4, "arib-std-b67"), (2, "bt709"), (0, nil)])
  func dolbyVisionIsItsCompatibleLayer(layer: Int, transfer: String?) {
    let info = try? source(picture: #","side_data_list":[{"dv_profile":8,"dv_bl_signal_compatibility_id":\#(layer)}]"#)
    #expect(info?.video.colour.transfer == transfer)
  }

  private func failure(_ lines: String..., status: ProcessStatus = .exited(code: 1)) -> MediaFailure? {
    var errors = ToolErrors(input: "/srv/1")
    for line in lines { errors.take(line: line) }
    return errors.failure(status, blaming: .unreadable)
  }

  @Test func theFirstCauseIsToldWithoutPaths() {
    #expect(failure("[in#0] [mov @ 0x1] no moov", "Invalid data") == MediaFailure(.unreadable, "no moov"))
    #expect(failure("file:/srv/1: Invalid data in /srv/1")?.details == "Invalid data in source")
    #expect(failure("[concat @ 0x7f] Format not on whitelist 'mov'")?.details == "its format (concat) is not accepted")
    #expect(failure(String(repeating: "x", count: 9999))?.details.count == 300)
  }

  @Test(arguments: [ProcessStatus.exited(code: 0), .exited(code: 1), .signalled(signal: 11)])
  func aMemoryLimitNeverRulesTheSourceOut(status: ProcessStatus) {
    var errors = ToolErrors(input: "/srv/1", memoryLimitBytes: 200 << 20)
    if status != .signalled(signal: 11) { errors.take(line: "x264 [error]: malloc of size 44142848 failed") }
    let failure = errors.failure(status, blaming: .unreadable)
    #expect(failure?.code == .encoderFailed && failure?.details.contains("leaves 200 MiB") == true)
  }

  @Test(arguments: ["Permission denied", "No such file or directory"])
  func anInputThatCannotBeOpenedDoesNotRuleTheSourceOut(reason: String) {
    #expect(failure("[in#0 @ 0x1] Error opening input: \(reason)")?.code == .encoderFailed)
    #expect(failure("file:/srv/1: \(reason)")?.code == .encoderFailed)
    #expect(failure("[mov @ 0x1] no moov", "file:/srv/1: \(reason)")?.code == .unreadable)
  }

  @Test func whatIsTheMachinesFaultIsNotFinal() {
    #expect(failure("a bad frame", "writing: No space left on device")?.code == .encoderFailed)
    let statuses: [ProcessStatus] = [.timedOut, .signalled(signal: 9), .exited(code: 126), .signalled(signal: 11)]
    #expect(statuses.map { failure(status: $0)?.code.isFinal } == [false, false, false, true])
  }
}
