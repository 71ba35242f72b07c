// What ffprobe says of a clip, read strictly: what is missing or odd is a failure with a reason, or an
// honest default named here.

import Base

/// A size in pixels.
public struct PixelSize: Hashable, Sendable, CustomStringConvertible {
  public var width: Int
  public var height: Int

  public init(_ width: Int, _ height: Int) {
    self.width = width
    self.height = height
  }

  public var description: String { "\(width)x\(height)" }
}

/// The clip's picture.
public struct VideoSource: Hashable, Sendable {
  /// The stream's number in the file.
  public var index: Int
  public var codec: String
  /// As stored, before rotation and pixel shape.
  public var storedSize: PixelSize
  /// Width over height of one pixel.
  public var sampleAspect: Rational
  /// Clockwise turn for display: 0, 90, 180 or 270 degrees.
  public var rotation: Int
  public var isInterlaced: Bool
  var colour: Colour
  /// The lowest rate that could hold all timestamps, and the average, as far as ffprobe knows them.
  var claimedRates: [Rational]
  public internal(set) var packetCount: Int

  /// Whether every frame is a key frame, as in the codecs of masters. A seek then costs nothing.
  var isIntraOnly: Bool { ["prores", "dnxhd", "jpeg2000", "cfhd", "v210", "rawvideo"].contains(codec) }

  /// The picture as it is looked at: square pixels (wide ones widen it), turned upright.
  public var displaySize: PixelSize {
    let aspect = sampleAspect
    let width = Int((Double(storedSize.width) * aspect.double).rounded())
    return rotation % 180 == 0 ? PixelSize(width, storedSize.height) : PixelSize(storedSize.height, width)
  }
}

/// What there is to know of a clip before it is decoded.
public struct SourceInfo: Hashable, Sendable {
  /// Sound tracks that are taken, and as many subtitles; more are left out.
  static let maxTracks = 32
  /// Pixels of the longer side.
  static let maxSidePixels = 8192
  /// Pixels of the shorter side; x264 wants at least a macroblock.
  static let minSidePixels = 16
  /// More streams than these are left out without a remark each.
  private static let maxRemarks = 64

  /// ffprobe's, of which all the rest is made.
  let answer: String
  /// A transport or program stream: it begins anywhere, and knows no length.
  let isBroadcast: Bool
  /// ffprobe's first name for the format, such as `mov` for QuickTime and MP4.
  let container: String
  /// By how many frames the picture is stamped late: AVI knows only when a frame is decoded.
  let lateFrames: Int
  /// An MP4 with more packets than its header lists.
  let isFragmented: Bool
  public let sizeBytes: Int64
  /// The container's time of its first packet, which ffmpeg counts from.
  let startMicroseconds: Int64
  /// The container's word for it; the frames decide.
  public let durationMicroseconds: Int64?
  /// The same, or ffprobe's guess for a broadcast.
  let statedMicroseconds: Int64?
  public private(set) var video: VideoSource
  public private(set) var audio: [AudioSource] = []
  public private(set) var subtitles: [SubtitleSource] = []
  public let chapters: [Chapter]
  /// The first frame's timecode, read as a clock; 0 without one.
  public let startTimecodeMilliseconds: Int
  private(set) var remarks: [Remark]
  /// The streams' numbers of those that `leaveOut` was given.
  private(set) var muteSounds: [Int] = []
  /// The channels of all audio streams so far.
  private var channelCount = 0
  /// Whether it has all that an encode of Dolby Vision 8.1 needs.
  private(set) var hasDolbyVision81 = false
  /// By stream, the finding that says that it was left out.
  private var bitmapSubtitles: [Int: Remark] = [:]
}

