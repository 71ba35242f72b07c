// The clip is decoded once before it is encoded, for nothing but the times of its frames. Counts of packets and what
// a container claims lose time wherever frames do not decode or timestamps jump; what the decoder gives does not.

import World

/// The run that lists the frames, and what it has printed.
public struct Survey: Sendable {
  /// Twelve hours at 60 frames a second.
  static let maxFrames = 2_592_000
  /// Each track is listed by a muxer of its own, with this less the track's number in the place of its decoding times.
  /// That tells their lines apart, and keeps ffmpeg from straightening times that go backwards.
  public static let pictureMark: Int64 = -1_000_000_000_000
  private static let repeatedKey = "lavfi.idet.repeated.current_frame"

  let source: SourceInfo
  /// The picture, then `source.audio`.
  private(set) var tracks: [TrackTimes]
  /// The picture's, microseconds.
  private(set) var frameTimes: [Int64] = []
  private(set) var lastFrameMicroseconds: Int64 = 0
  /// Frames of which one field is that of the frame before.
  private(set) var repeatedFields = 0
  /// The first thing that the decoder complained of.
  public var complaint: String?

  public init(_ source: SourceInfo) {
    self.source = source
    tracks = [TrackTimes(isPicture: true)] + source.audio.map { _ in TrackTimes(isPicture: false) }
  }

  /// Whether the track of this place in `source.audio` has given any sound.
  public func hasHeard(_ number: Int) -> Bool { !tracks[number + 1].runs.isEmpty }

  public func command(_ tools: MediaTools, input: String) -> ProcessCommand {
    let mayBeFilm = source.video.claimedRates.contains(FrameRate.television)
    let fields = mayBeFilm ? "scale=160:ih:flags=area,idet,metadata=print:key=\(Self.repeatedKey):file=-:direct=1," : ""
    let picture = [
      "-map", "0:\(source.video.index)", "-vf", fields + "crop=2:2", "-fps_mode", "passthrough", "-enc_time_base",
      "1/1000000",
    ]
    return command(tools, input, listed(picture, as: 0) + source.audio.indices.flatMap(sound))
  }

  /// The same for the first frame of one sound track: it finds out which of them has spoilt the whole.
  public func command(_ tools: MediaTools, input: String, trying number: Int) -> ProcessCommand {
    command(tools, input, ["-frames:a", "1"] + sound(number))
  }

  private func command(_ tools: MediaTools, _ input: String, _ outputs: [String]) -> ProcessCommand {
    let budget = source.budgetSeconds(frames: source.video.packetCount)
    return tools.command(
      tools.quietFFmpeg + source.inputs(tools.input(input)) + outputs, clip: input, directory: nil,
      cpuSeconds: budget)
  }

  private func sound(_ number: Int) -> [String] {
    let format = "aformat=f=s16:r=\(AudioPlan.sampleRate):cl=mono"
    return listed(["-map", source.specifier(of: source.audio[number]), "-af", format], as: number + 1)
  }

  private func listed(_ track: [String], as number: Int) -> [String] {
    let mark = Self.pictureMark - Int64(number)
    return track + ["-bsf", "setts=pts=PTS:dts=\(mark)", "-flush_packets", "1", "-f", "framecrc", "pipe:1"]
  }

  /// Takes `0, MARK, TIME, DURATION, ...`, a picture's in microseconds and a sound's in samples; other lines are
  /// ignored.
  public mutating func take(line: String) {
    if line.hasPrefix(Self.repeatedKey), !line.hasSuffix("neither") { repeatedFields += 1 }
    let words = line.utf8.split { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: " ") }
    let numbers = words.prefix(4).compactMap { Int64(Substring($0)) }.filter { $0.magnitude < 1 << 48 }
    guard numbers.count == 4, case let number = Int(Self.pictureMark - numbers[1]), tracks.indices.contains(number)
    else { return }
    let (time, duration) = (numbers[2], min(max(0, numbers[3]), 1 << 32))
    if number > 0 {
      let microseconds = { (samples: Int64) in samples * 1000 / Int64(AudioPlan.sampleRate / 1000) }
      tracks[number].add(at: microseconds(time), lasting: microseconds(duration), units: duration)
    } else if frameTimes.count < Self.maxFrames {
      frameTimes.append(time)
      lastFrameMicroseconds = duration
      tracks[0].add(at: time, lasting: min(duration, TrackTimes.maxStepMicroseconds), units: 1)
    }
  }
}

extension SourceInfo {
  /// ffmpeg goes on however much does not decode, which is counted instead. It leaves a broadcast's clock to
  /// `Timeline`: by itself it may mend one jump twice, for the picture and for the sound. That clock is set two days
  /// ahead, since times before its wrap are negative, and sound at such times is lost.
  /// - Parameter clip: the words that open it.
  func inputs(_ clip: [String]) -> [String] {
    let pixels = ["-max_pixels", "\(Self.maxSidePixels * Self.maxSidePixels)"]
    let input = pixels + (isBroadcast ? ["-copyts", "-itsoffset", "200000"] : []) + clip
    return ["-max_error_rate", "1"] + input
      + (audio.contains(where: isReadApart) ? ["-fflags", "+nofillin"] + input : [])
  }

  /// A broadcast stamps only some frames of AAC, and ffmpeg fills in the others' times by the first sample rate, also
  /// when that has changed. The picture needs such filling in, so this sound comes from a second input without it.
  private func isReadApart(_ sound: AudioSource) -> Bool { isBroadcast && sound.codec == "aac" }

  /// What `-map` calls a sound of `inputs`.
  func specifier(of sound: AudioSource) -> String { "\(isReadApart(sound) ? 1 : 0):\(sound.index)" }

  /// CPU seconds within which a slow machine has decoded the clip, and encoded so many frames of it.
  func budgetSeconds(frames: Int) -> Int {
    let pixels = video.storedSize.width * video.storedSize.height + 20_000 * audio.count
    return Probe.budgetSeconds(bytes: sizeBytes) + frames * pixels / 1_000_000
  }
}
