// The second pass over a source: where its shots begin. It comes after the survey, because frames have numbers only
// when all their times are known. It has spans and windows like the survey, and the same fallback to one run.

import Base
import Media
import Shots
import World

/// What the second pass has seen in a span.
struct SpanMeasurements: Sendable {
  let evidence: ShotEvidence
  /// By frame.
  let digests: [UInt64]
  let activePicture: ActivePicture
  /// How many frames at its start belong to the span before.
  let overlap: Int
}

/// The spans so far, joined.
private struct TitleMeasurements: Sendable {
  private(set) var shots: ShotListBuilder
  /// By frame.
  private(set) var digests: [UInt64] = []
  private(set) var activePicture = ActivePicture()

  init(_ plan: EncodePlan) {
    shots = ShotListBuilder(framesPerSecond: plan.timeline.rate.double, expectedFrames: plan.expectedFrames)
    digests.reserveCapacity(plan.expectedFrames)
  }

  /// - Returns: false unless the next span has decoded the frames of its overlap alike.
  @discardableResult
  mutating func append(_ next: SpanMeasurements) -> Bool {
    guard next.digests.prefix(next.overlap) == digests.suffix(next.overlap) else { return false }
    shots.append(next.evidence, overlap: next.overlap)
    digests += next.digests.dropFirst(next.overlap)
    activePicture.merge(next.activePicture)
    return true
  }
}

extension SpanMeasurements: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    evidence.encode(to: &writer)
    writer.list(digests) { $0.uint64($1) }
    activePicture.encode(to: &writer)
    writer.count(overlap)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    evidence = try ShotEvidence(from: &reader)
    digests = try reader.list { reader throws(DecodeError) in try reader.uint64() }
    activePicture = try ActivePicture(from: &reader)
    overlap = try reader.count(max: digests.count)
  }
}

/// Loop-bound.
struct ShotAnalyser {
  let attempt: Attempt
  private var job: JobRecord { attempt.job }
  private var tools: MediaTools { attempt.tools }
  private var surveyor: SourceSurveyor { SourceSurveyor(attempt: attempt) }
  private var spanCount: Int { max(1, job.count(of: .shotDetection)) }

  func analysis() async throws -> Analysis {
    let analysis = try await attempt.results.value(of: Stage(.analysis)) {
      [recipe = job.recipe] reader throws(DecodeError) in
      try Analysis(from: &reader, recipe)
    } orMake: {
      try await analyse()
    }
    guard job.chunks == 0 || analysis.chunks.count == job.chunks else {
      throw MediaFailure(.badOutput, "the stored analysis does not match the job's chunks")
    }
    return analysis
  }

  private func analyse() async throws -> Analysis {
    let survey = try await surveyor.survey()
    let plan = try EncodePlan(survey, job.recipe)
    attempt.frames = plan.expectedFrames
    let end = JobProgress.Phases.searched.analysis
    try await attempt.step(.analysing, end / 2...end)
    guard try await surveyor.description().packetTimes == nil else {
      let count = (plan.expectedFrames - 1) / plan.shotFrames.upperBound + 1
      let shots = (0..<count).map {
        Shot(frames: Self.part($0, of: count, plan), spatial: 0, temporal: 0, continues: $0 > 0)
      }
      return Analysis(survey: survey, plan: plan, shots: shots, digests: shots.map { _ in 0 }, activePicture: nil)
    }
    let joined = try await measureInWindows(plan)
    let seen = if let joined { joined } else { try await measureInOneRun(plan) }
    let shots = seen.shots.finish().shots(minFrames: plan.shotFrames.lowerBound, maxFrames: plan.shotFrames.upperBound)
    var analysis = Analysis(
      survey: survey, plan: plan, shots: shots, digests: shots.map { Thumbnails.digest(seen.digests[$0.frames]) },
      activePicture: seen.activePicture.size)
    analysis.wasOneRun = joined == nil
    return analysis
  }

  private static func part(_ number: Int, of count: Int, _ plan: EncodePlan) -> Range<Int> {
    plan.expectedFrames * number / count..<plan.expectedFrames * (number + 1) / count
  }

  /// Nil if the source is short, or cannot be sought.
  private func measureInWindows(_ plan: EncodePlan) async throws -> TitleMeasurements? {
    guard spanCount > 1 || plan.source.needsWindows(tools) else { return nil }
    var seen = TitleMeasurements(plan)
    var joined = 0
    while joined < spanCount, let next = try await measurements(inSpan: joined).value, seen.append(next) { joined += 1 }
    attempt.position = nil
    if joined == spanCount, seen.digests.count == plan.expectedFrames { return seen }
    attempt.noteAnalysisInOneRun()
    return nil
  }

  private func measureInOneRun(_ plan: EncodePlan) async throws -> TitleMeasurements {
    let input = try await attempt.source.whole()
    let all = try await measure(0..<plan.expectedFrames, overlap: 0, plan, input, windowFrames: plan.expectedFrames)
    return try await attempt.beside {
      var seen = TitleMeasurements(plan)
      seen.append(all)
      return seen
    }
  }

  func measurements(inSpan number: Int) async throws -> Attempted<SpanMeasurements> {
    try await attempt.results.value(of: Stage(.shotDetection, number)) {
      let plan = try EncodePlan(try await surveyor.survey(), job.recipe)
      let own = Self.part(number, of: spanCount, plan)
      let overlap = min(own.lowerBound, ShotDetector(framesPerSecond: plan.timeline.rate.double).warmUpFrames)
      let frames = own.lowerBound - overlap..<own.upperBound
      do {
        return Attempted(
          try await attempt.source.reading(plan.timeline.sourceSpan(of: frames)) {
            try await measure(frames, overlap: overlap, plan, $0, windowFrames: plan.source.windowFrames(tools))
          })
      } catch let failure as MediaFailure where failure.blamesInput {
        return Attempted(nil)
      }
    }
  }

  private func measure(_ span: Range<Int>, overlap: Int, _ plan: EncodePlan, _ input: String, windowFrames: Int)
    async throws -> SpanMeasurements
  {
    let detector = ShotDetector(framesPerSecond: plan.timeline.rate.double)
    var thumbnails = Thumbnails(detector: detector)
    var activePicture = ActivePicture()
    for start in stride(from: span.lowerBound, to: span.upperBound, by: windowFrames) {
      let frames = (start - FrameList.overlapFrames..<start + windowFrames).clamped(to: span)
      let command = plan.analysisCommand(
        tools, input: input, directory: try attempt.absolute(attempt.directory), frames: frames,
        thumbnail: ShotDetector.filters)
      var progress = EncodeProgress()
      var active = ActivePicture()
      try await attempt.run(command, input, for: .analysis, blaming: .unsupported) { line in
        active.take(line: line)
        guard progress.take(line: line) else { return }
        let reached = min(frames.upperBound, frames.lowerBound + progress.frames)
        attempt.position = plan.timeline.microseconds(ofFrame: reached)
        attempt.advance(to: (reached - span.lowerBound) * 100 / span.count)
      }
      activePicture.merge(active)
      thumbnails = try await thumbnails.addingWritten(in: attempt, repeating: start - frames.lowerBound)
      let expected = frames.upperBound - span.lowerBound
      let found = thumbnails.digests.count
      guard found == expected else { throw MediaFailure(.badOutput, "expected \(expected) frames, found \(found)") }
    }
    attempt.position = nil
    return SpanMeasurements(
      evidence: (thumbnails.detector ?? detector).evidence, digests: thumbnails.digests, activePicture: activePicture,
      overlap: overlap)
  }
}
