// A written track as one task describes it to another: all that manifests need, with the whole file as its one piece.
// Dubs are stored in this form, so a change needs a new `Dub.version`.

import Base

extension PackedTrack: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    header.encode(to: &writer)
    for number in [sizeBytes, initialisation.count, index.count, Int64(frameCount)] { writer.count(Int(number)) }
    writer.list(segments) { writer, segment in
      let numbers = [
        segment.range.offset, segment.range.count, segment.typeBytes, segment.startTicks, segment.durationTicks,
        segment.keyFrameBytes,
      ]
      for number in numbers { writer.count(Int(number)) }
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    header = try TrackHeader(from: &reader)
    pieces = [.source(FileRange(offset: 0, count: Int64(try reader.number())))]
    initialisation = FileRange(offset: 0, count: Int64(try reader.number()))
    index = FileRange(offset: initialisation.count, count: Int64(try reader.number()))
    frameCount = try reader.number()
    segments = try reader.list { reader throws(DecodeError) in
      try Segment(
        range: FileRange(offset: Int64(reader.number()), count: Int64(reader.number())),
        typeBytes: Int64(reader.number()), startTicks: Int64(reader.number()), durationTicks: Int64(reader.number()),
        keyFrameBytes: Int64(reader.number()))
    }
    guard !segments.isEmpty else { throw .badValue("a track's segments") }
  }
}

extension TrackHeader: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    for number in [trackID, timescale, defaults.duration, defaults.size, defaults.flags] { writer.uint32(number) }
    let (isVideo, numbers) =
      switch kind {
      case .video(let size): (true, [size.width, size.height])
      case .audio(let channels, let sampleRate): (false, [channels, sampleRate])
      }
    writer.flag(isVideo)
    for number in numbers { writer.count(number) }
    writer.lengthPrefixed(codec)
    writer.signedVarint(skippedTicks)
    writer.list(dolbyVision.map { [$0] } ?? []) { $0.lengthPrefixed($1) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    trackID = try reader.uint32()
    timescale = try reader.uint32()
    guard timescale > 0 else { throw .badValue("timescale") }
    defaults = try SampleDefaults(duration: reader.uint32(), size: reader.uint32(), flags: reader.uint32())
    kind =
      try reader.flag()
      ? .video(PixelSize(reader.number(), reader.number()))
      : .audio(channels: reader.number(), sampleRate: reader.number())
    codec = try reader.lengthPrefixedString()
    skippedTicks = try reader.signedVarint()
    dolbyVision = try reader.list { reader throws(DecodeError) in try reader.lengthPrefixedString() }.first
  }
}
