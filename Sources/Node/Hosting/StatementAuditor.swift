// Passes CQL clients' audited statements to the audit log, without making the clients wait for it.

import Base
import Query
import Sessions
import Web
import World

/// Loop-bound.
final class StatementAuditor {
  /// Reads get half of it, so that they cannot crowd out changes.
  private static let maxPendingBytes = 2 << 20
  /// An estimate for the task and the write, without the entry's texts.
  private static let entryBytes = 2048

  /// Weak, because its session holds the engine, which holds this object.
  private weak var audit: AuditService?
  private let spawner: Spawner
  private let log: Logger
  private var pendingBytes = 0

  init(audit: AuditService, spawner: Spawner, log: Logger) {
    self.audit = audit
    self.spawner = spawner
    self.log = log
  }

  func note(_ statement: AuditedStatement, by client: ClientIdentity, failure: QueryFailure?) {
    let status = Self.status(of: failure)
    let text = statement.text ?? ""
    let bytes = Self.entryBytes + statement.target.utf8.count + text.utf8.count
    let limit = statement.operation == .read ? Self.maxPendingBytes / 2 : Self.maxPendingBytes
    guard pendingBytes + bytes <= limit else {
      return log.warning(
        "an audit entry was not stored, because too many are waiting",
        [
          "operation": statement.operation.rawValue, "about": statement.target, "by": client.role,
          "address": client.address, "statement": text, "status": "\(status)",
        ])
    }
    pendingBytes += bytes
    spawner.spawn {
      await self.audit?.note(
        actor: client.role, address: client.address, operation: statement.operation.rawValue, target: statement.target,
        statement: statement.text, status: status)
      self.pendingBytes -= bytes
    }
  }

  private static func status(of failure: QueryFailure?) -> Int {
    switch failure {
    case nil: 200
    case .unauthorized?: 403
    case .request?, .server?: 503
    default: 400
    }
  }
}
