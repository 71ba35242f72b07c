// Takes from a backup's CQL roles what was revoked after the restored second. What was granted later stays undone.

import Data
import Web

/// Loop-bound.
public struct RoleRevocations {
  private let restore: Restore
  private var script: SchemaScript

  public init(of restored: ClusterMetadata, for restore: Restore) {
    self.restore = restore
    script = SchemaScript(restored, members: [])
  }

  /// The restored definitions, without what has been revoked.
  public var definitions: ClusterMetadata { script.cluster }

  /// Repeats what was revoked between two states of one cluster.
  public mutating func keep(from before: ClusterMetadata, to after: ClusterMetadata) throws(RestoreRefusal) {
    let restored = definitions.roles.withFirstAdministrator
    let earlier = before.roles.withFirstAdministrator
    let later = after.roles.withFirstAdministrator
    var changes: [RoleChange] = []
    var dropped: [String] = []
    for (name, role) in restored.byName.sorted(by: { $0.key < $1.key }) {
      guard let old = earlier[name] else { continue }
      guard let new = later[name] else {
        if restore.keeps(.roles, of: "\(name) (dropped)") { dropped.append(name) }
        continue
      }
      if new.password != old.password {
        // A role without a password has only that of the credentials file.
        let password = restore.keeps(.passwords, of: "CQL role \(name)") ? new.password : ""
        changes.append(.alter(name, RoleChange.Options(password: password)))
      }
      let reductions = Self.reductions(of: role, named: name, from: old, to: new) {
        Self.isDropped($0, from: before, in: after)
      }
      if !reductions.isEmpty, restore.keeps(.roles, of: "\(name) (fewer rights)") { changes += reductions }
    }
    changes += dropped.map(RoleChange.drop)
    var trial = script
    for change in changes { try trial.add(change) }
    if !changes.isEmpty, !trial.cluster.roles.byName.values.contains(where: { $0.isSuperuser && $0.canLogIn }) {
      // First, because a cluster without a superuser gets the built-in administrator back.
      try addSuperusers(of: later)
    }
    for change in changes { try script.add(change) }
  }

  private mutating func addSuperusers(of later: Roles) throws(RestoreRefusal) {
    for (name, role) in later.byName.sorted(by: { $0.key < $1.key }) where role.isSuperuser && role.canLogIn {
      let password = restore.undone.contains(.passwords) ? "" : role.password
      let options = RoleChange.Options(isSuperuser: true, canLogIn: true, password: password)
      try script.add(.create(name, options))
      try script.add(.alter(name, options))
      restore.notes.append("CQL role \(name) is a superuser as it was later, because the earlier ones were revoked.")
    }
  }

  /// - Parameter isDropped: a keyspace or table takes its permissions with it, and they come back with it.
  private static func reductions(
    of role: Role, named name: String, from old: Role, to new: Role, isDropped: (_ resource: String) -> Bool
  ) -> [RoleChange] {
    var changes: [RoleChange] = []
    if role.canLogIn, old.canLogIn, !new.canLogIn { changes.append(.alter(name, RoleChange.Options(canLogIn: false))) }
    if role.isSuperuser, old.isSuperuser, !new.isSuperuser {
      changes.append(.alter(name, RoleChange.Options(isSuperuser: false)))
    }
    for other in role.memberships.intersection(old.memberships).subtracting(new.memberships).sorted() {
      changes.append(.leave(member: name, role: other))
    }
    for (resource, held) in role.permissions.sorted(by: { $0.key < $1.key }) where !isDropped(resource) {
      let lost = held.intersection(old.permissions[resource] ?? []).subtracting(new.permissions[resource] ?? [])
      if !lost.isEmpty { changes.append(.revoke(RoleGrant(role: name, resource: resource, permissions: lost))) }
    }
    return changes
  }

  /// Also if another has taken its name. A keyspace has no ID, so it counts as dropped once all its tables are.
  private static func isDropped(_ resource: String, from before: ClusterMetadata, in after: ClusterMetadata) -> Bool {
    let path = resource.split(separator: "/").map(String.init)
    guard path.count > 1, path[0] == "data", let keyspace = before.schema.keyspaces[path[1]] else { return false }
    guard after.schema.keyspaces[keyspace.name] != nil else { return true }
    let tables = keyspace.tables.values.filter { path.count == 2 || path[2] == "*" || path[2] == $0.name }
    return !tables.isEmpty && tables.allSatisfy { after.schema.table(id: $0.id) == nil }
  }
}
