// Runs a job that rewrites a published title, for one title or for all that a route lists.

import Base
import CLI
import Connect
import Encoding
import LocalSystem
import Web

enum TitleSelection {
  static let notes =
    "The title keeps playing. If the command is interrupted, its jobs continue; run it again for the rest."
  /// Jobs run oldest first, so a new encode would have to wait for a whole catalogue of queued ones.
  static let maxOpenJobs = 4

  /// Nil if one of the flags selects the titles.
  static func videoID(in arguments: Arguments, orOneOf flags: [String]) throws(UsageFailure) -> String? {
    let id = arguments.words.first
    let choices = flags.joined(separator: " or ")
    guard flags.count(where: arguments.has) == (id == nil ? 1 : 0) else {
      throw UsageFailure(message: "give either an ID or \(choices)")
    }
    if let id, let problem = VideoID.problem(with: id) { throw UsageFailure(message: "\(id): \(problem)") }
    if id != nil, arguments.has("--dry-run") { throw UsageFailure(message: "--dry-run needs \(choices)") }
    return id
  }
}

struct TitleJobs<Input: APIObject> {
  private(set) var finished: [EncodeJob] = []
  private let watch: EncodeWatch
  private let verb: String
  private let creation: (_ videoID: String) -> OperationCall<Input, EncodeJob>
  private var unchanged: [String] = []
  private var failed: [String] = []

  /// - Parameter verb: such as `converted`.
  init(watch: EncodeWatch, verb: String, creation: @escaping (_ videoID: String) -> OperationCall<Input, EncodeJob>) {
    self.watch = watch
    self.verb = verb
    self.creation = creation
  }

  /// - Returns: false if the title needs no job.
  mutating func run(_ id: String) async throws -> Bool {
    guard let job = try await start(id) else { return false }
    try await wait(for: job, named: id)
    return true
  }

  mutating func runAll(
    isDryRun: Bool, ifNone: String, page: (_ after: String?) -> OperationCall<NoContent, VideoIDPage>
  )
    async throws -> CommandResult
  {
    var ids: [String] = []
    var last = VideoIDPage.blank
    repeat {
      last = try await watch.sendRetrying(page(last.nextAfter), "the titles")
      ids += last.videoIDs
    } while last.nextAfter != nil
    ids.sort()
    var result = CommandResult(.object(["video_ids": .strings(ids)]), lines: ids)
    if !isDryRun { result = try await run(all: ids) }
    if ids.isEmpty { result.text = ifNone }
    return result
  }

  /// A title that fails does not stop the others.
  private mutating func run(all ids: [String]) async throws -> CommandResult {
    var waiting = ids[...]
    var open: [EncodeJob] = []
    while !waiting.isEmpty || !open.isEmpty {
      if open.count < TitleSelection.maxOpenJobs, let id = waiting.popFirst() {
        do {
          if let job = try await start(id) { open.append(job) }
        } catch let failure as CommandFailure
          where ["no-title", "title-deleted", "not-encrypted"].contains(failure.problem)
        {
          unchanged.append(id)
        }
        continue
      }
      let job = open.removeFirst()
      let number = finished.count + unchanged.count + failed.count + 1
      do {
        try await wait(for: job, named: "\(job.videoID) (\(number) of \(ids.count))")
      } catch let failure as CommandFailure where failure.status == APIClient.finalStatus {
        watch.status.say(failure.message)
        failed.append(job.videoID)
      }
    }
    let total = "\(verb) \(finished.count) of \(ids.count) title\(ids.count == 1 ? "" : "s")"
    return result([total] + (failed.isEmpty ? [] : ["not \(verb): \(failed.joined(separator: ", "))"]))
  }

  /// Nil if the title needs no job.
  private mutating func start(_ id: String) async throws -> EncodeJob? {
    let job = try await watch.sendRetrying(creation(id), id)
    guard job.id.isEmpty else { return job }
    unchanged.append(id)
    return nil
  }

  private mutating func wait(for job: EncodeJob, named name: String) async throws {
    watch.status.say("\(name): job \(job.id)")
    finished.append(try await watch.wait(for: job.id, encoding: job.videoID))
  }

  func result(_ lines: [String]) -> CommandResult {
    let json = JSON.object([
      JSON.Member(verb, .strings(finished.map(\.videoID))), JSON.Member("unchanged", .strings(unchanged)),
      JSON.Member("failed", .strings(failed)),
    ])
    return CommandResult(json, lines: lines, status: failed.isEmpty ? 0 : 1)
  }
}
