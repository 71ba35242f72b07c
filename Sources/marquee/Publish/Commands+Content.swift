// `marquee encode`: uploads a clip to a node by HTTP, makes the job, and shows how far it is until the title is
// published or the job has failed with its reason. `marquee jobs` and `marquee titles` list what there is.

import Base
import Crypto
import Delivery
import Encoding
import Media
import MediaLibrary
import Titles
import Web
import World

extension Command {
  private static let priority = OptionRule(
    name: "--priority", value: "N", help: "0 (default) to 9. Jobs with a higher priority are encoded first.")
  private static let recipeOptions = [
    OptionRule(name: "--profile", value: "NAME", help: "One of per_shot_optimal (default), per_title or fixed_ladder."),
    OptionRule(name: "--preset", value: "NAME", help: "Encoder effort: veryfast, faster, medium (default) or slow."),
    OptionRule(name: "--codecs", value: "LIST", help: "Any of h264 (default), hevc and av1; each gets its own ladder."),
    OptionRule(name: "--target-vmaf", value: "N", help: "Mean VMAF of the top rendition, 30 to 97 (default: 93)."),
    OptionRule(name: "--floor-vmaf", value: "N", help: "Lowest VMAF of any shot in it (default: the target minus 5)."),
    OptionRule(
      name: "--protection", value: "SCHEME",
      help: "Encryption: cenc, cbcs or none (default: unchanged; none for a new title)."),
  ]

  static var jobCommands: [Command] {
    let states = [
      ("pause", "paused", "Pauses an encode job after the chunks in progress."),
      ("resume", "running", "Resumes a paused encode job."),
      ("cancel", "cancelled", "Cancels an encode job."),
    ]
    return states.map { word, state, summary in
      Command.remote(["job", word], summary, positions: ["JOB"]) {
        try change($0, .put, "steering", SteeringRequest(state: state).json)
      }
    } + [
      .remote(["job", "priority"], "Sets an encode job's priority, from 0 to 9.", positions: ["JOB", "N"]) {
        let priority = try $0.integer(word: 1, called: "N", in: JobRecord.priorities)
        return try change($0, .put, "steering", SteeringRequest(priority: priority).json)
      }
    ]
  }

  static var contentCommands: [Command] {
    [
      .remote(
        ["encode"], "Uploads a video and waits until it is encoded and published.", positions: ["INPUT"],
        options: [
          OptionRule(name: "--video-id", value: "ID", help: "The title's ID.", isRequired: true),
          OptionRule(name: "--title", value: "TEXT", help: "The name of a new title (default: the file name)."),
          OptionRule(
            name: "--quick-first", help: "Publish one fast rendition at once, then replace it with the full ladder."),
          priority,
        ] + recipeOptions,
        notes: "INPUT is a local file, or s3:sources/NAME for a file in the cluster's bucket."
      ) { try EncodeCommand($0).run() },
      .remote(["jobs"], "Lists recent encode jobs with their QC findings and errors.") { arguments in
        let client = try APIClient(arguments)
        let page = try RealLoop.run { try await client.get("/api/v1/encodes", "the jobs", world: $0) }
        return CommandResult(page, ContentText.jobs(APIList<EncodeJob>(response: page).items))
      },
      .remote(
        ["overrule"], "Publishes an encode that QC has put on hold.", positions: ["JOB"],
        options: [OptionRule(name: "--reason", value: "TEXT", help: "Why the encode is acceptable.", isRequired: true)]
      ) { try change($0, .post, "overruling", OverrulingRequest(reason: $0.text("--reason") ?? "").json) },
      .remote(
        ["report"], "Shows a title's renditions, bitrate savings and report URL.", positions: ["ID"],
        options: [OptionRule(name: "--output", value: "FILE", help: "Saves the HTML report to this file.")], report),
      .remote(["titles"], "Lists the playable titles.") { arguments in
        let client = try APIClient(arguments)
        let titles = try RealLoop.run { try await client.titles(world: $0) }
        return CommandResult(.object(["titles": .array(titles)]), ContentText.titles(titles))
      },
    ] + jobCommands + [shotsCommand, abrCommand]
  }

  private static func report(_ arguments: Arguments) throws -> CommandResult {
    let (client, id) = (try APIClient(arguments), arguments.words[0])
    if let problem = VideoID.problem(with: id) { throw UsageFailure(message: "\(id): \(problem)") }
    return try RealLoop.run { world in
      let title = try await client.get("/api/v1/videos/\(id)/encoding", "the title", world: world)
      guard let page = TitleEncoding(response: title).report?.pageURL else {
        throw CommandFailure("\(id) was encoded by a release that wrote no reports; encode it again")
      }
      let lines = ContentText.ladder(title)
      guard let file = arguments.text("--output") else { return CommandResult(title, lines: lines) }
      let answer = try await client.connection.send(FetchRequest(.get, page, maxBodyBytes: 64 << 20), world: world)
      guard answer.isSuccess else { throw CommandFailure("cannot download \(page): HTTP \(answer.status)") }
      try Files.writeOutput(String(decoding: answer.body, as: UTF8.self), to: Files.absolute(file))
      return CommandResult(title, lines: lines + ["saved the report to \(file)"])
    }
  }

