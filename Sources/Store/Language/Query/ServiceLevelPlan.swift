// Turns SERVICE LEVEL statements into the changes and lists that they ask for. The lists have ScyllaDB's columns.

import Base
import CQL
import Data
import Sessions

struct ServiceLevelPlan {
  let levels: ServiceLevels
  let roles: Roles

  func outcome(of statement: ServiceLevelStatement) throws(QueryFailure) -> RolePlan.Outcome {
    switch statement {
    case .change(let change, let isConditional):
      if case .create("default", _) = change {
        throw .invalid("The name default is reserved for roles without a service level. Choose another name")
      }
      return .change(
        SchemaChange(keyspace: "", isConditional: isConditional, .serviceLevel(change)),
        warnings: Self.warnings(of: change))
    case .list(nil): return listAll()
    case .list(let name?):
      guard let level = levels.byName[name] else { throw .invalid(ServiceLevels.message(missing: name)) }
      return Self.rows(Self.levelColumns, [Self.row(level)])
    case .listAttached(let role):
      if let role { try require(role) }
      let attached = levels.byRole.filter { role == nil || $0.key == role }.sorted { $0.key < $1.key }
      return Self.textRows(["role", "service_level"], attached.map { [$0.key, $0.value] })
    case .listEffective(let role): return try listEffective(role)
    }
  }

  private static func warnings(of change: ServiceLevelChange) -> [String] {
    switch change {
    case .create(_, let options), .alter(_, let options):
      let hasType = options.contains(.workloadType(.batch)) || options.contains(.workloadType(.interactive))
      return hasType ? ["workload_type is stored but has no effect. Use shares and timeout"] : []
    case .drop, .attach, .detach: return []
    }
  }

  private func require(_ role: String) throws(QueryFailure) {
    if roles[role] == nil { throw .invalid("Role \(role) doesn't exist") }
  }

  private func listAll() -> RolePlan.Outcome {
    let total = levels.all.reduce(0) { $0 + $1.shares }
    let rows = levels.all.map { level -> [[UInt8]?] in
      let basisPoints: Int = (level.shares * 10_000 + total / 2) / total
      let percentage = "\(basisPoints / 100).\(basisPoints / 10 % 10)\(basisPoints % 10)%"
      return Self.row(level) + [Values.text(percentage)]
    }
    return Self.rows(Self.levelColumns + [("percentage of all service level shares", .text)], rows)
  }

  private func listEffective(_ role: String) throws(QueryFailure) -> RolePlan.Outcome {
    try require(role)
    guard let level = levels.effective(for: role, among: roles) else {
      throw .invalid("Role \(role) has no service level. Give it one with ATTACH SERVICE LEVEL")
    }
    return Self.textRows(
      ["service_level_option", "effective_service_level", "value"],
      [
        ["workload_type", level.forWorkloadType.name, level.forWorkloadType.workloadType?.rawValue ?? "unspecified"],
        ["timeout", level.forTimeout.name, Self.timeout(of: level.forTimeout)?.text],
        ["shares", level.forShares.name, "\(level.forShares.shares)"],
      ])
  }

  private static let levelColumns: [(String, CQLType)] = [
    ("service_level", .text), ("timeout", .duration), ("workload_type", .text), ("shares", .int),
  ]

  private static func row(_ level: ServiceLevel) -> [[UInt8]?] {
    [
      Values.text(level.name), timeout(of: level)?.serialized, level.workloadType.map { Values.text($0.rawValue) },
      Values.int(Int32(level.shares)),
    ]
  }

  private static func timeout(of level: ServiceLevel) -> CQLDuration? {
    level.timeoutMilliseconds.map { CQLDuration(months: 0, days: 0, nanoseconds: Int64($0) * 1_000_000) }
  }

  private static func textRows(_ columns: [String], _ texts: [[String?]]) -> RolePlan.Outcome {
    rows(columns.map { ($0, CQLType.text) }, texts.map { row in row.map { $0.map(Values.text) } })
  }

  private static func rows(_ columns: [(String, CQLType)], _ values: [[[UInt8]?]]) -> RolePlan.Outcome {
    .rows(RolePlan.columns("service_levels", columns), values)
  }
}
