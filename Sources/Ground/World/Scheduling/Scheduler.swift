// Shares an event loop among workloads. Work starts at once while nothing waits and the turn is young. Otherwise it
// queues, and each turn runs queued tasks for one time slice, by weighted fair queueing on their measured run time.

import Base

/// Loop-bound.
public final class Scheduler {
  /// The limit of `hasRoom`.
  static let maxQueueBytes = 16 << 20
  /// What any task is taken to hold.
  static let taskBytes = 2048
  public static let maxHandshakesPerTurn = 4
  private static let maxRequestsPerTurn = 32
  /// Most of a request's work comes after its task, with the replicas' answers. So the task counts this many times.
  private static let requestCostFactor = 4.0
  /// A contended workload's time slice is this many times shorter.
  private static let contendedSliceDivisor: Int64 = 4
  private static let contentionNanoseconds: Int64 = 1_000_000_000
  /// A longer task was probably interrupted by the operating system.
  private static let maxChargeNanoseconds: Int64 = 20_000_000
  /// How far a queue may lag in virtual time. A client keeps its share while it waits for replicas.
  private static let maxLagNanoseconds = 5e6
  /// With more queues, the empty ones are forgotten.
  private static let maxKeptQueues = 64

  /// With 0 all work queues, and a turn runs one task.
  public var sliceNanoseconds: Int64 = 1_000_000
  public let meter = QueueMeter()
  public let turns = TurnMeter()
  /// Set if only contended work waits. The loop then yields its core, which another node may share.
  public var shouldYield = false

  private let clock: any Clock
  private let timers: any Timers
  private var queues: [WorkQueue] = []
  /// Those with tasks.
  private var active: [WorkQueue] = []
  private var virtualNanoseconds = 0.0
  /// Set while queued tasks run.
  private var sliceEnd: Instant?
  private var scanPause = ScanPause()
  private var pages = PageAllowance()
  private var contendedUntil = Instant(nanoseconds: .min)
  private var wakeUp: (due: Instant, token: TimerToken)?

  public init(clock: any Clock, timers: any Timers) {
    self.clock = clock
    self.timers = timers
  }

  /// Whether work may start within this call. If not, `enqueue` it. What a task starts is charged to that task.
  public func mayRun(_ workload: Workload) -> Bool {
    if workload.priority == .cluster { return true }
    let now = clock.now
    if workload.priority <= .starting || workload.kind == .request { noteContention(now: now) }
    if workload.priority == .starting { scanPause.extend(now: now) }
    if workload.kind == .request {
      guard pages.allows(workload, now: now) else { return false }
      pages.noteStart(of: workload, now: now)
    }
    if let sliceEnd { return clock.exactNow < sliceEnd && !isPaused(workload, now: now) }
    return active.isEmpty && clock.exactNow.nanoseconds - now.nanoseconds < slice(of: workload, now: now)
  }

  /// Whether a CQL client has lately shared the loop with viewers or another service level. It then takes short steps,
  /// which cost it some throughput.
  public func isContended(_ workload: Workload, now: Instant) -> Bool {
    workload.priority == .outside && now < contendedUntil
  }

  private func noteContention(now: Instant) {
    contendedUntil.nanoseconds = now.nanoseconds + Self.contentionNanoseconds
  }

  private func slice(of workload: Workload, now: Instant) -> Int64 {
    isContended(workload, now: now) ? sliceNanoseconds / Self.contendedSliceDivisor : sliceNanoseconds
  }

  /// Runs `body` later, once. A caller without a limit of its own asks `hasRoom` first.
  /// - Parameter bytes: the size of the input that it holds.
  public func enqueue(_ workload: Workload, bytes: Int = 0, _ body: @escaping () -> Void) {
    let queue = queue(of: workload)
    let now = clock.now
    if queue.isEmpty { active.append(queue) }
    if workload.priority == .outside,
      active.contains(where: { $0.workload.priority == .outside && $0.workload.serviceLevel != workload.serviceLevel })
    {
      noteContention(now: now)
    }
    queue.append(WorkQueue.Item(queuedAt: now, bytes: Self.taskBytes + bytes, body: body))
    if sliceEnd == nil { wake(at: now) }
  }

  public func hasRoom(for workload: Workload) -> Bool { (activeQueue(of: workload)?.bytes ?? 0) < Self.maxQueueBytes }

  /// Nil if nothing of the workload waits.
  public func backlog(of workload: Workload) -> Backlog? { activeQueue(of: workload)?.backlog }

