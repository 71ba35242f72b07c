// The first pass over a source: what it has, and when its frames are.
//
// A long source is listed in spans, and a span in windows that fit the CPU limit. If their borders disagree, the source
// cannot be sought, and is decoded in one run.

import Base
import Media
import World

/// What the container says.
struct SourceDescription: Sendable {
  let info: SourceInfo
  /// Nil unless workers can copy a part of the source.
  var index: SourceIndex?
  var structure: StructureCopy?
  /// A quick encode takes the packets' times for the frames', and skips both passes over the video.
  var packetTimes: FrameList?
}

extension SourceDescription: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    info.encode(to: &writer)
    Attempted(index).encode(to: &writer)
    Attempted(structure).encode(to: &writer)
    Attempted(packetTimes).encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    info = try SourceInfo(from: &reader)
    index = try Attempted<SourceIndex>(from: &reader).value
    structure = try Attempted<StructureCopy>(from: &reader).value
    packetTimes = try Attempted<FrameList>(from: &reader).value
  }
}

/// Loop-bound.
struct SourceSurveyor {
  /// ffprobe's longest answer.
  private static let maxProbeBytes = 1 << 20
  /// A shorter quick encode is analysed in full: that takes seconds, and finds damage.
  private static let minUnanalysedMicroseconds: Int64 = 60_000_000
  /// In a shorter source, an error's time helps nobody.
  private static let minLocatedMicroseconds: Int64 = 60_000_000

  let attempt: Attempt
  private var job: JobRecord { attempt.job }
  private var tools: MediaTools { attempt.tools }

  func description() async throws -> SourceDescription {
    try await attempt.results.value(of: Stage(.source)) { SourceDescription(info: try await probe()) }
  }

  /// Nil if the first task is to do the whole analysis.
  func divided() async throws -> (SourceDescription, NextTasks)? {
    var description = try await description()
    let info = description.info
    let spans = info.spans(chunkSeconds: job.recipe.chunkSeconds).count
    let isQuick =
      job.recipe.isQuick && info.isIndexed && !info.isPackage
      && (info.durationMicroseconds ?? 0) >= Self.minUnanalysedMicroseconds
    guard spans > 1 || isQuick else { return nil }
    attempt.frames = info.video.packetCount
    let isCopied = job.source?.path == nil
    if isQuick || isCopied {
      let packets = try await packets(of: info)
      if isCopied, let index = packets?.index {
        if info.hasScatteredStructure { description.structure = try await StructureCopy(of: info, attempt) }
        if !info.hasScatteredStructure || description.structure != nil { description.index = index }
      }
      if isQuick { description.packetTimes = packets?.frames }
    }
    let audio = min(1, info.audio.count)
    if description.packetTimes != nil { return (description, NextTasks([(.audioTimes, audio), (.analysis, 1)])) }
    return spans > 1 ? (description, NextTasks([(.audioTimes, audio), (.frameTimes, spans), (.timeline, 1)])) : nil
  }

  /// What ffprobe prints.
  private func answer(to command: ProcessCommand, about input: String) async throws -> String {
    var text = ""
    try await attempt.run(command, input, for: .analysis, blaming: .unreadable) {
      if text.utf8.count + $0.utf8.count < Self.maxProbeBytes { text += $0 + "\n" }
    }
    return text
  }

  /// ffprobe's answer to `Probe.streams`.
  func streams(of input: String, sizeBytes: Int64, countsPackets: Bool) async throws -> String {
    try await answer(
      to: Probe.streams(tools, input: input, sizeBytes: sizeBytes, countsPackets: countsPackets), about: input)
  }

  private func probe() async throws -> SourceInfo {
    let input = try await attempt.source.whole()
    var source: SourceInfo
    if let package = attempt.source.package {
      source = try await package.sourceInfo { try await streams(of: $0, sizeBytes: $1, countsPackets: false) }
    } else {
      let sizeBytes = try await attempt.source.sizeBytes()
      source = try SourceInfo(ffprobe: await streams(of: input, sizeBytes: sizeBytes, countsPackets: true))
    }
    if let command = Probe.firstFrames(tools, input: input, of: source, for: job.recipe) {
      source = try source.adding(firstFrames: await answer(to: command, about: input))
    }
    if var coverage = PacketCoverage(source) {
      let command = coverage.command(tools, input: input)
      try await attempt.run(command, input, for: .analysis, blaming: .unreadable) { coverage.take(line: $0) }
      source = try source.adding(coverage)
    }
    // A wrong audio map or subtitle stream fails the job here, before any long work.
    try source.checkBurnIn(job.recipe)
    let layout = try AudioLayout(source, job.recipe)
    return job.recipe.isQuick ? try source.keepingDefaultAudio(of: layout) : source
  }

  /// Nil if the container is damaged.
  private func packets(of info: SourceInfo) async throws -> PacketList? {
    let input = try await attempt.source.whole()
    var packets = PacketList(info)
    let command = packets.command(tools, input: input)
    do {
      let run = try await attempt.run(command, input, for: .analysis, blaming: .unreadable) { packets.take(line: $0) }
      return run.complaint == nil ? packets : nil
    } catch {
      guard error.blamesInput else { throw error }
      return nil
    }
  }

  // MARK: The survey

  func survey() async throws -> Survey {
    try await attempt.results.value(of: Stage(.timeline)) {
      let description = try await description()
      var frames = description.packetTimes
      if frames == nil { frames = try await framesOfAllSpans(description.info) }
      guard let frames else { return try await listTracks(description.info, withVideo: true) }
      var survey = try await audioTimes()
      survey.add(frames)
      return survey
    }
  }