extension SourceInfo {
  /// Reads ffprobe's answer to `Probe.streams`, and chooses the streams that make the title.
  /// - Throws: `unreadable`, `noVideo`, `unsupported`.
  public init(ffprobe text: String) throws(MediaFailure) {
    let document: JSON
    do throws(JSONError) {
      document = try JSON(parsing: text)
    } catch {
      throw MediaFailure(.unreadable, "ffprobe's output is not valid JSON (\(error))")
    }
    guard let streams = document["streams"]?.array, let format = document["format"] else {
      throw MediaFailure(.unreadable, "ffprobe found no streams")
    }
    answer = text
    let picture = try Self.film(among: streams)
    video = try VideoSource(ffprobe: picture)
    video.colour.take(sideData: [picture, document["frames"]?[0]].flatMap { $0?["side_data_list"]?.array ?? [] })
    remarks = video.colour.remarks
    isBroadcast = format["format_name"]?.string?.hasPrefix("mpeg") ?? false
    container = String(format["format_name"]?.string?.prefix { $0 != "," } ?? "")
    lateFrames = format["format_name"] == "avi" ? min(16, VideoSource.int(picture["has_b_frames"]) ?? 0) : 0
    isFragmented = container == "mov" && (VideoSource.int(picture["nb_frames"]) ?? 0) < video.packetCount
    startMicroseconds = Self.microseconds(format["start_time"]) ?? 0
    sizeBytes = Int64(VideoSource.int(format["size"]) ?? 0)
    statedMicroseconds = Self.claimedLength(of: picture, in: format)
    durationMicroseconds = isBroadcast ? nil : statedMicroseconds
    chapters = (document["chapters"]?.array ?? []).prefix(Chapter.maxCount).compactMap(Chapter.init)
    startTimecodeMilliseconds = Self.timecode(among: [picture, format] + streams, rate: video.claimedRates.first)
    if let unread = document["unread_bytes"]?.integer, sizeBytes > 0 {
      let text = "the source is damaged: its last \(min(unread, sizeBytes) * 100 / sizeBytes)% cannot be read"
      remarks.append(Remark(.cutShort, unread > sizeBytes / 10 ? .hold : .look, text, at: statedMicroseconds))
    }
    let programmes = (document["programs"]?.array ?? []).map { ($0["streams"]?.array ?? []).map { $0["index"] } }
    let own = programmes.count > 1 ? programmes.first { $0.contains(picture["index"]) } : nil
    for stream in streams where stream["index"] != picture["index"] && !Self.isCover(stream) {
      if own?.contains(stream["index"]) == false {
        leaveOut(stream, .pass, "it belongs to another programme")
      } else {
        take(stream)
      }
    }
    let sideData = SideData(of: [picture] + (document["frames"]?.array ?? []))
    remarks += sideData.remarks
    if sideData.hasCaptions { addCaptions() }
    let colour = video.colour
    let loss = Remark(.leftOut, .look, SideData.dolbyVisionLoss)
    if colour.isDolbyVision, !remarks.contains(loss) { remarks.append(loss) }
    let startsWithRPU = SideData(of: Array(document["frames"]?.array?.prefix(1) ?? [])).hasRPUs
    hasDolbyVision81 =
      colour.isProfile81 && startsWithRPU && colour.highRange == .hdr10 && colour.primaries == "bt2020"
      && colour.masteringOptions.contains("master-display")
  }

  /// Its findings, without those about what the encode keeps after all.
  func remarks(keepingDolbyVision: Bool, burningIn stream: Int?) -> [Remark] {
    var remarks = remarks
    if keepingDolbyVision {
      remarks.removeAll { $0.text == SideData.dolbyVisionLoss || video.colour.remarks.contains($0) }
      let text = "the video is Dolby Vision 8.1; its HDR10 layer was tone-mapped for the SDR renditions"
      remarks.append(Remark(.converted, .pass, text))
    }
    if let stream {
      remarks.removeAll { $0 == bitmapSubtitles[stream] }
      remarks.append(Remark(.converted, .pass, "subtitle stream \(stream) was burnt in"))
    }
    return remarks
  }

  /// - Throws: `burnIn` if the recipe names a stream that has no bitmap subtitles.
  public func checkBurnIn(_ recipe: Recipe) throws(MediaFailure) {
    guard let stream = recipe.burntInStream, bitmapSubtitles[stream] == nil else { return }
    let others = bitmapSubtitles.keys.sorted().map(String.init).joined(separator: ", ")
    throw MediaFailure(
      .burnIn,
      "stream \(stream) has no bitmap subtitles; " + (others.isEmpty ? "the source has none" : "choose from \(others)"))
  }

