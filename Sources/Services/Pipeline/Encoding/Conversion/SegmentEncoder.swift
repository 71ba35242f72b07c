// Encodes one chunk of a conversion. Each segment of the top rendition is decoded by itself, so neither a seek nor a
// change of the frame size can move a frame.

import Base
import Media
import World

struct ConvertedChunk: Sendable {
  /// The encoder's files for one rendition, joined.
  struct Pack: Sendable {
    let file: PublishedFile
    /// By segment, in bytes.
    let sizes: [Int]
  }

  /// One for each of `ConversionPlan.encodedOutputs`.
  var packs: [Pack] = []
}

extension ConvertedChunk: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.list(packs) { writer, pack in
      pack.file.encode(to: &writer)
      writer.list(pack.sizes) { $0.count($1) }
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    packs = try reader.list { reader throws(DecodeError) -> Pack in
      let file = try PublishedFile(from: &reader)
      return Pack(file: file, sizes: try reader.list { reader throws(DecodeError) in try reader.number() })
    }
  }
}

/// Loop-bound.
struct SegmentEncoder {
  /// A rendition's part of the chunk while it is written.
  private struct OpenPack {
    let output: Int
    let writer: NamedWriter
    var sizes: [Int] = []
    /// The previous segment's CRF.
    var factor = SizeSearch.typicalFactor
  }

  let attempt: Attempt
  let source: ConversionSource
  let encryption: TitleEncryption?
  private let commands: ConversionCommands
  private let directory: String
  private var plan: ConversionPlan { source.plan }
  private var disk: any Disk { attempt.world.disk }

  init(_ attempt: Attempt, _ source: ConversionSource, _ encryption: TitleEncryption?) throws {
    self.attempt = attempt
    self.source = source
    self.encryption = encryption
    directory = try attempt.absolute(attempt.directory)
    commands = try ConversionCommands(source.plan, attempt.job.recipe, attempt.tools, directory: directory)
  }

  func chunk(_ number: Int) async throws -> ConvertedChunk {
    try await attempt.results.value(of: Stage(.secondPass, number)) { try await encode(chunk: number) }
  }

  private func encode(chunk number: Int) async throws -> ConvertedChunk {
    let track = plan.source.track
    let segments = plan.chunks(seconds: attempt.job.recipe.chunkSeconds)[number]
    let part = try await disk.open(
      try await attempt.results.path(of: source.parts[number], by: Stage(.analysis)), .read)
    defer { part.close() }
    var packs: [OpenPack] = []
    for output in plan.encodedOutputs {
      packs.append(OpenPack(output: output, writer: try await NamedWriter("\(attempt.directory)/\(output)", on: disk)))
    }
    var fragment = track.initialisation
    for segment in segments {
      attempt.position = track.segments[segment].startTicks / track.timescale * 1_000_000
      fragment = FileRange(offset: fragment.end, count: track.segments[segment].fragment.count)
      let input = try await NamedWriter("\(attempt.directory)/\(SegmentCommands.file)", on: disk)
      for range in [track.initialisation, fragment] { try await input.append(range, of: part) }
      _ = try await input.finish(type: "mp4")
      try await decode(segment: segment)
      for index in packs.indices { try await encode(segment: segment, into: &packs[index]) }
      attempt.advance(to: (segment + 1 - segments.lowerBound) * 100 / segments.count)
    }
    attempt.position = nil
    var chunk = ConvertedChunk()
    for pack in packs {
      let file = try await pack.writer.finish(type: "pack")
      try await attempt.results.add("\(pack.output)", as: file)
      chunk.packs.append(ConvertedChunk.Pack(file: file, sizes: pack.sizes))
    }
    return chunk
  }

  private func decode(segment: Int) async throws {
    let frames = plan.frames(inSegment: segment)
    let check = KeyCheck(attempt: attempt, encryption: encryption)
    try await check.decode(commands.decode(frames: frames, encryption?[plan.source.keyTier]))
    let bytes = try await disk.status("\(attempt.directory)/\(ConversionCommands.framesFile)")?.sizeBytes ?? 0
    guard bytes == Int64(frames) * commands.frameBytes else {
      throw check.undecodable("expected \(frames) frames, found \(bytes / commands.frameBytes)")
    }
  }

  private func encode(segment: Int, into pack: inout OpenPack) async throws {
    let frames = plan.frames(inSegment: segment)
    let target = plan.targetBytes(ofOutput: pack.output, segment: segment)
    var search = SizeSearch(targetBytes: target, startingAt: pack.factor)
    while true {
      let command = commands.encode(output: pack.output, frames: frames, factor: search.factor)
      try await attempt.run(command, directory, for: .encoding)
      let file = try await disk.open("\(attempt.directory)/\(ShotCommands.encodeFile)", .read)
      defer { file.close() }
      let whole = FileRange(offset: 0, count: file.sizeBytes)
      let bytes = try commands.check(try await file.scanTrack(in: whole), output: pack.output, frames: frames)
      guard search.accepts(bytes: bytes) else { continue }
      try await pack.writer.append(whole, of: file)
      pack.sizes.append(Int(whole.count))
      pack.factor = search.factor
      return
    }
  }
}
