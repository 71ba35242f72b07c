// Carries the cluster metadata between nodes. The leader pushes it after a change, in a large cluster through a tree of
// relays. A node that missed the push pulls it when gossip reports a higher epoch.

import Base
import Data
import Metadata
import Peers
import World

/// Loop-bound.
public final class MetadataExchange {
  /// A live node that has not taken a push by then is left to pull.
  private static let agreementTimeout = Duration.seconds(3)
  /// A node sends one change to at most this many others.
  private static let fanOut = 8
  /// The largest accepted jump of the epoch.
  private static let maxMissedChanges: UInt32 = 1 << 24

  private let follower: MetadataFollower
  private let requester: ChangeRequester
  private let metadata: Metadata
  private let world: World
  private let log: Logger
  private let pullSchema: Call<Acknowledgement, EncodedClusterMetadata>
  /// Answers the epoch that the node then has.
  private let pushSchema: Call<EncodedClusterMetadata, UInt32>
  private let relaySchema: Call<RelayedPush, UInt32>
  private(set) var isPulling = false
  private var unreadable = LineBound()

  init(
    follower: MetadataFollower, requester: ChangeRequester, metadata: Metadata, peers: Peers, world: World, log: Logger
  ) {
    self.follower = follower
    self.requester = requester
    self.metadata = metadata
    self.world = world
    self.log = log
    pullSchema = Call(.pullSchema, peers)
    pushSchema = Call(.pushSchema, peers)
    relaySchema = Call(.relaySchema, peers)
    relaySchema.serve { [unowned self] push, _, answer in
      guard let cluster = read(push.cluster) else { return answer(.failure(.failed("the pushed schema is invalid"))) }
      self.requester.noteLeader(push.leader)
      self.follower.adopt(cluster) { [self] in relay(push) { answer(.success(metadata.snapshot.epoch)) } }
    }
    pullSchema.serve { _, _, answer in answer(.success(EncodedClusterMetadata(metadata.snapshot.cluster))) }
    pushSchema.serve { [unowned self] pushed, from, answer in
      guard let cluster = read(pushed) else { return answer(.failure(.failed("the pushed schema is invalid"))) }
      self.requester.noteLeader(from)
      self.follower.adopt(cluster) { answer(.success(metadata.snapshot.epoch)) }
    }
  }

  /// - Parameter completion: called when all have answered, or after `agreementTimeout`.
  func push(_ cluster: ClusterMetadata, to hosts: [UUID], completion: @escaping () -> Void) {
    let others = hosts.filter { $0 != metadata.snapshot.localHostID }
    let encoded = EncodedClusterMetadata(cluster)
    guard others.count <= Self.fanOut else {
      return relay(RelayedPush(leader: metadata.snapshot.localHostID, hosts: others, cluster: encoded), completion)
    }
    let answered = awaitAnswers(others.count, completion)
    for host in others { pushSchema.ask(encoded, of: host) { _ in answered() } }
  }

  /// Divides the hosts into groups, and leaves each to its first node.
  private func relay(_ push: RelayedPush, _ completion: @escaping () -> Void) {
    let groupCount = min(Self.fanOut, push.hosts.count)
    let answered = awaitAnswers(groupCount, completion)
    for first in 0..<groupCount {
      let rest = stride(from: first + groupCount, to: push.hosts.count, by: groupCount).map { push.hosts[$0] }
      let part = RelayedPush(leader: push.leader, hosts: rest, cluster: push.cluster)
      relaySchema.ask(part, of: push.hosts[first]) { _ in answered() }
    }
  }

  /// - Returns: the function to call for each answer.
  private func awaitAnswers(_ count: Int, _ completion: @escaping () -> Void) -> () -> Void {
    guard count > 0 else {
      completion()
      return {}
    }
    var left = count
    let timer = world.timers.schedule(after: Self.agreementTimeout) {
      left = 0
      completion()
    }
    return { [timers = world.timers] in
      left -= 1
      guard left == 0 else { return }
      timers.cancel(timer)
      completion()
    }
  }

  /// Fetches the metadata of a node that has a higher epoch.
  public func pull(from host: UUID) {
    guard !isPulling else { return }
    isPulling = true
    pullSchema.ask(Acknowledgement(), of: host) { [self] answer in
      isPulling = false
      if case .success(let pulled) = answer, let cluster = read(pulled) { follower.adopt(cluster) }
    }
  }

  private func read(_ encoded: EncodedClusterMetadata) -> ClusterMetadata? {
    do throws(DecodeError) {
      let known = metadata.snapshot.cluster
      let cluster = try ClusterMetadata(encoded: encoded.bytes, known: known)
      // An implausible jump could use up the epochs, after which nothing could be changed.
      guard cluster.epoch <= known.epoch || cluster.epoch - known.epoch <= Self.maxMissedChanges else {
        throw .badValue("schema epoch")
      }
      return cluster
    } catch {
      guard let unsaid = unreadable.pass(world.clock.now) else { return nil }
      log.error("another node's schema cannot be read", ["failure": "\(error)", "suppressed": "\(unsaid)"])
      return nil
    }
  }
}