  /// They state no language, and are in that of the dialogue.
  private mutating func addCaptions() {
    guard let captions = SubtitleSource(captionsIn: video.index, language: audio.preferred?.language ?? "und") else {
      return
    }
    if subtitles.contains(where: { $0.track == captions.track }) {
      let text = "the closed captions within the video were left out: a stream provides \(captions.track.name)"
      remarks.append(Remark(.leftOut, .pass, text))
    } else {
      subtitles.append(captions)
    }
  }

  /// The same with ffprobe's answer to `Probe.firstFrames`.
  public func adding(firstFrames text: String) throws(MediaFailure) -> SourceInfo {
    guard let frames = (try? JSON(parsing: text))?["frames"]?.array, let known = try? JSON(parsing: answer) else {
      return self
    }
    return try SourceInfo(ffprobe: known.adding([JSON.Member("frames", .array(frames))]).text)
  }

  /// The same with a finding, if its packets end long before the file does.
  public func adding(_ coverage: PacketCoverage) throws(MediaFailure) -> SourceInfo {
    guard coverage.unreadBytes > 0, let known = try? JSON(parsing: answer) else { return self }
    return try SourceInfo(ffprobe: known.adding([JSON.Member("unread_bytes", .integer(coverage.unreadBytes))]).text)
  }

  /// An IMF package, which only ffmpeg can read as a whole.
  public var isPackage: Bool { container == "imf" }

  /// Whether what describes its packets may be anywhere in the file.
  public var hasScatteredStructure: Bool { container == "mxf" || isFragmented }

  /// The same source as if it had no other audio. It stays as it is if the layout depends on the other streams.
  public func keepingDefaultAudio(of layout: AudioLayout) throws(MediaFailure) -> SourceInfo {
    guard let kept = layout.programmes.preferred, kept.mix.isEmpty, layout.remarks.isEmpty,
      let known = try? JSON(parsing: answer)
    else { return self }
    let streams = known["streams"]?.array?.filter {
      $0["codec_type"] != "audio" || VideoSource.int($0["index"]) == kept.index
    }
    let reduced = JSON.present([
      "streams": streams.map(JSON.array), "format": known["format"], "programs": known["programs"],
      "chapters": known["chapters"], "frames": known["frames"], "unread_bytes": known["unread_bytes"],
    ])
    return try SourceInfo(ffprobe: reduced.text)
  }

  /// Goes on without a sound track that the encoder cannot read.
  public mutating func leaveOut(_ sound: AudioSource) {
    audio.removeAll { $0 == sound }
    muteSounds.append(sound.index)
    remarks.append(
      Remark(.leftOut, .look, "audio stream \(sound.index) (\(sound.codec)) was left out: it cannot be decoded"))
  }

  private mutating func leaveOut(_ stream: JSON, _ verdict: Verdict, _ why: String) {
    guard remarks.count < Self.maxRemarks else { return }
    let name = "\(stream["codec_type"]?.string ?? "") stream \(VideoSource.int(stream["index"]) ?? 0)"
    remarks.append(
      Remark(.leftOut, verdict, "\(name) (\(stream["codec_name"]?.string ?? "unknown")) was left out: \(why)"))
  }

