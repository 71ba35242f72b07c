// Everything that is decided before the encoder runs, from the clip's description alone: codings, sizes,
// rate, sound tracks. Pure, so the same clip gives the same plan on every node, and
// one binary then gives the same bytes: a duplicate attempt makes files of the same names.

/// A picture track to make.
public struct Rendition: Hashable, Sendable {
  public var coding: Coding
  public var rung: Rung
  /// A twin has a larger rung's size and the bits of this smaller one. Who may watch that size is given it instead.
  public var twinOf: Rung?
}

/// A sound track to make.
public struct AudioPlan: Hashable, Sendable {
  public static let sampleRate = 48_000
  /// Samples a frame of AAC-LC.
  static let frameSamples = 1024

  /// The raw values are the API's names, and for AAC ffmpeg's of the layout.
  public enum Format: String, Sendable {
    case stereo
    case surround = "5.1"
    /// Dolby Digital Plus, without and with Atmos.
    case eac3, atmos
  }

  public var source: AudioSource
  public var format: Format
  /// Whether a player that knows no better begins with it.
  public var isDefault = false
  /// Whether it is the clip's own bytes.
  public var isCopied = false

  public var isAAC: Bool { format == .stereo || format == .surround }

  public var channels: Int {
    if isCopied { return source.channels }
    return format == .stereo ? 2 : 6
  }
}

/// What the encoder is asked for.
public struct EncodePlan: Sendable {
  public let source: SourceInfo
  public let timeline: Timeline
  /// What is known by now.
  public private(set) var remarks: [Remark]
  public let recipe: Recipe
  /// Each has all rungs.
  public let ladders: [Coding]
  public var rungs: [Rung]
  public var audio: [AudioPlan] = []
  /// Ticks a second and ticks a frame of every video track: whole, so that no frame's time is rounded.
  public var timescale: Int64
  public var frameTicks: Int64
  /// Whether the HDR ladder has the source's Dolby Vision metadata.
  public let keepsDolbyVision: Bool

  /// - Throws: what `Timeline`, `AudioLayout` and `SourceInfo.checkBurnIn` do.
  public init(_ survey: Survey, _ recipe: Recipe = Recipe()) throws(MediaFailure) {
    source = survey.source
    timeline = try Timeline(survey, recipe)
    let layout = try AudioLayout(source, recipe)
    try source.checkBurnIn(recipe)
    let rate = timeline.rate
    let isFullEncode = !recipe.isQuick
    let keepsFields =
      isFullEncode && source.video.isInterlaced && !timeline.isTelecined && !timeline.isThinned && rate.double <= 30
    let hasDamagedRPU = survey.complaint?.contains("RPU") == true
    keepsDolbyVision = isFullEncode && source.hasDolbyVision81 && !keepsFields && !hasDamagedRPU
    remarks =
      source.remarks(keepingDolbyVision: keepsDolbyVision, burningIn: recipe.burntInStream) + layout.remarks
      + timeline.remarks
    self.recipe = recipe
    let high = source.video.colour.highRange.map { [Coding(codec: .hevc, hdr: $0)] }
    ladders = recipe.codecs.map { Coding(codec: $0) } + (recipe.isQuick ? [] : high ?? [])
    rungs = Ladder.rungs(for: source.video.displaySize, rate: rate, keepsFields: keepsFields)
    if recipe.isQuick { rungs = [rungs.first { Ladder.box(of: $0.size) <= Ladder.quickBox } ?? rungs[rungs.count - 1]] }
    let scale: Int64 = rate.numerator >= 10_000 ? 1 : rate.numerator >= 1000 ? 10 : 1000
    timescale = rate.numerator * scale * Int64(rungs[0].rateFactor)
    frameTicks = rate.denominator * scale * Int64(rungs[0].rateFactor)
    let preferred = layout.programmes.preferred
    for programme in layout.programmes where programme == preferred || !recipe.isQuick {
      add(programme)
    }
    if let track = audio.firstIndex(where: { $0.source == preferred }) { audio[track].isDefault = true }
  }

  func times(ofStream index: Int) -> TrackTimes {
    timeline.tracks[1 + (source.audio.firstIndex { $0.index == index } ?? 0)]
  }

  /// Every player has stereo AAC; the others stand beside it.
  private mutating func add(_ sound: AudioSource) {
    audio.append(AudioPlan(source: sound, format: .stereo))
    guard sound.channels > 2, !recipe.isQuick else { return }
    audio.append(AudioPlan(source: sound, format: .surround))
    let times = times(ofStream: sound.index)
    let fits = abs(times.start - timeline.origin) <= 20_000 && times.end - times.start >= timeline.length - 100_000
    if sound.codec == "eac3", sound.mix.isEmpty {
      if fits, times.runs.count == 1, sound.sampleRate == AudioPlan.sampleRate {
        return audio.append(AudioPlan(source: sound, format: sound.isAtmos ? .atmos : .eac3, isCopied: true))
      }
      let text =
        "audio stream \(sound.index) (eac3) is re-encoded\(sound.isAtmos ? ", without Atmos" : ""):"
        + " passthrough requires continuous 48 kHz audio that spans the video"
      remarks.append(Remark(.leftOut, .look, text))
    }
    audio.append(AudioPlan(source: sound, format: .eac3))
  }

  /// Uncompressed frames for each frame of the title.
  var rateFactor: Int { rungs[0].rateFactor }

  /// The title's frames.
  public var expectedFrames: Int { timeline.frameCount }

  /// Ladder by ladder, the largest first; a twin stands right before the rung whose bits it has.
  public var renditions: [Rendition] {
    ladders.flatMap { coding in
      rungs.enumerated().flatMap { number, rung in
        let own = Rendition(coding: coding, rung: rung)
        let sizes = twinSizes
        guard sizes.indices.contains(number - 1) else { return [own] }
        return [Rendition(coding: coding, rung: rungs[sizes[number - 1]], twinOf: rung), own]
      }
    }
  }

  /// For each twin of a ladder, the rung whose size it has. The second stays within 720p, which is the smallest plan's
  /// limit: without a twin, that plan's lower rungs are worse than one CRF at 720p.
  ///
  /// A twin's score is compared with its rung's, so both must be from one screen and frame rate. A title of one segment
  /// gives a player no time to change renditions.
  public var twinSizes: [Int] {
    let isComparable = recipe.profile == .perShot && !topHasOwnScreen && rateFactor == 1
    guard isComparable, expectedFrames > shotFrames.upperBound, rungs.count > 1 else { return [] }
    return Array([0, Ladder.box(of: rungs[1].size) == 720 ? 1 : 0].prefix(rungs.count - 1))
  }

  /// How long a shot is, which is a closed GOP and a segment. A shorter one is not worth a key frame; a longer one
  /// would keep a player from starting, and from changing its rung.
  public var shotFrames: ClosedRange<Int> {
    let least = max(1, Int(timeline.rate.double.rounded()))
    return least...(recipe.profile == .fixed ? 2 : 5) * least
  }

  /// By how many frames pictures are stamped late. Stills are not reordered: two of them would be seconds.
  var reorderedFrames: Int { timeline.rate.double < FrameRate.lowestMoving || expectedFrames < 4 ? 0 : 2 }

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

  /// The file that `soundCommand` writes.
  public func audioFile(_ track: Int) -> String { "a\(track).mp4" }
}
