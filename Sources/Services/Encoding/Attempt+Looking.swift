// What an attempt finds out: before the encoder runs, what the clip has and when; afterwards, how the title looks.

import Base
import Media
import World

extension Attempt {
  /// ffprobe's longest answer.
  private static let maxProbeBytes = 1 << 20

  func probe(_ input: String) async throws(MediaFailure) -> SourceInfo {
    let status = try await disk { () throws(DiskFailure) in try await self.world.disk.status(self.clipPath) }
    guard let status, !status.isDirectory else { throw MediaFailure(.clipGone) }
    var answer = ""
    try await run(Probe.streams(service.tools, input: input, sizeBytes: status.sizeBytes), input, blaming: .unreadable)
    {
      if answer.utf8.count + $0.utf8.count < Self.maxProbeBytes { answer += $0 + "\n" }
    }
    return try SourceInfo(ffprobe: answer)
  }

  /// Decodes the clip; once more without the sound tracks that give nothing, if there are any.
  func survey(_ input: String, _ source: SourceInfo) async throws(MediaFailure) -> Survey {
    var (survey, failure) = (Survey(source), MediaFailure(.unreadable, "its sound cannot be decoded"))
    do {
      survey.complaint = try await run(survey.command(service.tools, input: input), input, blaming: .unreadable) {
        survey.take(line: $0)
      }
      if source.audio.indices.allSatisfy(survey.hasHeard) { return survey }
    } catch {
      guard error.code.isFinal else { throw error }
      failure = error
    }
    let audible = try await withoutMuteTracks(source, input)
    guard audible != source else { throw failure }
    return try await self.survey(input, audible)
  }

  private func withoutMuteTracks(_ source: SourceInfo, _ input: String) async throws(MediaFailure) -> SourceInfo {
    var (audible, trial) = (source, Survey(source))
    for (number, sound) in source.audio.enumerated() {
      let command = trial.command(service.tools, input: input, trying: number)
      do { try await run(command, input, blaming: .unreadable) { trial.take(line: $0) } } catch {
        guard error.code.isFinal else { throw error }
      }
      if !trial.hasHeard(number) { audible.leaveOut(sound) }
    }
    return audible
  }

  func inspect(_ plan: EncodePlan) async throws(MediaFailure) {
    var inspection = Inspection(plan)
    for (command, input) in inspection.commands(service.tools, directory: try absolute(directory)) {
      try await run(command, input) { inspection.take(line: $0) }
    }
    remarks += inspection.remarks()
  }
}
