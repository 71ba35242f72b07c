// The life of writes: sent to every living replica, answered to the client when enough have it, and what a replica
// missed is kept as a hint: at once where it is dead or its connection breaks, at the deadline where it is silent.
//
// To another datacenter a write goes once: one replica there gets it with the list of the others, passes it on, and
// answers for each of them (`Directive.forward`). If the way to it breaks, all of them missed it.
//
// A request outlives its answer until each replica has answered or the deadline has passed, since only then it is known
// who needs a hint.

import Base
import Peers
import Ring

/// A replica of one key, as the coordinator sees it.
public struct ReplicaState: Equatable, Sendable {
  public var hostID: UUID
  public var isAlive: Bool
  /// Index into `ReplicaMap.datacenters`.
  public var datacenter: Int
  /// While the ring changes: whether it counts among the replicas before that, and behind it.
  var isNow = true
  var isNext = true

  public init(hostID: UUID, isAlive: Bool, datacenter: Int = 0) {
    self.hostID = hostID
    self.isAlive = isAlive
    self.datacenter = datacenter
  }
}

public struct WriteCore: Core {
  public enum Directive: Equatable {
    case send(request: UInt64, part: Int, to: UUID)
    /// To the first of these, which passes it on to the others of its datacenter.
    case forward(request: UInt64, part: Int, to: [UUID])
    /// Answered by `hinted` where the level is ANY.
    case hint(request: UInt64, part: Int, for: UUID)
    /// The client's answer.
    case finish(request: UInt64, RequestFailure?)
    /// Nothing more will be said of the request.
    case forget(request: UInt64)
  }

  struct Waiting: Equatable {
    var hostID: UUID
    var datacenter: Int
    var isNow: Bool
    var isNext: Bool
  }

  /// What counts towards one requirement.
  struct Tally {
    private(set) var requirement = Requirement(total: 0)
    /// Acknowledgements.
    var received = 0
    /// Answers that are awaited.
    var awaited = 0
    /// EACH_QUORUM: the same for each of the requirement's shares, in their order.
    var shares: [(received: Int, waiting: Int)] = []

    mutating func begin(_ requirement: Requirement) {
      self.requirement = requirement
      received = 0
      awaited = 0
      if !shares.isEmpty || !requirement.each.isEmpty { shares = requirement.each.map { _ in (0, 0) } }
    }

    private func share(_ datacenter: Int) -> Int? {
      shares.isEmpty ? nil : requirement.each.firstIndex { $0.datacenter == datacenter }
    }

    mutating func wait(for datacenter: Int) {
      if requirement.counts(datacenter) { awaited += 1 }
      if let share = share(datacenter) { shares[share].waiting += 1 }
    }

    mutating func answered(_ datacenter: Int, isAcknowledged: Bool) {
      if let share = share(datacenter) {
        shares[share].waiting -= 1
        if isAcknowledged { shares[share].received += 1 }
      }
      guard requirement.counts(datacenter) else { return }
      awaited -= 1
      if isAcknowledged { received += 1 }
    }

    /// A hint counts at ANY.
    mutating func hinted() { received += 1 }

    var isDone: Bool {
      received >= requirement.total
        && shares.indices.allSatisfy { shares[$0].received >= requirement.each[$0].required }
    }

    /// - Parameter hints: that may count yet.
    func isLost(hints: Int) -> Bool {
      received + awaited + hints < requirement.total
        || shares.indices.contains { shares[$0].received + shares[$0].waiting < requirement.each[$0].required }
    }

    /// What stood in the way when the write began, as Cassandra says it: for EACH_QUORUM the first datacenter that has
    /// too few.
    func unavailable(_ consistency: Consistency) -> RequestFailure? {
      for (share, asked) in zip(shares, requirement.each) where share.waiting < asked.required {
        return .unavailable(consistency, required: asked.required, alive: share.waiting, place: asked.place)
      }
      guard awaited < requirement.total, consistency != .any else { return nil }
      return .unavailable(consistency, required: requirement.total, alive: awaited)
    }
  }

  struct Part {
    /// The replicas' answers; while the ring changes, those of the replicas before the change.
    var now = Tally()
    /// The answers of those behind it.
    var next: Tally?
    var failed: [FailedReplica] = []
    var waiting: [Waiting] = []
    /// Hints that are to be kept and may count (ANY).
    var hints = 0
    /// The client has been told that it failed, so a later hint does not revive it.
    var hasFailed = false

