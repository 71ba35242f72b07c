import Base
import Media
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Encoding

let probeAnswer = """
  {"streams":[{"index":0,"codec_name":"h264","codec_type":"video","width":640,"height":360,"pix_fmt":"yuv420p",
  "r_frame_rate":"25/1","avg_frame_rate":"25/1","time_base":"1/25"}],"format":{"format_name":"mov"}}
  """

let surveyAnswer = (0..<3).map { "0, \(Survey.pictureMark), \($0 * 40_000), 40000" }

@Suite struct AttemptTests {
  private func attempt(_ bed: Bed, upload node: String = "a") -> Attempt {
    let task = TaskID(job: UUID(high: 1, low: 2), number: 0)
    let job = JobRecord(
      id: task.job, videoID: "film", title: nil, uploadID: UUID(high: 3, low: 4), uploadNode: node, createdAt: 0,
      tasks: [TaskRecord(id: task)])
    bed.seams.files.insert("uploads/\(job.uploadID)")
    let assignment = Assignment(task: task, attemptID: UUID(high: 5, low: 6))
    return Attempt(job, assignment, context: bed.service.context, threads: ThreadBudget(threads: 1)) { _ in }
  }

  /// nil where the attempt was cancelled.
  private func failure(_ bed: Bed, _ attempt: Attempt) throws -> MediaFailure? {
    // Whatever happens, nothing stays in work.
    defer { #expect(bed.seams.removed.contains("work/\(attempt.assignment.attemptID)")) }
    do {
      #expect(try bed.run { try await attempt.run() == nil })
      return nil
    } catch let failure as MediaFailure {
      return failure
    }
  }

  @Test func aClipThatCannotBeReadIsAtFaultItself() throws {
    let bed = Bed()
    let attempt = attempt(bed)
    let path = "/bed/uploads/\(attempt.job.uploadID)"
    bed.seams.tools = { _, _ in
      (["{", "}"], ["[mov @ 0x1] moov atom not found", "file:\(path): Invalid data found"], .exited(code: 1))
    }
    #expect(
      try failure(bed, attempt)
        == MediaFailure(.unreadable, "moov atom not found"))
    #expect(bed.seams.commands.count == 1 && bed.seams.commands[0].arguments.contains("file:\(path)"))
  }

  /// The kernel binds a rule to the file that has the path at that moment, and another attempt may replace it.
  @Test func aToolMayReadAPieceThatIsReplacedAsItStarts() throws {
    let bed = Bed()
    let attempt = attempt(bed)
    let directory = "/bed/pieces/\(attempt.job.id)"
    let upload = "/bed/uploads/\(attempt.job.uploadID)"
    for input in ["\(directory)/clip", upload] {
      let command = ProcessCommand(arguments: ["/t/ffmpeg"], sandbox: ProcessSandbox(reading: [input], writing: []))
      _ = try bed.run { try await attempt.run(command, input, for: .decoding).cpuSeconds }
    }
    #expect(bed.seams.commands.map(\.sandbox?.reading) == [[directory], [upload]])
  }

  @Test func anEncoderThatFailsMayDoBetterElsewhere() throws {
    let bed = Bed()
    bed.seams.tools = { command, number in
      switch number {
      case 1, 2: (probeAnswer.split(separator: "\n").map(String.init), [], .exited(code: 0))
      case 3: (surveyAnswer, [], .exited(code: 0))
      default: (["frame=1"], ["No space left on device"], .exited(code: 1))
      }
    }
    let attempt = attempt(bed)
    #expect(try failure(bed, attempt) == MediaFailure(.encoderFailed, "No space left on device"))
    #expect(bed.seams.commands.map { $0.arguments[0] } == ["/t/ffprobe", "/t/ffprobe", "/t/ffmpeg", "/t/ffmpeg"])
    #expect(bed.seams.commands[3].workingDirectory == "/bed/work/\(attempt.assignment.attemptID)")
    #expect(attempt.state == .analysing && attempt.frames == 3)
  }

  @Test func anEncoderWithoutOutputIsNoTitle() throws {
    let bed = Bed()
    bed.seams.tools = { _, number in
      switch number {
      case 1, 2: (probeAnswer.split(separator: "\n").map(String.init), [], .exited(code: 0))
      case 3: (surveyAnswer, [], .exited(code: 0))
      default: ([], [], .exited(code: 0))
      }
    }
    let failure = try failure(bed, attempt(bed))
    #expect(failure?.code == .diskFailed && failure?.description.hasPrefix("no such file") == true)
  }

