// ScyllaDB's SERVICE LEVEL statements.

import Data

extension Parser {
  /// CREATE, ALTER and DROP. Nil if the statement is about something else.
  mutating func serviceLevelDefinition() throws(CQLFailure) -> ServiceLevelStatement? {
    if takeService("LEVEL", after: "CREATE") {
      let isConditional = try ifNotExists()
      let name = try serviceLevelName()
      let options = take("WITH") ? try serviceLevelOptions() : []
      return .change(.create(name, options), isConditional: isConditional)
    }
    if takeService("LEVEL", after: "ALTER") {
      let isConditional = try ifExists()
      let name = try serviceLevelName()
      try expect("WITH")
      return .change(.alter(name, try serviceLevelOptions()), isConditional: isConditional)
    }
    guard takeService("LEVEL", after: "DROP") else { return nil }
    let isConditional = try ifExists()
    return .change(.drop(try serviceLevelName()), isConditional: isConditional)
  }

  /// ATTACH and DETACH.
  mutating func serviceLevelAttachment() throws(CQLFailure) -> ServiceLevelStatement {
    if takeService("LEVEL", after: "ATTACH") {
      let name = try serviceLevelName()
      try expect("TO")
      return .change(.attach(name, role: try roleName()), isConditional: false)
    }
    guard takeService("LEVEL", after: "DETACH") else { throw noViableAlternative(ahead: 1) }
    try expect("FROM")
    return .change(.detach(role: try roleName()), isConditional: false)
  }

  /// Nil if the statement lists something else.
  mutating func serviceLevelList() throws(CQLFailure) -> ServiceLevelStatement? {
    if takeService("LEVEL", after: "LIST") { return .list(try serviceLevelName()) }
    if takeService("LEVELS", after: "LIST", "ALL") { return .list(nil) }
    if takeService("LEVELS", after: "LIST", "ALL", "ATTACHED") { return .listAttached(role: nil) }
    if takeService("LEVEL", after: "LIST", "ATTACHED") {
      try expect("OF")
      return .listAttached(role: try roleName())
    }
    guard takeService("LEVEL", after: "LIST", "EFFECTIVE") else { return nil }
    try expect("OF")
    return .listEffective(role: try roleName())
  }

  /// Takes `words` and then `SERVICE noun` or `SERVICE_noun`, or takes nothing.
  private mutating func takeService(_ noun: String, after words: String...) -> Bool {
    for spelling in [words + ["SERVICE", noun], words + ["SERVICE_\(noun)"]] where follows(spelling) {
      position += spelling.count
      return true
    }
    return false
  }

  private mutating func serviceLevelName() throws(CQLFailure) -> String {
    if at("?") { throw .syntax("Bind variables cannot be used for service level names") }
    let name = try roleName()
    let isPlain = name.utf8.allSatisfy { ASCII.isNamePart($0) || $0 == UInt8(ascii: "-") }
    guard isPlain, (1...ServiceLevel.maxNameBytes).contains(name.utf8.count) else {
      throw .invalid(
        "A service level's name must have 1 to \(ServiceLevel.maxNameBytes) letters, digits, hyphens or underscores")
    }
    return name
  }

  private mutating func serviceLevelOptions() throws(CQLFailure) -> [ServiceLevel.Option] {
    var options: [ServiceLevel.Option] = []
    var keys: Set<String> = []
    repeat {
      let key = try name()
      try expect("=")
      let value = try constant()
      if value == nil, !take("NULL") { throw noViableAlternative() }
      options.append(try ServiceLevel.Option(key, value?.text))
      guard keys.insert(key).inserted else { throw .syntax("Multiple definition for property '\(key)'") }
    } while take("AND")
    return options
  }
}

extension ServiceLevel.Option {
  /// - Parameter value: nil for NULL, which restores the default.
  fileprivate init(_ key: String, _ value: String?) throws(CQLFailure) {
    switch (key, value) {
    case ("shares", nil): self = .shares(ServiceLevel.defaultShares)
    case ("shares", let text?):
      guard let shares = Int(text), ServiceLevel.allowedShares.contains(shares) else {
        throw .invalid("shares must be an integer from 1 to \(ServiceLevel.allowedShares.upperBound)")
      }
      self = .shares(shares)
    case ("timeout", nil): self = .timeout(milliseconds: nil)
    case ("timeout", let text?):
      guard let time = try? CQLDuration(text: text), time.months == 0, time.days == 0,
        time.nanoseconds % 1_000_000 == 0,
        ServiceLevel.allowedTimeoutMilliseconds.contains(Int(time.nanoseconds / 1_000_000))
      else { throw .invalid("timeout must be a duration in whole milliseconds from 1ms to 24h, or null") }
      self = .timeout(milliseconds: Int(time.nanoseconds / 1_000_000))
    case ("workload_type", nil), ("workload_type", "unspecified"?): self = .workloadType(nil)
    case ("workload_type", let text?):
      guard let type = ServiceLevel.WorkloadType(rawValue: text) else {
        throw .invalid("workload_type must be 'interactive', 'batch' or null")
      }
      self = .workloadType(type)
    default: throw .syntax("Unknown property '\(key.prefix(100))'. Use shares, timeout or workload_type")
    }
  }
}
