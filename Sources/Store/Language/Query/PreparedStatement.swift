// A statement that was parsed and bound once. Immutable: any connection of the node may run it.

import Access
import Base
import CQL
import Coordinator
import Crypto
import Data
import Sessions

public final class PreparedStatement: Sendable {
  /// 16 bytes out of keyspace and text: the same on every node, so that a driver may prepare on one and run on another.
  public let id: UUID
  public let text: String
  /// What unqualified names were looked up in when it was prepared.
  public let keyspace: String?
  /// The epoch of the schema it was bound to.
  public let epoch: UInt32
  private let statement: BoundStatement
  /// What its requests are counted by.
  let subject: RequestSubject
  private let permissions: [Permission]
  /// Bind markers in order.
  public let variables: ResultColumns
  /// For each partition key column, the marker with its value; empty unless all are so given.
  public let partitionKeyIndexes: [UInt16]
  /// A SELECT's columns; nil for others.
  public let resultColumns: ResultColumns?
  let layout: RowLayout?
  /// A SELECT on a table that this node computes.
  let readsSystemTable: Bool
  /// A SELECT on what only its askers may read.
  let readsTraces: Bool
  /// A SELECT on a view, or on a table with indexes or masks.
  let hasAttachments: Bool
  private let writesTraces: Bool
  /// Why a modification cannot run, whatever its values.
  let refusal: QueryFailure?
  let audited: AuditedStatement?

  /// - Parameter previous: its columns as they were under an older schema.
  init(
    id: UUID, text: String, keyspace: String?, epoch: UInt32, schema: Schema, statement: BoundStatement,
    subject: RequestSubject, auditedTables: Set<String>, previous: ResultColumns? = nil
  ) {
    self.id = id
    self.text = text
    self.keyspace = keyspace
    self.epoch = epoch
    self.statement = statement
    self.subject = subject
    variables = ResultColumns(
      statement.variables.map {
        ResultColumn(keyspace: $0.keyspace, table: $0.table, name: $0.name, type: $0.type)
      })
    partitionKeyIndexes = statement.partitionKeyIndexes
    permissions = Permission.needed(by: statement.body, schema)
    audited = AuditedStatement.of(statement.body, text: text, permissions: permissions, readTables: auditedTables)
    refusal = Self.refusal(of: statement.body)
    writesTraces = Self.modifications(of: statement.body).contains { $0.table.keyspace == Schema.traces.name }
    guard case .select(let select) = statement.body else {
      resultColumns = nil
      layout = nil
      readsSystemTable = false
      readsTraces = false
      hasAttachments = false
      return
    }
    layout = RowLayout(table: select.table, fetched: select.fetched, needsTimes: select.needsCellTimes)
    readsSystemTable = SystemSchema.names.contains(select.table.keyspace)
    readsTraces = select.table.keyspace == Schema.traces.name
    let table = select.table
    hasAttachments = !table.attachments.isEmpty || table.viewSource != nil
    func column(_ name: String, _ type: CQLType) -> ResultColumn {
      ResultColumn(keyspace: table.keyspace, table: table.name, name: name, type: type)
    }
    let columns = select.isJSON ? [column("[json]", .text)] : select.columns.map { column($0.name, $0.type) }
    if let previous, previous.columns == columns {
      resultColumns = previous
    } else {
      resultColumns = ResultColumns(
        columns, isPrepared: id != Self.unkept, changedStatement: previous == nil ? nil : id.bytes)
    }
  }

  /// What runs. There is no other way to it, so that nothing runs for somebody who may not.
  @inline(__always)
  func body(for principal: Principal, _ authorizer: Authorizer) throws(QueryFailure) -> BoundStatement.Body {
    do throws(AccessDenied) { try authorizer.authorize(principal, permissions) } catch {
      throw .unauthorized(error.message)
    }
    // What stands there belongs to those who have asked for it.
    if writesTraces, !authorizer.isSuperuser(principal) { throw .unauthorized("Only superusers can modify traces") }
    return statement.body
  }

  /// Whether it writes where something holds.
  public var isConditional: Bool {
    !Self.modifications(of: statement.body).allSatisfy(\.condition.isNone)
  }

  var writes: [BoundModification] { Self.modifications(of: statement.body) }

  var isUse: Bool {
    if case .use = statement.body { true } else { false }
  }

  /// The values in the order of the markers.
  func positional(_ values: QueryOptions.Values) throws(QueryFailure) -> [BoundValue] {
    do throws(CQLFailure) {
      switch values {
      case .positional(let values):
        try statement.check(valueCount: values.count)
        return values
      case .named(let values): return try statement.positional(named: values)
      }
    } catch { throw QueryFailure(error) }
  }

  /// Memory it holds, roughly: the text, the bound terms (which grow with the text) and the columns.
  var estimatedBytes: Int { 1024 + 4 * text.utf8.count + 128 * (variables.count + (resultColumns?.count ?? 0)) }

  private static func refusal(of body: BoundStatement.Body) -> QueryFailure? {
    modifications(of: body).lazy.compactMap(refusal).first
  }

  static func modifications(of body: BoundStatement.Body) -> [BoundModification] {
    switch body {
    case .modification(let modification): [modification]
    case .batch(let batch): batch.members
    default: []
    }
  }

  private static func refusal(of modification: BoundModification) -> QueryFailure? {
    guard SystemSchema.names.contains(modification.table.keyspace) else { return nil }
    return .unauthorized("\(modification.table.keyspace) keyspace is not user-modifiable.")
  }

  /// The same for a text that is run and one that is prepared.
  var pagingID: UUID { id == Self.unkept ? Self.id(text: text, keyspace: keyspace) : id }

  /// The id of a statement that is run once.
  static let unkept = UUID(high: 0, low: 0)

  static func id(text: String, keyspace: String?) -> UUID {
    let digest = SHA256.digest(Array((keyspace ?? "").utf8) + [0] + Array(text.utf8))
    guard let id = UUID(bytes: Array(digest[..<16])) else { preconditionFailure("a digest of \(digest.count) bytes") }
    return id
  }
}
