// `marquee encode`: uploads a clip to a node by HTTP, makes the job, and shows how far it is until the title is
// published or the job has failed with its reason. `marquee jobs` and `marquee titles` list what there is.

import Base
import Encoding
import Media
import World

extension Command {
  static let node = OptionRule(
    name: "--node", value: "ADDRESS", help: "the node, ADDRESS or ADDRESS:PORT (default: 127.0.0.1:8080)")

  static var contentCommands: [Command] {
    [
      Command(
        words: ["encode"], summary: "uploads a clip to a node, has it encoded, and waits until it is published",
        positions: ["INPUT"],
        options: [
          OptionRule(name: "--video-id", value: "ID", help: "the title's id", isRequired: true),
          OptionRule(name: "--title", value: "TEXT", help: "a new title's name (default: the clip's)"),
          node, secretFile,
        ],
        run: { try EncodeCommand($0).run() }),
      Command(
        words: ["jobs"], summary: "lists the newest encode jobs, and why those that failed did",
        options: [node, secretFile],
        run: { arguments in
          let client = try APIClient(arguments)
          let jobs = try RealLoop.run { try await client.get("/api/v1/encodes", "the jobs", world: $0)["jobs"]?.array }
          print(ContentText.jobs(jobs ?? []), terminator: "")
          return 0
        }),
      Command(
        words: ["titles"], summary: "lists the titles that can be played", options: [node, secretFile],
        run: { arguments in
          let client = try APIClient(arguments)
          print(ContentText.titles(try RealLoop.run { try await client.titles(world: $0) }), terminator: "")
          return 0
        }),
    ]
  }
}

/// The lists in text.
enum ContentText {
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
            job["job_id"]?.string ?? "", ["published", "failed"].contains(state) ? state : "\(state) \(percent)%",
            job["video_id"]?.string ?? "",
          ]
        }))
    {
      text += line + "\n"
      if let reason = job["reason"]?.string { text += "  \(reason)\n" }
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

  private let path: String
  private let videoID: String
  private let title: String
  private let client: APIClient

  init(_ arguments: Arguments) throws {
    path = Files.absolute(arguments.words[0])
    videoID = arguments.text("--video-id") ?? ""
    if let problem = VideoID.problem(with: videoID) { throw UsageFailure(message: "--video-id \(videoID): \(problem)") }
    let name = arguments.words[0].split(separator: "/").last ?? ""
    title = arguments.text("--title") ?? String(name.split(separator: ".").first ?? name)
    if let problem = VideoID.problem(withTitle: title) { throw UsageFailure(message: "--title: \(problem)") }
    client = try APIClient(arguments)
    guard try Files.size(path) > 0 else { throw CommandFailure("\(path) is empty") }
  }

  func run() throws -> Int32 {
    try RealLoop.run { world in
      let status = StatusLine()
      defer { status.finish() }
      // Whether the node takes jobs at all is better known before a long upload.
      _ = try await client.get("/api/v1/encodes", "encoding", world: world)
      let upload = world.entropy.uuid()
      try await self.upload(upload, world: world, status: status)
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

  private func upload(_ id: UUID, world: World, status: StatusLine) async throws {
    let request = FetchRequest(
      .put, "http://\(client.node)\(MediaPath.upload(id.description).text)",
      headers: client.headers(world, type: "application/octet-stream"), body: .file(absolutePath: path), timeout: nil)
    _ = try await client.send(request, "the upload", world: world) { progress in
      guard progress.sentTotalBytes > 0 else { return }
      let percent = progress.sentBytes * 100 / progress.sentTotalBytes
      status.show("uploading \(RingText.size(progress.sentTotalBytes)) to \(client.node)", percent: Int(percent))
    }
    status.say("uploaded to \(client.node)")
  }

  /// Makes the job; returns its id.
  private func start(_ upload: UUID, world: World) async throws -> String {
    let body = JSON.object([
      "video_id": .string(videoID), "title": .string(title), "upload_id": .string(upload.description),
    ])
    let request = FetchRequest(
      .post, "http://\(client.node)/api/v1/encodes", headers: client.headers(world, type: "application/json"),
      body: .bytes(body.utf8))
    guard let job = try await client.send(request, "the job", world: world)["job_id"]?.string else {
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
