// Finds the rows of accounts and profiles in a table of the services, so that a restore can leave erased ones out.

import Base
import Data
import Web

public struct PersonColumns {
  private static let accountColumn = "user_id"
  private static let profileColumn = "profile_id"

  private let table: Table
  private let columns: [Column]

  /// Nil if the table has no such rows.
  public init?(of table: Table) {
    self.table = table
    columns = table.columns.filter { $0.type == .uuid && [Self.accountColumn, Self.profileColumn].contains($0.name) }
    guard ServiceTable.keyspaces.contains(table.keyspace), !columns.isEmpty else { return nil }
  }

  /// Without the rows of those that the running cluster's services know to be erased.
  /// - Parameter listed: further ones, which a backup target knows of.
  public func removingErased(from partitions: [Partition], services: [any Service], listed: Set<UUID> = [])
    async throws -> [Partition]
  {
    let rest = try partitions.compactMap { try removing(listed, from: $0) }
    let ids = try ids(in: rest)
    var erased: Set<UUID> = []
    for service in services { erased.formUnion(try await service.erased(among: ids)) }
    return try rest.compactMap { try removing(erased, from: $0) }
  }

  /// The accounts and profiles that these partitions name.
  func ids(in partitions: [Partition]) throws(DecodeError) -> PersonIDs {
    var ids = PersonIDs()
    for partition in partitions {
      var named = try names(in: partition.key)
      for entry in partition.entries { named += try names(in: entry) }
      for (column, id) in named {
        if column.name == Self.accountColumn { ids.accounts.insert(id) } else { ids.profiles.insert(id) }
      }
    }
    return ids
  }

  /// - Returns: nil if nothing is left of it.
  func removing(_ erased: Set<UUID>, from partition: Partition) throws(DecodeError) -> Partition? {
    guard !erased.isEmpty else { return partition }
    guard try !names(in: partition.key).contains(where: { erased.contains($0.id) }) else { return nil }
    var entries: [Entry] = []
    for entry in partition.entries where try !names(in: entry).contains(where: { erased.contains($0.id) }) {
      entries.append(entry)
    }
    return entries.isEmpty ? nil : Partition(key: partition.key, entries: entries)
  }

  private func names(in key: PartitionKey) throws(DecodeError) -> [(column: Column, id: UUID)] {
    names(among: table.partitionKey, try PartitionKeyCodec.decode(key.bytes, columns: table.partitionKey.count))
  }

  private func names(in entry: Entry) throws(DecodeError) -> [(column: Column, id: UUID)] {
    guard entry.kind == .row else { return [] }
    var found: [(column: Column, id: UUID)] = []
    if columns.contains(where: { $0.kind == .clustering }) {
      found = names(among: table.clustering, try ClusteringCodec.decode(entry.clustering, columns: table.clustering))
    }
    for column in columns where column.kind == .regular {
      let value = try entry.row().value(ofColumn: column.id)
      found += names(among: [column], [value ?? []])
    }
    return found
  }

  private func names(among candidates: [Column], _ values: [[UInt8]]) -> [(column: Column, id: UUID)] {
    zip(candidates, values).compactMap { column, value in
      guard columns.contains(column), let id = UUID(bytes: value) else { return nil }
      return (column, id)
    }
  }
}
