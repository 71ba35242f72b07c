// The clip is decoded once before it is encoded, for nothing but the times of its frames. Counts of packets and what
// a container claims lose time wherever frames do not decode or timestamps jump; what the decoder gives does not.

import Base
import World

/// The run that lists the frames, and what it has printed.
public struct Survey: Sendable {
  /// Twelve hours at 60 frames a second.
  static let maxFrames = 2_592_000
  /// Each track is listed by a muxer of its own, with this less the track's number in the place of its decoding times.
  /// That tells their lines apart, and keeps ffmpeg from straightening times that go backwards.
  public static let pictureMark: Int64 = -1_000_000_000_000
  private static let repeatedKey = "lavfi.idet.repeated.current_frame"

  public let source: SourceInfo
  /// The picture, then `source.audio`.
  private(set) var tracks: [TrackTimes]
  /// The picture's, microseconds.
  private(set) var frameTimes = FrameTimes()
  private(set) var lastFrameMicroseconds: Int64 = 0
  /// Frames of which one field is that of the frame before.
  private(set) var repeatedFields = 0
  /// The first thing that the decoder complained of.
  public var complaint: String?

  /// How far the listing has come, in microseconds from its first frame.
  public var listedMicroseconds: Int64 { tracks.filter { !$0.runs.isEmpty }.map { $0.end - $0.start }.max() ?? 0 }

  public init(_ source: SourceInfo) {
    self.source = source
    tracks = [TrackTimes(isPicture: true)] + source.audio.map { _ in TrackTimes(isPicture: false) }
  }

  /// Whether the track of this place in `source.audio` has given any sound.
  public func hasHeard(_ number: Int) -> Bool { !tracks[number + 1].runs.isEmpty }

  /// The run that lists the audio, and the video too if asked. Nil if there is nothing to list.
  public func command(_ tools: MediaTools, input: String, withVideo: Bool) -> ProcessCommand? {
    let outputs = (withVideo ? picture() : []) + source.audio.indices.flatMap(sound)
    return outputs.isEmpty ? nil : command(tools, input, outputs)
  }

  /// - Parameter end: the time at which the listing stops, in microseconds.
  func picture(until end: Int64? = nil) -> [String] {
    let trim = end.map { "trim=end=\($0)us," } ?? ""
    let mayBeFilm = source.video.claimedRates.contains(FrameRate.television)
    // Chroma that was resampled as if progressive mixes both fields, and so never repeats.
    let reduced = "scale=160:ih:flags=area,format=gray"
    let fields = mayBeFilm ? "\(reduced),idet,metadata=print:key=\(Self.repeatedKey):file=-:direct=1," : ""
    let track = [
      "-map", "0:\(source.video.index)", "-vf", trim + fields + "crop=2:2", "-fps_mode", "passthrough",
      "-enc_time_base",
      "1/1000000",
    ]
    return listed(track, as: 0)
  }

  /// The same for the first frame of one sound track: it finds out which of them has spoilt the whole.
  public func command(_ tools: MediaTools, input: String, trying number: Int) -> ProcessCommand {
    command(tools, input, ["-frames:a", "1"] + sound(number))
  }

