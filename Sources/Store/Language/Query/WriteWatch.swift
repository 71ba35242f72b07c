// Who keeps something of a table in memory is told which of its partitions others write through this node.

import Access
import Base
import Data

/// Loop-bound.
final class WriteWatch {
  fileprivate var tables: [UUID] = []
  private let owner: Principal
  private let tell: (_ key: [UInt8]) -> Void

  fileprivate init(owner: Principal, tell: @escaping ([UInt8]) -> Void) {
    self.owner = owner
    self.tell = tell
  }

  func concerns(_ table: UUID, by principal: Principal) -> Bool { tables.contains(table) && principal != owner }

  /// - Returns: `completion`, which also tells of the partitions that are watched.
  func telling(
    _ mutations: [Mutation], by principal: Principal,
    _ completion: @escaping (Result<QueryResult, QueryFailure>) -> Void
  ) -> (Result<QueryResult, QueryFailure>) -> Void {
    guard mutations.contains(where: { concerns($0.table, by: principal) }) else { return completion }
    let keys = mutations.filter { concerns($0.table, by: principal) }.map(\.partition.key)
    return { [self] result in
      keys.forEach(wrote)
      completion(result)
    }
  }

  func wrote(_ key: PartitionKey) { tell(key.bytes) }
}

extension QueryEngine {
  /// Has `tell` called with the partition's key whenever a write to one of the tables has ended, well or not: one that
  /// has failed may stand, too. An engine has one watcher.
  /// - Parameters:
  ///   - tables: as `keyspace.table`; they need not exist yet.
  ///   - owner: whose writes are not told.
  public func watch(_ tables: Set<String>, except owner: Principal, tell: @escaping (_ key: [UInt8]) -> Void) {
    precondition(writeWatch == nil, "a second watcher, of \(tables)")
    let watch = WriteWatch(owner: owner, tell: tell)
    let find = { [unowned metadata] in
      watch.tables = metadata.snapshot.schema.tables.filter { tables.contains("\($0.keyspace).\($0.name)") }.map(\.id)
    }
    find()
    metadata.observe { if case .schema = $0 { find() } }
    writeWatch = watch
  }
}
