// `marquee encode`: uploads a clip to a node by HTTP, makes the job, and shows how far it is until the title is
// published or the job has failed with its reason. `marquee jobs` and `marquee titles` list what there is.

import Base
import Crypto
import Encoding
import Media
import World

extension Command {
  static let node = OptionRule(
    name: "--node", value: "ADDRESS", help: "the node, ADDRESS or ADDRESS:PORT (default: 127.0.0.1:8080)")

  static var contentCommands: [Command] {
    [
      Command(
        words: ["encode"],
        summary: "uploads a clip (or names s3:sources/NAME), and waits until it is encoded and published",
        positions: ["INPUT"],
        options: [
          OptionRule(name: "--video-id", value: "ID", help: "the title's id", isRequired: true),
          OptionRule(name: "--title", value: "TEXT", help: "a new title's name (default: the clip's)"),
          node, secretFile,
        ],
        run: { try EncodeCommand($0).run() }),
      Command(
        words: ["jobs"], summary: "lists the newest encode jobs, with their remarks, and why those that failed did",
        options: [node, secretFile],
        run: { arguments in
          let client = try APIClient(arguments)
          let jobs = try RealLoop.run { try await client.get("/api/v1/encodes", "the jobs", world: $0)["jobs"]?.array }
          print(ContentText.jobs(jobs ?? []), terminator: "")
          return 0
        }),
      Command(
        words: ["overrule"], summary: "publishes an encode that its verdict holds back", positions: ["JOB"],
        options: [
          OptionRule(name: "--reason", value: "TEXT", help: "why it is good enough", isRequired: true), node,
          secretFile,
        ],
        run: overrule),
      Command(
        words: ["titles"], summary: "lists the titles that can be played", options: [node, secretFile],
        run: { arguments in
          let client = try APIClient(arguments)
          print(ContentText.titles(try RealLoop.run { try await client.titles(world: $0) }), terminator: "")
          return 0
        }),
    ]
  }

  private static func overrule(_ arguments: Arguments) throws -> Int32 {
    guard let id = UUID(arguments.words[0]) else { throw UsageFailure(message: "JOB is an id that marquee jobs lists") }
    let client = try APIClient(arguments)
    let body = JSON.object(["reason": .string(arguments.text("--reason") ?? "")])
    let job = try RealLoop.run { world in
      let request = FetchRequest(
        .post, "http://\(client.node)/api/v1/encodes/\(id)/overruling",
        headers: client.headers(world, type: "application/json"), body: .bytes(body.utf8))
      return try await client.send(request, "the overruling", world: world)
    }
    print(ContentText.jobs([job]), terminator: "")
    return 0
  }
}

/// The lists in text.
enum ContentText {
  /// Whether no worker has anything left to do for a job.
  static func isOver(_ job: JSON) -> Bool { ["published", "failed", "held"].contains(job["state"]?.string) }

  /// A job's remarks, each behind its verdict, and who has overruled them.
  static func remarks(_ job: JSON) -> [String] {
    func text(_ json: JSON, _ key: String) -> String { json[key]?.string ?? "" }
    let lines = (job["quality"]?["remarks"]?.array ?? []).map { "\(text($0, "verdict"))  \(text($0, "text"))" }
    guard let word = job["quality"]?["overruled"] else { return lines }
    return lines + ["overruled by \(text(word, "by")): \(text(word, "reason"))"]
  }

  static func jobs(_ jobs: [JSON]) -> String {
    if jobs.isEmpty { return "no jobs; marquee encode makes one\n" }
    var text = ""
    for (job, line) in zip(
      jobs,
      TextTable.lines(
        jobs.map { job in
          let percent = job["progress_percent"]?.integer ?? 0
          let state = job["state"]?.string ?? ""
          return [
            job["job_id"]?.string ?? "", isOver(job) ? state : "\(state) \(percent)%",
            job["video_id"]?.string ?? "",
          ]
        }))
    {
      text += line + "\n"
      if let reason = job["reason"]?.string { text += "  \(reason)\n" }
      for remark in remarks(job) { text += "  \(remark)\n" }
    }
    return text
  }

