// Parses and binds statements, and caches the prepared ones by id.

import Base
import CQL
import Data
import Metadata
import Sessions

struct StatementCache {
  private let metadata: Metadata
  private let meter: RequestMeter
  private let maxBytes: Int
  private let auditedTables: Set<String>
  private var prepared: BoundedCache<UUID, PreparedStatement>
  private var preparedBytes = 0
  private var schema: Schema { metadata.snapshot.schema }
  private var epoch: UInt32 { metadata.snapshot.epoch }

  init(metadata: Metadata, meter: RequestMeter, maxCount: Int, maxBytes: Int, auditedTables: Set<String>) {
    self.metadata = metadata
    self.meter = meter
    self.maxBytes = maxBytes
    self.auditedTables = auditedTables
    prepared = BoundedCache(capacity: maxCount)
  }

  var count: Int { prepared.count }

  mutating func prepare(_ text: String, keyspace: String?) throws(QueryFailure) -> PreparedStatement {
    let id = PreparedStatement.id(text: text, keyspace: keyspace)
    let known = prepared.get(id)
    if let known, known.text == text, known.epoch == epoch { return known }
    let statement = try bound(text, keyspace: keyspace, id: id, previous: known?.resultColumns)
    if statement.isUse { return statement }
    keep(statement)
    return statement
  }

  mutating func known(_ id: UUID) throws(QueryFailure) -> PreparedStatement? {
    guard let known = prepared.get(id) else { return nil }
    return try current(known)
  }

  /// The statement itself, or the same bound anew where the schema has changed since.
  mutating func current(_ statement: PreparedStatement) throws(QueryFailure) -> PreparedStatement {
    if statement.epoch == epoch { return statement }
    let renewed = try bound(
      statement.text, keyspace: statement.keyspace, id: statement.id, previous: statement.resultColumns)
    keep(renewed)
    return renewed
  }

  /// Puts a statement in, and the least recently used ones out until all fit.
  private mutating func keep(_ statement: PreparedStatement) {
    if let old = prepared.remove(statement.id) { preparedBytes -= old.estimatedBytes }
    while preparedBytes + statement.estimatedBytes > maxBytes, let (_, evicted) = prepared.removeOldest() {
      preparedBytes -= evicted.estimatedBytes
    }
    preparedBytes += statement.estimatedBytes
    if let (_, evicted) = prepared.set(statement.id, statement) { preparedBytes -= evicted.estimatedBytes }
  }

  /// Bound for one execution.
  func unkept(_ text: String, keyspace: String?) throws(QueryFailure) -> PreparedStatement {
    try bound(text, keyspace: keyspace, id: PreparedStatement.unkept)
  }

  private func bound(
    _ text: String, keyspace: String?, id: UUID, previous: ResultColumns? = nil
  ) throws(QueryFailure) -> PreparedStatement {
    do throws(CQLFailure) {
      let parsed = try CQLParser.parse(text)
      let statement = try Binder.bind(parsed, source: AllKeyspaces(schema: schema), keyspace: keyspace)
      return PreparedStatement(
        id: id, text: text, keyspace: keyspace, epoch: epoch, schema: schema, statement: statement,
        subject: meter.subject(of: statement.body, text: text), auditedTables: auditedTables, previous: previous)
    } catch { throw QueryFailure(error) }
  }
}
