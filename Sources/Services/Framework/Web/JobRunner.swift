// Runs a node's background jobs. Every outcome goes to `World.jobs`, which logs failures and feeds the metrics.

import Sessions
import World

/// Loop-bound.
public final class JobRunner {
  private final class Entry {
    let job: BackgroundJob
    let needsTables: Bool
    var timer: RepeatingTimer?
    var task: SpawnedTask?
    var isBusy = false
    /// The one under way, or the last.
    var round: JobRound?
    /// Its last failure, if there are words for it.
    var problem: Problem?

    init(_ job: BackgroundJob, needsTables: Bool) {
      self.job = job
      self.needsTables = needsTables
    }
  }

  /// Whether the services' tables exist.
  public var hasTables: () -> Bool = { true }

  let pauses: JobPauses
  private let world: World
  private let owns: (_ partitionKey: [UInt8]) -> Bool
  private let isHeld: () -> Bool
  private var entries: [Entry] = []

  /// - Parameters:
  ///   - session: nil in a process without a store, whose jobs cannot be paused.
  ///   - isHeld: while it is true, no round begins.
  ///   - owns: as `ServiceHost.owns`.
  public init(
    world: World, session: AvailableSession?, isHeld: (() -> Bool)?,
    owns: @escaping (_ partitionKey: [UInt8]) -> Bool
  ) {
    self.isHeld = isHeld ?? { false }
    self.world = world
    self.owns = owns
    pauses = JobPauses(session: session, clock: world.clock)
  }

  public convenience init(world: World, session: AvailableSession?, owns: @escaping (_ partitionKey: [UInt8]) -> Bool) {
    self.init(world: world, session: session, isHeld: nil, owns: owns)
  }

  /// - Parameter needsTables: whether their rounds wait for `hasTables`.
  public func start(_ jobs: [BackgroundJob], needsTables: Bool = true) {
    for entry in jobs.map({ Entry($0, needsTables: needsTables) }) {
      world.jobs.register(entry.job.name)
      entry.timer = world.timers.every(entry.job.interval) { [weak self, weak entry] in
        if let entry { self?.beginRound(of: entry) }
      }
      entries.append(entry)
    }
  }

  /// Rounds under way end at their next suspension.
  public func stop() {
    for entry in entries {
      entry.timer?.stop()
      entry.task?.cancel()
    }
  }

  /// Each round has its own `RequestContext`, which tells it at which consistency it was answered.
  private func beginRound(of entry: Entry) {
    guard !entry.isBusy, !isHeld(), !entry.needsTables || hasTables() else { return }
    entry.isBusy = true
    entry.task = RequestContext(id: "").starting {
      world.spawner.spawn { [self] in
        defer { entry.isBusy = false }
        do {
          if entry.job.isPausable, try await isPaused(entry.job.name) { return }
          let round = JobRound(spawner: world.spawner, owns: owns)
          entry.round = round
          try await round.run(entry.job)
          world.jobs.succeeded(entry.job.name)
        } catch {
          entry.problem = Problem(error).status == 500 ? nil : Problem(error)
          world.jobs.report(error, of: entry.job.name)
        }
      }
    }
  }

  private func isPaused(_ name: String) async throws -> Bool {
    guard hasTables() else { return false }
    return try await pauses.isPaused(name)
  }

  var pausableNames: [String] { entries.filter(\.job.isPausable).map(\.job.name).sorted() }

  /// With the jobs that only report to `World.jobs`.
  func items(paused: Set<String>) -> [WorkItem] {
    world.jobs.all.map { status in
      let entry = entries.first { $0.job.name == status.name }
      var item = WorkItem(.background, status.name, status.lastError == nil ? .idle : .failed)
      if entry?.isBusy == true, status.lastError == nil { item.state = .running }
      item.isPausable = entry?.job.isPausable ?? false
      if item.isPausable, paused.contains(status.name) { item.state = .paused }
      if let round = entry?.round, round.total > 0 { item.setProgress(round.done, of: round.total) }
      item.detail = status.lastError.map { entry?.problem?.text ?? $0 }
      item.failures = Int64(clamping: status.failures)
      item.lastSuccessMilliseconds = status.lastSuccessSeconds == 0 ? nil : status.lastSuccessSeconds * 1000
      return item
    }
  }
}

extension JobMonitor {
  /// Records a failure, unless the job was stopped.
  public func report(_ error: any Error, of name: String) {
    if !Task.isCancelled { failed(name, error) }
  }
}
