// What a restored cluster's CQL roles lose of their rights.

import Base
import Data
import Testing
import Web

@testable import Restoring

@Suite struct RoleRevocationsTests {
  private var script = SchemaScript(.empty, members: [])
  private let restored: ClusterMetadata

  init() throws {
    try script.add(.createKeyspace(.simple(1), durableWrites: true), keyspace: "k")
    for (id, name) in ["a", "b"].enumerated() {
      let columns = [Column(name: "k", type: .int, kind: .partitionKey, id: 0)]
      let table = SchemaChange.Action.createTable(
        id: UUID(high: 1, low: UInt64(id)), columns: columns, options: .init())
      try script.add(table, keyspace: "k", table: name)
    }
    for name in ["app", "gone", "readers"] { try script.add(.create(name, .init(canLogIn: true, password: "old"))) }
    try script.add(.join(member: "app", role: "readers"))
    for resource in ["data/k/a", "data/k/b"] {
      try script.add(.grant(RoleGrant(role: "app", resource: resource, permissions: ["SELECT", "MODIFY"])))
    }
    restored = script.cluster
  }

  private func roles(_ restore: Restore = Restore(seconds: 0)) throws -> Roles {
    var revocations = RoleRevocations(of: restored, for: restore)
    try revocations.keep(from: restored, to: script.cluster)
    return revocations.definitions.roles
  }

  private mutating func revokeAndGrant() throws {
    try script.add(.drop("gone"))
    try script.add(.alter("app", .init(isSuperuser: true, password: "new")))
    try script.add(.alter("readers", .init(canLogIn: false)))
    try script.add(.leave(member: "app", role: "readers"))
    try script.add(.revoke(RoleGrant(role: "app", resource: "data/k/a", permissions: ["MODIFY"])))
    try script.add(.grant(RoleGrant(role: "app", resource: "data", permissions: ["DROP"])))
    try script.add(.create("intruder", .init(canLogIn: true)))
  }

  @Test mutating func revocationsStayAndGrantsAreUndone() throws {
    try revokeAndGrant()
    let restore = Restore(seconds: 0)
    let roles = try roles(restore)
    #expect(roles.byName.keys.sorted() == ["app", "cassandra", "readers"] && roles["readers"]?.canLogIn == false)
    let app = try #require(roles["app"])
    #expect(app.password == "new" && !app.isSuperuser && app.memberships.isEmpty)
    #expect(app.permissions == ["data/k/a": ["SELECT"], "data/k/b": ["SELECT", "MODIFY"]])
    #expect(restore.revocations.map(\.count) == [1, 3])
  }

  @Test mutating func anUndonePasswordIsNeitherTheOldNorTheNew() throws {
    try revokeAndGrant()
    let roles = try roles(Restore(seconds: 0, undone: [.roles, .passwords]))
    var expected = restored.roles.byName
    expected["app"]?.password = ""
    #expect(roles.byName == expected)
  }

  @Test mutating func aDroppedTableComesBackWithItsPermissions() throws {
    try script.add(.dropTable, keyspace: "k", table: "a")
    #expect(try roles() == restored.roles)
    try script.add(.dropKeyspace, keyspace: "k")
    try script.add(.createKeyspace(.simple(1), durableWrites: true), keyspace: "k")
    #expect(try roles() == restored.roles)
  }

  @Test mutating func aDroppedAdministratorStaysDroppedAndHasItsSuccessor() throws {
    try script.add(.create("root", .init(isSuperuser: true, canLogIn: true, password: "new")))
    try script.add(.drop(Roles.firstAdministrator))
    #expect(try roles() == script.cluster.roles)
  }
}
