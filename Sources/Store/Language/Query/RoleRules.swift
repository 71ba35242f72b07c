// What roles may do, according to the current metadata (CassandraAuthorizer.java, CassandraRoleManager.java).

import Access
import Base
import Data

extension Authorizer {
  /// Asks the roles.
  public static func byRoles(_ cluster: @escaping () -> ClusterMetadata) -> Authorizer {
    let rules = RoleRules(cluster)
    return Authorizer(isAllowed: rules.allows, isSuperuser: rules.isSuperuser)
  }
}

/// Loop-bound.
private final class RoleRules {
  /// What every driver and cqlsh reads as it comes.
  private static let readable: Set<String> = ["system", "system_schema", "system_traces", "system_virtual_schema"]

  private struct Question: Hashable {
    var role: String
    var permission: Permission
  }

  private let cluster: () -> ClusterMetadata
  private var epoch: UInt32 = 0
  /// What was asked in this epoch: each statement that runs asks.
  private var answers = BoundedCache<Question, Bool>(capacity: 4096)

  init(_ cluster: @escaping () -> ClusterMetadata) { self.cluster = cluster }

  func isSuperuser(_ principal: Principal) -> Bool {
    guard case .role(let name) = principal else { return principal != .anonymous && principal.isAdministrator }
    let cluster = cluster()
    if !cluster.roles.hasSuperuser { return name == Roles.firstAdministrator }
    return cluster.roles.effectiveRoles(of: name).contains { cluster.roles[$0]?.isSuperuser ?? false }
  }

  func allows(_ principal: Principal, _ permission: Permission) -> Bool {
    switch principal {
    // Their statements are the binary's own; what viewers may is asked before.
    case .service, .user: return true
    case .anonymous: return false
    case .role(let name):
      let cluster = cluster()
      if cluster.epoch != epoch {
        answers.removeAll()
        epoch = cluster.epoch
      }
      let question = Question(role: name, permission: permission)
      if let answer = answers.get(question) { return answer }
      let answer = isSuperuser(principal) || allows(name, permission, cluster)
      answers.set(question, answer)
      return answer
    }
  }

  private func allows(_ name: String, _ permission: Permission, _ cluster: ClusterMetadata) -> Bool {
    switch (permission.action, permission.resource) {
    case (.describe, .allKeyspaces), (.describe, .keyspace): return true
    case (.select, .table(let keyspace, _)) where Self.readable.contains(keyspace): return true
    default: break
    }
    let resources = permission.resource.withParents.map(\.name)
    return cluster.roles.effectiveRoles(of: name).contains { role in
      let granted = cluster.roles[role]?.permissions ?? [:]
      return resources.contains { granted[$0]?.contains(permission.action.rawValue) ?? false }
    }
  }
}
