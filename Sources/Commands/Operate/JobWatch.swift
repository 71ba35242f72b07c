// Starts a repair or a compaction on a node, and shows its progress on standard error until it ends.

import Base
import CLI
import Connect
import LocalSystem
import Web
import World

/// What a node reports about a job.
public protocol JobReport {
  /// The path of the admin routes: `/repairs`.
  static var path: String { get }
  /// `repair`.
  static var noun: String { get }

  /// Nil for JSON of another shape.
  init?(_ json: JSON)

  var id: String { get }
  var isDone: Bool { get }
  /// One line that fits a terminal.
  var progress: String { get }
  /// What is left undone if the job ends now.
  var remainder: String { get }
}

/// Loop-bound.
public struct JobWatch<Report: JobReport> {
  private static var maxPause: Duration { .milliseconds(250) }
  /// How long a node may fail to answer.
  private static var patience: Duration { .seconds(5) }
  /// Between two lines of progress, unless they go to a terminal.
  private static var lineInterval: Duration { .seconds(10) }

  private let client: APIClient
  private let world: World
  private let isInterrupted: () -> Bool

  /// - Returns: the report of the job that has ended.
  public static func run(
    _ request: some APIObject, _ arguments: Arguments, onStart: @escaping (Report) -> Void = { _ in }
  )
    throws -> Report
  {
    let client = try APIClient(arguments, scope: "operations", listener: .admin)
    let body = request.requestJSON
    var isInterrupted = false
    let interrupt = { isInterrupted = true }
    return try RealLoop.run(onSignal: interrupt) { world in
      let watch = JobWatch(client: client, world: world, isInterrupted: { isInterrupted })
      let first = try await watch.start(body)
      onStart(first)
      return try await watch.follow(first)
    }
  }

  private func start(_ body: JSON) async throws -> Report {
    let request = FetchRequest(
      .post, client.url(Report.path), headers: client.headers(world, type: "application/json"), body: .bytes(body.utf8),
      timeout: .seconds(10))
    do { return try await send(request) } catch let failure as CommandFailure where failure.problem == "not-found" {
      let advice = client.connection.portAdvice ?? "check that this is the admin listener of an upgraded node"
      throw CommandFailure("\(client.node) cannot start a \(Report.noun); \(advice)")
    }
  }

  private func send(_ request: FetchRequest) async throws -> Report {
    guard let report = Report(try await client.send(request, "the \(Report.noun)", world: world)) else {
      throw CommandFailure("\(client.node) returned an invalid response; check that this is a node's admin listener")
    }
    return report
  }

  private func follow(_ first: Report) async throws -> Report {
    let isTerminal = Console.isErrorTerminal
    defer { if isTerminal { Console.error("\r\u{1B}[K") } }
    var report = first
    var pause = Duration.milliseconds(10)
    var nextLine = world.clock.now + Self.lineInterval
    while !report.isDone {
      if isTerminal {
        Console.error("\r\(report.progress)\u{1B}[K")
      } else if world.clock.now >= nextLine {
        nextLine = world.clock.now + Self.lineInterval
        Console.error("\(report.progress)\n")
      }
      try await world.spawner.sleep(pause)
      pause = min(pause * 2, Self.maxPause)
      report = try await poll(after: report)
    }
    return report
  }

  private func poll(after last: Report) async throws -> Report {
    let url = client.url("\(Report.path)/\(Command.inPath(last.id))")
    let goesOn = "the \(Report.noun) goes on in the background; its progress is at \(url)"
    var deadline: Instant?
    var delay = RetryDelay()
    while !isInterrupted() {
      var retryAfter: Duration?
      do {
        return try await send(FetchRequest(.get, url, headers: client.headers(world), timeout: Self.patience))
      } catch let failure as CommandFailure {
        if failure.problem == "unknown-job" {
          throw CommandFailure(
            "\(client.node) has restarted, which ended the \(Report.noun): \(last.remainder); run the command again")
        }
        if failure.status == APIClient.finalStatus { throw CommandFailure("\(failure.message); \(goesOn)") }
        retryAfter = failure.retryAfter
      }
      if let deadline, world.clock.now >= deadline {
        throw CommandFailure(
          "\(client.node) stopped responding during the \(Report.noun): \(last.remainder); check the node with"
            + " `marquee status`, and run the command again")
      }
      deadline = deadline ?? (world.clock.now + Self.patience)
      try await world.spawner.sleep(delay.next(world.entropy, retryAfter: retryAfter))
    }
    throw CommandFailure("interrupted; \(goesOn)", status: 130)
  }
}
