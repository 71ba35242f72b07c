// `marquee encode --dry-run`: how a source is understood, and what its encode would cost. It uses this machine's tools,
// and needs no cluster. Of a large source it reads only the container's header and the first frames.

import Base
import CLI
import Encoding
import LocalSystem
import Media
import Titles
import World

struct EncodeDryRun {
  private struct Track {
    let kind: String
    let stream: Int
    /// Its stream, or its channels.
    var origin: String?
    let source: String
    let output: String
  }

  /// A source within these limits is decoded, as the encode would do, since only its frames tell a variable rate.
  private static let maxDecodedBytes: Int64 = 32 << 20
  private static let maxDecodedMicroseconds: Int64 = 600_000_000
  private static let maxOutputBytes = 64 << 20

  private let plan: EncodePlan
  private let isDecoded: Bool
  private let estimate: EncodeEstimate

  init(input: String, recipe: Recipe) throws {
    guard !input.hasPrefix("s3:") else {
      throw UsageFailure(message: "--dry-run reads a file on this machine. Mount or download \(input) first")
    }
    let path = Files.absolute(input)
    guard try Files.isFolder(path) || Files.size(path) > 0 else { throw CommandFailure("\(path) is empty") }
    do {
      let source = try Self.probe(path, recipe)
      let expected = Survey(expectedOf: source)
      let isShort = (expected?.listedMicroseconds ?? 0) <= Self.maxDecodedMicroseconds
      let decoded = isShort ? try Self.decode(path, source) : nil
      isDecoded = decoded != nil
      guard let survey = decoded ?? expected else {
        throw CommandFailure("\(path) does not state its length or frame rate, so only an encode can tell its cost")
      }
      plan = try EncodePlan(survey, recipe)
    } catch let failure as MediaFailure {
      throw CommandFailure("\(path) cannot be encoded: \(failure)")
    } catch let failure as SharedFileFailure {
      throw CommandFailure("\(path) \(failure.reason)")
    }
    estimate = EncodeEstimate(plan)
  }

  private static var tools: MediaTools {
    MediaTools(ffmpegPath: ToolLocator.path("", "ffmpeg"), ffprobePath: ToolLocator.path("", "ffprobe"))
  }

  /// Nil if the source is too large, or does not decode without a fault.
  private static func decode(_ path: String, _ source: SourceInfo) throws -> Survey? {
    var survey = Survey(source)
    guard !source.isPackage, source.sizeBytes <= maxDecodedBytes, Files.exists(tools.ffmpegPath),
      let command = survey.command(tools, input: path, withVideo: true)
    else { return nil }
    let outcome = try RealLoop.run { try await $0.processes.run(command, maxOutputBytes: maxOutputBytes) }
    let isWhole = outcome.output.utf8.count < maxOutputBytes / 2
    guard outcome.status == .exited(code: 0), outcome.error.isEmpty, isWhole else { return nil }
    for line in outcome.output.split(separator: "\n") { survey.take(line: String(line)) }
    return source.audio.indices.allSatisfy(survey.hasHeard) ? survey : nil
  }

  private static func probe(_ path: String, _ recipe: Recipe) throws -> SourceInfo {
    guard Files.exists(tools.ffprobePath) else {
      throw CommandFailure("--dry-run needs ffprobe on this machine. Run marquee tools install")
    }
    return try RealLoop.run { world in
      func answer(to command: ProcessCommand, about input: String) async throws -> String {
        let outcome = try await world.processes.run(command, maxOutputBytes: 1 << 20)
        var errors = ToolErrors(input: input)
        for line in outcome.error.split(separator: "\n") { errors.take(line: String(line)) }
        if let failure = errors.failure(outcome.status, blaming: .unreadable) { throw failure }
        return outcome.output
      }
      func streams(of input: String, sizeBytes: Int64) async throws -> String {
        try await answer(
          to: Media.Probe.streams(tools, input: input, sizeBytes: sizeBytes, countsPackets: false), about: input)
      }
      let file = try LocalFiles().inspect(path)
      if IMFPackage.isPackage(file) {
        return try await IMFPackage(at: file, on: LocalFiles()).sourceInfo(probe: streams)
      }
      let source = try SourceInfo(ffprobe: await streams(of: path, sizeBytes: Files.size(path)))
      guard let command = Media.Probe.firstFrames(tools, input: path, of: source, for: recipe) else { return source }
      return try source.adding(firstFrames: await answer(to: command, about: path))
    }
  }

