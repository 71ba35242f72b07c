// Keeps erased accounts and deleted profiles out of a table that is restored from a snapshot.

import Base
import Data
import Metadata
import Restoring
import Sessions
import Web

/// Loop-bound.
struct ErasedRows {
  /// An erasure's tombstone is dated ahead (`Person.endMicroseconds`), which tells it from a `DELETE` by mistake.
  private static let minLeadSeconds: Int64 = 300

  private let source: Table
  private let columns: PersonColumns
  /// The table of which the source is the original or a copy, if it is marked as personal.
  private let personal: ServiceTable?
  private let services: [any Service]
  private let stored: StoredTables

  /// Nil for a table without rows of accounts or profiles.
  init?(of source: Table, personal: PersonalTables, services: [any Service], stored: StoredTables) {
    guard let columns = PersonColumns(of: source) else { return nil }
    self.source = source
    self.columns = columns
    self.personal = personal.original(of: source)
    self.services = services
    self.stored = stored
  }

  /// - Parameter partitions: a page, in token order.
  func removed(from partitions: [Partition]) async throws -> [Partition] {
    try await columns.removingErased(from: withLiveTombstones(partitions), services: services)
  }

  /// Applies the live table's erasures. The services have no list of the profiles that an earlier release deleted.
  private func withLiveTombstones(_ partitions: [Partition]) async throws -> [Partition] {
    guard let first = partitions.first, let last = partitions.last else { return partitions }
    var tombstones: [PartitionKey: Partition] = [:]
    if let live = stored.metadata.snapshot.schema.table(source.keyspace, personal?.name ?? source.name) {
      let range = TokenRange(first: first.key.token, last: last.key.token)
      for tombstone in try await PersonalTables.erasures(in: range, of: live, from: stored) {
        let deletion = try tombstone.entries[0].deletion()
        let leadSeconds = deletion.timestampMicroseconds / 1_000_000 - deletion.localDeletionSeconds
        if personal != nil || leadSeconds >= Self.minLeadSeconds { tombstones[tombstone.key] = tombstone }
      }
    }
    return try partitions.compactMap { partition -> Partition? in
      let merged = try tombstones[partition.key].map { try Partition.merged([partition, $0]) } ?? partition
      return merged == merged.tombstone ? nil : merged
    }
  }
}
