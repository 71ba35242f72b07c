// Writes changes to the cluster here: a few statements in one message, several messages at a time.

import Base
import Client
import Data
import Frames
import World

final class TableWriter {
  /// Small, so that nodes neither warn nor refuse (`batch_size_warn_threshold`); a longer row goes alone.
  private static let batchBytes = 4 << 10
  private static let batchStatements = 32

  private let table: MovedTable
  private let session: CQLSession
  private let world: World
  /// When rows without cells are said to have been written.
  private let markerMicroseconds: Int64
  private var prepared: [TableStatement: SessionStatement] = [:]

  init(_ table: MovedTable, _ session: CQLSession, markerMicroseconds: Int64, world: World) {
    self.table = table
    self.session = session
    self.markerMicroseconds = markerMicroseconds
    self.world = world
  }

  /// Returns when all of it is written.
  func write(_ changes: [RowChange]) async throws(MigrationFailure) {
    let nowSeconds = world.clock.wallSeconds
    try await write(
      changes.flatMap { $0.statements(table, nowSeconds: nowSeconds, markerMicroseconds: markerMicroseconds) },
      nowSeconds)
    try await write(changes.flatMap { $0.followUps(table, nowSeconds: nowSeconds) }, nowSeconds)
  }

  private func write(_ statements: [RowChange.Statement], _ nowSeconds: Int64) async throws(MigrationFailure) {
    var sending: [() async -> SessionFailure?] = []
    for batch in Self.batches(statements) { sending.append { await self.send(batch, nowSeconds) } }
    let outcomes = await world.spawner.concurrently(sending)
    if let failure = outcomes.lazy.compactMap(\.self).first { throw MigrationFailure(failure) }
  }

  private static func batches(_ statements: [RowChange.Statement]) -> [ArraySlice<RowChange.Statement>] {
    var batches: [ArraySlice<RowChange.Statement>] = []
    var (start, bytes) = (0, 0)
    for (index, statement) in statements.enumerated() {
      let size = statement.values.reduce(0) { $0 + $1.byteCount }
      if index > start, bytes + size > batchBytes || index - start == batchStatements {
        batches.append(statements[start..<index])
        (start, bytes) = (index, 0)
      }
      bytes += size
    }
    return start < statements.count ? batches + [statements[start...]] : batches
  }

  private func send(_ batch: ArraySlice<RowChange.Statement>, _ nowSeconds: Int64) async -> SessionFailure? {
    do throws(SessionFailure) {
      var statements: [SessionStatement] = []
      for statement in batch { statements.append(try await self.statement(statement.kind)) }
      _ = try await session.execute(batchOf: statements) {
        BatchRequest(
          kind: table.hasCounters ? .counter : .unlogged,
          statements: zip(statements, batch).map {
            BatchRequest.Statement(.prepared($0.prepared.id), values: $1.values)
          },
          consistency: TableReader.level, nowInSeconds: Int32(clamping: nowSeconds))
      }
      return nil
    } catch {
      return error
    }
  }

  private func statement(_ kind: TableStatement) async throws(SessionFailure) -> SessionStatement {
    if let known = prepared[kind] { return known }
    let statement = try await session.prepare(kind.text(table))
    prepared[kind] = statement
    return statement
  }
}

extension BoundValue {
  fileprivate var byteCount: Int { if case .bytes(let bytes) = self { 4 + bytes.count } else { 4 } }
}
