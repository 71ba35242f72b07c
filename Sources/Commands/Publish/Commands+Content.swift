// The commands for encode jobs and published titles, and their output as text.

import Base
import CLI
import Connect
import Delivery
import Encoding
import LocalSystem
import Media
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
      name: "--audio-map", value: "MAP", help: "The channels of each audio programme, such as 'en=1-6 de=7,8'."),
    OptionRule(name: "--burn-subtitles", value: "STREAM", help: "Burn this stream of bitmap subtitles into the video."),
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
      Command.remote(["job", word], summary, positions: ["JOB"]) { try steer($0, SteeringRequest(state: state)) }
    } + [
      .remote(["job", "priority"], "Sets an encode job's priority, from 0 to 9.", positions: ["JOB", "N"]) {
        try steer($0, SteeringRequest(priority: $0.integer(word: 1, called: "N", in: JobRecord.priorities)))
      },
      .remote(["job", "wait"], "Shows an encode job's progress until it has ended.", positions: ["JOB"], waitForJob),
      JobRoutes.retry.command(
        "the job", summary: "Continues a failed encode job from its finished tasks.", positions: ["JOB"], changeJob),
    ]
  }

  public static var contentCommands: [Command] {
    [
      .remote(
        ["encode"], "Uploads a video and waits until it is encoded and published.", positions: ["INPUT"],
        options: [
          OptionRule(name: "--video-id", value: "ID", help: "The title's ID.", isRequired: true),
          OptionRule(name: "--title", value: "TEXT", help: "The name of a new title (default: the file name)."),
          OptionRule(name: "--rating", value: "TEXT", help: "The title's maturity rating, such as PG-13 or FSK 12."),
          OptionRule(name: "--publish", help: "Make a new title or a draft live. Without a rating, it is for adults."),
          OptionRule(
            name: "--quick-first", help: "Publish one fast rendition at once, then replace it with the full ladder."),
          OptionRule(name: "--in-place", help: "INPUT is in a folder that the nodes share; do not upload it."),
          OptionRule(name: "--dry-run", help: "Show INPUT's tracks and the estimated cost, and encode nothing."),
          SubtitleEncoding.option, priority,
        ] + recipeOptions,
        notes:
          "INPUT is a file, an object in the cluster's bucket (s3://BUCKET/KEY or s3:KEY) or, with --in-place, an IMF"
          + " package. The same command resumes an interrupted upload.\n\n"
          + "Without --publish, an unknown ID becomes a draft, unless the cluster and its public URL are on loopback."
      ) { arguments in
        guard arguments.has("--dry-run") else { return try EncodeCommand(arguments).run() }
        let recipe = try EncodeCommand.wishes(arguments).recipe.applied(to: Recipe())
        return try EncodeDryRun(input: arguments.words[0], recipe: recipe).result
      },
      .remote(
        ["upload", "discard"], "Deletes what has arrived of your interrupted upload.", positions: ["UPLOAD"],
        discardUpload),
      JobRoutes.list.command("the jobs", summary: "Lists recent encode jobs with their QC findings and errors.") {
        let page = try $0.send()
        return CommandResult(page.json, ContentText.jobs(page.value.items))
      },
      JobRoutes.overrule.command(
        "the job", summary: "Publishes an encode that QC has put on hold.", positions: ["JOB"], changeJob),
      .remote(
        ["report"], "Shows a title's renditions, bitrate savings and report URL.", positions: ["ID"],
        options: [OptionRule(name: "--output", value: "FILE", help: "Saves the HTML report to this file.")], report),
      .remote(["titles"], "Lists the playable titles.") { arguments in
        let client = try APIClient(arguments)
        let titles = try client.publishedTitles()
        return CommandResult(.object(["titles": titles.apiJSON]), ContentText.titles(titles))
      },
    ] + jobCommands + trackCommands + [ConvertCommand.command, RekeyCommand.command, shotsCommand]
  }

  private static func report(_ arguments: Arguments) throws -> CommandResult {
    let (client, id) = (try APIClient(arguments), arguments.words[0])
    if let problem = VideoID.problem(with: id) { throw UsageFailure(message: "\(id): \(problem)") }
    return try RealLoop.run { world in
      let title = try await TitleTracks(videoID: id, watch: EncodeWatch(client: client, world: world)).encoding()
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

  private static func jobID(_ arguments: Arguments) throws -> UUID {
    guard let id = UUID(arguments.words[0]) else {
      throw UsageFailure(message: "JOB must be an ID from `marquee jobs`")
    }
    return id
  }

  private static func waitForJob(_ arguments: Arguments) throws -> CommandResult {
    let id = try jobID(arguments)
    let client = try APIClient(arguments)
    let job = try RealLoop.run { world in
      let watch = EncodeWatch(client: client, world: world)
      defer { watch.status.finish() }
      try await watch.wait(for: "\(id)", encoding: "the source")
      return try await JobRoutes.read.call("\(id)").send("the job", through: client, world: world)
    }
    return CommandResult(job.json, lines: ["published as \(job.value.videoID)"])
  }

  private static func discardUpload(_ arguments: Arguments) throws -> CommandResult {
    guard let id = UUID(arguments.words[0]) else {
      throw UsageFailure(message: "UPLOAD must be the ID that marquee encode has printed")
    }
    try DeliveryService.discardUpload.call("\(id)").send("the upload", arguments)
    return CommandResult(.object(["upload_id": .string("\(id)")]), lines: ["nothing is left of upload \(id)"])
  }

  private static func steer(_ arguments: Arguments, _ request: SteeringRequest) throws -> CommandResult {
    let job = try JobRoutes.steer.call("\(try jobID(arguments))", input: request).send("the job", arguments)
    return CommandResult(job.json, ContentText.jobs([job.value]))
  }

  private static func changeJob(_ given: OperationArguments<some APIObject, EncodeJob>) throws -> CommandResult {
    _ = try jobID(given.arguments)
    let job = try given.send()
    return CommandResult(job.json, ContentText.jobs([job.value]))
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
      job.recipe.dub.map { "dub \($0)" } ?? "", job.recipe.isQuick == true ? "quick rendition" : "",
      job.recipe.isConversion == true ? "conversion to avc1" : "", job.recipe.isRekey == true ? "new keys" : "",
      profile == .perShot ? "" : profile.rawValue,
      job.recipe.protection ?? "", job.priority > 0 ? "priority \(job.priority)" : "", pace(job),
    ]
    return words.filter { !$0.isEmpty }.joined(separator: ", ")
  }

  /// `first pass, 12 of 40 tasks, 21.5 frames a second, 0:10:09 left`, as far as that is known.
  static func pace(_ job: EncodeJob) -> String {
    guard !isOver(job) else { return "" }
    var parts: [String] = []
    if let stage = job.stage, let count = job.stageTasks, let done = job.stageTasksDone {
      parts.append(stage.replacing("_", with: " ") + (count > 1 ? ", \(done) of \(count) tasks" : ""))
    } else if let frames = job.frames, let done = job.framesDone, !["packaging", "copying"].contains(job.state) {
      parts.append("\(done) of \(frames) frames")
    }
    if let rate = job.framesPerSecond, let left = job.secondsLeft {
      parts += ["\(rate) frames a second", "\(clockText(microseconds: left * 1_000_000)) left"]
    }
    return parts.joined(separator: ", ")
  }

  static func minutes(_ seconds: Int64) -> String { "\(seconds / 60):\("\(100 + seconds % 60)".dropFirst())" }

  /// A title's rungs, what was saved, and where its report is.
  static func ladder(_ json: JSON) -> [String] {
    let title = TitleEncoding(response: json)
    let conversion = title.quality?.value.findings.first { $0.text.hasPrefix(ConversionPlan.findingPrefix) }
    let summary = title.report.map { (conversion == nil ? "" : "the original encode: ") + $0.summary }
    let report = [conversion?.text, summary, title.report.map { "report  \($0.pageURL)" }]
    return renditions(json) + report.compactMap(\.self)
  }

  static func renditions(_ json: JSON) -> [String] {
    let rows = TitleEncoding(response: json).variants.map(\.value).map { rendition -> [String] in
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
    return TextTable.lines(rows)
  }

  /// A job's remarks, each behind its verdict, and who has overruled them.
  static func remarks(_ job: EncodeJob) -> [String] {
    guard let quality = job.quality?.value else { return [] }
    let lines = quality.findings.map { finding in
      // In a short clip the place is soon found.
      let place = finding.atMilliseconds.flatMap { $0 >= 60_000 ? " (at \(clockText(microseconds: $0 * 1000)))" : nil }
      return "\(finding.verdict)  \(finding.text)\(place ?? "")"
    }
    guard let overruling = quality.overruling else { return lines }
    return lines + ["overruled by \(overruling.editor): \(overruling.reason)"]
  }

  /// The findings about earlier dubs that a title's encode does not have. No job has them.
  static func leftOutDubs(_ title: TitleEncoding) -> [String] {
    let findings = title.quality?.value.findings ?? []
    return findings.filter { $0.text.hasPrefix("dub ") && $0.text.contains(": left out") }.map {
      "\($0.verdict)  \($0.text)"
    }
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

  static func titles(_ titles: [APIVerbatim<EncodedTitle>]) -> String {
    if titles.isEmpty { return "no titles; create one with marquee encode\n" }
    return titles.map { sent in
      let title = sent.value
      return "\(title.videoID)  \(title.title)  \(minutes(title.durationMilliseconds / 1000))\n"
        + (addresses(sent.apiJSON).map { "  \($0)\n" }.joined())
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
    if let drm = title.drm.map(DRMAccess.init(response:)) {
      first = "encrypted (\(drm.scheme)): a player needs the licence server \(drm.licenseURL)"
    }
    return [first, "HLS   \(hls)", "DASH  \(title.manifests.dash)"]
  }
}
