// Starts a job on a node, such as a repair, and shows its progress on standard error until it ends.

import Base
import CLI
import Connect
import LocalSystem
import Web
import World

/// What a node reports about a job.
public protocol JobReport {
  associatedtype Request: APIObject
  associatedtype Progress: APIResponse

  static var start: Operation<Request, Progress> { get }
  /// Its one parameter is the job's ID.
  static var poll: Operation<NoContent, Progress> { get }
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

  private struct Interruption: Error {}

  private let client: APIClient
  private let world: World
  private let isInterrupted: () -> Bool

  /// - Returns: the report of the job that has ended.
  public static func run(
    _ request: Report.Request, _ arguments: Arguments, onStart: @escaping (Report) -> Void = { _ in }
  ) throws -> Report {
    let client = try APIClient(arguments, for: Report.start.declaration)
    var isInterrupted = false
    let interrupt = { isInterrupted = true }
    return try RealLoop.run(onSignal: interrupt) { world in
      let watch = JobWatch(client: client, world: world, isInterrupted: { isInterrupted })
      let first = try await watch.start(request)
      onStart(first)
      return first.isDone ? first : try await watch.follow(first)
    }
  }

  private func start(_ request: Report.Request) async throws -> Report {
    do {
      return try await send(Report.start.call(input: request).allowing(.seconds(10)))
    } catch let failure as CommandFailure where failure.problem == "not-found" {
      let advice = client.connection.portAdvice ?? "check that this is a node's admin listener"
      throw CommandFailure("\(client.node) cannot start a \(Report.noun); \(advice)")
    }
  }

  private func send(_ call: OperationCall<some APIObject, Report.Progress>) async throws -> Report {
    guard let report = Report(try await call.send("the \(Report.noun)", through: client, world: world).json) else {
      throw CommandFailure("\(client.node) returned an invalid response; check that this is a node's admin listener")
    }
    return report
  }

  private func follow(_ first: Report) async throws -> Report {
    let call = Report.poll.call(first.id).allowing(Self.patience)
    let goesOn = "the \(Report.noun) goes on in the background; its progress is at \(client.url(call.target))"
    let isTerminal = Console.isErrorTerminal
    defer { if isTerminal { Console.error("\r\u{1B}[K") } }
    var last = first
    var nextLine = world.clock.now + Self.lineInterval
    do {
      return try await Poller(world, every: Self.maxPause, patience: Self.patience).wait {
        if isInterrupted() { throw Interruption() }
        last = try await send(call)
        if last.isDone { return last }
        if isTerminal {
          Console.error("\r\(last.progress)\u{1B}[K")
        } else if world.clock.now >= nextLine {
          nextLine = world.clock.now + Self.lineInterval
          Console.error("\(last.progress)\n")
        }
        return nil
      }
    } catch is Interruption {
      throw CommandFailure("interrupted; \(goesOn)", status: 130)
    } catch let failure as CommandFailure {
      if failure.problem == "unknown-job" {
        throw CommandFailure(
          "\(client.node) has restarted, which ended the \(Report.noun): \(last.remainder); run the command again")
      }
      if failure.status == APIClient.finalStatus { throw CommandFailure("\(failure.message); \(goesOn)") }
      throw CommandFailure(
        "\(client.node) stopped responding during the \(Report.noun): \(last.remainder); check the node with"
          + " `marquee status`, and run the command again")
    }
  }
}
