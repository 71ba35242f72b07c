// Does one task: runs its step, hands the result on, and says which tasks follow.

import Base
import Media

/// Loop-bound.
struct TaskRunner {
  /// With fewer chunks, tasks for the tracks would cost more in scheduling than they gain.
  private static let minChunksForTrackTasks = 6

  let attempt: Attempt
  private var job: JobRecord { attempt.job }
  private var surveyor: SourceSurveyor { SourceSurveyor(attempt: attempt) }
  private var analyser: ShotAnalyser { ShotAnalyser(attempt: attempt) }

  func run() async throws -> Outcome {
    if job.recipe.isConversion { return try await ConversionRunner(attempt: attempt).run() }
    if job.recipe.isRekey, let generation = job.recipe.keyGeneration {
      return try await RekeyRunner(attempt, generation: generation).run()
    }
    if let name = job.recipe.dub { return .dub(try await DubEncoder(attempt: attempt, name: name).dub()) }
    guard attempt.assignment.task.number > 0 else { return try await begin() }
    let kind = attempt.stage.kind
    let index = attempt.stage.index
    try await attempt.step(kind.state(job.recipe), kind == .assembly ? 0...97 : 0...99)
    switch kind {
    case .source: throw MediaFailure(.badOutput, "only a job's first task reads its container")
    case .frameTimes: return try await handOn(try await surveyor.frameTimes(inSpan: index))
    case .audioTimes: return try await handOn(try await surveyor.audioTimes())
    case .timeline:
      let next = NextTasks([(.shotDetection, job.count(of: .frameTimes)), (.analysis, 1)])
      return try await handOn(try await surveyor.survey(), next: next)
    case .shotDetection: return try await handOn(try await analyser.measurements(inSpan: index))
    case .analysis: return try await handOn(analysis: try await analyser.analysis())
    case .split:
      let parts = try await ShotDecoder(attempt: attempt, analysis: try await analyser.analysis()).parts()
      return try await handOn(parts, with: parts.files)
    case .pilot:
      var pilot = try await PilotEncoder(attempt: attempt, analysis: try await analyser.analysis()).pilot()
      pilot.findings.cost += attempt.cost
      return try await handOn(pilot, with: pilot.findings.packs)
    case .firstPass, .plan, .secondPass: return try await search(kind, chunk: index, try await analyser.analysis())
    case .loudness, .audioSpans, .audio, .subtitles, .packaging, .thumbnails, .qc:
      return try await track(kind, number: index, try await analyser.analysis())
    case .assembly:
      // Nothing would tell audio that has rotted.
      if !job.hasTrackTasks { try await attempt.source.dropKeptCopy() }
      let analysis = try await analyser.analysis()
      return .title(try await Assembler(attempt, analysis, try await encodes(analysis)).assemble())
    }
  }

  private func begin() async throws -> Outcome {
    let phases = JobProgress.Phases.searched
    try await attempt.step(.probing, 0...phases.analysis / 2)
    if let (description, next) = try await surveyor.divided() {
      try await attempt.source.keepCopy()
      // Records the pace, from which the job's time left is counted.
      try await attempt.step(.probing, 0...0)
      return try await handOn(description, with: description.structure.map { [$0.file] } ?? [], next: next)
    }
    let analysis = try await analyser.analysis()
    guard analysis.chunks.count == 1 else {
      let outcome = try await handOn(analysis: analysis)
      try await attempt.source.keepCopy()
      return outcome
    }
    let encoder = try await chunkEncoder(analysis)
    try await attempt.step(Stage.Kind.firstPass.state(job.recipe), phases.analysis...phases.firstPass)
    var findings = try await encoder.plan(try await encoder.firstPass(analysis.shots.indices))
    try await attempt.step(.encoding, phases.plan...phases.secondPass)
    findings += try await encoder.secondPass(analysis.shots.indices, by: findings)
    try await attempt.step(.packaging, phases.secondPass...97)
    return .title(
      try await Assembler(attempt, analysis, try await ChosenEncodes(findings, analysis, in: attempt)).assemble())
  }

  private func chunkEncoder(_ analysis: Analysis) async throws -> ChunkEncoder {
    ChunkEncoder(attempt, analysis, try await PilotEncoder(attempt: attempt, analysis: analysis).pilot())
  }

