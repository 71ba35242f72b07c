// The reads and writes of each role from each IP address, since the node started.

public struct ClientIdentity: Hashable, Sendable {
  public let role: String
  public let address: String
}

public struct ClientTotal: Sendable {
  public let client: ClientIdentity
  public fileprivate(set) var connections = 0
  public fileprivate(set) var requests: Int64 = 0
  public fileprivate(set) var failures: Int64 = 0
  public fileprivate(set) var microseconds: Int64 = 0
}

struct ClientTotals {
  /// From this many clients without a connection on, a new client replaces the one that left first.
  static let maxDisconnected = 1000

  private(set) var all: [ClientTotal] = []
  private var indexes: [ClientIdentity: Int] = [:]
  /// In the order in which they left.
  private var disconnected: [Int] = []

  /// - Returns: the client's index in `all`.
  mutating func connect(_ client: ClientIdentity) -> Int {
    let index = indexes[client] ?? add(client)
    if all[index].connections == 0 { disconnected.removeAll { $0 == index } }
    all[index].connections += 1
    return index
  }

  private mutating func add(_ client: ClientIdentity) -> Int {
    var index = all.count
    if disconnected.count < Self.maxDisconnected {
      all.append(ClientTotal(client: client))
    } else {
      index = disconnected.removeFirst()
      indexes[all[index].client] = nil
      all[index] = ClientTotal(client: client)
    }
    indexes[client] = index
    return index
  }

  mutating func disconnect(_ index: Int) {
    all[index].connections -= 1
    if all[index].connections == 0 { disconnected.append(index) }
  }

  mutating func record(_ index: Int, microseconds: Int64, hasFailed: Bool) {
    all[index].requests += 1
    all[index].microseconds += microseconds
    if hasFailed { all[index].failures += 1 }
  }
}
