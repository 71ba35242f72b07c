// How a node gets what was written before into ranges that it gains: it reads them as a client would, page by page,
// from all their replicas, and keeps what it reads, deletions included. What is written meanwhile comes anyway, and
// merges. It waits for a replica that is away: what was written at ONE may stand there alone, and that node may be
// about to give the range up. A node that is killed halfway begins anew and loses only time.

import Base
import Coordinator
import Data
import Peers
import Ring
import World

/// Loop-bound.
public final class Filling {
  /// What is to be fetched of one table.
  public struct Share {
    public var keyspace: String
    public var table: UUID
    public var ranges: [TokenRange]
    /// This node has them, as others do: what it lacks, it gets by their being read from all.
    public var isHeld: Bool

    public init(keyspace: String, table: UUID, ranges: [TokenRange], isHeld: Bool = false) {
      self.keyspace = keyspace
      self.table = table
      self.ranges = ranges
      self.isHeld = isHeld
    }
  }

  private static let maxPageRows = 5_000
  /// About as much is read at once: while a replica does that, its clients wait.
  private static let pageBytes = 64 << 10
  private static let retryPause = Duration.seconds(1)

  private let coordinator: RequestCoordinator
  private let replica: LocalReplica
  private let clock: any Clock
  private let timers: any Timers
  private let table: (UUID) -> Table?
  private var run: Run?
  /// Fetched by the last run.
  public private(set) var partitions = 0
  /// A page could not be read, and is asked for again.
  public var onFailure: (Table, RequestFailure) -> Void = { _, _ in }

  private final class Run {
    let epoch: UInt32
    var shares: [Share]
    /// Where the page before ended, within the first range of the first share.
    var cursor: ReadCursor?
    /// By what the pages before weighed.
    var pageRows = 100
    /// When the last page was asked for.
    var pageBegan = Instant(nanoseconds: 0)
    let completion: () -> Void

    init(epoch: UInt32, shares: [Share], completion: @escaping () -> Void) {
      self.epoch = epoch
      self.shares = shares
      self.completion = completion
    }
  }

  /// - Parameter table: looks a table up in the current schema.
  public init(
    coordinator: RequestCoordinator, replica: LocalReplica, clock: any Clock, timers: any Timers,
    table: @escaping (UUID) -> Table?
  ) {
    self.coordinator = coordinator
    self.replica = replica
    self.clock = clock
    self.timers = timers
    self.table = table
  }

  /// Begins anew, unless it is at this already.
  /// - Parameters:
  ///   - epoch: with which the need for these shares began.
  ///   - completion: called once, when all is stored here; not if it is stopped before.
  public func start(epoch: UInt32, _ shares: @autoclosure () -> [Share], completion: @escaping () -> Void) {
    guard run?.epoch != epoch else { return }
    partitions = 0
    let run = Run(epoch: epoch, shares: shares(), completion: completion)
    self.run = run
    fetch(run)
  }

  public func stop() { run = nil }

  private func fetch(_ run: Run) {
    guard run === self.run else { return }
    while let share = run.shares.first, share.ranges.isEmpty || table(share.table) == nil {
      run.shares.removeFirst()
      run.cursor = nil
    }
    guard let share = run.shares.first, let table = table(share.table) else {
      self.run = nil
      return run.completion()
    }
    // At second 0 nothing has expired: what has, comes along as it is.
    let command = ReadCommand(
      table: table.id, incarnation: table.incarnation, scope: .range(share.ranges[0], after: run.cursor),
      rowLimit: run.pageRows, nowInSeconds: 0)
    run.pageBegan = clock.now
    let request = ReadRequest(keyspace: share.keyspace, command: command, consistency: .all, asksAll: true)
    coordinator.read(request) { [self] result in
      switch result {
      case .success(let page): store(page, of: table, run)
      case .failure(let failure):
        onFailure(table, failure)
        fetchLater(run)
      }
    }
  }

  private func fetchLater(_ run: Run) {
    _ = timers.schedule(after: Self.retryPause) { [weak self] in self?.fetch(run) }
  }

  private func store(_ page: ReadResponse, of table: Table, _ run: Run) {
    guard run === self.run else { return }
    // What is damaged where it comes from is left there.
    let partitions = run.shares.first?.isHeld == false ? page.partitions.compactMap { $0.undamaged(table) } : []
    var left = partitions.count
    var isStored = true
    guard left > 0 else { return goOn(behind: page, run) }
    for partition in partitions {
      let mutation = Mutation(table: table.id, incarnation: table.incarnation, partition: partition)
      let done = { [self] (outcome: Result<Acknowledgement, PeerFailure>) in
        if case .failure = outcome { isStored = false }
        left -= 1
        if left == 0 { isStored ? goOn(behind: page, run) : fetchLater(run) }
      }
      do throws(PeerFailure) { try replica.apply(mutation, isOwn: true, completion: done) } catch {
        done(.failure(error))
      }
    }
  }

  private func goOn(behind page: ReadResponse, _ run: Run) {
    partitions += page.partitions.count
    if page.hasMore {
      let bytes = page.partitions.reduce(0) { $0 + $1.entries.reduce(0) { $0 + $1.costBytes } }
      run.pageRows = min(max(run.pageRows * Self.pageBytes / max(bytes, 1), 1), run.pageRows * 2, Self.maxPageRows)
    }
    run.cursor = page.hasMore ? page.end(isReversed: false) : nil
    if run.cursor == nil { run.shares[0].ranges.removeFirst() }
    // Half of the time is the clients' alone; a node that was frozen meanwhile does not wait as long again.
    let pause = min(clock.now - run.pageBegan, Self.retryPause)
    _ = timers.schedule(after: pause) { [weak self] in self?.fetch(run) }
  }
}
