// The moov of a one-track fragmented file: what a player must know before the first fragment, and what a
// manifest says of it (RFC 6381 codec strings from avcC, hvcC, av1C and esds).

import Base

/// A track's kind and what only that kind has.
public enum TrackKind: Hashable, Sendable {
  case video(PixelSize)
  case audio(channels: Int, sampleRate: Int)
}

/// What a track's initialisation segment says.
public struct TrackHeader: Hashable, Sendable {
  /// Bytes of a moov that is read; ours have under a thousand.
  static let maxMoovBytes = 1 << 20

  var trackID: UInt32
  /// Ticks a second of the track's times.
  public var timescale: UInt32
  public var kind: TrackKind
  /// RFC 6381: `avc1.64001f`, `mp4a.40.2`.
  public var codec: String
  /// Ticks of the media that come before time 0: a sound's priming, a picture's reordering.
  public var skippedTicks: Int64
  /// What a fragment takes where it says nothing (trex).
  var defaults: SampleDefaults
  /// The codec string of its Dolby Vision metadata, such as `dvh1.08.06`. Other devices play it as `codec`.
  public var dolbyVision: String?

  /// Reads the contents of a `moov`.
  /// - Throws: `badOutput`.
  public init(moov span: RawSpan) throws(MediaFailure) {
    do throws(DecodeError) {
      var tracks = 0
      var walker = BoxWalker(span)
      while !walker.isAtEnd {
        var type = BoxType("moov")
        _ = try walker.next(&type)
        if type == BoxType("trak") { tracks += 1 }
      }
      guard tracks == 1 else { throw DecodeError.badValue("number of tracks") }
      self = try Self.parse(span)
    } catch {
      throw MediaFailure(.badOutput, "moov: \(error)")
    }
  }

  private static func need<T>(
    _ span: RawSpan, _ path: [BoxType], _ body: (RawSpan) throws(DecodeError) -> T
  ) throws(DecodeError) -> T {
    guard let value = try withBox(span, path[...], body) else { throw .badValue("moov: a box is missing") }
    return value
  }

  private static func parse(_ moov: RawSpan) throws(DecodeError) -> TrackHeader {
    let trak = BoxType("trak")
    let mdia = BoxType("mdia")
    let trackID = try need(moov, [trak, BoxType("tkhd")]) { span throws(DecodeError) in
      var reader = ByteReader(span)
      let (version, _) = try reader.versionAndFlags()
      try reader.skip(version == 1 ? 16 : 8)
      return try reader.uint32()
    }
    let timescale = try need(moov, [trak, mdia, BoxType("mdhd")]) { span throws(DecodeError) in
      var reader = ByteReader(span)
      let (version, _) = try reader.versionAndFlags()
      try reader.skip(version == 1 ? 16 : 8)
      return try reader.uint32()
    }
    guard timescale > 0 else { throw .badValue("timescale") }
    let path = [trak, mdia, BoxType("minf"), BoxType("stbl"), BoxType("stsd")]
    let (kind, codec) = try need(moov, path, sampleEntry)
    let defaults = try need(moov, [BoxType("mvex"), BoxType("trex")]) { span throws(DecodeError) in
      var reader = ByteReader(span)
      try reader.skip(12)
      return SampleDefaults(duration: try reader.uint32(), size: try reader.uint32(), flags: try reader.uint32())
    }
    let skipped = try withBox(moov, [trak, BoxType("edts"), BoxType("elst")], editedTicks) ?? 0
    var header = TrackHeader(
      trackID: trackID, timescale: timescale, kind: kind, codec: codec, skippedTicks: skipped, defaults: defaults)
    if codec.hasPrefix("hvc1") { header.dolbyVision = try need(moov, path, dolbyVisionName) }
    return header
  }

  init(
    trackID: UInt32, timescale: UInt32, kind: TrackKind, codec: String, skippedTicks: Int64, defaults: SampleDefaults
  ) {
    self.trackID = trackID
    self.timescale = timescale
    self.kind = kind
    self.codec = codec
    self.skippedTicks = skippedTicks
    self.defaults = defaults
  }

  /// One edit that begins within the media, or none: anything else would be a cut.
  private static func editedTicks(_ span: RawSpan) throws(DecodeError) -> Int64 {
    var reader = ByteReader(span)
    let (version, _) = try reader.versionAndFlags()
    let count = try reader.uint32()
    guard count == 1 else { throw .badValue("number of edits") }
    try reader.skip(version == 1 ? 8 : 4)
    let start = version == 1 ? try reader.int64() : Int64(try reader.int32())
    guard start >= 0 else { throw .badValue("edit") }
    return start
  }

  private static func sampleEntry(_ stsd: RawSpan) throws(DecodeError) -> (TrackKind, String) {
    var head = ByteReader(stsd)
    _ = try head.versionAndFlags()
    guard try head.uint32() == 1 else { throw .badValue("number of sample entries") }
    var walker = BoxWalker(head.rest())
    var type = BoxType("stsd")
    guard !walker.isAtEnd else { throw .truncated }
    let entry = try walker.next(&type)
    if ["avc1", "avc3", "hvc1", "av01", "encv"].map(BoxType.init).contains(type) { return try videoEntry(entry, type) }
    if ["mp4a", "ec-3", "enca"].map(BoxType.init).contains(type) { return try audioEntry(entry) }
    throw .badValue("sample entry")
  }

