// One round of anti-entropy repair: a token range of one table, among its replicas.
//
// 1. Begin. Each replica refuses writes from before a limit, and settles its Paxos state. So every tombstone from
//    before that limit which will ever count is on some replica now.
// 2. Compare. The reference replica cuts its next rows into buckets, and the others send a digest of each. Where one
//    differs, they get the hashes of the reference's entries, and answer with the entries that differ. Each replica is
//    sent what it lacks of the merge. While most rows differ, the digests are left out.
// 3. Finish. Each replica syncs, and confirms that it has not restarted, lost rows or seen the ring change.
//
// Only then may the limit become the range's purge limit (`RepairDriver`). A round ends early, at a token, once it has
// compared `maxBytes`, so that a large range is repaired in parts and an interruption loses only one of them.

import Base
import Data
import Peers

/// What repair has done. A row is an entry: a row, a static row, or a partition or range deletion.
public struct RepairTotals: Equatable, Sendable {
  public var rowsCompared = 0
  public var rowsDiffering = 0
  /// Distinct rows that went from one node to another, and the bytes of all their copies.
  public var rowsSent = 0
  public var bytesSent = 0

  public init() {}

  public static func += (sum: inout RepairTotals, more: RepairTotals) {
    sum.rowsCompared += more.rowsCompared
    sum.rowsDiffering += more.rowsDiffering
    sum.rowsSent += more.rowsSent
    sum.bytesSent += more.bytesSent
  }
}

struct RepairRound: Core {
  enum Mode {
    case complete
    /// Among some replicas only: it makes them equal, and establishes nothing.
    case partial
    /// It only counts.
    case dryRun
  }

  enum Request: Equatable {
    case begin(RepairBegin)
    case plan(PlanRequest)
    case digests(DigestRequest)
    case difference(DifferenceRequest)
    case write(RepairWrite)
    case finish(RepairFinish)
  }

  enum Answer: Equatable {
    case begun(writesFrom: Int64)
    case plan(RepairPlan)
    case digests([UInt64])
    case difference(Difference)
    case done
  }

  struct Success: Equatable {
    /// The part of the range that was compared.
    var range: TokenRange
    var writesFrom: Int64
    /// Whether it met a tombstone that the new limit lets go.
    var hasPurgeable: Bool
  }

  struct Failure: Error, Equatable {
    var host: UUID
    var reason: PeerFailure
  }

  enum Directive: Equatable {
    /// The answer goes to `answered`.
    case ask(UUID, Request)
    /// Then `resume`. It is longer after a replica has said that it is overloaded.
    case pause(isOverloaded: Bool)
    case end(Result<Success, Failure>)
  }

  private enum Phase: Equatable {
    case beginning, pausing, planning
    case comparing(RepairPlan)
    case readingReference
    case differing(reference: ReadResponse)
    case writing(then: ReadCursor?, isDense: Bool)
    case finishing(TokenRange)
    case ended
  }

  private static let maxOverloads = 100

  let target: RepairTarget
  let mode: Mode
  /// The first is the reference.
  let replicas: [UUID]
  private let isReferenceLocal: Bool
  private let skewSeconds: Int64
  private let maxBytes: Int
  private(set) var totals = RepairTotals()
  private var phase = Phase.beginning
  private var writesFrom: Int64
  private var hasPurgeable = false
  private var comparedBytes = 0
  private var overloads = 0
  /// Everything up to here is equal, apart from `unequal`.
  private var cursor: ReadCursor?
  private var isAtEnd = false
  /// The spans that are still to be reconciled, in order.
  private var unequal: [RowSpan] = []
  /// The only span of `unequal` runs to the end of the range, and was not compared by digests.
  private var skipsDigests = false
  /// When the reference was asked for the span that is being reconciled.
  private var readSeconds: Int64 = 0
  private var awaited: Set<UUID> = []
  private var answers: [UUID: Result<Answer, PeerFailure>] = [:]

  init(
    _ target: RepairTarget, mode: Mode, replicas: [UUID], isReferenceLocal: Bool, writesFrom: Int64, skewSeconds: Int64,
    maxBytes: Int
  ) {
    precondition(!replicas.isEmpty, "a repair without replicas")
    self.target = target
    self.mode = mode
    self.replicas = replicas
    self.isReferenceLocal = isReferenceLocal
    self.writesFrom = writesFrom
    self.skewSeconds = skewSeconds
    self.maxBytes = maxBytes
  }

  private var others: [UUID] { Array(replicas.dropFirst()) }
  /// A write may be dated later than the deletion that followed it, by as much as two clocks differ.
  private var purgeBefore: Int64 { writesFrom - skewSeconds }

  // MARK: Events

