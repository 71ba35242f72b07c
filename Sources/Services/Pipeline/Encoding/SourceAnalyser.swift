// Finds what a source has, when its frames are, and where its shots begin.
//
// The source is decoded twice, because frames have numbers only when all their times are known. A long source is
// decoded in windows, so that no run reaches the CPU limit. Each window repeats the end of the one before. If the two
// disagree, the source cannot be sought, and is decoded in one run.

import Base
import Media
import Shots
import World

/// Loop-bound.
struct SourceAnalyser {
  /// ffprobe's longest answer.
  private static let maxProbeBytes = 1 << 20
  /// Thumbnails that are read at once.
  private static let pieceFrames = 256

  /// What the second pass has seen.
  private struct Pictures {
    var thumbnails: Thumbnails
    var activePicture = ActivePicture()
  }

  private let attempt: Attempt
  private let input: String
  private var tools: MediaTools { attempt.context.tools }

  static func analyse(in attempt: Attempt) async throws -> Analysis {
    let percents = Stage.analysis.percents
    try await attempt.step(.probing, 0...percents.upperBound / 2)
    let analyser = SourceAnalyser(attempt: attempt, input: try await attempt.clip())
    let survey = try await analyser.survey(try await analyser.probe())
    let plan = try EncodePlan(survey, attempt.job.recipe)
    attempt.frames = plan.expectedFrames
    try await attempt.step(.analysing, percents.upperBound / 2...percents.upperBound)
    let seen = try await analyser.pictures(plan)
    let shots = try await attempt.beside { [detector = seen.thumbnails.detector] in
      detector?.finish().shots(minFrames: plan.shotFrames.lowerBound, maxFrames: plan.shotFrames.upperBound) ?? []
    }
    return Analysis(
      survey: survey, plan: plan, shots: shots, digests: shots.map { seen.thumbnails.digest(of: $0.frames) },
      activePicture: seen.activePicture.size)
  }

  private func probe() async throws -> SourceInfo {
    let sizeBytes = try await attempt.clipBytes()
    func answer(_ command: ProcessCommand) async throws -> String {
      var text = ""
      try await attempt.run(command, input, for: .analysis, blaming: .unreadable) {
        if text.utf8.count + $0.utf8.count < Self.maxProbeBytes { text += $0 + "\n" }
      }
      return text
    }
    let source = try SourceInfo(ffprobe: await answer(Probe.streams(tools, input: input, sizeBytes: sizeBytes)))
    guard let command = Probe.mastering(tools, input: input, of: source) else { return source }
    return try source.adding(mastering: await answer(command))
  }

  private func noteOneRun() {
    attempt.context.logger.info("the source cannot be analysed in windows; decoding it in one run", attempt.names)
  }

  // MARK: The first pass

  /// Decodes the source; once more without the audio tracks that give nothing, if there are any.
  private func survey(_ source: SourceInfo) async throws -> Survey {
    var survey = try await surveyVideoInWindows(source) ?? Survey(source)
    var failure = MediaFailure(.unreadable, "its audio cannot be decoded")
    do {
      if let command = survey.command(tools, input: input) { try await list(command, into: &survey) }
      if source.audio.indices.allSatisfy(survey.hasHeard) { return survey }
    } catch {
      guard error.code.rulesOutSource else { throw error }
      failure = error
    }
    let audible = try await withoutMuteTracks(source)
    guard audible != source else { throw failure }
    return try await self.survey(audible)
  }

  private func list(_ command: ProcessCommand, into survey: inout Survey) async throws(MediaFailure) {
    var listed = survey
    defer { survey = listed }
    let run = try await attempt.run(command, input, for: .analysis, blaming: .unreadable) { listed.take(line: $0) }
    listed.complaint = listed.complaint ?? run.complaint
  }

