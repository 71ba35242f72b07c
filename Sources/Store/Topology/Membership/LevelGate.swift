// What the cluster's feature level allows in the metadata log, and when the level itself may rise.

import Base
import Data
import Metadata
import Peers

public struct LevelGate {
  private let metadata: Metadata
  private let peers: Peers

  init(metadata: Metadata, peers: Peers) {
    self.metadata = metadata
    self.peers = peers
  }

  /// The newest level that every member supports. A member that has not been heard counts with the cluster's level.
  public var commonLevel: FeatureLevel {
    let snapshot = metadata.snapshot
    guard snapshot.level < .newest else { return snapshot.level }
    let levels = snapshot.members.map { peers.agreedLevel(with: $0.hostID) ?? snapshot.level }
    return max(levels.min() ?? .initial, snapshot.level)
  }

  /// Why a change cannot be made at the cluster's level; nil if it can.
  func refusal(of change: SchemaChange) -> String? {
    let current = metadata.snapshot.level
    if case .raiseLevel(let level) = change.action, level > current {
      let obstacles = obstacles(to: level)
      return obstacles.isEmpty ? nil : obstacles.joined(separator: "; ")
    }
    let needed = change.level
    guard needed > current else { return nil }
    if case .serviceLevel = change.action { return needed.refusal(of: "A service level", at: current) }
    return needed.refusal(of: "Changing \(change.keyspace).\(change.table)", at: current)
  }

  /// The members that keep the cluster from a level, each with the remedy.
  func obstacles(to level: FeatureLevel) -> [String] {
    metadata.snapshot.members.sorted { $0.address < $1.address }.compactMap { member in
      // One that is down may come back with any release.
      guard metadata.isAlive(member.hostID), let agreed = peers.agreedLevel(with: member.hostID) else {
        return "\(member.address) is down: start, replace or remove it"
      }
      return agreed < level ? "\(member.address) supports only level \(agreed): upgrade it" : nil
    }
  }
}
