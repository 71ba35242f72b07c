// The newest writes to each row, in bounded memory. When it is full, it gives up its upper tokens for another pass.

import Base
import Data

/// A row's newest cells, and its newest deletion. The deletion has not been applied to the cells.
public struct NewestRow {
  public private(set) var row = Row()
  public private(set) var deletion: Deletion?

  fileprivate var cost: Int { 256 + 96 * row.spans.count + row.bytes.count }

  fileprivate mutating func add(_ other: Row) {
    var other = other
    if let next = other.deletion.take() { deletion = deletion?.merged(with: next) ?? next }
    row = row.merged(with: other)
  }
}

public struct RowKey: Hashable {
  public let partition: PartitionKey
  /// Nil for the static row.
  public let clustering: [UInt8]?

  init(_ entry: Entry, of partition: PartitionKey) {
    self.partition = partition
    clustering = entry.kind == .staticRow ? nil : entry.clustering
  }

  fileprivate static func precedes(_ a: RowKey, _ b: RowKey) -> Bool {
    guard a.partition == b.partition else { return PartitionKey.precedes(a.partition, b.partition) }
    return (a.clustering ?? []).lexicographicallyPrecedes(b.clustering ?? [])
  }
}

struct NewestRows {
  private(set) var tokens: ClosedRange<Token>
  private let maxBytes: Int
  private var rows: [RowKey: NewestRow] = [:]
  private var bytes = 0

  init(from first: Token, maxBytes: Int) {
    tokens = first...Token.max
    self.maxBytes = maxBytes
  }

  /// In the table's order.
  var all: [(key: RowKey, value: NewestRow)] { rows.sorted { RowKey.precedes($0.key, $1.key) } }

  mutating func add(_ row: Row, at key: RowKey) {
    guard tokens.contains(key.partition.token), !row.isEmpty else { return }
    bytes -= rows[key]?.cost ?? 0
    rows[key, default: NewestRow()].add(row)
    bytes += rows[key]?.cost ?? 0
    if bytes > maxBytes { narrow() }
  }

  private mutating func narrow() {
    let held = rows.keys.map(\.partition.token).sorted()
    let last = held[(held.count - 1) * 3 / 4]
    tokens = tokens.lowerBound...last
    rows = rows.filter { $0.key.partition.token <= last }
    bytes = rows.values.reduce(0) { $0 + $1.cost }
  }
}
