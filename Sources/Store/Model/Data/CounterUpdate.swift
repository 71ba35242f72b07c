// Increments and deletions in one partition of a counter table.
//
// A counter is stored as a plain bigint cell. An update reads it and writes the sum in one round of Paxos, so it
// applies at most once, and hints, repair and backups only ever carry sums.

import Base
import Ring

public struct CounterUpdate: Equatable, Sendable {
  /// Its cells hold increments, and it may have several entries for one row. Its timestamps mean nothing.
  public var mutation: Mutation
  public var consistency: Consistency

  public init(_ mutation: Mutation, consistency: Consistency) {
    self.mutation = mutation
    self.consistency = consistency
  }

  /// Reads the rows that it changes. Counters never expire, so the time is 0: equal commands are decided together.
  public var command: ReadCommand {
    var rows = mutation.partition.entries.compactMap { $0.kind == .row ? $0.clustering : nil }
    if rows.count > 1 { rows = Set(rows).sorted { $0.lexicographicallyPrecedes($1) } }
    return ReadCommand(
      table: mutation.table, incarnation: mutation.incarnation, scope: .partition(mutation.partition.key),
      ranges: rows.map(ClusteringRange.init(row:)), nowInSeconds: 0)
  }

  private struct Place: Hashable {
    var kind: EntryKind
    var clustering: [UInt8]
    var column: UInt16

    init(_ entry: Entry, _ cell: CellSpan) {
      kind = entry.kind
      clustering = entry.clustering
      column = cell.column
    }
  }

  /// What to write if `current` holds the rows of `command`. As in Cassandra, a sum wraps around, and a deletion wins
  /// over an increment of the same update.
  public func applied(to current: ReadResponse, timestampMicroseconds now: Int64) throws(DecodeError) -> Partition {
    var sums: [Place: Int64] = [:]
    for entry in current.partitions.flatMap(\.entries) + mutation.partition.entries where entry.isRow {
      let row = try entry.row()
      for cell in row.spans {
        sums[Place(entry, cell), default: 0] &+= cell.value.flatMap { Values.integer(row.bytes[$0]) } ?? 0
      }
    }
    var written = Partition(key: mutation.partition.key, entries: [])
    for entry in mutation.partition.entries {
      switch entry.kind {
      case .row, .staticRow:
        var row = try entry.row()
        row.deletion?.timestampMicroseconds = now
        for (index, cell) in row.spans.enumerated() {
          row.spans[index].timestampMicroseconds = now
          if !cell.isTombstone { row.spans[index].value = row.store(Values.bigint(sums[Place(entry, cell)] ?? 0)) }
        }
        written.entries.append(Entry(kind: entry.kind, clustering: entry.clustering, value: EntryCodec.encode(row)))
      case .partitionDeletion:
        var deletion = try entry.deletion()
        deletion.timestampMicroseconds = now
        written.entries.append(.partitionDeletion(deletion))
      case .rangeDeletion:
        var range = try entry.rangeDeletion()
        range.deletion.timestampMicroseconds = now
        written.entries.append(.rangeDeletion(range))
      }
    }
    return written.entries.count > 1 ? try Partition.merged([written]) : written
  }
}

extension CounterUpdate: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.uint16(consistency.rawValue)
    mutation.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    consistency = try reader.enumeration("consistency")
    mutation = try Mutation(from: &reader)
  }
}
