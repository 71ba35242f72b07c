// Raft (Ongaro, "Consensus: Bridging Theory and Practice", 2014): a few voters agree on one log. What a majority has on
// disk is decided and never changes; whoever applies the decided entries in order comes to the same state as others.
//
// With a trial before each election (section 9.6), a leader that steps down when it hears no majority (6.2), voters
// changed one at a time (4.1), and leadership handed over (3.10).
//
// A voter is also one of its own followers: its own vote, and what its own disk has, come as messages to itself, so
// that there is one rule for what counts.

import Base

public struct RaftCore: Core {
  public struct Configuration: Sendable {
    /// Between a leader's messages when there is nothing new.
    public var heartbeat = Duration.milliseconds(250)
    /// Who hears from no leader for so long, or for up to twice as long, stands for election.
    public var patience = Duration.seconds(1)
    /// Entries in one message; a larger one goes alone.
    var maxAppendBytes = 1 << 20

    public init() {}
  }

  /// What has to be on disk: each replaces what contradicts it.
  public enum Record: Equatable, Sendable {
    case term(UInt64, vote: UUID?)
    /// Behind them there are none.
    case entries(from: UInt64, [RaftEntry])
    /// Entries up to its index are not needed any more.
    case snapshot(RaftSnapshot)
  }

  /// To be carried out in their order, those of one event behind those of the event before.
  public enum Directive: Equatable {
    /// What stands behind it waits until it is on disk.
    case keep(Record)
    /// To another voter, or to this one: then it is an event at once.
    case send(RaftMessage, to: UUID)
    /// The state of a snapshot takes the place of what was applied.
    case restore(RaftSnapshot)
    /// These are decided: to be applied, in their order.
    case apply(from: UInt64, [RaftEntry])
  }

  /// What a leader knows of a voter.
  struct Progress: Equatable {
    /// Up to where the voter's log is known to be the leader's.
    var matched: UInt64 = 0
    /// What is to be sent next.
    var next: UInt64
    /// Up to where it was told that entries are decided.
    var told: UInt64 = 0
    var lastHeard: Instant
    /// Entries are on their way; they are sent again with a heartbeat.
    var isWaiting = false
  }

  enum Role: Equatable {
    case follower(leader: UUID?)
    /// Asks whether it would be elected: who was cut off does not depose a leader when it is back.
    case hopeful(votes: Set<UUID>)
    case candidate(votes: Set<UUID>)
    case leader([UUID: Progress])
  }

  let id: UUID
  let configuration: Configuration
  public internal(set) var term: UInt64
  var vote: UUID?
  public internal(set) var log: RaftLog
  /// Up to where entries never change any more.
  public internal(set) var decided: UInt64
  var role = Role.follower(leader: nil)
  /// When a leader was last heard, a vote was given, or an election began.
  var lastHeard: Instant
  /// How long from then until the next election.
  var patience: Duration
  var nextHeartbeat = Instant(nanoseconds: 0)
  /// Who is to lead next.
  var heir: UUID?

  /// - Parameter decided: as far as it is known, as all else that was kept before this start.
  public init(
    id: UUID, term: UInt64, vote: UUID?, log: RaftLog, decided: UInt64, now: Instant,
    configuration: Configuration = .init()
  ) {
    self.id = id
    self.term = term
    self.vote = vote
    self.log = log
    self.decided = max(min(decided, log.lastIndex), log.snapshot.index)
    self.configuration = configuration
    lastHeard = now
    // Who votes alone, or begins the log, has nobody to wait for.
    patience = log.voters == [id] || log.isUnled ? .zero : configuration.patience
  }

  /// Nil while there is none that this voter knows.
  public var leader: UUID? {
    switch role {
    case .follower(let leader): leader
    case .hopeful, .candidate: nil
    case .leader: id
    }
  }

  public var isLeader: Bool { leader == id }
  public var voters: Set<UUID> { log.voters }

  /// Whoever takes itself out may be the only one who can be elected until that is decided (section 4.2.2).
  private var mayStand: Bool { log.voters.contains(id) || log.voters(at: decided).contains(id) }

  /// Whether these are more than half of who votes.
  func isMajority(_ voters: Set<UUID>) -> Bool {
    let all = log.voters
    return voters.intersection(all).count > all.count / 2
  }

  // MARK: Events

  /// First of all: has applied what is known to be decided.
  public func start(into directives: inout [Directive]) {
    assertInvariants()
    if log.snapshot.index > 0 { directives.append(.restore(log.snapshot)) }
    apply(behind: log.snapshot.index, into: &directives)
  }

