// What an attempt makes besides picture and sound: subtitles, thumbnails for seeking, and a still for artwork.

import Base
import Media
import Query
import Report
import World

extension Attempt {
  private static let maxImageBytes = 16 << 20
  /// ASS with fonts and drawings is much larger than its text.
  private static let maxExtractedSubtitleBytes = 32 << 20
  private static let maxTries = 4
  private static let retryPause = Duration.seconds(5)

  /// Those that were sent beside the clip, and those within it that these do not replace.
  func publishSubtitles(_ plan: EncodePlan, _ input: String) async throws -> [PublishedSubtitles] {
    var published: [PublishedSubtitles] = []
    for track in try await retrying({ try await context.subtitles.tracks(of: job.videoID) }) {
      guard let text = try await retrying({ try await context.subtitles.webVTT(track, of: job.videoID) }) else {
        continue
      }
      let file = try await publish(text, PublishedFile.subtitlesType)
      published.append(PublishedSubtitles(name: file.name, track: track))
    }
    let own = plan.source.subtitles.filter { text in !published.contains { $0.track == text.track } }
    guard !own.isEmpty, try await extractSubtitles(plan, input) else { return published }
    for text in own {
      guard let webVTT = try await webVTT(of: text) else { continue }
      let file = try await publish(webVTT, PublishedFile.subtitlesType)
      published.append(PublishedSubtitles(name: file.name, track: text.track))
    }
    return published
  }

  /// Nil, with a QC finding, if the extracted track cannot be published.
  private func webVTT(of source: SubtitleSource) async throws -> String? {
    var reason = "over 2 MiB"
    if let bytes = try await contents(of: source.file, maxBytes: Self.maxExtractedSubtitleBytes) {
      switch try await retrying({ try await context.subtitles.read(bytes, as: source.track) }) {
      case .success(let file) where file.webVTT.utf8.count <= SubtitleTrack.maxBytes: return file.webVTT
      case .success: break
      case .failure(let failure): reason = failure.description
      }
    }
    remarks.append(Remark(.leftOut, .look, "subtitles \(source.track.name) were left out: \(reason)"))
    return nil
  }

  /// - Returns: whether their files are written.
  private func extractSubtitles(_ plan: EncodePlan, _ input: String) async throws -> Bool {
    let command = plan.subtitlesCommand(context.tools, input: input, directory: try absolute(directory))
    do {
      if let complaint = try await run(command, input, for: .packaging, blaming: .unreadable).complaint {
        remarks.append(Remark(.damaged, .look, "some subtitle cues may be missing: \(complaint)"))
      }
      return true
    } catch {
      guard error.code.rulesOutSource else { throw error }
      remarks.append(Remark(.leftOut, .look, "the embedded subtitles were left out: \(error.details)"))
      return false
    }
  }

  /// What is made of a title's frames.
  struct Pictures {
    /// The sprite sheets, then their index; or nothing.
    var files: [PublishedFile] = []
    var filmstrip: Filmstrip?
    /// JPEG.
    var still: [UInt8]?
  }

  /// A title plays without them, so hours of encoding are not given up where they fail.
  func publishThumbnails(_ plan: EncodePlan, _ title: PublishedTitle) async -> Pictures {
    var made = Pictures()
    do {
      let path = try absolute(directory)
      let layout = TrickPlay(title)
      let input = "\(path)/\(plan.videoFile(layout.rung))"
      var frames = ThumbnailChoice(layout)
      try await run(frames.command(context.tools, input: input), input, for: .packaging) { frames.take(line: $0) }
      let trickPlay = try await beside { [frames] in frames.chosen }
      var choice = StillChoice(trickPlay)
      try await run(trickPlay.sheetsCommand(context.tools, input: input, directory: path), input, for: .packaging) {
        choice.take(line: $0)
      }
      var (images, sheets): ([[UInt8]], [PublishedFile]) = ([], [])
      for name in trickPlay.sheetFiles { images.append(try await image(name)) }
      for image in images { sheets.append(try await publish(image, "jpg")) }
      made.filmstrip = Filmstrip(trickPlay, sheets: images)
      made.files = sheets + [try await publish(trickPlay.index(sheets: sheets.map(\.name)), "vtt")]
      let top = "\(path)/\(plan.videoFile(0))"
      guard let command = choice.command(context.tools, input: top, directory: path) else { return made }
      try await run(command, top, for: .packaging)
      made.still = try await image(StillChoice.file)
    } catch { lacks(made.files.isEmpty ? "thumbnails" : "artwork", error) }
    return made
  }

  /// Last of all: what is held, cancelled or outdated changes nothing that viewers see.
  func handOver(still: [UInt8]?) async {
    guard let still, Verdict(remarks) != .hold, (try? await context.store.isOutdated(job)) != true else { return }
    do { try await retrying { try await context.takeStill(still, job.videoID) } } catch { lacks("artwork", error) }
  }

  private func lacks(_ which: String, _ error: any Error) {
    context.logger.warning(
      "could not generate images for a title", ["video": job.videoID, "which": which, "reason": "\(error)"])
  }

  /// Nil where it is larger.
  func contents(of name: String, maxBytes: Int) async throws -> [UInt8]? {
    try await world.disk.contents(of: "\(directory)/\(name)", maxBytes: maxBytes)
  }

  private func image(_ name: String) async throws -> [UInt8] {
    let bytes = try await contents(of: name, maxBytes: Self.maxImageBytes)
    guard let bytes else { throw MediaFailure(.badOutput, "\(name) is too large") }
    return bytes
  }

  /// The encoding is done by now, and worth waiting a little for the store.
  func retrying<Value>(_ body: () async throws -> Value) async throws -> Value {
    for _ in 1..<Self.maxTries {
      if let value = try? await body() { return value }
      try? await world.spawner.sleep(Self.retryPause)
      try goOn()
    }
    do { return try await body() } catch { throw MediaFailure(.storeFailed, "\(error)") }
  }
}