  mutating func start(into directives: inout [Directive]) {
    defer { assertInvariants() }
    guard mode == .complete else { return pause(into: &directives) }
    ask(replicas, .begin(RepairBegin(target: target, writesFrom: writesFrom, replicas: replicas)), into: &directives)
  }

  /// - Parameter nowSeconds: by the cluster's clock.
  mutating func resume(nowSeconds: Int64, into directives: inout [Directive]) {
    defer { assertInvariants() }
    guard phase == .pausing else { return }
    if skipsDigests, let finished = finishedPart(through: unequal[0].after) {
      return finish(finished, into: &directives)
    }
    if let span = unequal.first {
      phase = .readingReference
      readSeconds = nowSeconds
      let request = DifferenceRequest(target: target, span: span, hashes: [])
      return ask([replicas[0]], .difference(request), into: &directives)
    }
    if isAtEnd { return finish(target.range, into: &directives) }
    if let finished = finishedPart(through: cursor) { return finish(finished, into: &directives) }
    phase = .planning
    ask([replicas[0]], .plan(PlanRequest(target: target, after: cursor, purgeBefore: purgeBefore)), into: &directives)
  }

  mutating func answered(by host: UUID, _ answer: Result<Answer, PeerFailure>, into directives: inout [Directive]) {
    defer { assertInvariants() }
    guard awaited.remove(host) != nil else { return }
    answers[host] = answer
    if case .failure(let reason) = answer, reason != .overloaded {
      return end(.failure(Failure(host: host, reason: reason)), into: &directives)
    }
    guard awaited.isEmpty else { return }
    if let busy = replicas.first(where: { answers[$0] == .failure(.overloaded) }) {
      return retry(after: busy, into: &directives)
    }
    do throws(Failure) { try advance(into: &directives) } catch { end(.failure(error), into: &directives) }
  }

  // MARK: Steps

  private mutating func advance(into directives: inout [Directive]) throws(Failure) {
    switch phase {
    case .beginning:
      let limits = try received(from: replicas) { if case .begun(let seconds) = $0 { seconds } else { nil } }
      writesFrom = limits.reduce(writesFrom, min)
      pause(into: &directives)
    case .planning:
      let plan = try received(from: [replicas[0]]) { if case .plan(let plan) = $0 { plan } else { nil } }[0]
      guard !plan.buckets.isEmpty else { throw invalid(replicas[0]) }
      phase = .comparing(plan)
      let request = DigestRequest(target: target, after: cursor, ends: plan.buckets.map(\.through))
      ask(others, .digests(request), into: &directives)
    case .comparing(let plan):
      compare(plan, try received(from: others) { if case .digests(let values) = $0 { values } else { nil } })
      pause(into: &directives)
    case .readingReference:
      let reference = try differences(from: [replicas[0]])[0].extra
      phase = .differing(reference: reference)
      let span = RowSpan(after: unequal[0].after, through: reference.statedEnd ?? unequal[0].through)
      let request = DifferenceRequest(target: target, span: span, hashes: reference.entryHashes)
      ask(others, .difference(request), into: &directives)
    case .differing(let reference): try reconcile(reference, try differences(from: others), into: &directives)
    case .writing(let end, let isDense):
      advanceSpan(to: end, isDense: isDense)
      pause(into: &directives)
    case .finishing(let range):
      end(.success(Success(range: range, writesFrom: writesFrom, hasPurgeable: hasPurgeable)), into: &directives)
    case .pausing, .ended: fatalError("an answer while nothing was asked: \(self)")
    }
    // With one replica, or when none lacks anything, nobody has been asked.
    if awaited.isEmpty, phase != .pausing, phase != .ended { try advance(into: &directives) }
  }

  /// A bucket for which a replica has sent no digest counts as unequal.
  private mutating func compare(_ plan: RepairPlan, _ digests: [[UInt64]]) {
    let start = cursor
    for (index, bucket) in plan.buckets.enumerated() {
      if !digests.allSatisfy({ index < $0.count && $0[index] == bucket.digest }) {
        if let last = unequal.last, last.through == cursor {
          unequal[unequal.count - 1].through = bucket.through
        } else {
          unequal.append(RowSpan(after: cursor, through: bucket.through))
        }
      }
      cursor = bucket.through
    }
    isAtEnd = cursor == nil
    hasPurgeable = hasPurgeable || plan.hasPurgeable
    guard unequal != [RowSpan(after: start, through: cursor)] else {
      skipsDigests = true
      unequal[0].through = nil
      return
    }
    totals.rowsCompared += plan.rows
    comparedBytes += plan.bytes
  }

