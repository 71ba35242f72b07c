// `marquee encode`: sends a source to a node, creates the job, and shows its progress until it has ended.

import Base
import Encoding
import Media
import MediaLibrary
import Web
import World

/// One run of `marquee encode`.
struct EncodeCommand {
  private static let pollInterval = Duration.milliseconds(500)

  private enum Source {
    case upload
    case bucket
    case sharedFolder
  }

  private let source: Source
  /// A file's absolute path, or an object's key or URL.
  private let path: String
  /// Its name without the ending.
  private let stem: String
  private let videoID: String
  private let title: String
  /// What the job's request has besides.
  private let wishes: EncodeRequest
  private let client: APIClient

  init(_ arguments: Arguments) throws {
    let input = arguments.words[0]
    if input.hasPrefix("s3:") {
      source = .bucket
      path = input.hasPrefix("s3://") ? input : String(input.dropFirst(3))
    } else if arguments.has("--in-place") {
      source = .sharedFolder
      path = Self.withoutDots(Files.absolute(input))
    } else {
      source = .upload
      path = Files.absolute(input)
    }
    videoID = arguments.text("--video-id") ?? ""
    if let problem = VideoID.problem(with: videoID) { throw UsageFailure(message: "--video-id \(videoID): \(problem)") }
    stem = LibraryFile(String(path.split(separator: "/").last ?? ""), in: Files.folder(of: path)).stem
    title = arguments.text("--title") ?? stem
    if let problem = VideoID.problem(withTitle: title) { throw UsageFailure(message: "--title: \(problem)") }
    wishes = try Self.wishes(arguments)
    client = try APIClient(arguments)
    guard try source != .upload || Files.size(path) > 0 else { throw CommandFailure("\(path) is empty") }
  }

  /// The path is for the nodes, and need not exist on this machine.
  private static func withoutDots(_ path: String) -> String {
    var names: [Substring] = []
    for name in path.split(separator: "/") where name != "." {
      if name == ".." { _ = names.popLast() } else { names.append(name) }
    }
    return "/" + names.joined(separator: "/")
  }

  /// They are checked here too: the node would refuse them only after the upload.
  static func wishes(_ arguments: Arguments) throws -> EncodeRequest {
    func choices(_ name: String, _ known: [String], isList: Bool = false) throws -> [String]? {
      guard let text = arguments.text(name) else { return nil }
      let words = isList ? text.split(separator: ",").map(String.init) : [text]
      guard !words.isEmpty, words.allSatisfy(known.contains) else {
        throw UsageFailure(message: "\(name) must be one of \(known.joined(separator: ", ")); not \(text)")
      }
      return words
    }
    func cases<Value: RawRepresentable<String> & CaseIterable>(_ name: String, of _: Value.Type, isList: Bool = false)
      throws -> [Value]?
    {
      try choices(name, Value.allCases.map { $0.rawValue }, isList: isList)?.compactMap { Value(rawValue: $0) }
    }
    func number(_ name: String, in range: ClosedRange<Int>) throws -> Int? {
      arguments.has(name) ? try arguments.integer(name, in: range, default: 0) : nil
    }
    let target = try arguments.integer("--target-vmaf", in: Recipe.vmafRange, default: Recipe().targetVMAF)
    var request = EncodeRequest.blank
    request.recipe.profile = try cases("--profile", of: Recipe.Profile.self)?.first
    request.recipe.preset = try cases("--preset", of: Recipe.Preset.self)?.first
    request.recipe.codecs = try cases("--codecs", of: VideoCodec.self, isList: true)
    request.recipe.protection = try choices("--protection", Recipe.protections)?.first
    request.recipe.targetVMAF = target
    request.recipe.floorVMAF = try number("--floor-vmaf", in: Recipe.vmafRange.lowerBound...target)
    request.recipe.isQuickFirst = arguments.has("--quick-first") ? true : nil
    do throws(AudioMap.Invalid) {
      if let text = arguments.text("--audio-map") { request.recipe.audioMap = try AudioMap(text).text }
    } catch {
      throw UsageFailure(message: "--audio-map: \(error)")
    }
    request.priority = try number("--priority", in: JobRecord.priorities)
    return request
  }

  func run() throws -> CommandResult {
    try RealLoop.run { world in
      let status = StatusLine()
      defer { status.finish() }
      try await warnOfOtherJob(world: world, status: status)
      let published = try? await client.get("/api/v1/videos/\(videoID)/encoding", "the title", world: world)
      if published != nil { status.say("\(videoID) is already published: this encode will replace it") }
      let upload = try await sendFiles(replacing: published, world: world, status: status)
      let (job, quickJob) = try await start(upload, world: world)
      status.say("job \(job); it continues if you exit; stop it with marquee job cancel")
      do {
        if let quickJob { try await waitUntilPlayable(quickJob, world: world, status: status) }
        try await wait(for: job, world: world, status: status)
      } catch let failure as CommandFailure {
        let goesOn = "\n  job \(job) continues; follow it with marquee jobs --node ANOTHER"
        throw CommandFailure(failure.message + (failure.status == APIClient.finalStatus ? "" : goesOn))
      }
      status.say("published as \(videoID)")
      let title = try await client.get("/api/v1/videos/\(videoID)/encoding", "the title", world: world)
      for line in ContentText.ladder(title) + ContentText.addresses(title) { status.say(line) }
      return CommandResult(.object(["job_id": .string(job), "video_id": .string(videoID), "encoding": title]), "")
    }
  }

