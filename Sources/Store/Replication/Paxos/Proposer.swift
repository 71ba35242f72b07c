// How a change of one partition is decided, or its rows are read as the last decision left them.
//
// A change asks the replicas for their rows and a promise, looks whether it may be, and has a quorum accept it: two
// round trips. What it meets half done it brings to its end first. A read needs no promise: where nothing is half done,
// what a quorum has is all that was decided, since whoever accepts a proposal has the one before.
//
// A read that meets a half done proposal looks again a few times before it takes a ballot, which would preempt the
// writer. Whatever was decided before the read began has at most the highest ballot of its first look. So once a
// decision with that ballot or a later one is known, the rows are new enough, even if further proposals are open.
//
// Who has made the last decision goes by the rows that this has left, and asks nobody: one round trip. Such a proposal
// is accepted only where nothing was promised, decided or written since, and stands if all accept it. So it is known
// not to stand as soon as one of them is found without it; a quorum would not tell. Where some do not answer, the
// others are asked to accept it once more, as what it is by then: a proposal whose rows a quorum has confirmed.
//
// Who was interrupted may not know whether its proposal stands. It finds out by asking again: the proposal is still
// half done, or among the last that were decided, or it never will be.

import Base
import Data

public struct Proposer: Core {
  public enum Outcome: Equatable {
    /// Nothing was half done: these are the rows, of a quorum.
    case rows([ReadResponse])
    /// This proposal of `conclude`'s stands; who is known to have accepted it.
    case decided(Proposal, by: Set<UUID>)
    /// There was nothing to change, and nothing has been.
    case unchanged
    /// Too few replicas live; nothing was changed.
    case unavailable
    /// Time is up; nothing was changed.
    case late
    /// It may stand, or come to.
    case unknown(accepted: Int)
  }

  public enum Directive: Equatable {
    /// Asks all who count; the answers go to `promised`.
    case prepare(round: Int, Ballot?)
    /// What these rows lead to is wanted: `conclude`. Nil: those that the last decision has left.
    case evaluate(Ballot, [ReadResponse]?)
    /// The answers go to `accepted`.
    case accept(round: Int, Proposal, last: Proposal?)
    /// Tells replicas of a decision that is not this one's own. Nil: all.
    case tell(Proposal, [UUID]?)
    /// Then `resume`.
    case pause(Duration)
    /// Then `hurry`.
    case wait(round: Int, Duration)
    case finish(Outcome)
  }

  private enum Phase {
    case idle
    case asking(Ballot?, [UUID: Promise], lost: Set<UUID>)
    case evaluating(Ballot, last: Proposal?, by: Basis)
    case accepting(Proposal, last: Proposal?, by: Set<UUID>, refused: Set<UUID>, lost: Set<UUID>)
  }

  /// What says that the rows are those that a change may go by.
  private enum Basis {
    /// A quorum, which has promised to accept nothing older.
    case promise
    /// A quorum; it may accept something older.
    case look
    /// The last decision, which was this node's own.
    case decision
  }

  /// Who has not accepted by then what a quorum has may be away.
  private static let patience = Duration.milliseconds(25)
  private static let maxPauseMilliseconds = 100
  /// News of a decision in another region takes up to two round trips to arrive, or three if a replica is missing.
  private static let maxLooks = 4

  let node: UUID
  private var electorate: Electorate
  private let isRead: Bool
  private var phase = Phase.idle
  private var round = 0
  private var tries = 0
  private var highest = Ballot.none
  /// Own proposals that some replica may have accepted, by their origin.
  private var doubtful: [Ballot: Proposal] = [:]
  /// What was decided last, where this node did it and knows what it left.
  private let last: Proposal?
  /// The answers that a change goes by, and who has given one of them.
  private var answers: [ReadResponse] = []
  private var agreed: Set<UUID> = []
  /// Somebody has a proposal that does not stand.
  private var isLeftOver = false
  /// For a read: the highest ballot that was half done at its first look, and how many looks have met such a proposal.
  private var awaited: Ballot?
  private var looks = 0

  /// - Parameter last: the decision that the node has made last, if it `leavesAll` and the electorate is the same.
  public init(node: UUID, electorate: Electorate, isRead: Bool, last: Proposal? = nil) {
    self.node = node
    self.electorate = electorate
    self.isRead = isRead
    self.last = last
  }

