// `marquee encode`: sends a source and the files beside it to a node, creates the jobs, and waits for them.

import Base
import CLI
import Catalog
import CatalogFiles
import Connect
import Encoding
import LocalSystem
import Media
import MediaLibrary
import Titles
import Web
import World

/// One run of `marquee encode`.
struct EncodeCommand {
  private let source: JobSource
  /// Its name without the ending.
  private let stem: String
  private let wishes: EncodeRequest
  private let subtitleEncoding: String?
  private let client: APIClient
  private var videoID: String { wishes.videoID }

  init(_ arguments: Arguments) throws {
    source = JobSource(arguments.words[0], isInPlace: arguments.has("--in-place"))
    let videoID = arguments.text("--video-id") ?? ""
    if let problem = VideoID.problem(with: videoID) { throw UsageFailure(message: "--video-id \(videoID): \(problem)") }
    stem = LibraryFile(source.fileName, in: Files.folder(of: source.path)).stem
    let title = arguments.text("--title") ?? stem
    if let problem = VideoID.problem(withTitle: title) { throw UsageFailure(message: "--title: \(problem)") }
    var wishes = try Self.wishes(arguments)
    wishes.videoID = videoID
    wishes.title = title
    wishes.rating = try Self.rating(arguments)
    wishes.publishes = arguments.has("--publish") ? true : nil
    self.wishes = wishes
    subtitleEncoding = arguments.text("--encoding")
    client = try APIClient(arguments)
    try source.check()
  }

  private static func rating(_ arguments: Arguments) throws(UsageFailure) -> String? {
    guard let rating = arguments.text("--rating") else { return nil }
    let limit = EncodeRequest.maxRatingBytes
    guard !rating.allSatisfy(\.isWhitespace), (try? RequestValue(.string(rating)).text(maxBytes: limit)) != nil else {
      throw UsageFailure(message: "--rating takes 1 to \(limit) bytes of text, such as PG-13 or FSK 12")
    }
    if let warning = CatalogReader.warning(aboutRating: rating) { Console.error("warning: \(warning)\n") }
    return rating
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
    request.recipe.burntInStream = try number("--burn-subtitles", in: Recipe.streamRange)
    request.priority = try number("--priority", in: JobRecord.priorities)
    return request
  }

  func run() throws -> CommandResult {
    try RealLoop.run { world in
      let watch = EncodeWatch(client: client, world: world)
      let status = watch.status
      defer { status.finish() }
      let tracks = TitleTracks(videoID: videoID, watch: watch)
      try await warnOfOtherJob(watch)
      let published = try? TitleEncoding(response: await tracks.encoding())
      if published != nil { status.say("\(videoID) is already published: this encode will replace it") }
      // The upload of the published encode may be about to be deleted, so this one gets another ID.
      let upload = try await source.upload(for: "\(videoID) \(published?.jobID?.description ?? "")", watch)
      let beside = filesBeside(status)
      let removed = try await tracks.removedTracks()
      for file in beside?.subtitles ?? [] where tracks.accepts(file.path, as: .subtitles(file.track), removed: removed)
      {
        try await tracks.send(subtitles: file.path, as: file.track, encoding: subtitleEncoding, isForNextEncode: true)
      }
      let job = try await source.createJob(wishes, after: upload, watch)
      status.say("job \(job.id); it continues if you exit; stop it with marquee job cancel")
      var dubs: [(job: String, path: String)] = []
      for dub in beside?.dubs ?? [] where tracks.accepts(dub.path, as: .audio(dub.track), removed: removed) {
        let file = JobSource(dub.path, isInPlace: source.location == .sharedFolder)
        dubs.append((try await tracks.start(dub: file, as: dub.track, priority: wishes.priority), dub.path))
      }
      try await wait(for: job, tracks)
      status.say(try await finishPublishing(world))
      var failures: [String] = []
      for dub in dubs {
        status.say("waiting for \(dub.path)")
        do { try await watch.wait(for: dub.job, encoding: dub.path) } catch let failure as CommandFailure {
          failures.append(failure.message)
        }
      }
      if published != nil || !dubs.isEmpty { try await tracks.waitUntilPublished() }
      let title = try await tracks.encoding()
      let lines = ContentText.leftOutDubs(TitleEncoding(response: title)) + ContentText.ladder(title)
      for line in lines + ContentText.addresses(title) { status.say(line) }
      guard failures.isEmpty else {
        throw CommandFailure(
          (["\(videoID) is published without some of its audio"] + failures).joined(separator: "\n  "))
      }
      return CommandResult(.object(["job_id": .string(job.id), "video_id": .string(videoID), "encoding": title]), "")
    }
  }

