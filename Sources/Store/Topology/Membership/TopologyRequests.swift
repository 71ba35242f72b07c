// What a member asks of the leader during a topology change: to remove nodes, and to note that its own part is done.

import Base
import Data
import Metadata
import World

/// Loop-bound.
public final class TopologyRequests {
  private let requester: ChangeRequester
  private let checks: TopologyChecks
  private let identity: NodeIdentity
  private let metadata: Metadata
  private let world: World

  init(requester: ChangeRequester, checks: TopologyChecks, identity: NodeIdentity, metadata: Metadata, world: World) {
    self.requester = requester
    self.checks = checks
    self.identity = identity
    self.metadata = metadata
    self.world = world
  }

  /// Has nodes leave: this one, alone or with others, or some that are dead. They have left when the topology says so.
  /// - Parameters:
  ///   - hostIDs: none: this node.
  ///   - completion: whether they have begun to.
  public func remove(_ hostIDs: [UUID] = [], completion: @escaping (SchemaOutcome) -> Void) {
    requester.change(leave(hostIDs), completion: completion)
  }

  /// What `remove` would answer if this node led the log; changes nothing.
  public func outcome(ofRemoving hostIDs: [UUID] = []) -> SchemaOutcome {
    let snapshot = metadata.snapshot
    do throws(SchemaConflict) {
      let change = SchemaChange(keyspace: "", .hosts(try checks.checked(leave(hostIDs))))
      return try snapshot.cluster.applying(change, members: snapshot.members) === snapshot.cluster
        ? .unchanged : .changed
    } catch { return .conflict(error) }
  }

  private func leave(_ hostIDs: [UUID]) -> HostsChange {
    let local = metadata.snapshot.localHostID
    let isLost = !hostIDs.isEmpty && !hostIDs.contains(local)
    return .leave(hostIDs.isEmpty ? [local] : hostIDs, isLost: isLost)
  }

  /// This node has done its part of a step: has what it gains, or has handed over what it owed.
  public func isReady(since epoch: UInt32) {
    // Started again with older metadata it would tidy away what it has gained.
    guard identity.record.cluster.epoch >= epoch else {
      _ = world.timers.schedule(after: .seconds(1)) { [weak self] in self?.isReady(since: epoch) }
      return
    }
    requester.change(.ready(metadata.snapshot.localHostID, since: epoch)) { [self] outcome in
      switch outcome {
      case .failed, .noLeader, .undecided, .overloaded: isReady(since: epoch)
      case .changed, .unchanged, .conflict: break
      }
    }
  }
}
