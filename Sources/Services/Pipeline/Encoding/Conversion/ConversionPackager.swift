// Makes the track files of a conversion: from its encoded chunks, or from the coded frames of a published rendition.

import Base
import Media
import World

/// Loop-bound.
struct ConversionPackager {
  let encoder: SegmentEncoder
  private var attempt: Attempt { encoder.attempt }
  private var plan: ConversionPlan { encoder.source.plan }
  private var disk: any Disk { attempt.world.disk }
  private var reader: PublishedReader { PublishedReader(attempt: attempt) }

  /// All outputs, encrypted as the title is, among this node's published files.
  func publishedVideos() async throws -> [WrittenTrack] {
    try await disk.makeDirectories(attempt.context.paths.media)
    let publisher = TrackPublisher(attempt, encoder.encryption)
    var tracks: [WrittenTrack] = []
    for output in plan.outputs.indices {
      let tier = plan.outputs[output].model.keyTier
      tracks.append(try await publisher.publish(try await video(output), tier: tier, by: Stage(.packaging, output)))
    }
    guard tracks.allSatisfy({ plan.isAligned($0.track) && $0.track.header.codec.hasPrefix("avc1") }) else {
      throw MediaFailure(.badOutput, "a converted rendition is not avc1 with the title's segments")
    }
    return tracks
  }

  /// It is clear.
  func video(_ output: Int) async throws -> WrittenTrack {
    try await attempt.results.value(of: Stage(.packaging, output)) {
      let model = plan.outputs[output].model
      guard let pack = plan.encodedOutputs.firstIndex(of: output) else {
        let clear = try await reader.clearCopy(of: model, encoder.encryption)
        return try await TrackWriter(attempt: attempt).repack(clear) { try $0.repackagedAsAVC1() }
      }
      return try await join(pack: pack, model: model)
    }
  }

  /// Nil unless it is H.264.
  private func clearTrack(of video: PublishedVideo) async throws -> (path: String, track: TrackFile)? {
    guard video.coding.codec == .h264 else { return nil }
    let path = "\(attempt.directory)/" + (try await reader.clearCopy(of: video, encoder.encryption))
    let file = try await disk.open(path, .read)
    defer { file.close() }
    return (path, try await file.scanTrack(in: FileRange(offset: 0, count: file.sizeBytes)))
  }

  /// A published segment that has the parameter sets of its new encode is kept instead of it.
  private func join(pack number: Int, model: PublishedVideo) async throws -> WrittenTrack {
    let published = try await clearTrack(of: model)
    var packer = VideoPacker()
    var locations: [(path: String, offset: Int64)] = []
    for chunk in encoder.source.parts.indices {
      let pack = try await encoder.chunk(chunk).packs[number]
      let path = try await attempt.results.path(of: pack.file, by: Stage(.secondPass, chunk))
      let file = try await disk.open(path, .read)
      defer { file.close() }
      var range = FileRange(offset: 0, count: 0)
      for size in pack.sizes {
        range = FileRange(offset: range.end, count: Int64(size))
        let encode = try await file.scanTrack(in: range)
        let segment = locations.count
        if let published {
          let sets = try await reader.parameterSets(ofSegment: segment, in: model)
          if let kept = encode.withFrames(of: published.track, segment: segment, sets: sets) {
            try packer.add(kept)
            locations.append((published.path, 0))
            continue
          }
        }
        try packer.add(encode)
        locations.append((path, range.offset))
      }
    }
    return try await TrackWriter(attempt: attempt).write(try packer.finish()) { locations[$0] }
  }
}