  /// Whether all replicas have what a decision of this one's own has left: the next may go by it.
  public var leavesAll: Bool { electorate.isWhole && agreed.isSuperset(of: electorate.asked) }

  // MARK: Events

  /// - Parameter microseconds: the wall clock's.
  public mutating func start(microseconds: Int64, into directives: inout [Directive]) {
    guard let last, !isRead, electorate.isWhole else {
      return ask(isRead ? nil : nextBallot(microseconds), into: &directives)
    }
    highest = last.ballot
    let ballot = nextBallot(microseconds)
    phase = .evaluating(ballot, last: last, by: .decision)
    directives.append(.evaluate(ballot, nil))
  }

  /// After a pause.
  public mutating func resume(_ electorate: Electorate, microseconds: Int64, into directives: inout [Directive]) {
    guard case .idle = phase else { return }
    self.electorate = electorate
    ask(isRead ? nil : nextBallot(microseconds), into: &directives)
  }

  /// - Parameter promise: nil where the replica has not answered.
  public mutating func promised(
    _ promise: Promise?, by host: UUID, round: Int, microseconds: Int64, random: UInt64,
    into directives: inout [Directive]
  ) {
    defer { assertInvariants() }
    if let promise { highest = max(highest, promise.state.promised) }
    guard round == self.round, case .asking(let ballot, var promises, var lost) = phase else {
      let isLate = round == self.round - 1 && promise?.isPromised ?? false
      if isLate, let promise, answers.contains(promise.rows) { agreed.insert(host) }
      return
    }
    phase = .idle
    if let promise, promise.isPromised || ballot == nil { promises[host] = promise } else { lost.insert(host) }
    phase = .asking(ballot, promises, lost: lost)
    if electorate.isEnough(Set(promises.keys)) {
      heard(ballot, promises, microseconds, into: &directives)
    } else if !electorate.canDecide(without: lost.contains) {
      pause(random, into: &directives)
    }
  }

  /// What the rows have led to.
  /// - Parameter change: nil: nothing is to be changed.
  public mutating func conclude(_ change: Partition?, of key: PartitionKey, into directives: inout [Directive]) {
    guard case .evaluating(let ballot, let last, let basis) = phase else {
      fatalError("nothing is evaluated in \(phase)")
    }
    // Whether it is still so, others must say.
    if change == nil, basis == .decision { return ask(nil, into: &directives) }
    if change == nil, doubtful.isEmpty, !isLeftOver { return finish(.unchanged, into: &directives) }
    if basis == .look { return ask(ballot, into: &directives) }
    // Where an earlier proposal may lie with somebody, an empty one buries it.
    let change = change ?? Partition(key: key, entries: [])
    if basis == .decision { agreed = Set(electorate.asked) }
    let proposal = Proposal(
      ballot: ballot, origin: ballot, behind: last, change: change,
      fastQuorum: basis == .decision ? electorate.asked : [])
    propose(proposal, last, into: &directives)
  }

  /// The rows hold something newer than what would be written now, which nobody would see.
  public mutating func evaluateLater(than timestamp: Int64, microseconds: Int64, into directives: inout [Directive]) {
    highest = max(highest, Ballot(microseconds: timestamp, node: node))
    ask(nextBallot(microseconds), into: &directives)
  }

  /// - Parameter acceptance: nil where the replica has not answered.
  public mutating func accepted(
    _ acceptance: Acceptance?, by host: UUID, round: Int, microseconds: Int64, random: UInt64,
    into directives: inout [Directive]
  ) {
    defer { assertInvariants() }
    guard round == self.round, case .accepting(let proposal, let last, var by, var refused, var lost) = phase else {
      return
    }
    // Held once, the sets are not copied.
    phase = .idle
    if let acceptance {
      highest = max(highest, acceptance.promised)
      if acceptance.isAccepted { by.insert(host) } else { refused.insert(host) }
    } else {
      lost.insert(host)
    }
    phase = .accepting(proposal, last: last, by: by, refused: refused, lost: lost)
    if electorate.isEnough(by) {
      guard by.isSuperset(of: proposal.fastQuorum) else {
        let isLast = by.count + refused.count + lost.count == electorate.asked.count
        if isLast {
          confirm(proposal, last, into: &directives)
        } else {
          directives.append(.wait(round: round, Self.patience))
        }
        return
      }
      guard doubtful[proposal.origin] != nil else {
        directives.append(.tell(proposal.settled, nil))
        return ask(isRead ? nil : nextBallot(microseconds), into: &directives)
      }
      finish(.decided(proposal.settled, by: by), into: &directives)
    } else if !electorate.canDecide(without: { refused.contains($0) || lost.contains($0) }) {
      // Where all have refused it, nobody has it.
      if refused.count == electorate.asked.count, proposal.origin == proposal.ballot { doubtful[proposal.origin] = nil }
      if !proposal.fastQuorum.isEmpty { return ask(nextBallot(microseconds), into: &directives) }
      pause(random, into: &directives)
    }
  }