  /// The node leaves a draft alone that has video already, or viewers would see the old one during the encode.
  /// - Returns: whether viewers see the title, in words.
  private func finishPublishing(_ world: World) async throws -> String {
    let published = "published as \(videoID)"
    let entry: Title
    do {
      let read = CatalogService.catalogTitle.call(videoID)
      entry = try await read.sendRetrying("the title", through: client, world: world).value
    } catch let failure as CommandFailure where failure.problem == "no-title" || wishes.publishes != true {
      return published
    }
    guard entry.state != .live else { return published }
    guard entry.state == .draft, wishes.publishes == true else {
      let state = entry.state == .draft ? "a draft" : "withdrawn"
      return "\(videoID) is encoded, but it is \(state); show it to viewers with marquee title publish \(videoID)"
    }
    try await CatalogService.patchTitle.call(videoID).with(.bytes(JSON.object(["state": "live"]).utf8))
      .sendRetrying("the title", through: client, world: world)
    return published
  }

  /// It also shows, before a long upload, whether the node takes jobs at all.
  private func warnOfOtherJob(_ watch: EncodeWatch) async throws {
    do {
      let listed = try await JobRoutes.list.call().send("encoding", through: client, world: watch.world)
      let open = listed.value.items.filter { !ContentText.isOver($0) }
      guard let other = open.first(where: { $0.videoID == videoID && $0.recipe.dub == nil }) else { return }
      watch.status.say("\(videoID) is being encoded already, and this starts a second job. To stop the first, run")
      watch.status.say("  marquee job cancel \(other.id)")
    } catch let failure as CommandFailure where failure.problem == "busy" {}
  }

  /// Such as `film.en.srt` and `film.de.wav`. Nil where this machine cannot look.
  private func filesBeside(_ status: StatusLine) -> FilesBesideVideo? {
    guard source.location != .bucket else { return nil }
    guard Files.exists(source.path) else {
      status.say("this machine does not have \(source.path), so subtitle files beside it are not looked for")
      return nil
    }
    let found = FilesBesideVideo(stem, in: Files.folder(of: source.path), on: LocalDisk())
    for message in found.messages { status.say("\(message.path): \(message.why)") }
    return found
  }

  private func wait(for job: EncodeJob, _ tracks: TitleTracks) async throws {
    do {
      if let quickJob = job.quickJobID { try await waitUntilPlayable(quickJob, tracks) }
      try await tracks.watch.wait(for: job.id, encoding: source.path)
    } catch let failure as CommandFailure {
      let goesOn = "\n  job \(job.id) continues; follow it with marquee job wait \(job.id) --node ANOTHER"
      throw CommandFailure(failure.message + (failure.status == APIClient.finalStatus ? "" : goesOn))
    }
  }

  /// A quick encode that fails or is held back does not end the command: the full encode has its own verdict.
  private func waitUntilPlayable(_ quickJob: String, _ tracks: TitleTracks) async throws {
    let status = tracks.watch.status
    do {
      try await tracks.watch.wait(for: quickJob, encoding: source.path)
    } catch let failure as CommandFailure where failure.status == APIClient.finalStatus {
      return status.say("the quick rendition was not published; waiting for the full encode")
    }
    status.say("\(videoID) is playable in one rendition; the full ladder follows")
    ContentText.addresses(try await tracks.encoding()).forEach(status.say)
  }
}
