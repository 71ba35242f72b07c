// The newest cell of each row, in bounded memory. When it is full, it gives up its upper tokens for another pass.

import Base
import Data

struct NewestCells {
  private struct RowKey: Hashable {
    let partition: PartitionKey
    let clustering: [UInt8]
  }

  private static let overheadBytes = 256

  private(set) var tokens: ClosedRange<Token>
  private let maxBytes: Int
  private var cells: [RowKey: Cell] = [:]
  private var bytes = 0

  init(from first: Token, maxBytes: Int) {
    tokens = first...Token.max
    self.maxBytes = maxBytes
  }

  /// In the table's order, without tombstones.
  var values: [(partition: PartitionKey, value: [UInt8])] {
    let keys = cells.keys.sorted {
      if $0.partition == $1.partition { return $0.clustering.lexicographicallyPrecedes($1.clustering) }
      return PartitionKey.precedes($0.partition, $1.partition)
    }
    return keys.compactMap { key in cells[key]?.value.map { (key.partition, $0) } }
  }

  mutating func add(_ cell: Cell, of partition: PartitionKey, clustering: [UInt8]) {
    guard tokens.contains(partition.token) else { return }
    let key = RowKey(partition: partition, clustering: clustering)
    if let known = cells[key] {
      guard known.timestampMicroseconds < cell.timestampMicroseconds else { return }
      bytes -= Self.cost(of: known)
    }
    cells[key] = cell
    bytes += Self.cost(of: cell)
    if bytes > maxBytes { narrow() }
  }

  private mutating func narrow() {
    let held = cells.keys.map(\.partition.token).sorted()
    let last = held[(held.count - 1) * 3 / 4]
    tokens = tokens.lowerBound...last
    cells = cells.filter { $0.key.partition.token <= last }
    bytes = cells.values.reduce(0) { $0 + Self.cost(of: $1) }
  }

  private static func cost(of cell: Cell) -> Int { overheadBytes + (cell.value?.count ?? 0) }
}