  static func titles(_ titles: [JSON]) -> String {
    if titles.isEmpty { return "no titles; marquee encode makes one\n" }
    return titles.map { title in
      let seconds = (title["duration_ms"]?.integer ?? 0) / 1000
      let digits = "\(seconds % 60)"
      let name = "\(title["video_id"]?.string ?? "")  \(title["title"]?.string ?? "")"
      return "\(name)  \(seconds / 60):\(digits.count < 2 ? "0" : "")\(digits)\n"
        + (addresses(title).map { "  \($0)\n" }.joined())
    }.joined()
  }

  /// Where a title can be played: the page, then the manifests.
  static func addresses(_ title: JSON) -> [String] {
    guard let hls = title["manifests"]?["hls"]?.string, let dash = title["manifests"]?["dash"]?.string,
      let path = hls.firstRange(of: MediaPath.published("").text)?.lowerBound
    else { return ["no node that holds it is up"] }
    return ["page  \(hls[..<path])\(MediaPath.player)#\(hls[path...])", "HLS   \(hls)", "DASH  \(dash)"]
  }
}

/// One run of `marquee encode`.
private struct EncodeCommand {
  private static let pollInterval = Duration.milliseconds(500)
  private static let pieceBytes = 8 << 20

  private let path: String
  /// Where the clip stands in the cluster's bucket, and not here.
  private let sourceKey: String?
  /// Its name without the ending.
  private let stem: String
  private let videoID: String
  private let title: String
  private let client: APIClient

  init(_ arguments: Arguments) throws {
    sourceKey = arguments.words[0].hasPrefix("s3:") ? String(arguments.words[0].dropFirst(3)) : nil
    path = sourceKey ?? Files.absolute(arguments.words[0])
    videoID = arguments.text("--video-id") ?? ""
    if let problem = VideoID.problem(with: videoID) { throw UsageFailure(message: "--video-id \(videoID): \(problem)") }
    stem = LibraryFile(String(path.split(separator: "/").last ?? ""), in: Files.folder(of: path)).stem
    title = arguments.text("--title") ?? stem
    if let problem = VideoID.problem(withTitle: title) { throw UsageFailure(message: "--title: \(problem)") }
    client = try APIClient(arguments)
    guard try sourceKey != nil || Files.size(path) > 0 else { throw CommandFailure("\(path) is empty") }
  }

  func run() throws -> Int32 {
    try RealLoop.run { world in
      let status = StatusLine()
      defer { status.finish() }
      // Whether the node takes jobs at all is better known before a long upload.
      do { _ = try await client.get("/api/v1/encodes", "encoding", world: world) } catch let failure as CommandFailure
        where failure.problem == "busy"
      {}
      let upload = sourceKey == nil ? world.entropy.uuid() : nil
      if let upload {
        try await sendSubtitles(world: world, status: status)
        try await self.upload(upload, world: world, status: status)
      }
      let job = try await start(upload, world: world)
      status.say("job \(job)")
      do {
        try await wait(for: job, world: world, status: status)
      } catch let failure as CommandFailure {
        let goesOn = "\n  job \(job) goes on without it: marquee jobs --node ANOTHER says how far it is"
        throw CommandFailure(failure.message + (failure.status == APIClient.finalStatus ? "" : goesOn))
      }
      status.say("published as \(videoID)")
      let title = try await client.get("/api/v1/videos/\(videoID)/encoding", "the title", world: world)
      for address in ContentText.addresses(title) { status.say(address) }
      return 0
    }
  }

  /// Those that lie beside the clip, such as `film.en.srt`.
  private func sendSubtitles(world: World, status: StatusLine) async throws {
    var sent: Set<SubtitleTrack> = []
    for file in LibraryFolder(Files.folder(of: path)).subtitles[stem] ?? [] {
      guard let track = SubtitleTrack(tags: file.stem.dropFirst(stem.count)), sent.insert(track).inserted else {
        status.say("\(file.path) is left out: give it a language of its own, as in \(stem).pt-BR.srt")
        continue
      }
      let request = FetchRequest(
        .put, "http://\(client.node)/api/v1/videos/\(videoID)/subtitles/\(track.name)",
        headers: client.headers(world, type: "application/octet-stream"), body: .file(absolutePath: file.path))
      _ = try await client.sendRetrying(request, file.path, world: world)
      status.say("subtitles \(track.name) from \(file.path)")
    }
  }

