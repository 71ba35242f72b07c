// Does one task of a job that gives a published title an `avc1` ladder. The tasks are an analysis, a second pass for
// each chunk, packaging for each rendition, and assembly. The title's original encode takes the place of a first pass.

import Base
import Media

/// Loop-bound.
struct ConversionRunner {
  let attempt: Attempt

  func run() async throws -> Outcome {
    let stage = attempt.stage
    let isFirst = attempt.assignment.task.number == 0
    try await attempt.step(stage.kind.state(attempt.job.recipe), isFirst ? 0...0 : 0...97)
    let encryption = try await attempt.encryption(with: attempt.job.recipe.keySet(of: attempt.job.videoID))
    // An earlier attempt may have published the ladder.
    guard let source = try await ConversionAnalyser(attempt: attempt, encryption: encryption).source() else {
      return .rewritten([])
    }
    let encoder = try SegmentEncoder(attempt, source, encryption)
    let packager = ConversionPackager(encoder: encoder)
    if isFirst {
      attempt.frames = source.plan.frameCount
      let isDivided = source.parts.count > 1
      try await attempt.step(.encoding, isDivided ? 0...0 : 0...95)
      if isDivided {
        let next = NextTasks([
          (.secondPass, source.parts.count), (.packaging, source.plan.outputs.count), (.assembly, 1),
        ])
        return try await handOn(Attempted(source), with: source.parts, next: next)
      }
    }
    switch stage.kind {
    case .secondPass:
      let chunk = try await encoder.chunk(stage.index)
      return try await handOn(chunk, with: chunk.packs.map(\.file))
    case .packaging:
      let track = try await packager.video(stage.index)
      return try await handOn(track, with: [track.file])
    default:
      try await publish(try await packager.publishedVideos(), source.plan, keySet: encryption?.keySet)
      return .rewritten([source.plan.finding])
    }
  }

  private func publish(_ tracks: [WrittenTrack], _ plan: ConversionPlan, keySet: TitleKeySet?) async throws {
    try await TitleRewriter(attempt: attempt).rewrite { current in
      if current.title.firstLadder.map(\.name) == tracks.map(\.file.name) { return nil }
      let variants = try current.row.variants
      guard !current.title.hasAVC1Ladder, current.keySet == keySet,
        let converted = RewrittenTitle(converting: current.title, variants: variants, plan: plan, tracks: tracks)
      else { throw MediaFailure(.outdated) }
      return converted
    }
  }

  private func handOn(_ value: some ByteCodable, with files: [PublishedFile], next: NextTasks? = nil) async throws
    -> Outcome
  {
    .result(TaskResult(piece: try await attempt.results.handOn(value.encoded, with: files), next: next))
  }
}