  /// Sends something to a part of a job, and shows the job.
  private static func change(_ arguments: Arguments, _ method: FetchMethod, _ part: String, _ body: JSON) throws
    -> CommandResult
  {
    guard let id = UUID(arguments.words[0]) else {
      throw UsageFailure(message: "JOB must be an ID from `marquee jobs`")
    }
    let client = try APIClient(arguments)
    let job = try RealLoop.run { world in
      let request = FetchRequest(
        method, client.url("/api/v1/encodes/\(id)/\(part)"),
        headers: client.headers(world, type: "application/json"), body: .bytes(body.utf8))
      return try await client.send(request, "the job", world: world)
    }
    return CommandResult(job, ContentText.jobs([EncodeJob(response: job)]))
  }
}

/// The lists in text.
enum ContentText {
  /// Whether no worker has anything left to do for a job.
  static func isOver(_ job: EncodeJob) -> Bool { ["published", "failed", "held", "cancelled"].contains(job.state) }

  /// What is not usual of a job, and its pace.
  private static func details(_ job: EncodeJob) -> String {
    let profile = job.recipe.profile ?? .perShot
    let words = [
      job.recipe.isQuick == true ? "quick rendition" : "", profile == .perShot ? "" : profile.rawValue,
      job.recipe.protection ?? "", job.priority > 0 ? "priority \(job.priority)" : "", pace(job),
    ]
    return words.filter { !$0.isEmpty }.joined(separator: ", ")
  }

  /// `1200 of 14315 frames, 21.5 a second, 10:09 left`, as far as that is known.
  static func pace(_ job: EncodeJob) -> String {
    guard !isOver(job), let frames = job.frames, let done = job.framesDone else { return "" }
    guard let rate = job.framesPerSecond, let left = job.secondsLeft else { return "\(done) of \(frames) frames" }
    return "\(done) of \(frames) frames, \(rate) a second, \(minutes(left)) left"
  }

  static func minutes(_ seconds: Int64) -> String { "\(seconds / 60):\("\(100 + seconds % 60)".dropFirst())" }

  /// A title's rungs, what was saved, and where its report is.
  static func ladder(_ json: JSON) -> [String] {
    let title = TitleEncoding(response: json)
    let rows = title.variants.map(\.value).map { rendition -> [String] in
      func score(_ label: String, _ value: Double?) -> String {
        guard let value else { return "" }
        let tenths: Double = (value * 10).rounded()
        return "\(label) \(tenths / 10)"
      }
      let vmaf = rendition.vmaf?.value
      let resolution = rendition.resolution + (rendition.inPlaceOf.map { " for \($0)" } ?? "")
      let codec = rendition.codec + (rendition.hdr.map { " \($0)" } ?? "")
      return [
        resolution, codec, "\(rendition.bitrate) kbit/s", score("VMAF", vmaf?.mean),
        score("worst shot", vmaf?.worstShot),
      ]
    }
    let report = [title.report?.summary, title.report.map { "report  \($0.pageURL)" }]
    return TextTable.lines(rows) + report.compactMap(\.self)
  }

  /// A job's remarks, each behind its verdict, and who has overruled them.
  static func remarks(_ job: EncodeJob) -> [String] {
    guard let quality = job.quality?.value else { return [] }
    let lines = quality.findings.map { "\($0.verdict)  \($0.text)" }
    guard let overruling = quality.overruling else { return lines }
    return lines + ["overruled by \(overruling.editor): \(overruling.reason)"]
  }

  static func jobs(_ jobs: [EncodeJob]) -> String {
    if jobs.isEmpty { return "no jobs; create one with marquee encode\n" }
    let rows = jobs.map {
      [$0.id, isOver($0) ? $0.state : "\($0.state) \($0.progressPercent)%", $0.videoID, details($0)]
    }
    var text = ""
    for (job, line) in zip(jobs, TextTable.lines(rows)) {
      text += line + "\n"
      if let reason = job.reason { text += "  \(reason)\n" }
      for remark in remarks(job) { text += "  \(remark)\n" }
    }
    return text
  }

  static func titles(_ titles: [JSON]) -> String {
    if titles.isEmpty { return "no titles; create one with marquee encode\n" }
    return titles.map { title in
      let name = "\(title["video_id"]?.string ?? "")  \(title["title"]?.string ?? "")"
      return "\(name)  \(minutes((title["duration_ms"]?.integer ?? 0) / 1000))\n"
        + (addresses(title).map { "  \($0)\n" }.joined())
    }.joined()
  }