  private var length: Int64 { plan.timeline.microseconds(ofFrame: plan.expectedFrames) }

  var result: CommandResult {
    let json = JSON.object([
      "duration_ms": .integer(length / 1000), "frames": .integer(Int64(plan.expectedFrames)),
      "is_decoded": .bool(isDecoded),
      "tracks": .array(
        tracks.map {
          .object([
            "kind": .string($0.kind), "stream": .integer(Int64($0.stream)), "source": .string($0.source),
            "output": .string($0.output),
          ])
        }),
      "remarks": .array(plan.remarks.map { QualityReport.Finding($0).json }),
      "cpu_seconds": .integer(Int64(estimate.cpuSeconds.rounded(.up))), "output_bytes": .integer(estimate.outputBytes),
      "scratch_bytes": .integer(estimate.scratchBytes), "worker_scratch_bytes": .integer(estimate.workerScratchBytes),
    ])
    let heading =
      "\(clockText(microseconds: length)), \(plan.expectedFrames) frames, \(byteSizeText(plan.source.sizeBytes))"
    let table = TextTable.lines(
      tracks.map { [$0.kind, $0.origin ?? "stream \($0.stream)", $0.source, "-> \($0.output)"] })
    let remarks = plan.remarks.map { "\($0.verdict.rawValue)  \($0.text)" }
    return CommandResult(json, lines: [heading] + table + remarks + [""] + costs)
  }

  private var tracks: [Track] {
    let video = plan.source.video
    let rate = (plan.timeline.rate.double * 1000).rounded() / 1000
    let picture = "\(video.codec), \(video.displaySize), \(rate) fps" + (video.isInterlaced ? ", interlaced" : "")
    let sizes = plan.rungs.map { $0.label + ($0.rateFactor > 1 ? " (field rate)" : "") }.joined(separator: " ")
    let ladders = plan.ladders.map { $0.codec.rawValue + (plan.hdrFormat(of: $0).map { " \($0.rawValue)" } ?? "") }
    let audio = plan.audio.filter { $0.format == .stereo }.map(\.source).map { source in
      let facts = [source.codec, TextTable.counted(source.channels, "channel"), source.language, source.kind.rawValue]
      let formats = plan.audio.filter { $0.source == source }.map {
        $0.format.rawValue + ($0.isDefault ? " (default)" : "")
      }
      return Track(
        kind: "audio", stream: source.index, origin: source.origin, source: facts.joined(separator: ", "),
        output: formats.joined(separator: ", "))
    }
    let output = "\(sizes) in \(ladders.joined(separator: ", "))"
    return [Track(kind: "video", stream: video.index, source: picture, output: output)] + audio
      + plan.source.subtitles.map {
        Track(
          kind: "subtitles", stream: $0.index, source: "\($0.track.language), \($0.track.kind.rawValue)",
          output: "WebVTT")
      }
  }

  private var costs: [String] {
    let hours = estimate.cpuSeconds / 3600
    let cpu =
      hours >= 1 ? "\((hours * 10).rounded() / 10) hours" : TextTable.counted(Int((hours * 60).rounded(.up)), "minute")
    let perWorker = byteSizeText(estimate.workerScratchBytes)
    let scratch = "about \(byteSizeText(estimate.scratchBytes)) in all and \(perWorker) per worker, besides an upload"
    return ["Estimates for \(plan.recipe.profile.rawValue) at the preset \(plan.recipe.preset.rawValue):"]
      + TextTable.lines([
        ["CPU", "about \(cpu) of one 2 GHz core"], ["scratch", scratch],
        ["output", "up to about \(byteSizeText(estimate.outputBytes)) for each replica"],
      ]) + caveats
  }

  private var caveats: [String] {
    guard !isDecoded else { return ["Nothing was uploaded. Only the encode looks for the files beside it."] }
    return [
      "These may be too low for a variable frame rate, which the encode raises to as much as 60 fps.",
      "Nothing was uploaded. Only the encode looks for pulldown, damage and the files beside it.",
    ]
  }
}