    /// It may have served an earlier write, whose memory it then reuses.
    mutating func begin(_ requirement: Requirement, _ nextRequirement: Requirement?, _ replicas: [ReplicaState]) {
      now.begin(requirement)
      if next != nil || nextRequirement != nil { next = nextRequirement.map { _ in Tally() } }
      if let nextRequirement { next?.begin(nextRequirement) }
      if !failed.isEmpty { failed = [] }
      precondition(waiting.isEmpty, "an earlier write still waits for \(waiting)")
      hints = 0
      hasFailed = false
      for replica in replicas where replica.isAlive {
        waiting.append(
          Waiting(
            hostID: replica.hostID, datacenter: replica.datacenter, isNow: replica.isNow, isNext: replica.isNext))
        if replica.isNow { now.wait(for: replica.datacenter) }
        if replica.isNext { next?.wait(for: replica.datacenter) }
      }
    }

    var isDone: Bool { now.isDone && next?.isDone ?? true }
    var isLost: Bool { hasFailed || now.isLost(hints: hints) || next?.isLost(hints: hints) ?? false }

    /// - Returns: false if nothing is awaited of the replica.
    mutating func answered(by hostID: UUID, _ outcome: Result<Acknowledgement, PeerFailure>) -> Bool {
      guard let place = waiting.firstIndex(where: { $0.hostID == hostID }) else { return false }
      let replica = waiting.remove(at: place)
      var isAcknowledged = true
      if case .failure(let failure) = outcome {
        isAcknowledged = false
        if failure != .unreachable, now.requirement.counts(replica.datacenter) {
          failed.append(FailedReplica(hostID, failure))
        }
      }
      if replica.isNow { now.answered(replica.datacenter, isAcknowledged: isAcknowledged) }
      if replica.isNext { next?.answered(replica.datacenter, isAcknowledged: isAcknowledged) }
      return true
    }

    /// - Parameter isKept: whether it was.
    mutating func hinted(isKept: Bool) {
      hints -= 1
      guard isKept else { return }
      now.hinted()
      next?.hinted()
    }

    func unavailable(_ consistency: Consistency) -> RequestFailure? {
      now.unavailable(consistency) ?? next?.unavailable(consistency)
    }

    func failure(_ consistency: Consistency, _ kind: WriteKind) -> RequestFailure {
      let tally = now.isDone ? next ?? now : now
      let required = tally.requirement.total
      // With EACH_QUORUM enough may have answered, but not in each datacenter: the client is not told that it has all.
      let received = min(tally.received, required - 1)
      return !failed.isEmpty
        ? .writeFailure(consistency, received: received, required: required, failures: failed, kind)
        : .writeTimeout(consistency, received: received, required: required, kind)
    }
  }

  struct Pending {
    var parts: [Part]
    var consistency: Consistency
    var kind: WriteKind
    var isAnswered = false
    /// Answers still awaited, over all parts.
    var outstanding: Int

    /// With ANY one part may have failed before another one's hints were tried.
    var isOver: Bool { isAnswered && outstanding == 0 && (consistency != .any || parts.allSatisfy { $0.hints == 0 }) }

    /// Answers the client if the outcome is known.
    /// - Returns: `isOver`.
    mutating func settle(_ request: UInt64, into directives: inout [Directive]) -> Bool {
      if isAnswered { return isOver }
      if parts.indices.allSatisfy({ parts[$0].isDone }) {
        isAnswered = true
        directives.append(.finish(request: request, nil))
      } else if let lost = parts.indices.first(where: { parts[$0].isLost }) {
        isAnswered = true
        parts[lost].hasFailed = true
        directives.append(.finish(request: request, parts[lost].failure(consistency, kind)))
      }
      return isOver
    }
  }

  var requests: [SerialKey: Pending] = [:]
  var deadlines = DeadlineQueue()
  private let timeout: Duration
  /// The parts of finished writes of one mutation, whose arrays the next writes reuse.
  private var spareParts: [[Part]] = []
  private static let maxSpareParts = 256

  public init(timeout: Duration) { self.timeout = timeout }

  /// Requests not yet forgotten.
  public var count: Int { requests.count }

  /// When `advance` is due; nil when nothing waits.
  public var nextDeadline: Instant? { requests.isEmpty ? nil : deadlines.next }

  /// What stands in the way of a write that would begin now; parameters as those of `start`.
  public static func unavailable(
    parts: [[ReplicaState]], requirement: Requirement, next: Requirement? = nil, consistency: Consistency
  ) -> RequestFailure? {
    for replicas in parts {
      var part = Part()
      part.begin(requirement, next, replicas)
      if let failure = part.unavailable(consistency) { return failure }
    }
    return nil
  }

