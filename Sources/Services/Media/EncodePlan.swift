// Everything that is decided before the encoder runs, from the clip's description alone: sizes, rate,
// segment length in frames, sound tracks. Pure, so the same clip gives the same plan on every node, and
// one binary then gives the same bytes: a duplicate attempt makes files of the same names.

/// How hard x264 works; the names are x264's.
public enum EncoderPreset: String, Hashable, Sendable, CaseIterable {
  case veryfast
  case faster
  case medium
}

/// What an operator may choose, within bounds.
public struct EncodeSettings: Hashable, Sendable {
  var preset: EncoderPreset
  /// x264's constant rate factor under the rungs' caps: lower is better. 16 to 34.
  public var constantRateFactor: Int
  /// Threads of the top rung's encoder; the others have one each. 1 to 16.
  public var threads: Int
  /// A segment's length before it is rounded to whole frames. 1 to 10 s.
  public var segmentSeconds: Int

  /// Measured on a 720p film trailer: veryfast at 22 gives a mean VMAF of 94 for half a CPU second a second.
  public init(
    preset: EncoderPreset = .veryfast, constantRateFactor: Int = 22, threads: Int = 2, segmentSeconds: Int = 2
  ) {
    self.preset = preset
    self.constantRateFactor = min(max(constantRateFactor, 16), 34)
    self.threads = min(max(threads, 1), 16)
    self.segmentSeconds = min(max(segmentSeconds, 1), 10)
  }
}

/// A sound track to make.
public struct AudioPlan: Hashable, Sendable {
  public static let sampleRate = 48_000
  /// Samples a frame of AAC-LC.
  public static let frameSamples = 1024

  /// The raw values are the API's names, and for AAC ffmpeg's of the layout.
  public enum Format: String, Sendable {
    case stereo
    case surround = "5.1"
    /// Dolby Digital Plus as the clip has it, without and with Atmos.
    case eac3, atmos
  }

  public var source: AudioSource
  public var format: Format
  /// Whether a player that knows no better begins with it.
  public var isDefault = false

  /// Whether it is the clip's own bytes.
  public var isCopied: Bool { format == .eac3 || format == .atmos }
  public var channels: Int { isCopied ? source.channels : format == .surround ? 6 : 2 }
}

/// What the encoder is asked for.
public struct EncodePlan: Sendable {
  public let source: SourceInfo
  public let timeline: Timeline
  /// What is known by now.
  public private(set) var remarks: [Remark]
  public var settings: EncodeSettings
  public var rungs: [Rung]
  public var audio: [AudioPlan] = []
  /// Ticks a second and ticks a frame of every video track: whole, so that no frame's time is rounded.
  public var timescale: Int64
  public var frameTicks: Int64
  /// A closed GOP, which is a segment: a whole number of frames near `segmentSeconds`.
  public var segmentFrames: Int

  /// - Throws: what `Timeline` does.
  public init(_ survey: Survey, _ settings: EncodeSettings = EncodeSettings()) throws(MediaFailure) {
    source = survey.source
    timeline = try Timeline(survey)
    remarks = source.remarks + timeline.remarks
    let rate = timeline.rate
    self.settings = settings
    rungs = Ladder.rungs(for: source.video.displaySize, rate: rate)
    let scale: Int64 = rate.numerator >= 10_000 ? 1 : rate.numerator >= 1000 ? 10 : 1000
    timescale = rate.numerator * scale
    frameTicks = rate.denominator * scale
    segmentFrames = max(1, Int((Double(settings.segmentSeconds) * rate.double).rounded()))
    for (sound, times) in zip(source.audio, timeline.tracks.dropFirst()) { add(sound, times) }
    let preferred =
      audio.firstIndex(where: \.source.isDefault) ?? audio.firstIndex { [.main, .original].contains($0.source.kind) }
    if !audio.isEmpty { audio[preferred ?? 0].isDefault = true }
  }

  /// Every player has stereo AAC; the others stand beside it.
  private mutating func add(_ sound: AudioSource, _ times: TrackTimes) {
    audio.append(AudioPlan(source: sound, format: .stereo))
    guard sound.channels > 2 else { return }
    audio.append(AudioPlan(source: sound, format: .surround))
    guard sound.codec == "eac3" else { return }
    let fits = abs(times.start - timeline.origin) <= 20_000 && times.end - times.start >= timeline.length - 100_000
    if fits, times.runs.count == 1, sound.sampleRate == AudioPlan.sampleRate {
      audio.append(AudioPlan(source: sound, format: sound.isAtmos ? .atmos : .eac3))
    } else {
      let text = "audio stream \(sound.index) (eac3) is there as AAC alone: untouched it would not fit the picture"
      remarks.append(Remark(.leftOut, .look, text))
    }
  }

  /// Frames the encoder will write a rung.
  public var expectedFrames: Int { timeline.frameCount }

  /// CPU seconds that one run over the clip may take.
  var budgetSeconds: Int { source.budgetSeconds(frames: max(expectedFrames, source.video.packetCount)) }

  /// The title's length: the picture's, in the video's ticks.
  public func durationTicks(frames: Int) -> Int64 { Int64(frames) * frameTicks }

  /// Samples of sound that last as long as `frames` of picture, rounded up.
  public func audioSamples(frames: Int) -> Int64 {
    let ticks = durationTicks(frames: frames)
    return scaled(ticks, by: Int64(AudioPlan.sampleRate), over: timescale)
      + (ticks * Int64(AudioPlan.sampleRate) % timescale == 0 ? 0 : 1)
  }

  /// Names of the files the encoder writes in its directory.
  public func videoFile(_ rung: Int) -> String { "v\(rung).mp4" }
  public func audioFile(_ track: Int) -> String { "a\(track).mp4" }
}
