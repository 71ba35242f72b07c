// What a job learns about its title from a few shots, before the chunks begin. Every chunk gets the same pilot, so a
// repeated task gives the same bytes, whichever others have finished meanwhile.

import Base
import Media

struct Pilot: Sendable {
  /// `GrainMeter.level`. It holds for the whole title, because an AV1 track's header says whether it has grain.
  var grain = 0
  /// The first encodes of its shots, which their chunks do not repeat.
  var findings = Findings()

  var shots: [Int] { Set(findings.takes.keys.map(\.shot)).sorted() }
}

extension Pilot: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.count(grain)
    findings.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    grain = try reader.count(max: 50)
    findings = try Findings(from: &reader)
  }
}

/// Loop-bound.
struct PilotEncoder {
  /// The chunks wait for the pilot, so it stays small.
  private static let maxShots = 12
  private static let shotsPerPilotShot = 6
  private static let maxGrainSamples = 9

  let attempt: Attempt
  let analysis: Analysis

  /// Empty unless the recipe has one. A title of one chunk needs no pilot shots: it learns as it goes.
  func pilot() async throws -> Pilot {
    guard analysis.plan.recipe.hasPilot else { return Pilot() }
    return try await attempt.results.value(of: Stage(.pilot)) {
      let recipe = analysis.plan.recipe
      // At the faster presets, SVT-AV1 supports film grain only for debugging.
      let allowsGrain = recipe.codecs.contains(.av1) && [.medium, .slow].contains(recipe.preset)
      var pilot = Pilot(grain: allowsGrain ? try await grain() : 0)
      guard analysis.chunks.count > 1 else { return pilot }
      let count = min(max(1, analysis.shots.count / Self.shotsPerPilotShot), Self.maxShots)
      pilot.findings = try await ChunkEncoder(attempt, analysis, pilot).firstPass(analysis.sampleShots(count))
      return pilot
    }
  }

  private func grain() async throws -> Int {
    let decoder = ShotDecoder(attempt: attempt, analysis: analysis)
    var meter = GrainMeter(size: analysis.plan.rungs[0].size)
    for shot in analysis.sampleShots(Self.maxGrainSamples) {
      try await decoder.decode(shot..<shot + 1)
      let count = analysis.shots[shot].frames.count
      let planes = try await decoder.luma(of: (count / 2..<count).prefix(GrainMeter.framesPerSample))
      meter = try await attempt.beside { [meter] in
        var meter = meter
        meter.add(planes)
        return meter
      }
    }
    return meter.level
  }
}
