// What an attempt finds out: before the encoder runs, what the clip has, when, and where its shots are;
// afterwards, how the title looks.

import Base
import Media
import Shots
import World

extension Attempt {
  /// ffprobe's longest answer.
  private static let maxProbeBytes = 1 << 20
  /// Thumbnails that are read at once.
  private static let pieceFrames = 256

  /// The clip is decoded twice: frames have their numbers only when all their times are known.
  func analyse() async throws -> Analysis {
    try await step(.probing, 0...0)
    let input = try await clip()
    let survey = try await survey(input, try await probe(input))
    let plan = try EncodePlan(survey, job.recipe)
    frames = plan.expectedFrames
    try await step(.analysing, Stage.analysis.percents.upperBound / 2...Stage.analysis.percents.upperBound)
    var (progress, picture) = (EncodeProgress(), ActivePicture())
    let command = plan.analysisCommand(
      context.tools, input: input, directory: try absolute(directory), thumbnail: ShotDetector.filters)
    try await run(command, input, for: .analysis, blaming: .unsupported) { line in
      picture.take(line: line)
      if progress.take(line: line) { self.advance(to: progress.percent(of: plan.expectedFrames)) }
    }
    let seen = try await read(Thumbnails(detector: ShotDetector(framesPerSecond: plan.timeline.rate.double)))
    let shots = try await beside {
      seen.detector?.finish().shots(minFrames: plan.shotFrames.lowerBound, maxFrames: plan.shotFrames.upperBound) ?? []
    }
    guard seen.digests.count == plan.expectedFrames else {
      throw MediaFailure(.badOutput, "expected \(plan.expectedFrames) frames, found \(seen.digests.count)")
    }
    return Analysis(
      survey: survey, plan: plan, shots: shots, digests: shots.map { seen.digest(of: $0.frames) },
      activePicture: picture.size)
  }

  /// Takes in the thumbnails that a tool has written, and removes them.
  func read(_ thumbnails: Thumbnails) async throws -> Thumbnails {
    let path = "\(directory)/\(EncodePlan.thumbnailsFile)"
    let file = try await world.disk.open(path, .read)
    defer { file.close() }
    let count = Self.pieceFrames * ShotDetector.frameBytes
    var seen = thumbnails
    for offset in stride(from: 0, to: file.sizeBytes, by: count) {
      let bytes = try await file.read(at: offset, count: count)
      seen = try await beside { [seen] in
        var more = seen
        more.take(bytes)
        return more
      }
      try goOn()
    }
    try await world.disk.remove(path)
    return seen
  }

  private func probe(_ input: String) async throws -> SourceInfo {
    let sizeBytes = try await clipBytes()
    func answer(_ command: ProcessCommand) async throws -> String {
      var text = ""
      try await run(command, input, for: .analysis, blaming: .unreadable) {
        if text.utf8.count + $0.utf8.count < Self.maxProbeBytes { text += $0 + "\n" }
      }
      return text
    }
    let source = try SourceInfo(ffprobe: await answer(Probe.streams(context.tools, input: input, sizeBytes: sizeBytes)))
    guard let command = Probe.mastering(context.tools, input: input, of: source) else { return source }
    return try source.adding(mastering: await answer(command))
  }

  /// Decodes the clip; once more without the sound tracks that give nothing, if there are any.
  private func survey(_ input: String, _ source: SourceInfo) async throws -> Survey {
    var (survey, failure) = (Survey(source), MediaFailure(.unreadable, "its audio cannot be decoded"))
    do {
      survey.complaint = try await run(
        survey.command(context.tools, input: input), input, for: .analysis, blaming: .unreadable
      ) {
        survey.take(line: $0)
      }.complaint
      if source.audio.indices.allSatisfy(survey.hasHeard) { return survey }
    } catch {
      guard error.code.rulesOutSource else { throw error }
      failure = error
    }
    let audible = try await withoutMuteTracks(source, input)
    guard audible != source else { throw failure }
    return try await self.survey(input, audible)
  }

  private func withoutMuteTracks(_ source: SourceInfo, _ input: String) async throws -> SourceInfo {
    var (audible, trial) = (source, Survey(source))
    for (number, sound) in source.audio.enumerated() {
      let command = trial.command(context.tools, input: input, trying: number)
      do { try await run(command, input, for: .analysis, blaming: .unreadable) { trial.take(line: $0) } } catch {
        guard error.code.rulesOutSource else { throw error }
      }
      if !trial.hasHeard(number) { audible.leaveOut(sound) }
    }
    return audible
  }

  func inspect(_ plan: EncodePlan) async throws {
    var inspection = Inspection(plan)
    for (command, input) in inspection.commands(context.tools, directory: try absolute(directory)) {
      try await run(command, input, for: .packaging) { inspection.take(line: $0) }
    }
    remarks += inspection.remarks()
  }
}