  func command(_ tools: MediaTools, _ input: String, _ outputs: [String], from time: Int64? = nil)
    -> ProcessCommand
  {
    let budget = source.budgetSeconds(frames: source.video.packetCount)
    return tools.command(
      tools.quietFFmpeg + source.inputs(tools.input(input), from: time) + outputs, clip: input, directory: nil,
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

  static func reportsRepeatedField(_ line: String) -> Bool { line.hasPrefix(repeatedKey) && !line.hasSuffix("neither") }

  /// Reads `0, MARK, TIME, DURATION, ...`. Track 0 is the video, in microseconds; audio is in samples.
  static func frame(in line: String) -> (track: Int, time: Int64, duration: Int64)? {
    let words = line.utf8.split { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: " ") }
    let numbers = words.prefix(4).compactMap { Int64(Substring($0)) }.filter { $0.magnitude < 1 << 48 }
    guard numbers.count == 4 else { return nil }
    return (Int(pictureMark - numbers[1]), numbers[2], min(max(0, numbers[3]), 1 << 32))
  }

  /// Takes a line that a `command` prints.
  public mutating func take(line: String) {
    if Self.reportsRepeatedField(line) { repeatedFields += 1 }
    guard let (number, time, duration) = Self.frame(in: line), tracks.indices.contains(number) else { return }
    if number > 0 {
      let microseconds = { (samples: Int64) in samples * 1000 / Int64(AudioPlan.sampleRate / 1000) }
      tracks[number].add(at: microseconds(time), lasting: microseconds(duration), units: duration)
    } else {
      addFrame(at: time, lasting: duration)
    }
  }

  private mutating func addFrame(at time: Int64, lasting duration: Int64) {
    guard frameTimes.count < Self.maxFrames else { return }
    frameTimes.append(time)
    countFrame(at: time, lasting: duration)
  }

  private mutating func countFrame(at time: Int64, lasting duration: Int64) {
    lastFrameMicroseconds = duration
    tracks[0].add(at: time, lasting: min(duration, TrackTimes.maxStepMicroseconds), units: 1)
  }

  /// What decoding would find if the source were as its container says. Nil if that tells no length or rate.
  public init?(expectedOf source: SourceInfo) {
    guard let length = source.statedMicroseconds, length > 0, let rate = source.video.claimedRates.last, rate.double > 0
    else { return nil }
    self.init(source)
    addEvenFrames(from: 0, lasting: length, at: rate)
    for number in tracks.indices.dropFirst() {
      tracks[number].add(at: 0, lasting: length, units: length / 1000 * Int64(AudioPlan.sampleRate / 1000))
    }
  }

  /// Takes frames that were not decoded. Times are in microseconds.
  mutating func addEvenFrames(from start: Int64, lasting length: Int64, at rate: Rational) {
    let step = 1e6 / rate.double
    for frame in 0..<Int(min(Double(Self.maxFrames), max(1, (Double(length) / step).rounded()))) {
      addFrame(at: start + Int64((Double(frame) * step).rounded()), lasting: Int64(step))
    }
  }

  /// Takes frames that were listed apart from the audio.
  /// - Precondition: it has none yet.
  public mutating func add(_ frames: FrameList) {
    precondition(frameTimes.isEmpty, "the video was surveyed twice")
    frameTimes = frames.times
    for (time, duration) in zip(frames.times, frames.durations) { countFrame(at: time, lasting: duration) }
    repeatedFields = frames.repeatedFields
    complaint = frames.complaint ?? complaint
  }
}

/// So that other nodes come to the same plan without decoding the clip.
extension Survey: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    source.encode(to: &writer)
    for track in tracks { track.encode(to: &writer) }
    for frame in frameTimes.indices { writer.signedVarint(frameTimes[frame] - (frame > 0 ? frameTimes[frame - 1] : 0)) }
    writer.count(Int(lastFrameMicroseconds))
    writer.count(repeatedFields)
    writer.list(complaint.map { [$0] } ?? []) { $0.lengthPrefixed($1) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    self.init(try SourceInfo(from: &reader))
    for index in tracks.indices { tracks[index] = try TrackTimes(from: &reader, isPicture: index == 0) }
    for _ in 0..<tracks[0].units {
      let time = try (frameTimes.last ?? 0) &+ reader.signedVarint()
      guard time.magnitude < 1 << 48 else { throw .badValue("a frame's time") }
      frameTimes.append(time)
    }
    lastFrameMicroseconds = Int64(try reader.number())
    repeatedFields = try reader.number()
    complaint = try reader.list { reader throws(DecodeError) in try reader.lengthPrefixedString() }.first
  }
}

extension SourceInfo {
  /// ffmpeg goes on however much does not decode, which is counted instead. It leaves a broadcast's clock to
  /// `Timeline`: by itself it may mend one jump twice, for the picture and for the sound. That clock is set two days
  /// ahead, since times before its wrap are negative, and sound at such times is lost.
  /// - Parameters:
  ///   - clip: the words that open it.
  ///   - time: of the survey, in microseconds, before which no frame is needed; the frames keep their times.
  func inputs(_ clip: [String], from time: Int64? = nil) -> [String] {
    let pixels = ["-max_pixels", "\(Self.maxSidePixels * Self.maxSidePixels)"]
    let ahead: Int64 = isBroadcast ? 200_000 : 0
    var clock = isBroadcast ? ["-copyts", "-itsoffset", "\(ahead)"] : []
    if let time {
      clock += isBroadcast ? ["-noaccurate_seek", "-seek_timestamp", "1"] : ["-copyts", "-start_at_zero"]
      clock += ["-ss", "\(time - ahead * 1_000_000)us"]
    }
    let input = pixels + clock + clip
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
