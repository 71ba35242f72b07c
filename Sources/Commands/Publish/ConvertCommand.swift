// `marquee convert`: gives published titles an `avc1` ladder.

import Base
import CLI
import Connect
import Encoding
import LocalSystem
import Web
import World

struct ConvertCommand {
  /// Jobs run oldest first, so a new encode would have to wait for a whole catalogue of queued conversions.
  private static let maxOpenJobs = 4

  static var command: Command {
    .remote(
      ["convert"], "Gives a published title an avc1 ladder, without its master.", positions: ["[ID]"],
      options: [
        OptionRule(name: "--all", help: "Convert every film and episode that has no avc1 ladder."),
        OptionRule(name: "--dry-run", help: "With --all: list those titles, and convert nothing."),
      ],
      notes: "The title keeps playing. If the command is interrupted, its jobs continue; run it again for the rest.",
      run)
  }

  private let watch: EncodeWatch
  private var converted: [String] = []
  private var unchanged: [String] = []
  private var failed: [String] = []

  private init(watch: EncodeWatch) { self.watch = watch }

  private static func run(_ arguments: Arguments) throws -> CommandResult {
    let id = arguments.words.first
    let isDryRun = arguments.has("--dry-run")
    guard arguments.has("--all") == (id == nil) else { throw UsageFailure(message: "give either an ID or --all") }
    if let id, let problem = VideoID.problem(with: id) { throw UsageFailure(message: "\(id): \(problem)") }
    if isDryRun, id != nil { throw UsageFailure(message: "--dry-run needs --all") }
    let client = try APIClient(arguments)
    return try RealLoop.run { world in
      let watch = EncodeWatch(client: client, world: world)
      defer { watch.status.finish() }
      var command = ConvertCommand(watch: watch)
      if let id { return try await command.convert(id) }
      let ids = try await command.unconvertedTitles()
      var result = CommandResult(.object(["video_ids": .strings(ids)]), lines: ids)
      if !isDryRun { result = try await command.convert(all: ids) }
      if ids.isEmpty { result.text = "every title has an avc1 ladder" }
      return result
    }
  }

  private func unconvertedTitles() async throws -> [String] {
    var ids: [String] = []
    var page = UnconvertedTitles.blank
    repeat {
      page = try await watch.sendRetrying(ConversionRoutes.list.call(query: ["after": page.nextAfter]), "the titles")
      ids += page.videoIDs
    } while page.nextAfter != nil
    return ids.sorted()
  }

  private mutating func convert(_ id: String) async throws -> CommandResult {
    guard let job = try await start(id) else { return result(["\(id) already has an avc1 ladder"]) }
    try await wait(for: job, named: id)
    let title = try await TitleTracks(videoID: id, watch: watch).encoding()
    return result(["\(id) now has an avc1 ladder"] + ContentText.renditions(title))
  }

  /// A title that fails does not stop the others.
  private mutating func convert(all ids: [String]) async throws -> CommandResult {
    var waiting = ids[...]
    var open: [EncodeJob] = []
    while !waiting.isEmpty || !open.isEmpty {
      if open.count < Self.maxOpenJobs, let id = waiting.popFirst() {
        do {
          if let job = try await start(id) { open.append(job) }
        } catch let failure as CommandFailure where ["no-title", "title-deleted"].contains(failure.problem) {
          unchanged.append(id)
        }
        continue
      }
      let job = open.removeFirst()
      let number = converted.count + unchanged.count + failed.count + 1
      do {
        try await wait(for: job, named: "\(job.videoID) (\(number) of \(ids.count))")
      } catch let failure as CommandFailure where failure.status == APIClient.finalStatus {
        watch.status.say(failure.message)
        failed.append(job.videoID)
      }
    }
    let total = "converted \(converted.count) of \(ids.count) title\(ids.count == 1 ? "" : "s")"
    return result([total] + (failed.isEmpty ? [] : ["not converted: \(failed.joined(separator: ", "))"]))
  }

  /// Nil if the title needs no job.
  private mutating func start(_ id: String) async throws -> EncodeJob? {
    let job = try await watch.sendRetrying(ConversionRoutes.convert.call(id), id)
    guard job.id.isEmpty else { return job }
    unchanged.append(id)
    return nil
  }

  private mutating func wait(for job: EncodeJob, named name: String) async throws {
    watch.status.say("\(name): job \(job.id)")
    try await watch.wait(for: job.id, encoding: job.videoID)
    converted.append(job.videoID)
  }

  private func result(_ lines: [String]) -> CommandResult {
    let json = JSON.object([
      "converted": .strings(converted), "unchanged": .strings(unchanged), "failed": .strings(failed),
    ])
    return CommandResult(json, lines: lines, status: failed.isEmpty ? 0 : 1)
  }
}
