// A running restore of one table: it merges the nodes' snapshots page by page, and writes the rows to a table.
//
// The rows keep their write times, so writing them again does no harm. An interrupted restore is simply run again.

import Base
import Data
import Metadata
import Peers
import Restoring
import Ring
import Sessions
import Web
import World

/// Loop-bound.
final class SnapshotRestore {
  private typealias Source = SnapshotRestorePlan.Source

  /// How long a node may be busy.
  private static let patience = Duration.seconds(120)
  private static let retryPause = Duration.milliseconds(250)

  private(set) var progress: SnapshotRestoreProgress
  private let plan: SnapshotRestorePlan
  private let calls: SnapshotCalls
  private let stored: StoredTables
  private let world: World
  private let erased: ErasedRows?
  /// Those that have not failed.
  private var sources: [Source]
  private var missing: [TokenRange] = []

  init(
    id: UUID, _ plan: SnapshotRestorePlan, erased: ErasedRows?, calls: SnapshotCalls, stored: StoredTables,
    world: World
  ) {
    self.plan = plan
    self.calls = calls
    self.stored = stored
    self.world = world
    self.erased = erased
    sources = plan.sources
    progress = SnapshotRestoreProgress(id: "\(id)", table: "\(plan.keyspace).\(plan.table)", warnings: plan.warnings)
  }

  func run(with restorer: TableRestorer) async {
    await reporting { try await restorer.run(plan.source, fill: fill) }
  }

  func run(_ merge: SnapshotRestorePlan.Merge) async {
    await reporting {
      _ = try await fill(merge.copy)
      return merge.notes
    }
  }

  /// - Returns: whether no range was missing.
  private func fill(_ copy: TableCopy) async throws -> Bool {
    for segment in TokenSet.segments(of: sources.map(\.tokens)) { try await restore(segment, copy) }
    return missing.isEmpty
  }

  /// - Parameter work: returns notes.
  private func reporting(_ work: () async throws -> [String]) async {
    do {
      let notes = try await work()
      progress.notes = notes
    } catch {
      progress.failure = (error as? QueryFailure)?.message ?? "\(error)"
    }
    progress.isDone = true
  }

  private func restore(_ segment: TokenRange, _ copy: TableCopy) async throws {
    var cursor: ReadCursor?
    repeat {
      guard let page = try await read(segment, after: cursor) else {
        missing.append(TokenRange(first: cursor?.key.token ?? segment.first, last: segment.last))
        progress.missingPercent = TokenSet(missing).percent
        if plan.request.allowsPartial { return }
        let lost = TokenSet.all.subtracting(TokenSet(sources.flatMap(\.tokens.ranges)))
        throw QueryFailure.invalid(SnapshotRestorePlan.text(of: lost, progress.warnings))
      }
      let rows = try await erased?.removed(from: page.partitions) ?? page.partitions
      let partitions = try rows.compactMap { try copy.translate($0) }
      try await stored.write(partitions, to: copy.destination)
      for partition in partitions { progress.rows += partition.entries.count { $0.kind == .row } }
      cursor = page.hasMore ? page.end(isReversed: false) : nil
      progress.donePercent = TokenSet([TokenRange(first: .min, last: cursor?.key.token ?? segment.last)]).percent
    } while cursor != nil
  }

  /// - Returns: nil if no source is left for the segment.
  private func read(_ segment: TokenRange, after cursor: ReadCursor?) async throws -> ReadResponse? {
    let reads = sources.filter { $0.tokens.contains(segment.first) }.map { source -> () async -> ReadResponse? in
      { await self.read(segment, after: cursor, from: source) }
    }
    let pages = await world.spawner.concurrently(reads).compactMap { $0 }
    return pages.isEmpty ? nil : try ReadResponse.merged(pages, isReversed: false)
  }

  /// A source that fails is not asked again.
  private func read(_ segment: TokenRange, after cursor: ReadCursor?, from source: Source) async -> ReadResponse? {
    let read = SnapshotRead(
      name: source.name, incarnation: source.part.table.incarnation, range: segment, cursor: cursor)
    let deadline = world.clock.now + Self.patience
    while true {
      switch await calls.read(read, at: source.member) {
      case .success(let page): return page
      case .failure(let failure):
        let isBusy =
          failure == .overloaded || (failure == .unreachable && stored.metadata.isAlive(source.member.hostID))
        if isBusy, world.clock.now < deadline, (try? await world.spawner.sleep(Self.retryPause)) != nil { continue }
        sources.removeAll { $0.member.hostID == source.member.hostID }
        progress.warnings.append("\(source.member.address): \(failure.snapshotText)")
        return nil
      }
    }
  }
}
