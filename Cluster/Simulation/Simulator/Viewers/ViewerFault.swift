// What goes wrong in a `ViewerRun`, one thing at a time.

enum ViewerFault: CaseIterable {
  case kill, cutOff, inboundCut, outboundCut, pause, hungDisk, fullDisk, wrongDateAtStart, clockJump
  /// The chosen node is the last one that can write.
  case othersKilled, othersPaused
  case allCutOff

  private static let dayMicroseconds: Int64 = 86_400_000_000

  /// Whether it leaves no node a quorum.
  var isOutage: Bool { [.othersKilled, .othersPaused, .allCutOff].contains(self) }

  func begin(on host: SimulatedHost, of cluster: SimulatedCluster, seconds: Double) {
    let others = cluster.hosts.filter { $0 !== host }
    func cut(from senders: [SimulatedHost], to receivers: [SimulatedHost]) {
      for sender in senders {
        for receiver in receivers where receiver !== sender {
          cluster.network.cut(from: sender.address, to: receiver.address)
        }
      }
    }
    switch self {
    case .kill: host.kill()
    case .cutOff:
      cut(from: others, to: [host])
      cut(from: [host], to: others)
    case .inboundCut: cut(from: others, to: [host])
    case .outboundCut: cut(from: [host], to: others)
    case .pause: host.pause()
    case .hungDisk: host.disk.syncDelay = .seconds(seconds)
    case .fullDisk: host.disk.setCapacity(bytes: host.disk.usedBytes + 1)
    case .wrongDateAtStart:
      host.kill()
      host.skewMicroseconds = 40 * Self.dayMicroseconds
      host.start()
    case .clockJump: host.skewMicroseconds = (cluster.simulation.random.oneIn(2) ? 40 : -40) * Self.dayMicroseconds
    case .othersKilled:
      others[0].kill()
      let second = cluster.simulation.random.oneIn(3) ? Self.fullDisk : .kill
      second.begin(on: others[1], of: cluster, seconds: seconds)
    case .othersPaused: for other in others { other.pause() }
    case .allCutOff: cut(from: cluster.hosts, to: cluster.hosts)
    }
  }

  static func endAll(in cluster: SimulatedCluster) {
    cluster.network.healAll()
    for host in cluster.hosts {
      host.skewMicroseconds = 0
      host.disk.syncDelay = nil
      host.disk.setCapacity(bytes: nil)
      host.resume()
    }
    cluster.startAll()
  }
}