  /// It also shows, before a long upload, whether the node takes jobs at all.
  private func warnOfOtherJob(world: World, status: StatusLine) async throws {
    do {
      let listed = try await client.get("/api/v1/encodes", "encoding", world: world)[EncodeJob.listName]?.array ?? []
      let jobs = listed.map { EncodeJob(response: $0) }
      guard let other = jobs.first(where: { $0.videoID == videoID && !ContentText.isOver($0) }) else { return }
      status.say("\(videoID) is being encoded already, and this starts a second job. To stop the first, run")
      status.say("  marquee job cancel \(other.id)")
    } catch let failure as CommandFailure where failure.problem == "busy" {}
  }

  /// - Returns: the upload's ID, if there is one.
  private func sendFiles(replacing published: JSON?, world: World, status: StatusLine) async throws -> UUID? {
    switch source {
    case .bucket: return nil
    case .sharedFolder where Files.exists(path):
      try await sendSubtitles(world: world, status: status)
      return nil
    case .sharedFolder:
      status.say("this machine does not have \(path), so subtitle files beside it are not looked for")
      return nil
    case .upload:
      // The upload of the published encode may be about to be deleted, so this one gets another ID.
      let purpose = "\(videoID) \(published?["job_id"]?.string ?? "")"
      let transfer = try await SourceUpload(path, for: purpose, client: client, world: world, status: status)
      try await sendSubtitles(world: world, status: status)
      return try await transfer.run()
    }
  }

  /// Those that lie beside the clip, such as `film.en.srt`.
  private func sendSubtitles(world: World, status: StatusLine) async throws {
    let found = Library.subtitles(ofVideo: stem, in: Files.folder(of: path), on: LocalDisk())
    for message in found.messages { status.say("\(message.path): \(message.why)") }
    for file in found.tracks {
      let track = file.track
      let note = try track.encodingNote(ofFile: file.path)
      let request = FetchRequest(
        .put, client.url("/api/v1/videos/\(videoID)/subtitles/\(track.name)"),
        headers: client.headers(world, type: "application/octet-stream"), body: .file(absolutePath: file.path))
      _ = try await client.sendRetrying(request, file.path, world: world)
      status.say("subtitles \(track.name) from \(file.path)" + (note.map { ": \($0)" } ?? ""))
    }
  }

  /// Makes the job; returns its id, and that of its quick encode.
  private func start(_ upload: UUID?, world: World) async throws -> (job: String, quickJob: String?) {
    var body = wishes
    body.videoID = videoID
    body.title = title
    body.uploadID = upload
    if source == .bucket { body.sourceKey = path }
    if source == .sharedFolder { body.sourcePath = path }
    let request = FetchRequest(
      .post, client.url("/api/v1/encodes"),
      headers: client.headers(world, type: "application/json") + [
        FetchHeader("Idempotency-Key", "\(world.entropy.uuid())")
      ],
      body: .bytes(body.requestJSON.utf8))
    let job = EncodeJob(response: try await client.sendRetrying(request, "the job", world: world))
    guard !job.id.isEmpty else { throw CommandFailure("the node's response has no job_id") }
    return (job.id, job.quickJobID)
  }

  /// A quick encode that fails or is held back does not end the command: the full encode has its own verdict.
  private func waitUntilPlayable(_ quickJob: String, world: World, status: StatusLine) async throws {
    do {
      try await wait(for: quickJob, world: world, status: status)
    } catch let failure as CommandFailure where failure.status == APIClient.finalStatus {
      return status.say("the quick rendition was not published; waiting for the full encode")
    }
    status.say("\(videoID) is playable in one rendition; the full ladder follows")
    let title = try await client.get("/api/v1/videos/\(videoID)/encoding", "the title", world: world)
    ContentText.addresses(title).forEach(status.say)
  }

  private func wait(for job: String, world: World, status: StatusLine) async throws {
    var unanswered = 0
    var lastReason: String?
    while true {
      do {
        let answer = try await client.get("/api/v1/encodes/\(job)", "the job's state", world: world)
        unanswered = 0
        let found = EncodeJob(response: answer)
        if try report(found, status: status) { return }
        if let reason = found.reason, reason != lastReason {
          status.say("a task will be tried again: \(reason)")
          lastReason = reason
        }
      } catch let failure as CommandFailure {
        // The job lives in the store, not in this connection: a node that restarts is asked again.
        unanswered += 1
        if unanswered > 20 || failure.status == APIClient.finalStatus { throw failure }
      }
      try await world.spawner.sleep(Self.pollInterval)
    }
  }

  /// Shows a state; true when the title is published.
  private func report(_ job: EncodeJob, status: StatusLine) throws -> Bool {
    let state = job.state
    guard !state.isEmpty else {
      throw CommandFailure("the node's response has no job state", status: APIClient.finalStatus)
    }
    if state == "failed" {
      let retry = "\n  Finished work is kept for a day. Once the cause is fixed, run marquee job retry \(job.id)"
      throw CommandFailure(
        "\(path) was not encoded: \(job.reason ?? "no reason was given")" + (job.isRetryable == true ? retry : ""),
        status: APIClient.finalStatus)
    }
    if state == "cancelled" { throw CommandFailure("the job was cancelled", status: APIClient.finalStatus) }
    if ContentText.isOver(job) { ContentText.remarks(job).forEach(status.say) }
    if state == "held" {
      throw CommandFailure(
        "\(path) was encoded, but QC put it on hold. Upload a better source, or publish this one with\n"
          + "  marquee overrule \(job.id) --reason TEXT", status: APIClient.finalStatus)
    }
    if state == "published" { return true }
    status.show(state, percent: job.progressPercent, details: ContentText.pace(job))
    return false
  }
}
