// What the cluster's feature level allows in the metadata log, and when the level itself may rise.

import Base
import Data
import Metadata
import Peers

struct LevelGate {
  private let metadata: Metadata
  private let peers: Peers

  init(metadata: Metadata, peers: Peers) {
    self.metadata = metadata
    self.peers = peers
  }

  /// Why a change cannot be made at the cluster's level; nil if it can.
  func refusal(of change: SchemaChange) -> String? {
    let current = metadata.snapshot.level
    if case .raiseLevel(let level) = change.action, level > current {
      let obstacles = obstacles(to: level)
      return obstacles.isEmpty ? nil : obstacles.joined(separator: "; ")
    }
    guard metadata.snapshot.cluster.isBelowOldestLevel else { return nil }
    return "The cluster is at feature level \(current): \(FeatureLevel.fullStopRemedy)"
  }

  /// The members that keep the cluster from a level, each with the remedy.
  func obstacles(to level: FeatureLevel) -> [String] {
    metadata.snapshot.members.sorted { $0.address < $1.address }.compactMap { member in
      // One that is down may come back with any release.
      guard metadata.isAlive(member.hostID), let agreed = peers.agreedLevel(with: member.hostID) else {
        guard metadata.snapshot.cluster.isBelowOldestLevel else {
          return "\(member.address) is down: start, replace or remove it"
        }
        return "\(member.address) is down or runs an older release: upgrade and start it"
      }
      return agreed < level ? "\(member.address) supports only level \(agreed): upgrade it" : nil
    }
  }
}
