// Matching user-defined types, and the order of a restore's schema changes.

import Base
import Data
import Testing

@testable import Restoring

@Suite struct RestoringTests {
  private func table(
    _ fields: KeyValuePairs<String, CQLType>, id: UInt64, isKey: Bool = false, wrap: (CQLType) -> CQLType = { $0 }
  ) -> Table {
    let type = UserType(keyspace: "k", name: "transfer", fields: fields.map { .init(name: $0.key, type: $0.value) })
    let columns = [
      Column(name: "n", type: .int, kind: isKey ? .regular : .partitionKey, id: 0),
      Column(name: "t", type: wrap(.frozen(.user(type))), kind: isKey ? .partitionKey : .regular, id: 1),
    ]
    return Table(
      id: UUID(high: 0, low: id), incarnation: 1, keyspace: "k", name: "t", columns: columns, options: TableOptions(),
      nextColumnID: 2)
  }

  private func fits(_ source: Table, _ live: Table) -> Bool {
    let schema = Schema(keyspaces: ["k": Keyspace(name: "k", replication: .simple(1), tables: ["t": live])])
    return (try? TableCopy(of: source, into: live, in: schema)) != nil
  }

  @Test func fieldsMatchByNameAndTypeAtAnyDepth() {
    for wrap: (CQLType) -> CQLType in [{ $0 }, { .set($0) }, { .map(.int, $0) }] {
      let old = table(["payer": .text, "payee": .text], id: 1, wrap: wrap)
      #expect(fits(old, table(["payer": .text, "payee": .text, "more": .int], id: 2, wrap: wrap)))
      #expect(!fits(old, table(["payee": .text, "payer": .text], id: 2, wrap: wrap)))
      #expect(!fits(old, table(["payer": .text, "payee": .blob], id: 2, wrap: wrap)))
      #expect(!fits(old, table(["payer": .text], id: 2, wrap: wrap)))
    }
  }

  @Test func aPartitionKeyMayNotGrow() {
    let old = table(["a": .int], id: 1, isKey: true)
    #expect(fits(old, table(["a": .int], id: 2, isKey: true)))
    #expect(!fits(old, table(["a": .int, "b": .int], id: 2, isKey: true)))
  }

  @Test func aFieldOfATableThatLivesOnMayBeRenamed() {
    #expect(fits(table(["a": .int], id: 1), table(["b": .int], id: 1)))
    #expect(!fits(table(["a": .int], id: 1), table(["b": .int], id: 2)))
    // A restored cluster has the same table IDs.
    #expect(!fits(table(["a": .int, "b": .int], id: 1), table(["b": .int, "a": .int], id: 1)))
  }

  @Test func serviceLevelsComeBackAsTheyWere() throws {
    var old = SchemaScript(.empty, members: [])
    try old.add(.create("spark", .init()))
    try old.add(.serviceLevel(.create("olap", [.shares(7), .timeout(milliseconds: 9)])), keyspace: "")
    try old.add(.serviceLevel(.attach("olap", role: "spark")), keyspace: "")
    let saved = try ClusterMetadata(encoded: old.cluster.definitions.encoded)
    var new = SchemaScript(.empty, members: [])
    for _ in 0..<2 {
      try new.create(saved.roles)
      try new.create(saved.serviceLevels)
      #expect(new.cluster.serviceLevels == old.cluster.serviceLevels)
    }
  }

  @Test(arguments: 0..<20 as Range<UInt64>) func rolesComeBackAsTheyWere(seed: UInt64) throws {
    var random = SeededGenerator(seed: seed)
    var old = SchemaScript(.empty, members: [])
    for number in 0..<6 { try old.add(.create("r\(number)", .init(isSuperuser: random.oneIn(4)))) }
    for _ in 0..<20 { try? old.add(.join(member: "r\(random.below(6))", role: "r\(random.below(6))")) }
    var new = SchemaScript(.empty, members: [])
    for _ in 0..<2 {
      try new.create(old.cluster.roles)
      #expect(new.cluster.roles == old.cluster.roles)
    }
  }
}
