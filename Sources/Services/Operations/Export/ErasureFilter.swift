// Keeps erased accounts and deleted profiles out of an export. A restore erases them again through the services. An
// export cannot, so it drops every row that has one of their IDs in a UUID column.

import Archive
import Base
import Crypto
import Data
import Ring

struct ErasureFilter {
  private let table: Table
  private let ids: Set<UUID>
  /// Indexes into `Table.columns`.
  private let uuidSlots: [Int]

  init(_ erasures: [Erasure], table: Table) {
    self.table = table
    uuidSlots = table.columns.enumerated().filter { $0.element.type == .uuid }.map(\.offset)
    ids = uuidSlots.isEmpty ? [] : Set(erasures.map(\.id))
  }

  func excludes(_ key: PartitionKey) -> Bool { key.hasAny(of: ids, in: table) }

  func excludes(_ row: RowMerger.RowValues) -> Bool {
    !ids.isEmpty && uuidSlots.contains { row[$0].flatMap(UUID.init(bytes:)).map(ids.contains) == true }
  }

  /// Changes when an erasure arrives that may concern these tokens. It does not reveal the IDs.
  func digest(for tokens: TokenRange) -> String {
    let isKeyedByID = uuidSlots == [0] && table.partitionKey.count == 1
    let relevant = ids.filter { !isKeyedByID || tokens.contains(Murmur3.token(of: $0.bytes)) }
    return Hex.encode(SHA256.digest(relevant.sorted().flatMap(\.bytes)).prefix(8))
  }
}
