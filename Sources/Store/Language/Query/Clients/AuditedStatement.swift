// Which statements of CQL clients go to the audit log, and what it is told of them. It never gets a string, a number or
// a bound value, and so no password.

import Access
import CQL
import Data
import Sessions

public typealias AuditObserver = (AuditedStatement, ClientIdentity, QueryFailure?) -> Void

public final class AuditedStatement: Sendable {
  public enum Operation: String, Sendable {
    case ddl = "cql_ddl"
    case truncate = "cql_truncate"
    case role = "cql_role"
    case grant = "cql_grant"
    case revoke = "cql_revoke"
    case serviceLevel = "cql_service_level"
    case read = "cql_read"
  }

  private static let maxTargetBytes = 300
  private static let maxTextBytes = 1000

  public let operation: Operation
  /// The keyspace, table, roles or service level.
  public let target: String
  /// The statement without its literals; nil for a read.
  public let text: String?

  private init(_ operation: Operation, _ target: String, _ text: String?) {
    self.operation = operation
    self.target = String(decoding: target.utf8.prefix(Self.maxTargetBytes), as: UTF8.self)
    self.text = text.map {
      // Shortened afterwards, so that a long comment cannot push the statement out.
      let whole = StatementText.withoutLiterals($0, maxBytes: $0.utf8.count)
      return String(decoding: whole.utf8.prefix(Self.maxTextBytes), as: UTF8.self)
    }
  }

  /// Nil if the statement is not audited.
  /// - Parameter readTables: as `keyspace.table`. Whatever needs SELECT on one reads it: also a query of its view, and
  ///   a lightweight transaction.
  static func of(
    _ body: BoundStatement.Body, text: String, permissions: [Permission], readTables: Set<String>
  ) -> AuditedStatement? {
    switch body {
    case .truncate(let table): return AuditedStatement(.truncate, name(Resource(table)), text)
    case .schemaChange(.createKeyspace(let create), _): return AuditedStatement(.ddl, create.name, text)
    case .schemaChange(.createTable(let create), let keyspace):
      return AuditedStatement(.ddl, name(create.table, in: keyspace), text)
    case .schemaChange: return AuditedStatement(.ddl, permissions.first.map { name($0.resource) } ?? "", text)
    case .role(let statement, let keyspace): return of(statement, keyspace: keyspace, text: text)
    case .select, .modification, .batch:
      guard !readTables.isEmpty else { return nil }
      let tables = permissions.filter { $0.action == .select }.map { name($0.resource) }
      return tables.first { readTables.contains($0) }.map { AuditedStatement(.read, $0, nil) }
    case .use, .describe: return nil
    }
  }

  private static func of(_ statement: RoleStatement, keyspace: String?, text: String) -> AuditedStatement? {
    switch statement {
    case .create(let role, _, _), .alter(let role, _, _), .drop(let role, _): AuditedStatement(.role, role, text)
    case .grant(_, let on, let role): AuditedStatement(.grant, "\(name(on, in: keyspace)) to \(role)", text)
    case .revoke(_, let on, let role): AuditedStatement(.revoke, "\(name(on, in: keyspace)) from \(role)", text)
    case .grantRole(let role, let member): AuditedStatement(.grant, "\(role) to \(member)", text)
    case .revokeRole(let role, let member): AuditedStatement(.revoke, "\(role) from \(member)", text)
    case .serviceLevel(.change(let change, _)): AuditedStatement(.serviceLevel, target(of: change), text)
    case .serviceLevel, .listRoles, .listUsers, .listPermissions: nil
    }
  }

  private static func target(of change: ServiceLevelChange) -> String {
    switch change {
    case .create(let name, _), .alter(let name, _), .drop(let name), .detach(let name): name
    case .attach(let name, let role): "\(name) to \(role)"
    }
  }

  private static func name(_ resource: Resource) -> String {
    switch resource {
    case .keyspace(let name), .allTables(let name), .role(let name): name
    case .table(let keyspace, let name): "\(keyspace).\(name)"
    case .allKeyspaces, .allRoles: resource.description
    }
  }

  private static func name(_ named: NamedResource, in keyspace: String?) -> String {
    named.resolved(in: keyspace).map { name($0) } ?? ""
  }

  private static func name(_ table: QualifiedName, in keyspace: String?) -> String {
    name(NamedResource.table(table), in: keyspace)
  }
}