  private mutating func take(_ stream: JSON) {
    let tooMany = "a title can have at most \(Self.maxTracks) tracks of this type"
    switch stream["codec_type"]?.string {
    case "video" where isBroadcast && VideoSource.int(stream["nb_read_packets"]) ?? 0 > video.packetCount / 10:
      leaveOut(stream, .hold, "it may be another part of the recording; encode each part separately")
    case "video": leaveOut(stream, .pass, "stream \(video.index) is the main video")
    case "audio":
      defer { channelCount += VideoSource.int(stream["channels"]) ?? 0 }
      guard var sound = AudioSource(ffprobe: stream) else { return leaveOut(stream, .look, "it cannot be decoded") }
      sound.firstChannel = channelCount + 1
      if audio.count < Self.maxTracks { audio.append(sound) } else { leaveOut(stream, .look, tooMany) }
    case "subtitle" where SubtitleSource.bitmapCodecs.contains(stream["codec_name"]?.string ?? ""):
      let index = VideoSource.int(stream["index"]) ?? 0
      let kind = stream.has(disposition: "forced", orName: "forced") ? "forced subtitles" : "subtitles"
      let burning = ", or burn these \(kind) in (--burn-subtitles \(index))"
      leaveOut(stream, .look, "it is not a supported text format; upload a SubRip file instead" + burning)
      bitmapSubtitles[index] = remarks.last
    case "subtitle":
      guard let text = SubtitleSource(ffprobe: stream) else {
        return leaveOut(stream, .look, "it is not a supported text format; upload a SubRip file instead")
      }
      if subtitles.contains(where: { $0.track == text.track }) {
        return leaveOut(stream, .look, "an earlier stream already provides the track \(text.track.name)")
      }
      if subtitles.count < Self.maxTracks { subtitles.append(text) } else { leaveOut(stream, .look, tooMany) }
    case "data" where stream["codec_name"] == "smpte_436m_anc":
      leaveOut(stream, .look, "it may have closed captions; upload them as an SCC file")
    case "data" where container == "imf":
      leaveOut(stream, .look, "only a package's video and PCM audio are read; add it as a track from a file")
    // The others have the timecode, the chapters, or a camera's notes.
    default: break
    }
  }

  /// Posters and chapters' pictures have few frames, however large they are; of the others the largest is meant.
  private static func film(among streams: [JSON]) throws(MediaFailure) -> JSON {
    func number(_ key: String, _ stream: JSON) -> Int { VideoSource.int(stream[key]) ?? 0 }
    let pictures = streams.filter { $0["codec_type"]?.string == "video" && !isCover($0) }
    let most = pictures.map { number("nb_read_packets", $0) }.max() ?? 0
    let moving = pictures.filter { number("nb_read_packets", $0) >= (most + 3) / 4 }
    guard let film = moving.max(by: { number("width", $0) < number("width", $1) }) else { throw MediaFailure(.noVideo) }
    return film
  }

  private static func isCover(_ stream: JSON) -> Bool {
    stream.has(disposition: "attached_pic") || stream.has(disposition: "timed_thumbnails")
  }

  /// The picture's own, where it is told: a file is as long as its last subtitle. Matroska tells when things end.
  private static func claimedLength(of picture: JSON, in format: JSON) -> Int64? {
    // ffprobe shortens an AVI's length by the bytes that it lacks, but not its count of frames.
    if format["format_name"] == "avi", let frames = VideoSource.int(picture["nb_frames"]),
      let tick = picture["time_base"]?.string.flatMap(Rational.init(parsing:)), frames <= 2 * Survey.maxFrames
    {
      return microseconds(.string("\(Double(frames) * tick.double)"))
    }
    guard format["format_name"]?.string?.hasPrefix("matroska") == true else {
      return microseconds(picture["duration"]) ?? microseconds(format["duration"])
    }
    let parts = (picture["tags"]?["DURATION"]?.string ?? "").split(separator: ":").compactMap { Double($0) }
    let seconds = parts.reduce(0.0) { $0 * 60 + $1 }
    let ends = [seconds > 0 ? microseconds(.string("\(seconds)")) : nil, microseconds(format["duration"])]
    return ends.compactMap(\.self).min().map { $0 - (microseconds(format["start_time"]) ?? 0) }
  }

  private static func timecode(among holders: [JSON], rate: Rational?) -> Int {
    let text = holders.lazy.compactMap { ($0["tags"]?["timecode"] ?? $0["tags"]?["TIMECODE"])?.string }.first ?? ""
    let fields = text.split { ":;.".contains($0) }.compactMap { UInt8($0).map(Int.init) }
    guard fields.count == 4 else { return 0 }
    let fraction = min(1, Double(fields[3]) / max(1, rate?.double ?? 25))
    return ((fields[0] * 60 + fields[1]) * 60 + fields[2]) * 1000 + Int(fraction * 1000)
  }

