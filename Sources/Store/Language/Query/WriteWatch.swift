// Who keeps something of a table in memory is told which of its partitions others write through this node.

import Access
import Base
import Data
import Metadata

/// Loop-bound.
final class WriteWatch {
  private var tables: [UUID] = []
  private let owner: Principal
  private let tell: (_ key: [UInt8]) -> Void

  init(_ names: Set<String>, in metadata: Metadata, owner: Principal, tell: @escaping ([UInt8]) -> Void) {
    self.owner = owner
    self.tell = tell
    let find = { [self, unowned metadata] in
      tables = metadata.snapshot.schema.tables.filter { names.contains("\($0.keyspace).\($0.name)") }.map(\.id)
    }
    find()
    metadata.observe { if case .schema = $0 { find() } }
  }

  func concerns(_ table: UUID, by principal: Principal) -> Bool { tables.contains(table) && principal != owner }

  /// - Returns: `completion`, which also tells of the partitions that are watched.
  func telling(
    _ mutations: [Mutation], by principal: Principal, _ completion: @escaping QueryCompletion
  ) -> QueryCompletion {
    guard mutations.contains(where: { concerns($0.table, by: principal) }) else { return completion }
    let keys = mutations.filter { concerns($0.table, by: principal) }.map(\.partition.key)
    return { [self] result in
      keys.forEach(wrote)
      completion(result)
    }
  }

  func wrote(_ key: PartitionKey) { tell(key.bytes) }
}
