// The tables that erasures must reach: those that the services mark as personal, and the copies that were restored.
// A copy is in its original's keyspace, so it has the same replicas, and it is known by its name.

import Base
import Data
import Sessions
import Web

struct PersonalTables {
  private static let pageRows = 1_000

  private let originals: [ServiceTable]

  init(among tables: [ServiceTable]) { originals = tables.filter(\.isPersonal) }

  func isOriginal(_ table: Table) -> Bool {
    originals.contains { $0.name == table.name && $0.keyspace == table.keyspace }
  }

  /// The personal table that has this name, or whose copy may have it.
  func original(keyspace: String, name: String) -> ServiceTable? {
    originals.first { $0.isOrHasCopy(keyspace: keyspace, name: name) }
  }

  func original(of table: Table) -> ServiceTable? { original(keyspace: table.keyspace, name: table.name) }

  /// The erased partitions of a range of a live table, each with only its tombstone.
  static func erasures(
    in range: TokenRange, of table: Table, from stored: StoredTables
  ) async throws(QueryFailure) -> [Partition] {
    var found: [Partition] = []
    var cursor: ReadCursor?
    repeat {
      guard let page = try await stored.read(table, range, after: cursor, maxRows: pageRows) else {
        throw .invalid("Table \(table.qualifiedName) was dropped or truncated")
      }
      found += page.partitions.compactMap(\.tombstone)
      cursor = page.hasMore ? page.end(isReversed: false) : nil
    } while cursor != nil
    return found
  }
}

extension Partition {
  /// Its partition deletion alone.
  var tombstone: Partition? {
    entries.first.flatMap { $0.kind == .partitionDeletion ? Partition(key: key, entries: [$0]) : nil }
  }
}
