// `marquee import --jellyfin DIR`. It keeps no state of its own: it asks the cluster what is there and sends the rest,
// so it goes on wherever it was ended. A film's upload is named after its files, and so its job is known again.

import Artwork
import Base
import CLI
import Catalog
import Connect
import Crypto
import Delivery
import Encoding
import LocalSystem
import Media
import MediaLibrary
import Text
import Titles
import Web
import World

/// One run. Loop-bound.
final class LibraryImport {
  private struct RefusedEpisode: Error {
    let why: String
  }

  static let kindOption = OptionRule(
    name: "--kind", value: "KIND",
    help: "What the library holds: films or shows (default: decided for each file).")

  static let draftOption = OptionRule(
    name: "--draft", help: "Adds the library's new titles and episodes as drafts.")
  /// So much of a film's end, with its size, tells it from another: reading a library whole would take hours.
  private static let fingerprintBytes = 64 << 10
  private static let roomPause = Duration.seconds(10)
  private static let maxTries = 8

  private let client: APIClient
  private let world: World
  private let replaces: Bool
  private let addsDrafts: Bool
  private let encoding: String?
  private let status = StatusLine()
  /// The newest job of each upload, by the upload's id.
  private var jobs: [String: EncodeJob] = [:]
  private var counts = (pictures: 0, queued: 0, known: 0)
  private var problems: [JSON] = []
  /// The ids that an earlier release may have given the titles, by their present ids.
  private var formerIDs: [String: String] = [:]
  private var watch: EncodeWatch { EncodeWatch(client: client, world: world, status: status) }

  private init(client: APIClient, world: World, _ arguments: Arguments) {
    self.client = client
    self.world = world
    replaces = arguments.has("--replace")
    addsDrafts = arguments.has(Self.draftOption.name)
    encoding = arguments.text("--encoding")
  }

  static func run(_ folder: String, _ arguments: Arguments) throws -> CommandResult {
    guard Files.isFolder(folder) else { throw CommandFailure("\(folder) is not a readable directory") }
    let kind = try arguments.text(kindOption.name).map { text in
      guard let kind = Library.Kind(rawValue: text) else {
        throw UsageFailure(message: "--kind must be films or shows, not \(text)")
      }
      return kind
    }
    let client = arguments.has("--dry-run") ? nil : try APIClient(arguments)
    let library = Library(Files.absolute(folder), kind: kind, encoding: arguments.text("--encoding"), on: LocalDisk())
    for note in library.notes { printLine("note: \(note.path): \(note.why)") }
    for problem in library.problems { printLine("\(problem.path): \(problem.why)") }
    if library.titles.isEmpty, library.problems.isEmpty {
      throw CommandFailure("there are no video files to import in \(folder)")
    }
    guard let client else { return library.preview }
    return try RealLoop.run { world in
      try await LibraryImport(client: client, world: world, arguments).run(library)
    }
  }

  private func run(_ library: Library) async throws -> CommandResult {
    defer { status.finish() }
    problems = library.problems.map(\.json)
    formerIDs = library.formerIDs()
    try await readJobs()
    let titles = library.titles
    var taken = 0
    for (number, title) in titles.enumerated() {
      status.say("\(number + 1) of \(titles.count)  \(title.id)")
      try await reporting(title.path) {
        try await take(title)
        taken += 1
      }
    }
    status.finish()
    return CommandResult(
      .object([
        "imported": .count(taken), "images_uploaded": .count(counts.pictures), "videos_queued": .count(counts.queued),
        "videos_already_queued": .count(counts.known), "problems": .array(problems),
        "notes": .array(library.notes.map(\.json)),
      ]),
      lines: [
        "titles in the catalogue: \(taken); images uploaded: \(counts.pictures); problems: \(problems.count)",
        "videos queued: \(counts.queued), already queued: \(counts.known); see marquee jobs for progress",
      ], status: problems.isEmpty ? 0 : 1)
  }

  private func take(_ title: LibraryTitle) async throws {
    for tries in 1... {
      do {
        let (saved, name) = try await save(title)
        return try await addMedia(of: saved, named: name)
      } catch let failure as CommandFailure where failure.problem == "precondition" && tries < Self.maxTries {
        // An editor has changed it since it was read.
        continue
      }
    }
  }