  /// Where a title can be played: the page, then the manifests.
  static func addresses(_ json: JSON) -> [String] {
    let title = TitleEncoding(response: json)
    let hls = title.manifests.hls
    guard let path = hls.firstRange(of: MediaPath.published("").text)?.lowerBound else {
      return ["no node that stores it is up"]
    }
    var first = "page  \(hls[..<path])\(MediaPath.player)#\(hls[path...])"
    if let scheme = title.drm?["scheme"]?.string, let url = title.drm?["license_url"]?.string {
      first = "encrypted (\(scheme)): a player needs the licence server \(url)"
    }
    return [first, "HLS   \(hls)", "DASH  \(title.manifests.dash)"]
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
  /// What the job's request has besides.
  private let wishes: EncodeRequest
  private let client: APIClient

  init(_ arguments: Arguments) throws {
    sourceKey = arguments.words[0].hasPrefix("s3:") ? String(arguments.words[0].dropFirst(3)) : nil
    path = sourceKey ?? Files.absolute(arguments.words[0])
    videoID = arguments.text("--video-id") ?? ""
    if let problem = VideoID.problem(with: videoID) { throw UsageFailure(message: "--video-id \(videoID): \(problem)") }
    stem = LibraryFile(String(path.split(separator: "/").last ?? ""), in: Files.folder(of: path)).stem
    title = arguments.text("--title") ?? stem
    if let problem = VideoID.problem(withTitle: title) { throw UsageFailure(message: "--title: \(problem)") }
    wishes = try Self.wishes(arguments)
    client = try APIClient(arguments)
    guard try sourceKey != nil || Files.size(path) > 0 else { throw CommandFailure("\(path) is empty") }
  }

  /// They are checked here too: the node would refuse them only after the upload.
  private static func wishes(_ arguments: Arguments) throws -> EncodeRequest {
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
    request.priority = try number("--priority", in: JobRecord.priorities)
    return request
  }

  func run() throws -> CommandResult {
    try RealLoop.run { world in
      let status = StatusLine()
      defer { status.finish() }
      // Whether the node takes jobs at all is better known before a long upload.
      do { _ = try await client.get("/api/v1/encodes", "encoding", world: world) } catch let failure as CommandFailure
        where failure.problem == "busy"
      {}
      if (try? await client.get("/api/v1/videos/\(videoID)/encoding", "the title", world: world)) != nil {
        status.say("\(videoID) is already published: this encode will replace it")
      }
      let upload = sourceKey == nil ? world.entropy.uuid() : nil
      if let upload {
        try await sendSubtitles(world: world, status: status)
        try await self.upload(upload, world: world, status: status)
      }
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

  /// Piece by piece, so that a connection that breaks or a node that restarts costs one.
  private func upload(_ id: UUID, world: World, status: StatusLine) async throws {
    func put(_ what: String, _ bytes: [UInt8], type: String) async throws {
      let request = FetchRequest(
        .put, client.url("\(MediaPath.upload("\(id)").text)/\(what)"),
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
    try await put("checksum", UploadChecksum(sha256: digest).json.utf8, type: "application/json")
    status.say("uploaded to \(client.node)")
  }

  /// Makes the job; returns its id, and that of its quick encode.
  private func start(_ upload: UUID?, world: World) async throws -> (job: String, quickJob: String?) {
    var body = wishes
    body.videoID = videoID
    body.title = title
    body.uploadID = upload
    body.sourceKey = sourceKey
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
    while true {
      do {
        let answer = try await client.get("/api/v1/encodes/\(job)", "the job's state", world: world)
        unanswered = 0
        if try report(EncodeJob(response: answer), status: status) { return }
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
      throw CommandFailure(
        "\(path) was not encoded: \(job.reason ?? "no reason was given")",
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

/// How far something is: one line drawn again on a terminal, a line for each tenth elsewhere.
final class StatusLine {
  private static let stepPercent = 10
  private static let barCells = 12

  private var shown = (text: "", percent: 0)
  private var isDrawn = false

  func show(_ text: String, percent: Int, details: String = "") {
    let isNew = text != shown.text
    let line = (percent > 0 ? "\(text): \(percent)%" : text) + (details.isEmpty ? "" : "  \(details)")
    guard isNew || percent != shown.percent || !details.isEmpty else { return }
    if Console.isTerminal {
      let bar = (0..<Self.barCells).map { $0 < percent * Self.barCells / 100 ? "█" : "░" }.joined()
      // Without wrapping: a line that is too long for the terminal could not be drawn again.
      Console.out("\r\u{1B}[K\u{1B}[?7l  \(bar) \(line)\u{1B}[?7h")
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
