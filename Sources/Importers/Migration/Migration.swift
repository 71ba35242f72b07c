// Copies keyspaces of a running Cassandra into this cluster, while both are in use.
//
// The first pass writes every row here with the times that it has there. What is written there meanwhile, and what is
// deleted, is carried by the next: it reads both sides beside one another, slice by slice of the ring, writes what
// differs, and compares again. Once nobody writes there any more, such a pass ends with both sides equal.
//
// Whatever ends it, even `kill -9`, the next run goes on: the slices that are done stand in the state, and doing one
// twice does no harm.

import Base
import Client
import Data
import Frames
import World

public struct MigrationOptions {
  public var source: Endpoint
  public var target: Endpoint
  /// None: all but the system's.
  public var keyspaces: [String] = []
  public var credentials: PlainCredentials?
  public var targetCredentials: PlainCredentials?
  /// Compares, and writes nothing.
  public var isOnlyCompared = false

  public init(source: Endpoint, target: Endpoint) {
    self.source = source
    self.target = target
  }
}

/// How far it is.
public struct MigrationProgress: Equatable {
  public var table = ""
  /// Rows of the source that this run has seen, over all tables.
  public var rows = 0
  public var doneSlices = 0
  public var allSlices = 0
}

/// What became of one table.
public struct TableResult: Equatable {
  public var name: String
  public var rows = 0
  public var changedRows = 0
  public var newerRows = 0
  public var isCopied = false
  /// Ranges of tokens in which the two sides differ still.
  public var differing: [String] = []
}

public struct MigrationResult: Equatable {
  public var pass = 1
  public var tables: [TableResult] = []
  /// What was not taken over, and why.
  public var notes: [String] = []

  public var isEqual: Bool { tables.allSatisfy { $0.differing.isEmpty } }
  /// Whether some table was only copied, not compared.
  public var isCopied: Bool { pass == 1 || tables.contains(where: \.isCopied) }
}

public final class Migration {
  /// Slices that are read and written beside one another.
  private static let lanes = 8
  private static let saveInterval = Duration.seconds(1)

  private let options: MigrationOptions
  private let world: World
  private let there: CQLSession
  private let here: CQLSession
  private var state: MigrationState
  private var lastSave: Instant
  private let save: (MigrationState) throws(MigrationFailure) -> Void
  private let tell: (MigrationProgress) -> Void
  private var progress = MigrationProgress()

  /// - Parameters:
  ///   - state: of the last run, or a new one.
  ///   - save: keeps a state for the next run.
  ///   - tell: is called often.
  public init(
    _ options: MigrationOptions, _ state: MigrationState, world: World,
    save: @escaping (MigrationState) throws(MigrationFailure) -> Void, tell: @escaping (MigrationProgress) -> Void
  ) {
    self.options = options
    self.state = state
    self.world = world
    self.save = save
    self.tell = tell
    lastSave = world.clock.now
    there = CQLSession(options.source, world: world, credentials: options.credentials)
    here = CQLSession(options.target, world: world, credentials: options.targetCredentials)
  }

  public func run() async throws(MigrationFailure) -> MigrationResult {
    defer {
      there.close()
      here.close()
    }
    var schema = SchemaMover(there: there, here: here, isOnlyCompared: options.isOnlyCompared)
    let tables = try await schema.move(options.keyspaces)
    guard !tables.isEmpty else {
      throw MigrationFailure((["there is no table to copy"] + schema.notes).joined(separator: "\n  "))
    }
    if let users = tables.first(where: StaleAccounts.holdsAccounts) { try await checkAccounts(users) }
    state.begin(nowMicroseconds: world.clock.wallMicroseconds)
    for table in tables where state.tables[table.fullName] == nil || options.isOnlyCompared {
      state.tables[table.fullName] = TableState(
        slices: SliceSet(count: try await sliceCount(table)), isNew: try await isEmptyHere(table))
    }
    // Before anything is written: the next run must know whose rows there are.
    try saveNow()
    progress.allSlices = tables.reduce(0) { $0 + (state.tables[$1.fullName]?.slices.count ?? 0) }
    progress.doneSlices = tables.reduce(0) { $0 + (state.tables[$1.fullName]?.slices.doneCount ?? 0) }
    var result = MigrationResult(pass: state.pass, notes: schema.notes)
    for table in tables { result.tables.append(try await move(table)) }
    state.isOver = true
    try saveNow()
    return result
  }

  private func checkAccounts(_ table: MovedTable) async throws(MigrationFailure) {
    let known = state.tables[table.fullName]
    // A pass that is resumed has been checked.
    let isDue = if let known { state.isOver && known.slices.missing.isEmpty } else { try await !isEmptyHere(table) }
    guard isDue, !options.isOnlyCompared else { return }
    let accounts: StaleAccounts
    do throws(SessionFailure) {
      accounts = StaleAccounts(
        source: try await TableReader(table, there), target: try await TableReader(table, here), world: world)
    } catch { throw MigrationFailure(error) }
    try await accounts.check(copiedMicroseconds: known == nil ? nil : state.beganMicroseconds)
  }