  /// - Returns: the title under the ID that the catalogue has for it, without moved episodes; and its name there.
  private func save(_ title: LibraryTitle) async throws -> (LibraryTitle, String) {
    var title = title
    var known = try await stored(title.id)
    if known == nil, let former = formerIDs[title.id] {
      known = try await stored(former)
      if known != nil { title.id = former }
    }
    let listed = known.map(Title.init(response:))
    var added = Title(response: title.merged(with: nil, replaces: true)).episodes.filter { episode in
      listed?.episodes.contains { $0.label == episode.label } != true
    }
    for episode in listed == nil ? [] : added where try await isListedElsewhere(episode.id) {
      added.removeAll { $0 == episode }
      title.videos = title.videos.filter { title.id(of: $0) != episode.id }
    }
    try await addEntries(of: title, added: added, isListed: listed?.isSeries == true)
    var merged = title.merged(with: known, replaces: replaces)
    if addsDrafts, known == nil { merged = merged.adding([JSON.Member("state", "draft")]) }
    if merged.members?.contains(where: { known?[$0.key] != $0.value }) == true {
      let condition = known.map { FetchHeader("If-Match", "\"\(Title.version($0.text))\"") }
      var put = CatalogService.putTitle.call(title.id).with(.bytes(merged.utf8))
      put.headers = [condition ?? FetchHeader("If-None-Match", "*")]
      // A new title has no video yet, so no node needs time to learn of its rights.
      if known == nil { put.headers.append(FetchHeader("Prefer", "wait=0")) }
      try await send(put, "the title")
    }
    return (title, Title(response: merged).title)
  }

  /// Gives episodes their own states and ratings. That comes first, so that the series never lists one without them.
  private func addEntries(of series: LibraryTitle, added: [Title.Episode], isListed: Bool) async throws {
    let ratings = series.episodeRatings
    var lines = added.filter { addsDrafts || ratings[$0.id] != nil }.map { episode in
      JSON.present([
        "video_id": .string(episode.id), "title": .string(episode.title), "episode_of": .string(series.id),
        "state": addsDrafts ? "draft" : nil,
      ]).adding(ratings[episode.id] ?? [])
    }
    if isListed, !ratings.isEmpty {
      let answer = try await send(EpisodeRoutes.listEpisodes.call(series.id), "the episodes") ?? .null
      for release in APIList<EpisodeRelease>(response: answer).items where release.status != .deleted {
        guard let own = ratings[release.episode.id], replaces || release.rating == nil else { continue }
        lines.append(JSON.object(["video_id": .string(release.episode.id)]).adding(own))
      }
    }
    guard !lines.isEmpty else { return }
    let body = FetchBody.bytes(lines.flatMap { $0.utf8 + [0x0A] })
    let call = CatalogService.importTitles.call().with(body, type: "application/x-ndjson")
    let answer = try await send(call, "the episodes") ?? .null
    if let problem = ImportReport(response: answer).problems.first { throw RefusedEpisode(why: problem.why) }
  }

  private func stored(_ id: String) async throws -> JSON? {
    try await send(CatalogService.catalogTitle.call(id), "the title", passing: "no-title")
  }

  private func addMedia(of title: LibraryTitle, named titleName: String) async throws {
    for (kind, file) in title.artwork.sorted(by: { $0.key < $1.key }) { try await put(file, as: kind, of: title.id) }
    for video in title.videos {
      if let file = video.episode?.thumbnail { try await put(file, as: "thumbnail", of: title.id(of: video)) }
      // With a name an episode would become a title of its own.
      let name = video.episode == nil ? titleName : nil
      try await reporting(video.path) { try await queue(video, id: title.id(of: video), name: name) }
    }
  }

  /// Whether an editor has moved an episode that is missing from its place.
  private func isListedElsewhere(_ id: String) async throws -> Bool {
    try await stored(id)?["episode_of"] != nil
  }

  private func put(_ file: String, as kind: String, of id: String) async throws {
    try await reporting(file) {
      var put = ArtworkService.putArtwork.call(id, kind).with(try body(file), type: "application/octet-stream")
      if !replaces { put.headers.append(FetchHeader("If-None-Match", "*")) }
      if try await send(put, "the image", passing: "precondition") != nil { counts.pictures += 1 }
    }
  }

  // MARK: Encoding

  private func readJobs() async throws {
    jobs = [:]
    var last: String?
    repeat {
      let page = try await watch.sendRetrying(JobRoutes.list.call(query: ["before": last]), "the jobs").items
      jobs.merge(page.map { ($0.uploadID, $0) }) { newer, _ in newer }
      last = page.last?.id
    } while last != nil
  }

