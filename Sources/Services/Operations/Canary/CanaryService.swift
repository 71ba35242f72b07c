// Once a second a node does what its clients do, and counts what fails: an outage shows before a customer reports it.
// The counts are in memory and begin anew with the process; a node that is down is for Prometheus to notice.

import Base
import Sessions
import Web
import World

/// What a probe found wrong, for an operator.
struct ProbeFailure: Error, CustomStringConvertible {
  var description: String
}

/// There is nothing to try yet, which is no failure.
struct NothingToProbe: Error {
  var reason: String
}

private final class Probe {
  let name: String
  let run: () async throws -> Void
  /// Set while it is under way.
  var deadline: Instant?
  var count = 0
  var failures = 0
  var budget = ErrorBudget()
  var state = "waits: the node is not ready"

  init(_ name: String, _ run: @escaping () async throws -> Void) {
    self.name = name
    self.run = run
  }

  func record(failure: String?, at now: Instant) {
    count += 1
    state = failure.map { "fails: \($0)" } ?? "ok"
    guard failure != nil else { return }
    failures += 1
    budget.spend(at: now)
  }
}

/// Loop-bound.
public final class CanaryService {
  /// Playback is to start within it: a later answer is a failure.
  private static let timeoutSeconds = 2
  private static let late = "no response within \(timeoutSeconds) s"

  private let probes: [Probe]
  private let world: World
  private let reading: RouteAccess
  private let isServing: () -> Bool
  /// Nil until the node starts the service, which it does once the tables exist.
  private var timer: RepeatingTimer?

  /// - Parameters:
  ///   - reading: who may see the report.
  ///   - isServing: a node that starts, joins or leaves has no clients, and is not probed.
  public init(
    store: StoreProbes, viewer: ViewerProbes, world: World, reading: RouteAccess, isServing: @escaping () -> Bool
  ) {
    probes = [
      Probe("write") { try await store.write() }, Probe("read") { try await store.read() },
      Probe("conditional_write") { try await store.swap() }, Probe("home") { try await viewer.home() },
      Probe("manifest") { try await viewer.manifest() },
    ]
    self.world = world
    self.reading = reading
    self.isServing = isServing
  }

  public static var settings: [any SettingsGroup.Type] { [CanarySettings.self] }
  public static var tables: [ServiceTable] { StoreProbes.tables }

  private func tick() {
    guard isServing() else { return }
    let now = world.clock.now
    for probe in probes {
      if let deadline = probe.deadline {
        // One that hangs gets no company, and costs each second that it does.
        if now >= deadline { probe.record(failure: Self.late, at: now) }
        continue
      }
      let deadline = now + .seconds(Self.timeoutSeconds)
      probe.deadline = deadline
      world.spawner.spawn { await self.run(probe, until: deadline) }
    }
  }

  private func run(_ probe: Probe, until deadline: Instant) async {
    defer { probe.deadline = nil }
    do {
      try await probe.run()
      probe.record(failure: world.clock.now > deadline ? Self.late : nil, at: world.clock.now)
    } catch let nothing as NothingToProbe {
      probe.state = "waits: \(nothing.reason)"
    } catch {
      probe.record(failure: (error as? QueryFailure)?.message ?? "\(error)", at: world.clock.now)
    }
  }

  private var report: CanaryReport {
    let lines = probes.map { probe in
      CanaryReport.Probe(
        name: probe.name, count: probe.count, failures: probe.failures,
        budgetLeft: probe.budget.left(at: world.clock.now),
        state: timer == nil ? "waits: the service tables are missing" : probe.state)
    }
    let objective =
      "\(ErrorBudget.objectivePercent)% succeed within \(Self.timeoutSeconds) s:"
      + " each probe may fail \(ErrorBudget.allowedFailures) times in \(ErrorBudget.windowDays) days"
    return CanaryReport(objective: objective, probes: lines)
  }
}

extension CanaryService: Service {
  public func start() { timer = world.timers.every(.seconds(1)) { [weak self] in self?.tick() } }

  public func stop() { timer?.stop() }

  public static let showReport = Operation<NoContent, CanaryReport>(
    .get, "/canary", access: .operations, listener: .admin, name: "canary",
    summary: "Returns the results of this node's canary probes since it started.", command: ["canary"],
    answers: [(200, "One entry per probe.")])

  public var routes: [Route] { [Self.showReport.route(access: reading) { _, _ in self.report }] }

  public var gauges: [ServiceGauge] {
    func family(_ name: String, _ help: String, _ value: (Probe) -> Int) -> [ServiceGauge] {
      probes.map { ServiceGauge(name, help, value($0), label: ("probe", $0.name)) }
    }
    return family("canary_probes_total", "Canary probes run.", \.count)
      + family("canary_failures_total", "Canary probes that failed, returned a wrong result or timed out.", \.failures)
      + family("canary_error_budget_left", "Failures left in the probe's error budget.") {
        $0.budget.left(at: world.clock.now)
      }
  }
}