  private func isEmptyHere(_ table: MovedTable) async throws(MigrationFailure) -> Bool {
    do throws(SessionFailure) {
      return try await here.rows(
        "SELECT * FROM \(table.quotedName) LIMIT 1", QueryParameters(consistency: TableReader.level, pageSize: 1)
      ).isEmpty
    } catch { throw MigrationFailure(error) }
  }

  /// By what the source estimates of itself: small for a new table, of which it knows nothing yet.
  private func sliceCount(_ table: MovedTable) async throws(MigrationFailure) -> Int {
    let text =
      "SELECT mean_partition_size, partitions_count FROM system.size_estimates WHERE keyspace_name = "
      + "\(CQLName.literal(table.keyspace)) AND table_name = \(CQLName.literal(table.name))"
    do throws(SessionFailure) {
      let rows = try await there.rows(text, QueryParameters(consistency: TableReader.level))
      let bytes = rows.reduce(0.0) { sum, row in
        let numbers = row.map { Double($0.flatMap(Values.bigint) ?? 0) }
        return sum + (numbers.count == 2 ? numbers[0] * numbers[1] : 0)
      }
      return TokenSlice.count(tableBytes: Int64(min(bytes, 1e18)))
    } catch { throw MigrationFailure(error) }
  }

  // MARK: - One table

  private func move(_ table: MovedTable) async throws(MigrationFailure) -> TableResult {
    progress.table = table.fullName
    let mover: TableMover
    do throws(SessionFailure) {
      mover = TableMover(
        there: try await TableReader(table, there), here: try await TableReader(table, here),
        writer: TableWriter(table, here, markerMicroseconds: state.beganMicroseconds, world: world),
        limitMicroseconds: state.tables[table.fullName]?.limitMicroseconds, world: world)
    } catch { throw MigrationFailure(error) }
    let work = TableWork(table.fullName, state.tables[table.fullName]?.slices.missing ?? [])
    work.result.isCopied = state.tables[table.fullName]?.isNew ?? false
    var lanes: [() async -> Void] = []
    for _ in 0..<Self.lanes { lanes.append { await self.work(through: work, mover) } }
    _ = await world.spawner.concurrently(lanes)
    if let failure = work.failure {
      try? saveNow()
      throw failure
    }
    if work.isBegun { state.tables[table.fullName]?.end(nowMicroseconds: world.clock.wallMicroseconds) }
    return work.result
  }

  /// One lane: takes the next slice until there is none, or another lane has failed.
  private func work(through work: TableWork, _ mover: TableMover) async {
    while work.failure == nil, let index = work.next() {
      do throws(MigrationFailure) {
        let slice = TokenSlice(index, of: state.tables[work.result.name]?.slices.count ?? 1)
        let outcome = try await move(slice, mover, isNew: state.tables[work.result.name]?.isNew ?? false)
        work.add(outcome, slice)
        progress.doneSlices += 1
        tell(progress)
        if outcome.newerRows > 0 { state.tables[work.result.name]?.hasNewer = true }
        // What differs still is looked at again by a run that goes on with this pass.
        if outcome.isEqual { state.tables[work.result.name]?.slices.insert(index) }
        if world.clock.now >= lastSave + Self.saveInterval { try saveNow() }
      } catch {
        work.failure = work.failure ?? error
      }
    }
  }

  private func move(
    _ slice: TokenSlice, _ mover: TableMover, isNew: Bool
  ) async throws(MigrationFailure) -> TableMover.Outcome {
    let told = { (rows: Int) in
      self.progress.rows += rows
      self.tell(self.progress)
    }
    if options.isOnlyCompared { return try await mover.verify(slice, told: told) }
    return isNew ? try await mover.copy(slice, told: told) : try await mover.align(slice, told: told)
  }

  private func saveNow() throws(MigrationFailure) {
    lastSave = world.clock.now
    // Who only compares leaves no trace.
    if !options.isOnlyCompared { try save(state) }
  }
}

/// What the lanes of one table share.
private final class TableWork {
  private var missing: ArraySlice<Int>
  var result: TableResult
  var failure: MigrationFailure?
  /// Whether anything was left to do.
  let isBegun: Bool

  init(_ name: String, _ missing: [Int]) {
    isBegun = !missing.isEmpty
    self.missing = missing[...]
    result = TableResult(name: name)
  }

  func next() -> Int? { missing.popFirst() }

  func add(_ outcome: TableMover.Outcome, _ slice: TokenSlice) {
    result.rows += outcome.rows
    result.changedRows += outcome.changedRows
    result.newerRows += outcome.newerRows
    if !outcome.isEqual { result.differing.append("\(slice.after) to \(slice.through)") }
  }
}