  private static func videoEntry(_ entry: RawSpan, _ type: BoxType) throws(DecodeError) -> (TrackKind, String) {
    var reader = ByteReader(entry)
    try reader.skip(24)
    let size = PixelSize(Int(try reader.uint16()), Int(try reader.uint16()))
    try reader.skip(50)
    let boxes = reader.rest()
    if let profile = try withBox(boxes, [BoxType("avcC")], avcProfile) {
      // An encrypted track says what it has been.
      let wasInBand = try withBox(boxes, [BoxType("sinf"), BoxType("frma")]) { span throws(DecodeError) in
        var reader = ByteReader(span)
        return try reader.bytes(4).elementsEqual("avc3".utf8)
      }
      return (.video(size), (wasInBand ?? (type == BoxType("avc3")) ? "avc3." : "avc1.") + profile)
    }
    if let codec = try withBox(boxes, [BoxType("hvcC")], hevcName) { return (.video(size), codec) }
    if let codec = try withBox(boxes, [BoxType("av1C")], av1Name) { return (.video(size), codec) }
    throw .badValue("decoder configuration")
  }

  /// Dolby Vision Streams Within the ISO Base Media File Format, 2.2: seven bits of profile, then six of level.
  private static func dolbyVisionName(_ stsd: RawSpan) throws(DecodeError) -> String? {
    var entry = ByteReader(stsd)
    // The description's head, the entry's box header, and its fields.
    try entry.skip(8 + 8 + 78)
    return try withBox(entry.rest(), [BoxType("dvvC")]) { span throws(DecodeError) in
      var reader = ByteReader(span)
      try reader.skip(2)
      let word = try reader.uint16()
      return "dvh1." + [word >> 9, word >> 3 & 0x3F].map { String(100 + $0).dropFirst() }.joined(separator: ".")
    }
  }

  private static func avcProfile(_ span: RawSpan) throws(DecodeError) -> String {
    var reader = ByteReader(span)
    try reader.skip(1)
    return Hex.encode(try reader.bytes(3))
  }

  /// ISO/IEC 14496-15, E.3: profile, compatibility flags from the last to the first, tier and level, constraints.
  private static func hevcName(_ span: RawSpan) throws(DecodeError) -> String {
    var reader = ByteReader(span)
    try reader.skip(1)
    let (profile, flags) = (try reader.uint8(), try reader.uint32())
    let reversed = (0..<32).reduce(UInt32(0)) { $0 << 1 | flags >> $1 & 1 }
    let constraints = try reader.bytes(6).reversed().drop { $0 == 0 }.reversed().map { "." + Hex.encode([$0]) }
    return "hvc1.\(profile & 0x1F).\(String(reversed, radix: 16)).\(profile & 0x20 == 0 ? "L" : "H")"
      + "\(try reader.uint8())" + constraints.joined()
  }

  /// AV1 Codec ISO Media File Format Binding, section 5: profile, level and tier, bit depth.
  private static func av1Name(_ span: RawSpan) throws(DecodeError) -> String {
    var reader = ByteReader(span)
    try reader.skip(1)
    let (first, second) = (try reader.uint8(), try reader.uint8())
    let level = String(100 + Int(first & 0x1F)).dropFirst()
    return "av01.\(first >> 5).\(level)\(second & 0x80 == 0 ? "M" : "H").\(second & 0x40 == 0 ? "08" : "10")"
  }

  /// The entry's own channel count is 2 whatever the sound is (older muxers), so it is the codec's that counts.
  private static func audioEntry(_ entry: RawSpan) throws(DecodeError) -> (TrackKind, String) {
    var reader = ByteReader(entry)
    try reader.skip(24)
    let rate = Int(try reader.uint32() >> 16)
    // Dolby's count means nothing (ETSI TS 102 366, F.5.2).
    if try withBox(reader.rest(), [BoxType("dec3")], { _ in true }) != nil {
      return (.audio(channels: 2, sampleRate: rate), "ec-3")
    }
    guard let (channels, codec) = try withBox(reader.rest(), [BoxType("esds")], audioConfig) else {
      throw .badValue("esds")
    }
    return (.audio(channels: channels, sampleRate: rate), codec)
  }

  /// esds: ES descriptor (3) > decoder config (4) > AudioSpecificConfig (5): five bits of object type, four of
  /// sampling frequency, four of channel configuration (ISO/IEC 14496-3, 1.6.2.1).
  private static func audioConfig(_ span: RawSpan) throws(DecodeError) -> (Int, String) {
    var reader = ByteReader(span)
    _ = try reader.versionAndFlags()
    try descriptor(3, &reader)
    try reader.skip(2)
    guard try reader.uint8() & 0xE0 == 0 else { throw .badValue("ES flags") }
    try descriptor(4, &reader)
    let object = try reader.uint8()
    try reader.skip(12)
    guard object == 0x40 else { throw .badValue("audio object type") }
    try descriptor(5, &reader)
    let config = try reader.uint16()
    guard config >> 11 != 31, config >> 7 & 0xF != 15 else { throw .badValue("AudioSpecificConfig") }
    return (Int(config >> 3 & 0xF), "mp4a.40.\(config >> 11)")
  }

  /// A descriptor's tag and its length in up to four bytes of seven bits.
  @_lifetime(reader: copy reader)
  private static func descriptor(_ tag: UInt8, _ reader: inout ByteReader) throws(DecodeError) {
    guard try reader.uint8() == tag else { throw .badValue("descriptor") }
    for _ in 0..<4 where try reader.uint8() < 0x80 { return }
    throw .badValue("descriptor length")
  }
}
