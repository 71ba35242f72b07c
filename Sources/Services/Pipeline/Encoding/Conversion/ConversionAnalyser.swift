// The first step of a conversion: finds the renditions that need no new encode, and divides the top one into chunks.

import Base
import Media
import World

struct ConversionSource: Sendable {
  let plan: ConversionPlan
  /// For each chunk, the header of the top rendition and the chunk's fragments, encrypted as they are published.
  let parts: [PublishedFile]
}

extension ConversionSource: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    plan.encode(to: &writer)
    SourceParts(files: parts).encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    plan = try ConversionPlan(from: &reader)
    parts = try SourceParts(from: &reader).files
  }
}

/// Loop-bound.
struct ConversionAnalyser {
  let attempt: Attempt
  let encryption: TitleEncryption?
  private var reader: PublishedReader { PublishedReader(attempt: attempt) }

  /// Nil if the title had an `avc1` ladder when the job began.
  func source() async throws -> ConversionSource? {
    try await attempt.results.value(of: Stage(.analysis)) { Attempted(try await analyse()) }.value
  }

  private func analyse() async throws -> ConversionSource? {
    let current = try await reader.title()
    guard !current.title.hasAVC1Ladder else { return nil }
    let recipe = attempt.job.recipe
    guard current.keySet == encryption?.keySet else { throw MediaFailure(.outdated) }
    var singleSize: Set<String> = []
    for video in current.title.firstLadder where try await hasSingleSize(video) { singleSize.insert(video.name) }
    let plan = ConversionPlan(current.title, singleSize: singleSize)
    guard plan.outputs.allSatisfy({ plan.isAligned($0.model.track) }) else {
      throw MediaFailure(.conversion, "its renditions have different segments; encode it again from its master")
    }
    if encryption != nil { try await KeyCheck(attempt: attempt, encryption: encryption).check(current.title) }
    var parts: [PublishedFile] = []
    for (number, segments) in plan.chunks(seconds: recipe.chunkSeconds).enumerated() {
      var part = try await reader.copy(segments: segments, of: plan.source, to: "part")
      part.type = Pieces.temporaryType(until: Stage(.secondPass, number))
      try await attempt.results.add("part", as: part)
      parts.append(part)
    }
    return ConversionSource(plan: plan, parts: parts)
  }

  private func hasSingleSize(_ video: PublishedVideo) async throws -> Bool {
    guard video.coding.codec == .h264,
      let header = ParameterSets(initialisation: try await reader.bytes(video.track.initialisation, of: video))
    else { return false }
    for segment in video.track.segments.indices {
      guard try await reader.parameterSets(ofSegment: segment, in: video) == header else { return false }
    }
    return true
  }
}