  private func queue(_ video: LibraryVideo, id: String, name: String?) async throws {
    let upload = try Self.uploadID(video, id: id)
    if let job = jobs[upload] {
      guard job.state == "failed" else {
        counts.known += 1
        return
      }
      guard replaces else {
        return report(video.path, "its encode failed: \(job.reason ?? ""); retry with --replace")
      }
    }
    let tracks = TitleTracks(videoID: id, watch: watch)
    let removed = video.subtitles.isEmpty ? [] : try await tracks.removedTracks()
    for subtitles in video.subtitles {
      let track = subtitles.track
      let file = subtitles.path
      guard tracks.accepts(file, as: .subtitles(track), removed: removed) else { continue }
      try await reporting(file) {
        let encoding = try SubtitleEncoding(ofFile: file, named: encoding)
        if let note = encoding.note { status.say("\(file): \(note)") }
        var call = tracks.upload(file, as: track, encoding: encoding.name, isForNextEncode: true)
        call.body = try body(file)
        try await watch.sendRetrying(call, "the subtitles")
      }
    }
    try await self.upload(video.path, of: id, as: upload)
    var job = EncodeRequest.blank
    job.videoID = id
    job.uploadID = UUID(upload)
    job.title = name
    var call = JobRoutes.create.call(input: job)
    call.headers = [FetchHeader("Idempotency-Key", upload + (jobs[upload]?.id ?? ""))]
    try await watch.sendRetrying(call, "the job")
    counts.queued += 1
  }

  /// A library is larger than a node's room for clips: it waits while encodes make room.
  private func upload(_ file: String, of video: String, as id: String) async throws {
    var mayGetRoom = true
    while true {
      do {
        let put = DeliveryService.upload().call(id).with(try body(file), type: "application/octet-stream")
        try await send(put, "the upload", passing: "upload-there") {
          guard $0.sentTotalBytes > 0 else { return }
          self.status.show("  uploading \(video)", percent: Int($0.sentBytes * 100 / $0.sentTotalBytes))
        }
        return
      } catch let failure as CommandFailure where mayGetRoom && ["quota", "disk-full"].contains(failure.problem) {
        try await readJobs()
        mayGetRoom = jobs.values.contains { !ContentText.isOver($0) }
        guard mayGetRoom else { continue }
        status.show("  \(video) is waiting for encodes to free upload space on \(client.node)", percent: 0)
        try await world.spawner.sleep(Self.roomPause)
      }
    }
  }

  /// Another one when the film or its subtitles change.
  private static func uploadID(_ video: LibraryVideo, id: String) throws -> String {
    var hash = SHA256()
    hash.update(Array("\(id) \(try Files.size(video.path))".utf8))
    hash.update(try Files.tail(video.path, maxBytes: fingerprintBytes))
    for subtitles in video.subtitles {
      let content = (try? Files.read(subtitles.path, maxBytes: SubtitleTrack.maxBytes)) ?? []
      hash.update(Array(subtitles.track.name.utf8) + content)
    }
    return UUID(bytes: Array(hash.finish().prefix(16)))?.description ?? ""
  }

  // MARK: Requests and problems

  /// - Throws: where the file cannot be read, which would look like a node's failure later.
  private func body(_ file: String) throws -> FetchBody {
    _ = try Files.tail(file, maxBytes: 1)
    return .file(absolutePath: file)
  }

  /// - Parameter problem: one that is expected; the answer is nil then.
  @discardableResult
  private func send(
    _ call: OperationCall<some APIObject, some APIObject>, _ what: String, passing problem: String? = nil,
    progress: ((FetchProgress) -> Void)? = nil
  ) async throws -> JSON? {
    var call = call
    call.idleTimeout = .seconds(30)
    do {
      return try await call.sendRetrying(what, through: client, world: world, progress: progress).json
    } catch let failure as CommandFailure where problem != nil && failure.problem == problem {
      return nil
    }
  }

  /// What is wrong with a file is told, and the rest goes on. A node that stays away ends the run.
  private func reporting(_ path: String, _ body: () async throws -> Void) async throws {
    do { try await body() } catch let failure as FileFailure {
      report(path, failure.reason)
    } catch let refusal as RefusedEpisode {
      report(path, refusal.why)
    } catch let failure as CommandFailure where failure.status == APIClient.finalStatus {
      report(path, failure.message)
    }
  }

  private func report(_ path: String, _ why: String) {
    problems.append(.object(["path": .string(path), "why": .string(why)]))
    status.finish()
    Self.printLine("\(path): \(why)")
  }

  /// A line break in a file's name could pass for another message.
  private static func printLine(_ text: String) { Console.error(text.escapingControlsAndLayout + "\n") }
}
