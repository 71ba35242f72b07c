// The section of the cluster metadata that holds the service levels, and the rules by which they change.

public struct ServiceLevels: Equatable, Sendable {
  public static let maxCount = 16

  public internal(set) var byName: [String: ServiceLevel] = [:]
  /// The name of the level that is attached to each role.
  public internal(set) var byRole: [String: String] = [:]

  public var isEmpty: Bool { byName.isEmpty }

  /// Sorted by name.
  public var all: [ServiceLevel] { byName.values.sorted { $0.name < $1.name } }

  /// Nil if neither the role nor one that it inherits from has a service level.
  public func effective(for role: String, among roles: Roles) -> EffectiveServiceLevel? {
    let names = roles.effectiveRoles(of: role).union([role]).compactMap { byRole[$0] }
    return EffectiveServiceLevel(among: names.sorted().compactMap { byName[$0] })
  }

  public static func message(missing name: String) -> String {
    "Service level \(name) doesn't exist. LIST ALL SERVICE LEVELS shows those that do"
  }

  /// The levels after a change; equal to these if there is nothing to do.
  func applying(_ change: ServiceLevelChange, isConditional: Bool, roles: Roles) throws(SchemaConflict) -> Self {
    func unchanged(_ message: String) throws(SchemaConflict) -> Self {
      if isConditional { return self }
      throw .invalid(message)
    }
    func require(role: String) throws(SchemaConflict) {
      if roles.withFirstAdministrator[role] == nil { throw .invalid("Role \(role) doesn't exist") }
    }
    var next = self
    switch change {
    case .create(let name, let options):
      guard byName[name] == nil else { return try unchanged("Service level \(name) already exists") }
      guard byName.count < Self.maxCount else {
        throw .invalid("A cluster can have at most \(Self.maxCount) service levels: drop one first")
      }
      next.byName[name] = ServiceLevel(name: name, options)
    case .alter(let name, let options):
      guard let old = byName[name] else { return try unchanged(Self.message(missing: name)) }
      next.byName[name] = ServiceLevel(name: name, old.options + options)
    case .drop(let name):
      guard next.byName.removeValue(forKey: name) != nil else { return try unchanged(Self.message(missing: name)) }
      next.byRole = byRole.filter { $0.value != name }
    case .attach(let name, let role):
      guard byName[name] != nil else { throw .invalid(Self.message(missing: name)) }
      try require(role: role)
      next.byRole[role] = name
    case .detach(let role):
      try require(role: role)
      next.byRole[role] = nil
    }
    return next
  }
}