  func apply(behind index: UInt64, into directives: inout [Directive]) {
    guard index < decided else { return }
    directives.append(.apply(from: index + 1, log.entries(behind: index, through: decided)))
  }

  /// Now and then, a few times in each heartbeat.
  /// - Parameter random: a fresh random number, which keeps voters from standing for election at once.
  public mutating func tick(now: Instant, random: UInt64, into directives: inout [Directive]) {
    defer { assertInvariants() }
    if case .leader(let progress) = role {
      let heard = progress.filter { now - $0.value.lastHeard < configuration.patience * 2 }.keys
      guard isMajority(Set(heard).union([id])) else { return follow(nil) }
      lastHeard = now
      if now >= nextHeartbeat { beat(now: now, into: &directives) }
    } else if now >= lastHeard + patience, mayStand {
      lastHeard = now
      patience = configuration.patience + configuration.patience * Int(random % 1024) / 1024
      standForTrial(into: &directives)
    }
  }

  /// - Parameter from: whoever says to have sent it: peers know one another.
  public mutating func received(
    _ message: RaftMessage, from sender: UUID, now: Instant, into directives: inout [Directive]
  ) {
    defer { assertInvariants() }
    if case .askVote(let lastIndex, let lastTerm, let isTrial, let isCalled) = message.body {
      // Who hears its leader sees no need for another.
      if !isCalled, leader != nil, leader != sender, now < lastHeard + configuration.patience { return }
      let isUpToDate = (lastTerm, lastIndex) >= (log.lastTerm, log.lastIndex)
      if isTrial { return answerTrial(message.term, isUpToDate, sender, into: &directives) }
      adopt(message.term, into: &directives)
      return answerVote(message.term, isUpToDate, sender, now: now, into: &directives)
    }
    if case .vote(isGranted: true, isTrial: true) = message.body {
      if message.term == term + 1 { votedInTrial(sender, into: &directives) }
      return
    }
    adopt(message.term, into: &directives)
    guard message.term == term else {
      // It leads no more: what it is told has the newer term.
      switch message.body {
      case .append, .install: send(.appended(isSame: false, index: 0), to: sender, into: &directives)
      default: break
      }
      return
    }
    switch message.body {
    case .askVote: break
    case .vote(let isGranted, _): if isGranted { voted(sender, now: now, into: &directives) }
    case .append(let index, let term, let entries, let decided):
      heard(leader: sender, now: now)
      append(entries, behind: index, term, decided: decided, from: sender, into: &directives)
    case .install(let snapshot):
      heard(leader: sender, now: now)
      install(snapshot, from: sender, into: &directives)
    case .appended(let isSame, let index):
      appended(by: sender, isSame: isSame, index, now: now, into: &directives)
    case .takeOver: if leader == sender, log.voters.contains(id) { stand(isCalled: true, into: &directives) }
    }
  }

  /// A newer term ends whatever was in the one before.
  private mutating func adopt(_ newer: UInt64, into directives: inout [Directive]) {
    guard newer > term else { return }
    term = newer
    vote = nil
    follow(nil)
    directives.append(.keep(.term(term, vote: nil)))
  }

  mutating func follow(_ leader: UUID?) {
    role = .follower(leader: leader)
    heir = nil
  }

  private mutating func heard(leader: UUID, now: Instant) {
    lastHeard = now
    // Two leaders of one term cannot be: then this is no message of a voter.
    if self.leader == nil { follow(leader) }
  }

  func send(_ body: RaftMessage.Body, to voter: UUID, into directives: inout [Directive]) {
    directives.append(.send(RaftMessage(term: term, body), to: voter))
  }

  // MARK: What must hold

  public func checkInvariants() throws(BrokenInvariant) {
    try mustHold(log.snapshot.index <= decided && decided <= log.lastIndex, "decided what is not there: \(state)")
    try mustHold(log.lastTerm <= term, "an entry of a later term: \(state)")
    switch role {
    case .follower, .hopeful: break
    case .candidate: try mustHold(vote == id, "a candidate that votes for another: \(state)")
    case .leader(let progress):
      try mustHold(vote == id, "a leader that voted for another: \(state)")
      try mustHold(log.voters.union([id]).isSubset(of: progress.keys), "leads not all who vote: \(state)")
      for (voter, known) in progress {
        try mustHold(known.matched < known.next && known.matched <= log.lastIndex, "\(voter) is ahead: \(state)")
      }
    }
  }

  private var state: String {
    "\(id) \(role), term \(term), decided \(decided), log \(log.snapshot.index) to \(log.lastIndex) of \(log.lastTerm)"
  }
}
