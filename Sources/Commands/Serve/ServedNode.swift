// A node's process as another command sees it, found through its pid file. A pid is believed only while /proc says that
// it is this node: the kernel gives numbers away again.

import Base
import CLI
import Connect
import Glibc
import LocalSystem
import Node
import Operate
import World

public struct ServedNode {
  public enum State: String {
    case running, paused, stopped
  }

  private static let pollInterval = Duration.milliseconds(50)

  /// `edge` for an edge cache.
  var command = "serve"
  /// What that command is given.
  public var options: [String]
  /// Holds its pid and its log.
  var folder: String
  private var pidFile: String { "\(folder)/pid" }
  public var log: String { "\(folder)/\(command == "serve" ? "node" : command).log" }

  /// The process id, if it runs.
  var pid: pid_t? {
    guard let text = try? Files.text(pidFile), let pid = pid_t(text.split(separator: "\n").first ?? ""), pid > 1
    else { return nil }
    Detached.reap(pid)
    guard let line = try? Files.text("/proc/\(pid)/cmdline") else { return nil }
    // A process that has just been started, or has just ended, has no words yet, or no more; `state` tells them apart.
    let words = Set(line.split(separator: "\0").map(String.init))
    return words.isEmpty || words.contains(command) && words.isSuperset(of: options) ? pid : nil
  }

  public var state: State {
    guard let pid, let stat = try? Files.text("/proc/\(pid)/stat"),
      let letter = stat.split(separator: ")").last?.split(separator: " ").first
    else { return .stopped }
    // The first thread may end before the others, which still hold the ports.
    if letter == "Z" || letter == "X" { return Files.names(in: "/proc/\(pid)/task").count > 1 ? .running : .stopped }
    return letter == "T" || letter == "t" ? .paused : .running
  }

  /// Starts the process, detached, by this very binary, unless it runs.
  /// - Parameter more: options for this start alone.
  public func start(more: [String] = []) throws {
    guard let binary = Files.link("/proc/self/exe") else { throw CommandFailure("/proc/self/exe cannot be read") }
    try Files.makeFolders(folder)
    // Two may start it at once: the second finds it running.
    let lock = try FileLock(folder)
    defer { lock.release() }
    guard state == .stopped else { return }
    let pid = try Detached.start([binary, command] + options + more, log: log)
    try Files.write("\(pid)\n", to: pidFile)
  }

  /// Sends a signal; false if the node does not run.
  @discardableResult
  public func signal(_ number: Int32) -> Bool {
    guard let pid else { return false }
    return kill(pid, number) == 0
  }

  /// Has it drain and stop.
  public func terminate() {
    signal(SIGTERM)
    // A paused one gets SIGTERM only when it goes on.
    signal(SIGCONT)
  }

  /// Waits until it has stopped.
  public func waitForEnd(_ world: World, until deadline: Instant) async throws {
    let poller = Poller(world, every: Self.pollInterval)
    guard try await poller.wait(within: deadline - world.clock.now, until: { state == .stopped }) else {
      throw CommandFailure("the node in \(folder) did not stop; see \(log)")
    }
    Files.remove(pidFile)
  }

  // MARK: Its log

  /// The last lines.
  func logTail(lines: Int = 12) -> String { lastLog.suffix(lines).map { "  \($0)" }.joined(separator: "\n") }

  /// Why it stopped: the last error that it logged since it served; nil where it logged none.
  public var reason: String? {
    for line in lastLog.reversed() {
      // A configuration that cannot be read is reported before there is a logger.
      if line.hasPrefix("marquee: \(command): ") { return String(line.dropFirst("marquee: \(command): ".count)) }
      let facts = LogLine.facts(of: line)
      if facts["event"] == "serving" || facts["event"] == "stopped" { return nil }
      guard facts["level"] == "error", let event = facts["event"], event != CrashReports.stackEvent else { continue }
      return [event, facts["why"] ?? facts["signal"]].compactMap(\.self).joined(separator: ": ")
    }
    return nil
  }

  /// It was told to stop, or has left the cluster and cannot start.
  var hasEndedInOrder: Bool {
    lastLog.last.map { LogLine.facts(of: $0)["event"] } == "stopped"
      || reason?.contains("\(NodeStartFailure.hasLeft)") ?? false
  }

  private var lastLog: [Substring] {
    let bytes = (try? Files.tail(log, maxBytes: 1 << 16)) ?? []
    return String(decoding: bytes, as: UTF8.self).split(separator: "\n")
  }

  // MARK: Its status

  /// Whether a node runs and answers.
  public struct Status {
    /// In a `marquee cluster`.
    public var number: Int?
    public var address: String
    public var state: State
    var pid: pid_t?
    /// Why it has stopped.
    public var reason: String?
    var answersCQL = false
    var answersHTTP = false
    var seedTroubles: [String] = []
    var joinTrouble: String?

    public var isHealthy: Bool { answersCQL && answersHTTP && joinTrouble == nil }

    public var text: String {
      var words = [number.map { "node \($0)" }, address, state.rawValue, pid.map { "pid \($0)" }, reason].compactMap(
        \.self)
      if state == .running {
        words.append("CQL \(answersCQL ? "answers" : "does not answer")")
        words.append("HTTP \(answersHTTP ? "answers" : "does not answer")")
      }
      let refusal = joinTrouble.map { "\n  it cannot join: \($0)" } ?? ""
      return words.joined(separator: "  ") + refusal + seedTroubles.map { "\n  seed \($0)" }.joined()
    }

    public var json: JSON {
      .present([
        "node": number.map(JSON.count), "address": .string(address), "state": .string(state.rawValue),
        "pid": pid.map { .integer(Int64($0)) } ?? JSON.null, "reason": .optional(reason),
        "answers_cql": .bool(answersCQL), "answers_http": .bool(answersHTTP), "seed_troubles": .strings(seedTroubles),
        "join_trouble": joinTrouble.map(JSON.string),
      ])
    }
  }

  public func status(_ configuration: Configuration, _ probe: Probe) async -> Status {
    let listen = configuration.listen
    var status = Status(address: listen.address, state: state)
    if status.state == .stopped { status.reason = reason } else { status.pid = pid }
    guard status.state == .running else { return status }
    status.answersCQL = await probe.answersCQL(listen.cql, security: configuration.clientSecurity)
    status.answersHTTP = await probe.answersHTTP(configuration.apiConnection)
    let report = await probe.ring(configuration.adminConnection)
    status.seedTroubles = report?.seedTroubles ?? []
    status.joinTrouble = report?.joinTrouble
    return status
  }
}

extension CommandResult {
  public init(_ statuses: [ServedNode.Status]) {
    let isHealthy = statuses.allSatisfy(\.isHealthy)
    self.init(
      .object(["is_healthy": .bool(isHealthy), "nodes": .array(statuses.map(\.json))]), lines: statuses.map(\.text),
      status: isHealthy ? 0 : 1)
  }
}
