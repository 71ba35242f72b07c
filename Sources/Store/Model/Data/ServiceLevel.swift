// A service level, as in ScyllaDB: the shares and the timeout of the roles that it is attached to.

public struct ServiceLevel: Equatable, Sendable {
  public enum WorkloadType: String, Sendable {
    case batch, interactive
  }

  /// One assignment of a WITH clause. Nil removes the value.
  public enum Option: Equatable, Sendable {
    case shares(Int)
    case timeout(milliseconds: Int?)
    case workloadType(WorkloadType?)
  }

  public static let allowedShares = 1...1000
  public static let defaultShares = 1000
  public static let allowedTimeoutMilliseconds = 1...86_400_000
  public static let maxNameBytes = 48

  public let name: String
  public private(set) var shares = ServiceLevel.defaultShares
  public private(set) var timeoutMilliseconds: Int?
  public private(set) var workloadType: WorkloadType?

  init(name: String, _ options: [Option]) {
    self.name = name
    for option in options {
      switch option {
      case .shares(let value): shares = value
      case .timeout(let value): timeoutMilliseconds = value
      case .workloadType(let value): workloadType = value
      }
    }
  }

  public var options: [Option] {
    [.shares(shares), .timeout(milliseconds: timeoutMilliseconds), .workloadType(workloadType)]
  }
}

public enum ServiceLevelChange: Equatable, Sendable {
  case create(String, [ServiceLevel.Option])
  case alter(String, [ServiceLevel.Option])
  case drop(String)
  case attach(String, role: String)
  case detach(role: String)
}

/// The service level from which a role takes each option. The rules are ScyllaDB's: the fewest shares, the shortest
/// timeout, and batch before interactive.
public struct EffectiveServiceLevel: Sendable {
  public let forShares: ServiceLevel
  public let forTimeout: ServiceLevel
  public let forWorkloadType: ServiceLevel

  init?(among levels: [ServiceLevel]) {
    guard let fewest = levels.min(by: { $0.shares < $1.shares }) else { return nil }
    forShares = fewest
    forTimeout = levels.min { ($0.timeoutMilliseconds ?? .max) < ($1.timeoutMilliseconds ?? .max) } ?? fewest
    forWorkloadType = levels.first { $0.workloadType == .batch } ?? levels.first { $0.workloadType != nil } ?? fewest
  }
}
