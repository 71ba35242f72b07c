// Whether a mutation that another node sent is one of its table's, and can be read back. What cannot would fail every
// scan of the table, on each replica that it gets to.

import Base
import Ring

extension Mutation {
  /// Reads over all of it, and keeps nothing.
  /// - Throws: what no node writes.
  public func check(_ table: Table) throws(DecodeError) {
    try partition.key.check(table)
    for entry in partition.entries { try entry.check(table) }
  }
}

extension Partition {
  /// Without what no node writes; nil where nothing is left.
  public func undamaged(_ table: Table) -> Partition? {
    guard (try? key.check(table)) != nil else { return nil }
    let entries = entries.filter { (try? $0.check(table)) != nil }
    return entries.isEmpty ? nil : Partition(key: key, entries: entries)
  }
}

extension PartitionKey {
  /// Under another token nobody would find it who asks for its key.
  fileprivate func check(_ table: Table) throws(DecodeError) {
    try PartitionKeyCodec.locateValues(in: bytes, columns: table.partitionKey.count) {
      (position, value) throws(DecodeError) in try table.partitionKey[position].type.check(bytes[value])
    }
    guard Murmur3.token(of: bytes) == token else { throw .badValue("token") }
  }
}

extension Entry {
  /// - Throws: what no node writes.
  public func check(_ table: Table) throws(DecodeError) {
    if kind == .row {
      try ClusteringCodec.check(clustering, table.clustering)
    } else if kind != .rangeDeletion, !clustering.isEmpty {
      throw .badLength(clustering.count)
    }
    switch kind {
    case .row, .staticRow: try EntryCodec.checkRow(value, table)
    case .partitionDeletion: _ = try deletion()
    case .rangeDeletion: _ = try rangeDeletion()
    }
  }
}

extension CQLType {
  /// The type of what a column's cells hold: of a collection that is not frozen, an element or a map's value.
  var ofCells: CQLType? {
    switch self {
    case .set, .user: nil
    case .list(let element): element
    case .map(_, let value): value
    default: self
    }
  }

  /// As `validate`, but a stored value of any type may be empty.
  func check(_ value: ArraySlice<UInt8>) throws(DecodeError) {
    guard value.isEmpty || (try? validate(value)) != nil else { throw .badValue("value of a column") }
  }
}