  private func search(_ kind: Stage.Kind, chunk: Int, _ analysis: Analysis) async throws -> Outcome {
    let encoder = try await chunkEncoder(analysis)
    var findings: Findings
    var spared: [Int] = []
    if kind == .firstPass {
      let type = job.hasTrackTasks ? Pieces.temporaryType(until: Stage(.secondPass, chunk)) : ChunkEncoder.packType
      findings = try await encoder.firstPass(analysis.chunks[chunk], packType: type)
    } else if kind == .plan {
      findings = try await encoder.plan(try await attempt.results.findings(of: .firstPass))
      if !job.hasTrackTasks { spared = try await settledTasks(findings, analysis) }
    } else {
      let planned = try await attempt.results.findings(of: .plan, shots: analysis.chunks[chunk])
      findings = try await encoder.secondPass(analysis.chunks[chunk], by: planned)
      if job.hasTrackTasks { findings = try await encoder.keepChosen(ofChunk: chunk, among: planned, findings) }
    }
    findings.cost += attempt.cost
    let piece = try await attempt.results.handOn(findings.encoded, with: findings.packs)
    return .result(TaskResult(piece: piece, spared: spared))
  }

  /// The second-pass tasks that would encode nothing.
  private func settledTasks(_ planned: Findings, _ analysis: Analysis) async throws -> [Int] {
    let chunks = try await attempt.beside {
      analysis.chunks.enumerated().filter { analysis.unsettled($1, planned).isEmpty }.map(\.offset)
    }
    return chunks.compactMap { job.task(for: Stage(.secondPass, $0))?.id.number }
  }

  private func track(_ kind: Stage.Kind, number: Int, _ analysis: Analysis) async throws -> Outcome {
    let packager = TrackPackager(attempt: attempt, analysis: analysis) { try await encodes(analysis) }
    switch kind {
    case .loudness:
      let track = try await AudioEncoder(attempt: attempt, analysis: analysis).measuredTrack(number)
      return try await handOn(track, with: track.spans.files)
    case .audioSpans:
      let file = try await AudioEncoder(attempt: attempt, analysis: analysis).encodedSpan(number)
      return try await handOn(file, with: [file])
    case .audio, .packaging:
      let track = kind == .audio ? try await packager.audio(number) : try await packager.video(number)
      return try await handOn(track, with: [track.file])
    case .subtitles:
      let subtitles = try await SubtitleExtractor(attempt: attempt, plan: analysis.plan).subtitles()
      return try await handOn(subtitles, with: subtitles.tracks.compactMap(\.file.value))
    case .thumbnails:
      let images = try await OutputAnalyser(packager).images()
      return try await handOn(images, with: images.sheets)
    default: return try await handOn(try await OutputAnalyser(packager).videoInspection())
    }
  }

  private func encodes(_ analysis: Analysis) async throws -> ChosenEncodes {
    // A long title's second passes have all takes of their chunks, and the plan's packs are gone.
    var findings = try await attempt.results.findings(of: .plan, withTakes: !job.hasTrackTasks)
    findings += try await attempt.results.findings(of: .secondPass)
    return try await ChosenEncodes(findings, analysis, in: attempt)
  }

  private func handOn(analysis: Analysis) async throws -> Outcome {
    let plan = analysis.plan
    let chunks = analysis.chunks.count
    let isLong = chunks >= Self.minChunksForTrackTasks || attempt.assignment.task.number > 0
    var needsSplit = false
    if isLong, chunks > 1, analysis.wasOneRun {
      needsSplit = try await !ShotDecoder(attempt: attempt, analysis: analysis).canSeek()
    }
    var analysis = analysis
    analysis.cost = attempt.cost
    let piece = try await attempt.results.handOn(analysis.encoded)
    let pilots = job.recipe.hasPilot ? 1 : 0
    guard isLong else {
      let next = pilots > 0 ? NextTasks(chunks: chunks, pilots: pilots) : nil
      return .result(TaskResult(piece: piece, chunks: chunks, next: next))
    }
    let audio = AudioEncoder(attempt: attempt, analysis: analysis)
    let divided = audio.dividedTracks.count
    // The long tasks come first.
    let next = NextTasks([
      (.split, needsSplit ? 1 : 0), (.pilot, pilots), (.loudness, divided), (.audioSpans, divided * audio.spans.count),
      (.audio, plan.audio.count), (.subtitles, min(1, plan.source.subtitles.count)),
      (.firstPass, chunks), (.plan, 1), (.secondPass, chunks), (.packaging, plan.renditions.count), (.thumbnails, 1),
      (.qc, 1), (.assembly, 1),
    ])
    return .result(TaskResult(piece: piece, next: next))
  }

  private func handOn(_ value: some ByteCodable, with files: [PublishedFile] = [], next: NextTasks? = nil) async throws
    -> Outcome
  {
    .result(TaskResult(piece: try await attempt.results.handOn(value.encoded, with: files), next: next))
  }
}
