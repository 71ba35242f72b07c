// Submits a change of the cluster metadata from any node: finds the leader of the metadata log and retries.
// A change has an id and is applied once however often it is submitted, so a node that loses the leader asks the next.

import Base
import Data
import Metadata
import Peers
import Ring
import World

/// Loop-bound.
public final class ChangeRequester: SchemaChanger {
  /// A leader that is silent for this long may have been deposed.
  static let answerTimeout = Duration.seconds(4)
  static let retryPause = Duration.milliseconds(100)
  /// Below the usual timeout of drivers.
  private static let changeTimeout = Duration.seconds(9)
  /// Replaces `changeTimeout` while most voters are down.
  private static let hopeTimeout = Duration.seconds(2)

  private let levels: LevelGate
  private let clusterLog: ClusterLog
  private let metadata: Metadata
  private let orderSchema: Call<SchemaCommand, SchemaOutcome>
  private let world: World
  private var knownLeader: UUID?

  init(
    levels: LevelGate, clusterLog: ClusterLog, metadata: Metadata, orderSchema: Call<SchemaCommand, SchemaOutcome>,
    world: World
  ) {
    self.levels = levels
    self.clusterLog = clusterLog
    self.metadata = metadata
    self.orderSchema = orderSchema
    self.world = world
  }

  public func change(_ change: SchemaChange, completion: @escaping (SchemaOutcome) -> Void) {
    if let refusal = levels.refusal(of: change) { return completion(.failed(refusal)) }
    self.change(change, until: world.clock.now + Self.changeTimeout, completion: completion)
  }

  /// Only the leader checks the feature level, which a node that has not joined yet does not have.
  func change(_ change: HostsChange, completion: @escaping (SchemaOutcome) -> Void = { _ in }) {
    let deadline = world.clock.now + Self.changeTimeout
    self.change(SchemaChange(keyspace: "", .hosts(change)), until: deadline, completion: completion)
  }

  /// Submits another node's command under that node's id.
  func forward(_ command: SchemaCommand, completion: @escaping (SchemaOutcome) -> Void) {
    ask(Attempt(command, world.clock.now, completion), knownLeader)
  }

  /// The next change goes to this node first.
  func noteLeader(_ hostID: UUID) { knownLeader = hostID }

  /// - Parameter deadline: until then a keyspace's new copies wait for nodes that join or leave.
  private func change(
    _ change: SchemaChange, until deadline: Instant, completion: @escaping (SchemaOutcome) -> Void
  ) {
    let answered = { [self] (outcome: SchemaOutcome) in
      guard outcome == .conflict(SchemaConflict(.membersMove)), case .alterKeyspace = change.action,
        world.clock.now < deadline
      else { return completion(outcome) }
      _ = world.timers.schedule(after: Self.retryPause) { [self] in
        self.change(change, until: deadline, completion: completion)
      }
    }
    ask(Attempt(SchemaCommand(id: world.entropy.uuid(), change), world.clock.now, answered), knownLeader)
  }

  /// A change under way at this node.
  private final class Attempt {
    let command: SchemaCommand
    let began: Instant
    let completion: (SchemaOutcome) -> Void
    /// Who was asked, one after the other.
    var asked = 0
    /// To the one that is asked now by the one before.
    var wasSent = false
    /// Somebody was asked and has not answered.
    var isUnknown = false

    init(_ command: SchemaCommand, _ began: Instant, _ completion: @escaping (SchemaOutcome) -> Void) {
      self.command = command
      self.began = began
      self.completion = completion
    }
  }

  /// - Parameter leader: who is said to lead; else all living members are asked in turn.
  private func ask(_ attempt: Attempt, _ leader: UUID?) {
    let members = metadata.snapshot.members.map(\.hostID).filter(metadata.isAlive).sorted()
    let next = leader.flatMap { metadata.isAlive($0) ? $0 : nil } ?? members[attempt.asked % members.count]
    if next != leader { attempt.asked += 1 }
    var isOver = false
    let timer = world.timers.schedule(after: Self.answerTimeout) { [self] in
      isOver = true
      attempt.isUnknown = true
      askAgain(attempt, nil)
    }
    orderSchema.ask(attempt.command, of: next) { [self] answer in
      guard !isOver else { return }
      world.timers.cancel(timer)
      switch answer {
      case .success(.noLeader(let other)): askAgain(attempt, other == next ? nil : other)
      case .success(.undecided):
        attempt.isUnknown = true
        askAgain(attempt, nil)
      case .success(let outcome):
        knownLeader = next
        attempt.completion(outcome)
      case .failure:
        attempt.isUnknown = true
        askAgain(attempt, nil)
      }
    }
  }

  private func askAgain(_ attempt: Attempt, _ leader: UUID?) {
    guard world.clock.now < attempt.began + (hasMajority ? Self.changeTimeout : Self.hopeTimeout) else {
      return attempt.completion(attempt.isUnknown ? .undecided : .noLeader(nil))
    }
    // Two may name one another until one of them leads.
    if leader != nil, !attempt.wasSent {
      attempt.wasSent = true
      return ask(attempt, leader)
    }
    attempt.wasSent = false
    _ = world.timers.schedule(after: Self.retryPause) { [self] in ask(attempt, leader) }
  }

  /// False if this node knows the voters and most of them are down.
  private var hasMajority: Bool {
    let voters = clusterLog.voters
    return voters.isEmpty || voters.count(where: metadata.isAlive) >= Consistency.majority(of: voters.count)
  }
}