  /// Piece by piece, so that a connection that breaks or a node that restarts costs one.
  private func upload(_ id: UUID, world: World, status: StatusLine) async throws {
    func put(_ what: String, _ bytes: [UInt8], type: String) async throws {
      let request = FetchRequest(
        .put, "http://\(client.node)\(MediaPath.upload("\(id)").text)/\(what)",
        headers: client.headers(world, type: type),
        body: .bytes(bytes), timeout: nil, idleTimeout: .seconds(300))
      _ = try await client.sendRetrying(request, "the upload", world: world)
    }
    let size = Int(try Files.size(path))
    var hash = SHA256()
    for offset in stride(from: 0, to: size, by: Self.pieceBytes) {
      status.show("uploading \(RingText.size(Int64(size))) to \(client.node)", percent: offset * 100 / size)
      let piece = try Files.piece(path, at: offset, maxBytes: Self.pieceBytes)
      hash.update(piece)
      try await put("bytes?offset=\(offset)", piece, type: "application/octet-stream")
    }
    let digest = Hex.encode(hash.finish())
    try await put("checksum", JSON.object(["sha256": .string(digest)]).utf8, type: "application/json")
    status.say("uploaded to \(client.node)")
  }

  /// Makes the job; returns its id.
  private func start(_ upload: UUID?, world: World) async throws -> String {
    let body = JSON.present([
      "video_id": .string(videoID), "title": .string(title), "upload_id": upload.map { .string("\($0)") },
      "source_key": sourceKey.map(JSON.string),
    ])
    let request = FetchRequest(
      .post, "http://\(client.node)/api/v1/encodes",
      headers: client.headers(world, type: "application/json") + [
        FetchHeader("Idempotency-Key", "\(world.entropy.uuid())")
      ],
      body: .bytes(body.utf8))
    guard let job = try await client.sendRetrying(request, "the job", world: world)["job_id"]?.string else {
      throw CommandFailure("the node's answer names no job")
    }
    return job
  }

  private func wait(for job: String, world: World, status: StatusLine) async throws {
    var unanswered = 0
    while true {
      do {
        let answer = try await client.get("/api/v1/encodes/\(job)", "the job's state", world: world)
        unanswered = 0
        if try report(answer, status: status) { return }
      } catch let failure as CommandFailure {
        // The job lives in the store, not in this connection: a node that restarts is asked again.
        unanswered += 1
        if unanswered > 20 || failure.status == APIClient.finalStatus { throw failure }
      }
      try await world.spawner.sleep(Self.pollInterval)
    }
  }

  /// Shows a state; true when the title is published.
  private func report(_ job: JSON, status: StatusLine) throws -> Bool {
    guard let state = job["state"]?.string else {
      throw CommandFailure("the node's answer names no state", status: APIClient.finalStatus)
    }
    if state == "failed" {
      throw CommandFailure(
        "\(path) was not encoded: \(job["reason"]?.string ?? "no reason was given")",
        status: APIClient.finalStatus)
    }
    if ContentText.isOver(job) { ContentText.remarks(job).forEach(status.say) }
    if state == "held" {
      throw CommandFailure(
        "\(path) is encoded, and held back. Send a better clip, or publish this one with\n"
          + "  marquee overrule \(job["job_id"]?.string ?? "") --reason TEXT", status: APIClient.finalStatus)
    }
    if state == "published" { return true }
    status.show(state, percent: Int(job["progress_percent"]?.integer ?? 0))
    return false
  }
}

/// How far something is: one line drawn again on a terminal, a line for each tenth elsewhere.
final class StatusLine {
  private static let stepPercent = 10

  private var shown = (text: "", percent: 0)
  private var isDrawn = false

  func show(_ text: String, percent: Int) {
    let isNew = text != shown.text
    let line = percent > 0 ? "\(text): \(percent)%" : text
    guard isNew || percent != shown.percent else { return }
    if Console.isTerminal {
      Console.out("\r\u{1B}[K  \(line)")
      isDrawn = true
    } else if isNew || percent >= shown.percent + Self.stepPercent {
      Console.out("  \(line)\n")
    } else {
      return
    }
    shown = (text, percent)
  }

  func say(_ text: String) {
    finish()
    Console.out("  \(text)\n")
  }

  func finish() {
    if isDrawn { Console.out("\r\u{1B}[K") }
    isDrawn = false
  }
}