  private mutating func reconcile(
    _ reference: ReadResponse, _ differences: [Difference], into directives: inout [Directive]
  ) throws(Failure) {
    let reconciliation: Reconciliation
    do throws(DecodeError) { reconciliation = try Reconciliation(reference, differences) } catch {
      throw Failure(host: replicas[0], reason: .failed("a replica's rows cannot be decoded: \(error)"))
    }
    let merged = reconciliation.merged
    guard !merged.hasMore || merged.statedEnd != nil && merged.statedEnd != unequal[0].after else {
      throw invalid(replicas[0])
    }
    hasPurgeable = hasPurgeable || merged.hasDeletions(before: purgeBefore)
    let figures = reconciliation.totals(isReferenceLocal: isReferenceLocal, isWritten: mode != .dryRun)
    totals += figures
    if skipsDigests {
      totals.rowsCompared += merged.entryCount
      comparedBytes += merged.byteCount
    }
    phase = .writing(then: merged.statedEnd, isDense: figures.rowsDiffering * 8 >= merged.entryCount)
    answers = [:]
    guard mode != .dryRun else { return }
    for (host, partitions) in zip(replicas, reconciliation.lacking) where !partitions.isEmpty {
      sometimes("row repaired")
      awaited.insert(host)
      let write = RepairWrite(target: target, readSeconds: readSeconds, partitions: partitions)
      directives.append(.ask(host, .write(write)))
    }
  }

  /// - Parameter end: up to where the first span has been reconciled; nil: all of it.
  private mutating func advanceSpan(to end: ReadCursor?, isDense: Bool) {
    if let end { unequal[0].after = end } else { unequal.removeFirst() }
    guard skipsDigests else { return }
    cursor = end
    isAtEnd = end == nil
    if isAtEnd || !isDense {
      skipsDigests = false
      unequal = []
    }
  }

  /// The tokens before a cursor, if the round is long enough to end there.
  private func finishedPart(through cursor: ReadCursor?) -> TokenRange? {
    guard comparedBytes >= maxBytes, let token = cursor?.key.token, token > target.range.first,
      token <= target.range.last
    else { return nil }
    sometimes("range repaired in parts")
    return TokenRange(first: target.range.first, last: token - 1)
  }

  private mutating func finish(_ range: TokenRange, into directives: inout [Directive]) {
    guard mode == .complete else {
      return end(.success(Success(range: range, writesFrom: 0, hasPurgeable: false)), into: &directives)
    }
    var finished = target
    finished.range = range
    phase = .finishing(range)
    ask(replicas, .finish(RepairFinish(target: finished, hasPurgeable: hasPurgeable)), into: &directives)
  }

  /// Comparing and reconciling can be done again from the last pause.
  private mutating func retry(after busy: UUID, into directives: inout [Directive]) {
    overloads += 1
    guard phase != .beginning, overloads <= Self.maxOverloads else {
      return end(.failure(Failure(host: busy, reason: .overloaded)), into: &directives)
    }
    phase = .pausing
    directives.append(.pause(isOverloaded: true))
  }

  private mutating func ask(_ hosts: [UUID], _ request: Request, into directives: inout [Directive]) {
    answers = [:]
    awaited = Set(hosts)
    for host in hosts { directives.append(.ask(host, request)) }
  }

  private mutating func pause(into directives: inout [Directive]) {
    // Only progress resets it: a retry starts with the reference, which answers while another replica is overloaded.
    overloads = 0
    phase = .pausing
    directives.append(.pause(isOverloaded: false))
  }

  private mutating func end(_ result: Result<Success, Failure>, into directives: inout [Directive]) {
    phase = .ended
    awaited = []
    directives.append(.end(result))
  }

  private func received<Value>(from hosts: [UUID], _ value: (Answer) -> Value?) throws(Failure) -> [Value] {
    try hosts.map { (host) throws(Failure) in
      guard case .success(let answer)? = answers[host], let found = value(answer) else { throw invalid(host) }
      return found
    }
  }

  private func differences(from hosts: [UUID]) throws(Failure) -> [Difference] {
    try received(from: hosts) { answer in
      guard case .difference(let found) = answer, found.extra.hasMore == (found.extra.statedEnd != nil) else {
        return nil
      }
      return found
    }
  }

  private func invalid(_ host: UUID) -> Failure { Failure(host: host, reason: .failed("it sent an invalid answer")) }

  func checkInvariants() throws(BrokenInvariant) {
    try mustHold(awaited.isSubset(of: replicas), "it waits for a node that is no replica: \(self)")
    try mustHold(awaited.isEmpty == (phase == .pausing || phase == .ended), "it waits for nothing: \(self)")
    try mustHold(!skipsDigests || unequal.count == 1 && unequal[0].through == nil, "spans are left over: \(self)")
  }
}
