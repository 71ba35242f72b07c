// Passes CQL clients' audited statements to the audit log, without making the clients wait for it.

import Base
import Data
import Metadata
import Query
import Sessions
import Web
import World

/// Loop-bound.
final class StatementAuditor: Service {
  /// Reads get half of it, so that they cannot crowd out changes.
  private static let maxPendingBytes = 2 << 20
  /// An estimate for the task and the write, without the entry's texts.
  private static let entryBytes = 2048
  private static let maxGaps = 256

  /// Weak, because its session holds the engine, which holds this object.
  private weak var audit: AuditService?
  private let spawner: Spawner
  private let log: Logger
  private unowned let node: Node
  private var pendingBytes = 0
  /// Entries that found no room, by client. Beyond `maxGaps` clients they are counted under nil.
  private var gaps: [ClientIdentity?: Int] = [:]

  var independentJobs: [BackgroundJob] {
    [BackgroundJob("record_audit_gaps", every: .seconds(5), acceptsOneReplica: true) { _ in await self.recordGaps() }]
  }

  var findings: [ServiceFinding] {
    let known = Set(node.metadata.snapshot.schema.tables.map { "\($0.keyspace).\($0.name)" })
    return node.configuration.auditedTables.filter { !known.contains($0) }.map {
      ServiceFinding(
        "audit", "audit_read_tables names \($0), which does not exist", remedy: "correct or remove the name")
    }
  }

  init(audit: AuditService, node: Node) {
    self.audit = audit
    self.node = node
    spawner = node.world.spawner
    log = node.log
  }

  func note(_ statement: AuditedStatement, by client: ClientIdentity, failure: QueryFailure?) {
    let status = Self.status(of: failure)
    let text = statement.text ?? ""
    let bytes = Self.entryBytes + statement.target.utf8.count + text.utf8.count
    let limit = statement.operation == .read ? Self.maxPendingBytes / 2 : Self.maxPendingBytes
    guard pendingBytes + bytes <= limit else {
      gaps[gaps.count < Self.maxGaps ? client : nil, default: 0] += 1
      if statement.operation == .read { return }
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
        statement: statement.text, status: status, isRoutine: statement.operation == .read)
      self.pendingBytes -= bytes
    }
  }

  private func recordGaps() async {
    let counts = gaps
    gaps = [:]
    for (client, count) in counts {
      await audit?.note(
        actor: client?.role ?? "", address: client?.address ?? "", operation: "cql_gap",
        target: "\(count) statements were not recorded", status: 503)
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