  /// A survey without frames.
  func audioTimes() async throws -> Survey {
    try await attempt.results.value(of: Stage(.audioTimes)) {
      let info = try await description().info
      return info.audio.isEmpty ? Survey(info) : try await listTracks(info, withVideo: false)
    }
  }

  /// Decodes the source in one run; once more without the audio tracks that give nothing, if there are any.
  func listTracks(_ source: SourceInfo, withVideo: Bool) async throws -> Survey {
    let input = try await attempt.source.whole()
    var survey = Survey(source)
    var failure = MediaFailure(.unreadable, "its audio cannot be decoded")
    do {
      if let command = survey.command(tools, input: input, withVideo: withVideo) {
        survey.complaint = try await list(command, input) {
          survey.listedMicroseconds
        } take: {
          survey.take(line: $0)
        }
      }
      if source.audio.indices.allSatisfy(survey.hasHeard) { return survey }
    } catch {
      guard error.code.rulesOutSource else { throw error }
      failure = error
    }
    let audible = try await withoutMuteTracks(source, input)
    guard audible != source else { throw failure }
    return try await listTracks(audible, withVideo: withVideo)
  }

  private func withoutMuteTracks(_ source: SourceInfo, _ input: String) async throws -> SourceInfo {
    var audible = source
    var trial = Survey(source)
    for (number, sound) in source.audio.enumerated() {
      do {
        try await list(trial.command(tools, input: input, trying: number), input) {
          0
        } take: {
          trial.take(line: $0)
        }
      } catch {
        guard error.code.rulesOutSource else { throw error }
      }
      if !trial.hasHeard(number) { audible.leaveOut(sound) }
    }
    return audible
  }

  /// - Parameter time: how far the listing is, in microseconds.
  /// - Returns: the decoder's first error.
  @discardableResult
  private func list(
    _ command: ProcessCommand, _ input: String, at time: @escaping () -> Int64, take: @escaping (String) -> Void
  ) async throws(MediaFailure) -> String? {
    var firstError: Int64?
    let run = try await attempt.run(command, input, for: .analysis, blaming: .unreadable, output: take) {
      firstError = firstError ?? time()
    }
    guard let firstError, firstError >= Self.minLocatedMicroseconds else { return run.complaint }
    return run.complaint.map { "\($0) (near \(clockText(microseconds: firstError)))" }
  }

  // MARK: Spans and windows

  private func spans(of info: SourceInfo) -> [SourceSpan] {
    if job.count(of: .frameTimes) > 0 { return info.spans(chunkSeconds: job.recipe.chunkSeconds) }
    return info.needsWindows(tools) ? [.whole] : []
  }

  /// Nil if the source is short, or cannot be sought.
  private func framesOfAllSpans(_ info: SourceInfo) async throws -> FrameList? {
    let count = spans(of: info).count
    guard count > 0 else { return nil }
    attempt.context.logger.info("analysing the source in windows", attempt.names)
    var frames = FrameList()
    var joined = 0
    while joined < count, let next = try await frameTimes(inSpan: joined).value, frames.append(span: next) {
      joined += 1
    }
    attempt.position = nil
    if joined == count, frames.isComplete(for: info) { return frames }
    attempt.noteAnalysisInOneRun()
    return nil
  }

  func frameTimes(inSpan number: Int) async throws -> Attempted<FrameList> {
    try await attempt.results.value(of: Stage(.frameTimes, number)) {
      let info = try await description().info
      let spans = spans(of: info)
      guard spans.indices.contains(number) else {
        throw MediaFailure(.badOutput, "the job has more spans than its source")
      }
      do {
        return Attempted(
          try await attempt.source.reading(spans[number]) { try await windows(of: spans[number], info, $0) })
      } catch let failure as MediaFailure where failure.blamesInput {
        return Attempted(nil)
      }
    }
  }

  private func windows(of span: SourceSpan, _ info: SourceInfo, _ input: String) async throws -> FrameList {
    let windowFrames = info.windowFrames(tools)
    let expected = max(1, info.video.packetCount / spans(of: info).count)
    var frames = FrameList()
    func window(adding count: Int) async throws(MediaFailure) -> FrameList {
      var window = FrameList()
      let command = frames.command(tools, input: input, of: info, in: span, addingFrames: count)
      let start = frames.lastTime ?? span.from ?? 0
      attempt.position = start
      let complaint = try await list(command, input) {
        window.lastTime ?? start
      } take: {
        window.take(line: $0)
        attempt.advance(to: min(100, (frames.count + window.count) * 100 / expected))
      }
      window.complaint = complaint
      return window
    }
    while true {
      let known = frames.count
      let next = try await window(adding: windowFrames)
      // A decoder may complain of the seek itself, which must not pass for damage.
      if known > 0 || span.from != nil, next.complaint != nil, frames.complaint == nil,
        try await window(adding: known > 0 ? 0 : FrameList.overlapFrames).complaint != nil
      {
        throw MediaFailure.wrongFrames
      }
      guard frames.append(window: next) else { throw MediaFailure.wrongFrames }
      if frames.count < known + windowFrames { return frames }
    }
  }
}

extension Attempt {
  func noteAnalysisInOneRun() {
    context.logger.info("the source cannot be analysed in windows; decoding it in one run", names)
  }
}