  /// Nil if the source is short, or cannot be sought.
  private func surveyVideoInWindows(_ source: SourceInfo) async throws -> Survey? {
    guard let windowFrames = source.windowFrames(tools) else { return nil }
    attempt.context.logger.info("analysing the source in windows", attempt.names)
    var survey = Survey(source)
    func window(adding count: Int) async throws(MediaFailure) -> Survey {
      var window = Survey(source, isWindow: true)
      try await list(survey.command(tools, input: input, addingFrames: count), into: &window)
      return window
    }
    do {
      while true {
        let known = survey.frameCount
        let next = try await window(adding: windowFrames)
        // A decoder may complain of the seek itself, which must not pass for damage.
        if known > 0, next.complaint != nil, survey.complaint == nil, try await window(adding: 0).complaint != nil {
          break
        }
        guard survey.append(window: next) else { break }
        attempt.advance(to: min(100, survey.frameCount * 100 / survey.packetCount))
        guard survey.frameCount < known + windowFrames else { continue }
        guard survey.isComplete else { break }
        return survey
      }
    } catch {
      guard error.code.rulesOutSource else { throw error }
    }
    noteOneRun()
    return nil
  }

  private func withoutMuteTracks(_ source: SourceInfo) async throws -> SourceInfo {
    var audible = source
    var trial = Survey(source)
    for (number, sound) in source.audio.enumerated() {
      do { try await list(trial.command(tools, input: input, trying: number), into: &trial) } catch {
        guard error.code.rulesOutSource else { throw error }
      }
      if !trial.hasHeard(number) { audible.leaveOut(sound) }
    }
    return audible
  }

  // MARK: The second pass

  private func pictures(_ plan: EncodePlan) async throws -> Pictures {
    if let windowFrames = plan.source.windowFrames(tools) {
      do { return try await pictures(plan, windowFrames: windowFrames) } catch let failure as MediaFailure
        where failure.code == .badOutput || failure.code.rulesOutSource
      { noteOneRun() }
    }
    return try await pictures(plan, windowFrames: plan.expectedFrames)
  }

  private func pictures(_ plan: EncodePlan, windowFrames: Int) async throws -> Pictures {
    var seen = Pictures(thumbnails: Thumbnails(detector: ShotDetector(framesPerSecond: plan.timeline.rate.double)))
    for start in stride(from: 0, to: plan.expectedFrames, by: windowFrames) {
      let frames = max(0, start - Survey.overlapFrames)..<min(plan.expectedFrames, start + windowFrames)
      let command = plan.analysisCommand(
        tools, input: input, directory: try attempt.absolute(attempt.directory), frames: frames,
        thumbnail: ShotDetector.filters)
      var progress = EncodeProgress()
      var active = ActivePicture()
      try await attempt.run(command, input, for: .analysis, blaming: .unsupported) { line in
        active.take(line: line)
        guard progress.take(line: line) else { return }
        attempt.advance(
          to: (frames.lowerBound * 100 + frames.count * progress.percent(of: frames.count)) / plan.expectedFrames)
      }
      seen.activePicture.merge(active)
      seen.thumbnails = try await Self.read(seen.thumbnails, repeating: start - frames.lowerBound, in: attempt)
      guard seen.thumbnails.digests.count == frames.upperBound else {
        throw MediaFailure(.badOutput, "expected \(frames.upperBound) frames, found \(seen.thumbnails.digests.count)")
      }
    }
    return seen
  }

  /// Adds the thumbnails that a tool has written, and removes them.
  /// - Parameter overlap: so many at the start must equal the last known ones, and are not added.
  static func read(_ known: Thumbnails, repeating overlap: Int = 0, in attempt: Attempt) async throws -> Thumbnails {
    let path = "\(attempt.directory)/\(EncodePlan.thumbnailsFile)"
    let file = try await attempt.world.disk.open(path, .read)
    defer { file.close() }
    let overlapBytes = overlap * ShotDetector.frameBytes
    if overlap > 0 {
      var repeated = Thumbnails()
      repeated.take(try await file.read(at: 0, count: overlapBytes))
      guard repeated.digests == known.digests.suffix(overlap) else {
        throw MediaFailure(.badOutput, "seeking returned the wrong frames")
      }
    }
    let count = pieceFrames * ShotDetector.frameBytes
    var seen = known
    for offset in stride(from: Int64(overlapBytes), to: file.sizeBytes, by: count) {
      let bytes = try await file.read(at: offset, count: count)
      seen = try await attempt.beside { [seen] in
        var more = seen
        more.take(bytes)
        return more
      }
      try attempt.goOn()
    }
    try await attempt.world.disk.remove(path)
    return seen
  }
}