  /// - Parameters:
  ///   - parts: for each mutation its replicas.
  ///   - requirement: of the level, for the keyspace's placement.
  ///   - next: while the ring changes, what is asked of the replicas behind that as well.
  ///   - local: the coordinator's datacenter; writes to others are forwarded.
  public mutating func start(
    _ request: UInt64, parts: [[ReplicaState]], requirement: Requirement, next: Requirement? = nil, local: Int = 0,
    consistency: Consistency, kind: WriteKind, now: Instant, into directives: inout [Directive]
  ) {
    defer { assertInvariants() }
    var pending = Pending(parts: [], consistency: consistency, kind: kind, outstanding: 0)
    if !parts.isEmpty, let spare = spareParts.popLast() { pending.parts = spare }
    for part in parts.indices {
      if part == pending.parts.count { pending.parts.append(Part()) }
      pending.parts[part].begin(requirement, next, parts[part])
      if let failure = pending.parts[part].unavailable(consistency) {
        directives.append(.finish(request: request, failure))
        directives.append(.forget(request: request))
        return
      }
      pending.outstanding += pending.parts[part].waiting.count
    }
    requests[SerialKey(request)] = pending
    deadlines.add(request, at: now + timeout)
    for (part, replicas) in parts.enumerated() {
      var remote: [ReplicaState] = []
      for replica in replicas {
        if !replica.isAlive {
          hint(request, part: part, for: replica.hostID, into: &directives)
        } else if replica.datacenter == local {
          directives.append(.send(request: request, part: part, to: replica.hostID))
        } else {
          remote.append(replica)
        }
      }
      if !remote.isEmpty { sendAbroad(request, part: part, remote, into: &directives) }
    }
    settle(request, into: &directives)
  }

  /// One message a datacenter; its replicas take turns in passing it on.
  private func sendAbroad(
    _ request: UInt64, part: Int, _ replicas: [ReplicaState], into directives: inout [Directive]
  ) {
    var rest = replicas[...]
    while let first = rest.first {
      let there = rest.filter { $0.datacenter == first.datacenter }.map(\.hostID)
      rest = rest.filter { $0.datacenter != first.datacenter }[...]
      if there.count == 1 {
        directives.append(.send(request: request, part: part, to: there[0]))
      } else {
        let turn = Int(request % UInt64(there.count))
        directives.append(.forward(request: request, part: part, to: Array(there[turn...] + there[..<turn])))
      }
    }
  }

  private mutating func hint(_ request: UInt64, part: Int, for hostID: UUID, into directives: inout [Directive]) {
    directives.append(.hint(request: request, part: part, for: hostID))
    if requests[SerialKey(request)]?.consistency == .any { requests[SerialKey(request)]?.parts[part].hints += 1 }
  }

  /// A hint was kept, or could not be: one that is kept is all that ANY asks for.
  public mutating func hinted(_ request: UInt64, part: Int, isKept: Bool, into directives: inout [Directive]) {
    defer { assertInvariants() }
    // The deadline was sooner, or the level is another.
    guard let index = requests.index(forKey: SerialKey(request)), requests.values[index].parts[part].hints > 0 else {
      return
    }
    requests.values[index].parts[part].hinted(isKept: isKept)
    settle(request, into: &directives)
  }

  /// One replica answered for one mutation.
  public mutating func replied(
    _ request: UInt64, part: Int, from hostID: UUID, _ outcome: Result<Acknowledgement, PeerFailure>,
    into directives: inout [Directive]
  ) {
    defer { assertInvariants() }
    // An answer that comes after the deadline, or twice, says nothing new.
    guard let index = requests.index(forKey: SerialKey(request)),
      requests.values[index].parts[part].answered(by: hostID, outcome)
    else { return }
    requests.values[index].outstanding -= 1
    if case .failure = outcome { hint(request, part: part, for: hostID, into: &directives) }
    settle(request, into: &directives)
  }

  private mutating func settle(_ request: UInt64, into directives: inout [Directive]) {
    guard let index = requests.index(forKey: SerialKey(request)) else {
      fatalError("write \(request) is settled and gone")
    }
    guard requests.values[index].settle(request, into: &directives) else { return }
    let parts = requests.remove(at: index).value.parts
    if parts.count == 1, spareParts.count < Self.maxSpareParts { spareParts.append(parts) }
    directives.append(.forget(request: request))
  }

  /// Ends what is overdue.
  public mutating func advance(now: Instant, into directives: inout [Directive]) {
    defer { assertInvariants() }
    while let request = deadlines.popDue(now) {
      // Most have ended by then.
      guard let pending = requests.removeValue(forKey: SerialKey(request)) else { continue }
      if !pending.isAnswered, let late = pending.parts.first(where: { !$0.isDone }) {
        directives.append(.finish(request: request, late.failure(pending.consistency, pending.kind)))
      }
      for (part, state) in pending.parts.enumerated() {
        for replica in state.waiting {
          directives.append(.hint(request: request, part: part, for: replica.hostID))
        }
      }
      directives.append(.forget(request: request))
    }
  }
}
