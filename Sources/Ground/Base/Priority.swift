/// The one order in which a busy node serves its work, most urgent first. The raw values are sent between nodes.
public enum Priority: UInt8, CaseIterable, Comparable, Sendable {
  /// Health checks and operators' requests. Like gossip, they never wait.
  case cluster
  /// What a running stream needs: segments, keys, heartbeats and token refreshes.
  case streaming
  /// Starts, sign-ins and other account requests.
  case starting
  case browsing
  /// CQL clients.
  case outside
  case background

  /// Classes that all have work waiting share the event loop in this proportion.
  public var weight: Int {
    switch self {
    case .cluster, .streaming: 64
    case .starting: 16
    case .browsing: 8
    case .outside: 4
    case .background: 2
    }
  }

  /// The label in metrics and logs.
  public var name: String {
    switch self {
    case .cluster: "cluster"
    case .streaming: "streaming"
    case .starting: "starting"
    case .browsing: "browsing"
    case .outside: "outside"
    case .background: "background"
    }
  }

  @inlinable public static func < (a: Priority, b: Priority) -> Bool { a.rawValue < b.rawValue }
}
