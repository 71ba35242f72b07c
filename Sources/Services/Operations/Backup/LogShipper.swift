// Ships this node's write log to the target of continuous backup, and follows how far that can be restored.

import Archive
import Base
import Data
import Metadata
import Ring
import Sessions
import Web
import World

/// Loop-bound.
final class LogShipper {
  static let interval = Duration.seconds(5)
  /// An object may appear so long after the time in its name.
  static let listingSlackSeconds: Int64 = 60
  /// A longer delay is a problem.
  private static let maxLagSeconds: Int64 = 60
  /// So many rounds without clearance are normal after a start.
  private static let maxQuietRounds = 15
  private static let relistInterval = Duration.seconds(300)
  private static let maxBufferedBytes = 64 << 20
  /// A leaving node waits no longer for the target. Its last writes may then leave a gap.
  private static let maxLeavingSeconds: Int64 = 60

  let address: TargetAddress
  let histories: HistoryGuard
  /// The newest base backup and its reach, as `refresh` last saw them.
  private var listed: (base: BaseName, restorableSeconds: Int64)?
  private var refreshedAt: Instant?
  private let context: BackupContext
  private var coverage = LogCoverage()
  private var listedSeconds: Int64 = 0
  private var nextRelist = Instant.never
  /// Once the target has been seen, an empty folder is more likely a file system that is not mounted.
  private var hasOpened = false
  /// `neededLogs` when the current segment began.
  private var neededBefore = Int.max
  private var failure: String?
  /// The failure is that the target could not be opened, or that this cluster is a copy. An adoption ends that.
  private var isLockedOut = false
  /// When the target last had everything.
  private var caughtUpAt: Instant?
  private var heldRounds = 0
  private var shippedSeconds: Int64 = 0
  /// The step of the ring's change in which this node is leaving, and when it first waited in it.
  private var leaving: (epoch: UInt32?, seconds: Int64) = (nil, 0)
  private var isStopping = false

  init(_ context: BackupContext, address: TargetAddress) {
    self.context = context
    self.address = address
    histories = HistoryGuard(context, address: address)
    context.histories = histories
  }

  /// The newest of this cluster's own history.
  var base: BaseName? { listed?.base.history == histories.history && !histories.isInDoubt ? listed?.base : nil }
  var restorableSeconds: Int64? { base == nil ? nil : listed?.restorableSeconds }

  /// Before the first keyspace the cluster's ID may change, and there is nothing to lose.
  var isReady: Bool { hasOpened || !context.snapshot.schema.keyspaces.isEmpty }

  func open() async throws -> BackupTarget {
    let target = try await context.open(address, for: .writing(cluster: context.clusterID, mayBegin: !hasOpened))
    hasOpened = true
    if isLockedOut, !histories.isCopy {
      isLockedOut = false
      failure = nil
    }
    return target
  }

  func ship() async throws {
    guard isReady else { return }
    var isOpen = false
    do {
      let target = try await open()
      isOpen = true
      try await histories.check(target)
      heldRounds = histories.isCleared ? 0 : heldRounds + 1
      if histories.isInDoubt || heldRounds > Self.maxQuietRounds { throw histories.refusal }
      guard histories.isCleared else { return }
      var hasMore = true
      while hasMore, histories.isCleared, !Task.isCancelled {
        hasMore = try await context.logs.ship { segment in
          let needed = context.neededLogs
          try await histories.ship(segment, to: target, needed: min(needed, neededBefore))
          shippedSeconds = segment.until
          if segment.until > segment.from { neededBefore = needed }
        }
      }
      failure = nil
      caughtUpAt = context.world.clock.now
    } catch {
      failure = operatorText(error)
      isLockedOut = !isOpen || histories.isCopy
      throw error
    }
  }

  /// The spool may stay in memory while shipping keeps up, and the other nodes' logs would cover a crash of this one.
  func chooseBuffering() {
    let keepsUp = caughtUpAt.map { context.world.clock.now - $0 < Self.interval * 2 } ?? false
    let isCovered = context.host.members.count(where: \.takesWork) > context.neededLogs
    context.logs.setBuffering(
      keepsUp && isCovered && failure == nil && !isStopping && context.logs.spooledBytes < Self.maxBufferedBytes)
  }

  /// Whether a backup still needs writes that this leaving node has not shipped.
  func holdsUpLeaving() -> Bool {
    let now = context.tables.nowSeconds
    let epoch = context.snapshot.topology.transition?.since
    if leaving.epoch != epoch { leaving = (epoch, now) }
    return isReady && !histories.isCopy && shippedSeconds <= leaving.seconds + LogCoverage.overlapSeconds
      && now < leaving.seconds + Self.maxLeavingSeconds
  }

  func stop() {
    isStopping = true
    chooseBuffering()
  }

  /// Mostly lists only what is new. Now and then it lists all, since an object may have come late or have been lost.
  func refresh(ifOlderThan age: Duration) async throws {
    let now = context.world.clock.now
    guard isReady, refreshedAt.map({ now - $0 >= age }) ?? true else { return }
    let target = try await open()
    let seconds = context.tables.nowSeconds
    let newest = try await target.bases().last { $0.history == histories.history }
    let isAfresh = newest != listed?.base || now >= nextRelist
    let since = isAfresh ? newest?.firstLogSeconds : listedSeconds - Self.listingSlackSeconds
    var extended = isAfresh ? LogCoverage() : coverage
    if let newest, let since { extended = try await target.extend(extended, of: newest, since: since) }
    // Another refresh has overtaken this one.
    if let refreshedAt, refreshedAt > now { return }
    if isAfresh { nextRelist = now + Self.relistInterval }
    coverage = extended
    listedSeconds = seconds
    refreshedAt = now
    listed = newest.map { ($0, extended.reach(from: $0.seconds)) }
  }

  /// Has the next refresh list the whole log.
  func relist() { nextRelist = context.world.clock.now }

  /// - Returns: whether that second can be restored before the patience ends.
  func waitUntilRestorable(_ seconds: Int64, patience: Duration, _ progress: BackupProgress) async throws -> Bool {
    progress.begin("Waiting for the newest writes to be shipped")
    let deadline = context.world.clock.now + patience
    while true {
      try await refresh(ifOlderThan: .seconds(1))
      if restorableSeconds ?? 0 >= seconds { return true }
      if context.world.clock.now >= deadline { return false }
      try await context.world.spawner.sleep(.seconds(1))
    }
  }

  private var isBehind: Bool { (restorableSeconds ?? .max) < listedSeconds - Self.maxLagSeconds }

  /// Whether the log goes on after a gap, which only a new base backup can bridge.
  var hasGap: Bool { isBehind && (coverage.spans.last?.upperBound ?? 0) > listedSeconds - Self.maxLagSeconds / 2 }

  var problems: [String] {
    var problems: [String] = []
    if let failure { problems.append("this node cannot ship its writes: \(failure)") }
    if context.logs.hasOverflowed {
      problems.append("more than backup.spool_mib of writes wait, and some are left out")
    }
    if hasGap {
      problems.append("the write log has a gap, so a new base backup is due")
    } else if isBehind, failure == nil {
      let nodes = context.snapshot.members.count
      let hint = coverage.hostCount < nodes ? " Only \(coverage.hostCount) of \(nodes) nodes have written there." : ""
      problems.append("it is behind: every node must be up and reach the same target.\(hint)")
    }
    return problems
  }
}
