// What an edge's configuration file says, apart from its listeners. Its site, capacity and fill window are in the
// cluster's registry.

public struct EdgeSettings: Equatable, Sendable {
  public var name = ""
  /// Origins of the nodes' public listeners.
  public var nodes: [String] = []
  public var outageGraceSeconds = 7200
  public var maxConnections = 10_000
  public var egressMegabits = 10_000
  /// In the file, 0 stands for one on each core.
  public var loops = 0

  public init() {}

  var connectionsPerLoop: Int { (maxConnections + max(1, loops) - 1) / max(1, loops) }
}