  /// Somebody has not answered for a while.
  public mutating func hurry(round: Int, into directives: inout [Directive]) {
    guard round == self.round, case .accepting(let proposal, let last, _, _, _) = phase else { return }
    confirm(proposal, last, into: &directives)
  }

  /// Time is up.
  public mutating func expire(into directives: inout [Directive]) {
    var accepted = 0
    if case .accepting(_, _, let by, _, _) = phase { accepted = by.count }
    finish(doubtful.isEmpty ? .late : .unknown(accepted: accepted), into: &directives)
  }

  // MARK: Steps

  private func nextBallot(_ microseconds: Int64) -> Ballot {
    .next(after: highest, microseconds: microseconds, node: node)
  }

  private mutating func finish(_ outcome: Outcome, into directives: inout [Directive]) {
    phase = .idle
    round += 1
    directives.append(.finish(outcome))
  }

  private mutating func pause(_ random: UInt64, into directives: inout [Directive]) {
    phase = .idle
    round += 1
    tries += 1
    let most = min(Self.maxPauseMilliseconds, 1 << min(tries, 7))
    directives.append(.pause(.milliseconds(Int64(1 + random % UInt64(most)))))
  }

  private mutating func ask(_ ballot: Ballot?, into directives: inout [Directive]) {
    guard electorate.canDecide else {
      // Who knows that its own may stand does not say that nothing does.
      return finish(doubtful.isEmpty ? .unavailable : .unknown(accepted: 0), into: &directives)
    }
    round += 1
    (answers, agreed) = ([], [])
    phase = .asking(ballot, [:], lost: [])
    directives.append(.prepare(round: round, ballot))
  }

  /// A quorum has answered.
  private mutating func heard(
    _ ballot: Ballot?, _ promises: [UUID: Promise], _ microseconds: Int64, into directives: inout [Directive]
  ) {
    let states = promises.values.map(\.state)
    var last = states.compactMap(\.decided).max { $0.ballot < $1.ballot }
    var accepted = promises.compactMapValues(\.state.accepted).filter { $0.value.ballot > last?.ballot ?? .none }
    if let awaited, let last, last.ballot >= awaited { accepted = [:] }
    if ballot == nil, accepted.values.contains(where: { $0.origin != last?.origin }) {
      if isRead, awaited == nil { awaited = accepted.values.map(\.ballot).max() }
      looks += 1
      return ask(isRead && looks < Self.maxLooks ? nil : nextBallot(microseconds), into: &directives)
    }
    let open = Self.open(accepted, among: promises)
    if let open, open.origin == last?.origin {
      // Who did not know that it stands has proposed it once more.
      last = open
    } else if let open, let ballot {
      sometimes("half done proposal finished")
      let again = Proposal(ballot: ballot, origin: open.origin, behind: last, change: open.change)
      return propose(again, last, isOwn: doubtful[open.origin] != nil, into: &directives)
    }
    if let last {
      let behind = promises.filter { $0.value.state.decided?.ballot ?? .none < last.ballot }.keys.sorted()
      if !behind.isEmpty { directives.append(.tell(last, behind)) }
      if let outcome = fate(behind: last) { return finish(outcome, into: &directives) }
    }
    let leftOver = accepted.values.first { $0.ballot > last?.ballot ?? .none }
    isLeftOver = leftOver != nil
    if isRead, let ballot, let key = leftOver?.change.key {
      let empty = Partition(key: key, entries: [])
      let grave = Proposal(ballot: ballot, origin: ballot, behind: last, change: empty)
      return propose(grave, last, isOwn: false, into: &directives)
    }
    answers = withReliableRows(promises, last: last).sorted { $0.key < $1.key }.map(\.value.rows)
    agreed = ballot == nil ? [] : Set(promises.keys)
    if isRead { return finish(.rows(answers), into: &directives) }
    let next = ballot ?? nextBallot(microseconds)
    phase = .evaluating(next, last: last, by: ballot == nil ? .look : .promise)
    directives.append(.evaluate(next, answers))
  }