  @Test func aKilledToolAndAMissingOneAreSaid() throws {
    let bed = Bed()
    bed.seams.tools = { _, _ in ([], [], .timedOut) }
    #expect(try failure(bed, attempt(bed))?.description == "the encoder failed: killed for exceeding its time limit")
    bed.seams.missingTool = true
    #expect(
      try failure(bed, attempt(bed))
        == MediaFailure(.toolMissing, "cannot execute /t/ffprobe"))
  }

  @Test func cancellingKillsTheTool() throws {
    let bed = Bed()
    let attempt = attempt(bed)
    // The tool does not end by itself.
    bed.seams.tools = { _, _ in ([], [], nil) }
    _ = bed.timers.schedule(after: .seconds(1)) { attempt.cancel() }
    #expect(try failure(bed, attempt) == nil)
    #expect(bed.seams.killed == 1)
  }

  @Test func anAttemptOutlastsARestartOfTheNodeWithItsSource() throws {
    let bed = Bed()
    let attempt = attempt(bed, upload: "b")
    let restarted = bed.clock.now + .seconds(10)
    bed.seams.answer = { [clock = bed.clock] _ in
      guard clock.now >= restarted else { return .failure(.unreachable("refused")) }
      return .success(FetchResponse(status: 200, headers: [], body: [], bodyBytes: 1))
    }
    #expect(try bed.run { try await attempt.source.whole() } == "/bed/\(attempt.source.path)")
  }

  @Test func aCancelledAttemptStopsWaitingForItsSource() throws {
    let bed = Bed()
    let attempt = attempt(bed, upload: "b")
    bed.seams.answer = { _ in
      attempt.cancel()
      return .failure(.unreachable("refused"))
    }
    #expect(try failure(bed, attempt) == nil)
    #expect(bed.seams.requests.count == 1)
  }

  @Test func anUploadThatIsGoneIsFinal() throws {
    let bed = Bed()
    let here = attempt(bed)
    bed.seams.files = []
    #expect(try failure(bed, here) == MediaFailure(.clipGone))
    let there = attempt(bed, upload: "b")
    bed.seams.answer = { _ in .success(FetchResponse(status: 404, headers: [], body: [], bodyBytes: 0)) }
    #expect(try failure(bed, there) == MediaFailure(.clipGone))
    #expect(bed.seams.requests[0].url == "http://b:8080/api/v1/uploads/\(there.job.uploadID)")
    bed.members.nodes[1].isLive = false
    #expect(try failure(bed, attempt(bed, upload: "b")) == MediaFailure(.clipAway))
  }
}

@Suite struct CopiesTests {
  private let files = ["mp4", "m3u8"].map { PublishedFile(sha256: "abcd", type: $0) }
  private static let kept = Result<FetchResponse, FetchFailure>.success(
    FetchResponse(status: 201, headers: [], body: [], bodyBytes: 0))

  @Test func allFilesGoToOneOtherNode() throws {
    let bed = Bed()
    let files = files
    bed.seams.answer = { _ in Self.kept }
    let holders = try bed.run { try await bed.service.context.copies.spread(files) }
    #expect(holders.count == 2 && holders[0] == "a" && ["b", "c"].contains(holders[1]))
    #expect(
      bed.seams.requests.map(\.url) == files.map { "http://\(holders[1]):8080/api/v1/media/\($0.name)" })
    #expect(bed.seams.requests.allSatisfy { $0.method == .put })
  }

  @Test func aNodeThatDoesNotTakeThemIsPassedOver() throws {
    let bed = Bed()
    let files = files
    bed.seams.answer = { request in
      request.url.hasPrefix("http://c") ? Self.kept : .failure(.unreachable("refused"))
    }
    for _ in 0..<8 {
      let holders = try bed.run { try await bed.service.context.copies.spread(files) }
      #expect(holders == ["a", "c"])
    }
  }

  @Test func aClusterOfOneHoldsItsOwn() throws {
    let bed = Bed()
    let files = files
    bed.members.nodes = [bed.members.nodes[0]]
    let holders = try bed.run { try await bed.service.context.copies.spread(files) }
    #expect(holders == ["a"])
  }

  @Test func withoutASecondNodeTheAttemptFails() throws {
    let bed = Bed()
    let files = files
    bed.members.nodes[1].isLive = false
    bed.seams.answer = { _ in .success(FetchResponse(status: 507, headers: [], body: [], bodyBytes: 0)) }
    let url = "http://c:8080/api/v1/media/abcd.mp4"
    #expect(throws: MediaFailure(.copyFailed, "copying media/abcd.mp4 to \(url): HTTP status 507")) {
      try bed.run { try await bed.service.context.copies.spread(files) }
    }
    #expect(bed.seams.requests.count == 6)
  }
}

@Suite struct ServiceTests {
  @Test func jobsAreCheckedBeforeTheyAreMade() throws {
    let bed = Bed()
    let upload = UUID(high: 9, low: 9)
    bed.seams.files = ["uploads/\(upload)"]
    let job = try bed.run {
      try await bed.service.manager.createJob(bed.newID, videoID: "film", title: "Film", uploadID: upload)
    }
    #expect(try bed.run { try await bed.service.manager.job(job.id) } == job)
    #expect(job.shown.state == "queued" && job.uploadNode == "a" && job.videoID == "film")
    #expect(throws: EncodingFailure.noUpload) {
      try bed.run {
        try await bed.service.manager.createJob(bed.newID, videoID: "film", title: nil, uploadID: UUID(high: 9, low: 8))
      }
    }
    let site = Site(RouteTable(bed.service.routes))
    let token = site.token(subject: "studio", scopes: ["content"])
    for bad in ["", String(repeating: "x", count: 129), #"a\nb"#] {
      let json = #"{"video_id":"\#(bad)","upload_id":"\#(upload)"}"#
      #expect(try site.ask(.post, "/api/v1/encodes", token: token, json: json).status == 400)
    }
    #expect(throws: EncodingFailure.noJob) { try bed.run { try await bed.service.manager.job(UUID(high: 1, low: 1)) } }
  }
}