  private func activeQueue(of workload: Workload) -> WorkQueue? { active.first { $0.workload == workload } }

  private func queue(of workload: Workload) -> WorkQueue {
    if let known = queues.first(where: { $0.workload == workload }) { return known }
    if queues.count >= Self.maxKeptQueues { queues = active }
    let queue = WorkQueue(workload)
    queues.append(queue)
    return queue
  }

  private func wake(at due: Instant) {
    if let wakeUp {
      guard due < wakeUp.due else { return }
      timers.cancel(wakeUp.token)
    }
    wakeUp = (due, timers.schedule(after: due - clock.now) { [weak self] in self?.runSlice() })
  }

  private func runSlice() {
    var now = clock.exactNow
    let turn = clock.now
    if let wakeUp { pages.beginSlice(after: now - wakeUp.due, now: turn) }
    wakeUp = nil
    var used: Int64 = 0
    var mostUrgent = Priority.background
    while let queue = next(now: now, where: { pages.allows($0, now: turn) }) {
      let workload = queue.workload
      let left = slice(of: workload, now: now) - used
      if used > 0, left <= 0 { break }
      // What more urgent tasks have to send goes out before a scan's step begins.
      if used > 0, workload.kind == .scan, mostUrgent < workload.priority { break }
      mostUrgent = min(mostUrgent, workload.priority)
      sliceEnd = Instant(nanoseconds: now.nanoseconds + left)
      pages.noteStart(of: workload, now: turn)
      used += runFirst(of: queue, now: &now)
    }
    sliceEnd = nil
    shouldYield = !active.isEmpty && active.allSatisfy { isContended($0.workload, now: now) }
    if !active.isEmpty { wake(at: next(now: now) == nil ? scanPause.end : clock.now) }
  }

  private func isPaused(_ workload: Workload, now: Instant) -> Bool {
    workload.kind == .scan && workload.priority >= .outside && now < scanPause.end
  }

  private func next(now: Instant, where isAllowed: (Workload) -> Bool = { _ in true }) -> WorkQueue? {
    var best: WorkQueue?
    for queue in active where !isPaused(queue.workload, now: now) && isAllowed(queue.workload) {
      let priority = queue.workload.priority
      queue.virtualNanoseconds = max(queue.virtualNanoseconds, virtualNanoseconds - Self.maxLagNanoseconds)
      if let best, (best.virtualNanoseconds, best.workload.priority) <= (queue.virtualNanoseconds, priority) {
        continue
      }
      best = queue
    }
    return best
  }

  /// - Returns: what the task was charged, in nanoseconds.
  private func runFirst(of queue: WorkQueue, now: inout Instant) -> Int64 {
    let weight = weight(of: queue.workload) / (queue.workload.kind == .request ? Self.requestCostFactor : 1)
    let began = now
    let item = queue.removeFirst(now: began)
    if queue.isEmpty { active.removeAll { $0 === queue } }
    meter.noteWait(in: .loop, queue.workload.priority, since: item.queuedAt, now: began)
    item.body()
    now = clock.exactNow
    let measured = min(now.nanoseconds - began.nanoseconds, Self.maxChargeNanoseconds)
    let charge = max(measured, minCharge(queue.workload.kind), 1_000)
    virtualNanoseconds = max(virtualNanoseconds, queue.virtualNanoseconds)
    queue.virtualNanoseconds += Double(charge) / weight
    return charge
  }

  private func minCharge(_ kind: Workload.Kind) -> Int64 {
    switch kind {
    case .point, .scan: 0
    case .request: sliceNanoseconds / Int64(Self.maxRequestsPerTurn)
    case .handshake: sliceNanoseconds / Int64(Self.maxHandshakesPerTurn)
    }
  }

  /// A class's weight is divided among its active service levels by their shares, and a level's among its queues.
  private func weight(of workload: Workload) -> Double {
    func shares(_ own: Workload) -> Double {
      let queues = active.count { $0.workload.priority == own.priority && $0.workload.serviceLevel == own.serviceLevel }
      return Double(own.shares) / Double(queues)
    }
    let all = active.reduce(0) { $1.workload.priority == workload.priority ? $0 + shares($1.workload) : $0 }
    // Never more than its own shares give, or a small level would run cheaply whenever a large one waits for replicas.
    return Double(workload.priority.weight) * shares(workload) / max(all, Double(Workload.maxShares))
  }
}