  /// A replica that is gaining the range may have been told an old decision before it knows the purge limit, and so
  /// have a row whose tombstone is gone. Its rows are needed only if another has the last decision as merely accepted.
  private func withReliableRows(_ promises: [UUID: Promise], last: Proposal?) -> [UUID: Promise] {
    guard let last, electorate.next != nil else { return promises }
    let filled = promises.filter { host, _ in !electorate.voters.contains { $0.hostID == host && $0.isFilling } }
    let isUnwritten = filled.values.contains { promise in
      promise.state.accepted.map { $0.ballot <= last.ballot || $0.origin == last.origin } ?? false
    }
    return isUnwritten || filled.isEmpty ? promises : filled
  }

  /// What may stand without its proposer's knowing that, of what was accepted behind the last decision.
  private static func open(_ accepted: [UUID: Proposal], among promises: [UUID: Promise]) -> Proposal? {
    for ballot in Set(accepted.values.map(\.ballot)).sorted(by: >) {
      let same = accepted.filter { $0.value.ballot == ballot }
      if let proposal = same.values.first(where: \.fastQuorum.isEmpty) { return proposal }
      let isEverywhere = same.values.first?.fastQuorum.allSatisfy { promises[$0] == nil || same[$0] != nil } ?? false
      if isEverywhere { return same.values.first }
      // One of those that it needs has promised not to accept it any more.
      sometimes("fast proposal found not to stand")
    }
    return nil
  }

  /// What became of own proposals that are not half done any more; nil where none of them stands.
  private func fate(behind last: Proposal) -> Outcome? {
    for origin in last.past + [last.origin] {
      if let own = doubtful[origin] {
        sometimes("own proposal found decided")
        // Under the ballot that it stands by, or what is older would seem to come behind it.
        return .decided(origin == last.origin ? last : own, by: [])
      }
    }
    // What is decided later was proposed later: only one older than all that are named may have been forgotten.
    guard last.past.count == Proposal.maxPast else { return nil }
    return doubtful.keys.contains { $0 < last.past[0] } ? .unknown(accepted: 0) : nil
  }

  private mutating func propose(
    _ proposal: Proposal, _ last: Proposal?, isOwn: Bool = true, into directives: inout [Directive]
  ) {
    if isOwn { doubtful[proposal.origin] = proposal }
    round += 1
    phase = .accepting(proposal, last: last, by: [], refused: [], lost: [])
    directives.append(.accept(round: round, proposal, last: last))
  }

  /// Has a quorum accept what it has accepted for the case that all do.
  private mutating func confirm(_ proposal: Proposal, _ last: Proposal?, into directives: inout [Directive]) {
    sometimes("fast proposal confirmed")
    agreed = []
    propose(proposal.settled, last, into: &directives)
  }

  // MARK: Invariants

  public func checkInvariants() throws(BrokenInvariant) {
    let voters = Set(electorate.voters.map(\.hostID))
    switch phase {
    case .idle, .evaluating: break
    case .asking(_, let promises, let lost):
      try mustHold(lost.isDisjoint(with: promises.keys), "a replica has answered and has not: \(self)")
      try mustHold(voters.isSuperset(of: promises.keys), "a stranger has promised: \(self)")
    case .accepting(let proposal, _, let by, let refused, let lost):
      let isInOrder = proposal.past.allSatisfy { $0 < proposal.origin }
      try mustHold(isInOrder, "what was proposed before is decided later: \(self)")
      try mustHold(by.isDisjoint(with: refused), "a replica has accepted and refused: \(self)")
      try mustHold(voters.isSuperset(of: by.union(refused).union(lost)), "a stranger has accepted: \(self)")
    }
  }
}
