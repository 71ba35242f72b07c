// The common rows of each class of viewers that has asked: a plan, country and maturity level, or for the storefront
// one country's three plans. Whatever may take a pass over the catalogue runs on a worker thread.

import Base
import Synchronization
import Titles
import World

/// Loop-bound.
final class ViewerClasses {
  private final class SharedRanker: Sendable {
    let updater = Mutex(RankingUpdater())
  }

  private struct Update: Sendable {
    var rankings: Rankings
    var rankedTitles: Int
    /// Those that have changed.
    var shortlists: [[Viewer]: Shortlist] = [:]
  }

  /// A class takes 50 to 150 KiB.
  private static let maxBytes: Int64 = 64 << 20

  private(set) var rankings = Rankings()
  /// Whether the rankings are of a shelf that had finished loading.
  private(set) var isWhole = false
  /// Grows with each update of the rankings.
  private(set) var version = 0
  private(set) var counts = (rankedTitles: 0, rows: 0)
  /// Both have the same keys.
  private var shortlists: [[Viewer]: Shortlist] = [:]
  private var entries = S3FIFO<[Viewer], CommonRows?>()
  private let shared = SharedRanker()
  /// One worker at a time has the updater, so that each shortlist is of the rankings that the next update starts from.
  private let turns = Turns<Bool>()
  private let shelf: Shelf
  private let collections: Collections
  private let world: World

  init(shelf: Shelf, collections: Collections, world: World) {
    self.shelf = shelf
    self.collections = collections
    self.world = world
  }

  /// Pages wait for these workers, so a job's long work must not hold them up.
  private var workers: any Workers { world.workers.at(.browsing) }

  /// Brings the shelf's changes into the rankings and into every class's shortlist.
  func update() async throws {
    guard
      rankings.epoch != shelf.epoch || isWhole != shelf.isWhole || rankings.expiresAt <= world.clock.wallMilliseconds
    else { return }
    await turns.wait(for: true)
    defer { turns.end(true) }
    let wasWhole = shelf.isWhole
    let changed = shelf.changes(since: rankings.epoch)
    let update = try await shelf.read(on: workers) { [shared, shortlists] slots in
      shared.updater.withLock { updater in
        let moves = updater.update(changed, in: slots)
        var update = Update(rankings: updater.rankings, rankedTitles: moves.titleCount)
        for (viewers, old) in shortlists {
          update.shortlists[viewers] = ShortlistMaker(for: viewers, updater, slots).updated(old, by: moves)
        }
        return update
      }
    }
    for (viewers, shortlist) in update.shortlists where shortlists[viewers] != nil { shortlists[viewers] = shortlist }
    rankings = update.rankings
    isWhole = wasWhole
    version += 1
    counts.rankedTitles += update.rankedTitles
  }

  /// Only a class's first requests wait for a worker.
  /// - Parameter viewers: the rows have the titles that any of them is shown.
  func rows(for viewers: [Viewer]) async throws -> CommonRows {
    if let rows = currentRows(for: viewers) { return rows }
    let known = shortlists[viewers]
    let shortlist = if let known { known } else { try await makeShortlist(for: viewers) }
    return await world.inShortTurn {
      self.currentRows(for: viewers) ?? self.makeRows(for: viewers, self.shortlists[viewers] ?? shortlist)
    }
  }

  private func currentRows(for viewers: [Viewer]) -> CommonRows? {
    guard case let rows?? = entries.get(viewers), rows.shortlist === shortlists[viewers],
      rows.featured.isCurrent(with: collections)
    else { return nil }
    return rows
  }

  private func makeShortlist(for viewers: [Viewer]) async throws -> Shortlist {
    await turns.wait(for: true)
    defer { turns.end(true) }
    // The requests that have waited here go on in separate turns of the loop.
    try await world.spawner.sleep(.zero)
    if let known = shortlists[viewers] { return known }
    let made = try await shelf.read(on: workers) { [shared] slots in
      shared.updater.withLock { ShortlistMaker(for: viewers, $0, slots).make() }
    }
    shortlists[viewers] = made
    keep(nil, for: viewers, bytes: made.byteCount)
    return made
  }

  private func makeRows(for viewers: [Viewer], _ shortlist: Shortlist) -> CommonRows {
    let known = entries.peek(viewers)??.featured
    let featured =
      known.flatMap { $0.isCurrent(with: collections) ? $0 : nil } ?? FeaturedTitles(for: viewers, collections, shelf)
    let rows = CommonRows(shortlist, featured, version: counts.rows) { [weak self] in
      self?.rankings ?? Rankings()
    }
    counts.rows += 1
    // A class that was evicted meanwhile may have missed an update.
    if shortlists[viewers] != nil { keep(rows, for: viewers, bytes: rows.byteCount) }
    return rows
  }

  private func keep(_ rows: CommonRows?, for viewers: [Viewer], bytes: Int) {
    entries.set(viewers, rows, bytes: Int64(bytes))
    for evicted in entries.evict(downTo: Self.maxBytes) { shortlists[evicted] = nil }
  }
}

extension World {
  /// Runs `work` at once, unless this turn of the loop is already long. It then queues with the waiting pages.
  func inShortTurn<Value>(_ work: @escaping () -> Value) async -> Value {
    guard clock.exactNow - clock.now > .milliseconds(5) else { return work() }
    return await suspend { resume in scheduler.enqueue(Workload(.browsing, .request)) { resume(work()) } }
  }
}
