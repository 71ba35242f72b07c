// Fits an audio file to a published title. The file is planned like any source, with the title's frames as its video,
// so a dub gets the same layout, loudness, timing and QC as the master's own audio.

import Base

public struct DubFit: Sendable {
  /// No file has a stream with this number.
  private static let videoIndex: Int64 = 1 << 20
  /// Less is an encoder's padding, or a frame of a miscut. In microseconds.
  private static let slack: Int64 = 80_000

  private let title: PublishedTitle
  private var length: Int64 { title.durationMicroseconds }

  public init(_ title: PublishedTitle) { self.title = title }

  /// - Parameter text: ffprobe's answer to `Probe.streams` for the audio file.
  public func source(ffprobe text: String) throws(MediaFailure) -> SourceInfo {
    let document = try? JSON(parsing: text)
    let audio = document?["streams"]?.array?.filter { $0["codec_type"] == "audio" } ?? []
    let starts = [audio.first, document?["streams"]?.array?.first { $0["codec_type"] == "video" }].compactMap {
      SourceInfo.microseconds($0?["start_time"])
    }
    let frames = JSON.integer(Int64((Double(length) / 1e6 * title.rate.double).rounded()))
    let video = JSON.object([
      "index": .integer(Self.videoIndex), "codec_type": "video", "codec_name": "h264", "width": .integer(64),
      "height": .integer(64), "avg_frame_rate": .string("\(title.rate)"), "nb_read_packets": frames,
      "nb_frames": frames, "duration": .string(decimalSeconds(microseconds: length)),
      "audio_delay": .integer(starts.count == 2 ? starts[0] - starts[1] : 0),
    ])
    let source = try SourceInfo(
      ffprobe: JSON.present(["streams": .array([video] + audio), "format": document?["format"]]).text)
    guard !source.audio.isEmpty else { throw MediaFailure(.dub, "the file has no audio that can be decoded") }
    return source
  }

  /// - Parameter audio: a survey of `source` without frames.
  /// - Throws: `dub` if the audio cannot belong to this title, or its channels are ambiguous.
  public func plan(_ audio: Survey, _ recipe: Recipe) throws(MediaFailure) -> (Survey, EncodePlan) {
    var survey = audio
    // A broadcast's clock starts anywhere. The title starts with the file's own video, if it has one.
    let delay = (try? JSON(parsing: audio.source.answer))?["streams"]?[0]?["audio_delay"]?.integer ?? 0
    let start = audio.source.isBroadcast ? (audio.tracks.dropFirst().first?.start ?? 0) - delay : 0
    survey.addEvenFrames(from: start, lasting: length, at: title.rate)
    let plan = try EncodePlan(survey, recipe)
    if let doubt = plan.remarks.first(where: { $0.verdict == .hold }) { throw MediaFailure(.dub, doubt.text) }
    guard let track = plan.audio.first else { throw MediaFailure(.dub, "the file has no audio that can be decoded") }
    try check(length: plan.times(ofStream: track.source.index).end - plan.timeline.origin, damage: audio.complaint)
    return (survey, plan)
  }

  private func check(length own: Int64, damage: String?) throws(MediaFailure) {
    let difference = abs(own - length)
    guard difference > 2 * Self.slack else { return }
    func miss(at rate: Rational) -> Int64 { abs(Int64(Double(length) * title.rate.double / rate.double) - own) }
    let lengths = "the dub is \(secondsText(own)) long, and the title \(secondsText(length))"
    if let damage { throw MediaFailure(.dub, "\(lengths), and it is damaged (\(damage)); export it again") }
    // Versions of a film run at 23.976 to 30 frames a second, but never at twice its speed.
    let rates = FrameRate.standard.filter { (0.79...1.26).contains($0.double / title.rate.double) }
    if let rate = rates.min(by: { miss(at: $0) < miss(at: $1) }),
      miss(at: rate) <= max(Self.slack, difference / 50)
    {
      throw MediaFailure(
        .dub,
        "\(lengths), so it was made for \(Self.text(rate)) fps; conform it to the title's \(Self.text(title.rate)) fps")
    }
    if difference > length / 10 { throw MediaFailure(.dub, "\(lengths); check that it belongs to this cut") }
  }

  private static func text(_ rate: Rational) -> String {
    rate.denominator == 1 ? "\(rate)" : "\((rate.double * 1000).rounded() / 1000)"
  }

  /// The frames of each of the title's segments, at which the dub is cut too.
  public func segments(in plan: EncodePlan) -> [Range<Int>] {
    let track = title.videos[0].track
    let frames = track.segments.map {
      Int((Double($0.startTicks) / Double(track.timescale) * plan.timeline.rate.double).rounded())
    }
    let starts = Set(frames.filter { $0 < plan.expectedFrames } + [0]).sorted()
    return zip(starts, starts.dropFirst() + [plan.expectedFrames]).map { $0..<$1 }
  }
}
