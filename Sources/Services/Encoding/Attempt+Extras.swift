// What an attempt makes besides picture and sound: subtitles, thumbnails for seeking, and a still for artwork.

import Base
import Media
import Query
import World

extension Attempt {
  private static let maxImageBytes = 16 << 20
  private static let maxTries = 4
  private static let retryPause = Duration.seconds(5)

  /// Those that were sent beside the clip, and those within it that these do not replace.
  func publishSubtitles(_ plan: EncodePlan, _ input: String) async throws(MediaFailure) -> [PublishedSubtitles] {
    var published: [PublishedSubtitles] = []
    for track in try await retrying({ try await service.subtitles.tracks(of: job.videoID) }) {
      guard let text = try await retrying({ try await service.subtitles.webVTT(track, of: job.videoID) }) else {
        continue
      }
      let file = try await publish(text, PublishedFile.subtitlesType)
      published.append(PublishedSubtitles(name: file.name, track: track))
    }
    let own = plan.source.subtitles.filter { text in !published.contains { $0.track == text.track } }
    guard !own.isEmpty, try await extractSubtitles(plan, input) else { return published }
    for text in own {
      let bytes = try await contents(of: text.file, maxBytes: SubtitleTrack.maxBytes)
      guard let bytes, bytes.contains(" --> ".utf8) else {
        remarks.append(Remark(.leftOut, .look, "subtitles \(text.track.name) were left out: no cue, or over 2 MiB"))
        continue
      }
      let file = try await publish(bytes, PublishedFile.subtitlesType)
      published.append(PublishedSubtitles(name: file.name, track: text.track))
    }
    return published
  }

  /// - Returns: whether their files are written.
  private func extractSubtitles(_ plan: EncodePlan, _ input: String) async throws(MediaFailure) -> Bool {
    let command = plan.subtitlesCommand(service.tools, input: input, directory: try absolute(directory))
    do {
      if let complaint = try await run(command, input, blaming: .unreadable) {
        remarks.append(Remark(.damaged, .look, "its subtitles may lack cues: \(complaint)"))
      }
      return true
    } catch {
      guard error.code.isFinal else { throw error }
      remarks.append(Remark(.leftOut, .look, "its subtitles were left out: \(error.details)"))
      return false
    }
  }

  /// A title plays without them, so hours of encoding are not given up where they fail.
  /// - Returns: the sprite sheets, then their index; or nothing.
  func publishThumbnails(_ plan: EncodePlan, _ title: PublishedTitle) async -> [PublishedFile] {
    var files: [PublishedFile] = []
    do {
      let path = try absolute(directory)
      let trickPlay = TrickPlay(title)
      var choice = StillChoice(trickPlay)
      let input = "\(path)/\(plan.videoFile(trickPlay.rung))"
      try await run(trickPlay.sheetsCommand(service.tools, input: input, directory: path), input) {
        choice.take(line: $0)
      }
      var sheets: [PublishedFile] = []
      for name in trickPlay.sheetFiles { sheets.append(try await publish(image(name), "jpg")) }
      files = sheets + [try await publish(trickPlay.index(sheets: sheets.map(\.name)), "vtt")]
      // What is held changes nothing that viewers see.
      if Verdict(remarks) == .hold { return files }
      try await handOverStill(choice, from: "\(path)/\(plan.videoFile(0))", in: path)
    } catch {
      service.logger.warning(
        "a title lacks pictures of its own",
        ["video": job.videoID, "which": files.isEmpty ? "thumbnails" : "artwork", "reason": "\(error)"])
    }
    return files
  }

  private func handOverStill(_ choice: StillChoice, from input: String, in path: String) async throws(MediaFailure) {
    guard let command = choice.command(service.tools, input: input, directory: path) else { return }
    try await run(command, input)
    let still = try await image(StillChoice.file)
    try await retrying { try await service.takeStill(still, job.videoID) }
  }

  /// Nil where it is larger.
  private func contents(of name: String, maxBytes: Int) async throws(MediaFailure) -> [UInt8]? {
    try await disk { () throws(DiskFailure) in
      try await self.world.disk.contents(of: "\(self.directory)/\(name)", maxBytes: maxBytes)
    }
  }

  private func image(_ name: String) async throws(MediaFailure) -> [UInt8] {
    let bytes = try await contents(of: name, maxBytes: Self.maxImageBytes)
    guard let bytes else { throw MediaFailure(.badOutput, "\(name) is too large") }
    return bytes
  }

  /// The encoding is done by now, and worth waiting a little for the store.
  private func retrying<Value>(_ body: () async throws -> Value) async throws(MediaFailure) -> Value {
    for _ in 1..<Self.maxTries {
      if let value = try? await body() { return value }
      try? await world.spawner.sleep(Self.retryPause)
      try goOn()
    }
    do { return try await body() } catch { throw MediaFailure(.storeFailed, "\(error)") }
  }
}