  /// ffprobe writes seconds as decimals in strings; nil for `N/A` and the absurd.
  static func microseconds(_ value: JSON?) -> Int64? {
    guard let text = value?.string, let seconds = Double(text), seconds.isFinite, abs(seconds) < 1e9 else { return nil }
    return Int64(exactly: (seconds * 1e6).rounded())
  }
}

extension SourceInfo: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(answer)
    writer.list(muteSounds) { $0.count($1) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let answer = try reader.lengthPrefixedString()
    guard let source = try? SourceInfo(ffprobe: answer) else { throw .badValue("ffprobe's answer") }
    self = source
    for index in try reader.list({ reader throws(DecodeError) in try reader.number() }) {
      if let sound = audio.first(where: { $0.index == index }) { leaveOut(sound) }
    }
  }
}

extension VideoSource {
  init(ffprobe stream: JSON) throws(MediaFailure) {
    guard let index = Self.int(stream["index"]), let codec = stream["codec_name"]?.string else {
      throw MediaFailure(.unsupported, "its video codec is unknown")
    }
    guard let width = Self.int(stream["width"]), let height = Self.int(stream["height"]), width > 0, height > 0 else {
      throw MediaFailure(.unreadable, "its video has no width or height")
    }
    guard max(width, height) <= SourceInfo.maxSidePixels, min(width, height) >= SourceInfo.minSidePixels else {
      throw MediaFailure(
        .unsupported,
        "it is \(width)x\(height); each side must be \(SourceInfo.minSidePixels) to \(SourceInfo.maxSidePixels) pixels")
    }
    let fields = stream["field_order"]?.string ?? "progressive"
    self.init(
      index: index, codec: codec, storedSize: PixelSize(width, height),
      sampleAspect: Self.sampleAspect(stream["sample_aspect_ratio"]?.string),
      rotation: Self.rotation(stream), isInterlaced: ["tt", "bb", "tb", "bt"].contains(fields),
      colour: try Colour(ffprobe: stream, size: PixelSize(width, height)),
      claimedRates: ["r_frame_rate", "avg_frame_rate"].compactMap {
        stream[$0]?.string.flatMap(Rational.init(parsing:))
      },
      packetCount: Self.int(stream["nb_read_packets"]) ?? 0)
    guard packetCount <= Survey.maxFrames else {
      throw MediaFailure(.unsupported, "it has more than \(Survey.maxFrames) frames")
    }
    guard max(displaySize.width, displaySize.height) <= SourceInfo.maxSidePixels,
      min(displaySize.width, displaySize.height) >= SourceInfo.minSidePixels
    else { throw MediaFailure(.unsupported, "its display size of \(displaySize) pixels is out of range") }
  }

  /// Pixels are square where nothing is said; a ratio over 4 is damage, not a film.
  private static func sampleAspect(_ text: String?) -> Rational {
    guard let aspect = text.flatMap(Rational.init(parsing:)), (0.25...4).contains(aspect.double) else {
      return Rational(1)
    }
    return aspect
  }

  /// ffprobe gives the display matrix's turn counterclockwise, in degrees; only right angles are kept.
  private static func rotation(_ stream: JSON) -> Int {
    for item in stream["side_data_list"]?.array ?? [] {
      guard let degrees = item["rotation"]?.number, degrees.isFinite, abs(degrees) <= 360 else { continue }
      let quarter = (Int((-degrees / 90).rounded()) % 4 + 4) % 4
      return quarter * 90
    }
    return 0
  }

  /// Nil for what counts nothing in any clip, so that sums cannot overflow.
  static func int(_ value: JSON?) -> Int? {
    guard let number = value?.integer ?? value?.string.flatMap({ Int64($0) }) else { return nil }
    return (0..<1 << 48).contains(number) ? Int(number) : nil
  }
}
