// Replicas and proposers of one partition without wire or disk: messages are delivered in any order, or lost.

import Base
import Data
import Ring

@testable import Paxos

final class PaxosReplica {
  var state = Acceptor()
  var rows: [Partition] = []
  /// Decisions alone have changed the rows since this was promised or accepted.
  var steady: Ballot?

  func learn(_ proposal: Proposal) {
    _ = state.learn(proposal)
    add(proposal.change)
  }

  func write(_ partition: Partition) {
    steady = nil
    add(partition)
  }

  private func add(_ partition: Partition) {
    rows = (try? Partition.merged(rows + [partition])).map { [$0] } ?? rows
  }

  func promise(_ ballot: Ballot) -> Bool {
    guard state.promise(ballot) else { return false }
    steady = ballot
    return true
  }

  func accept(_ proposal: Proposal, _ last: Proposal?) -> Bool {
    let isFast = !proposal.fastQuorum.isEmpty
    guard !isFast || steady == last?.ballot, state.accept(proposal, behind: last?.ballot) else { return false }
    if isFast { steady = proposal.ballot }
    if let last, last.ballot > state.decided?.ballot ?? .none { learn(last) }
    return true
  }
}

/// Adds one to a number that all share.
final class PaxosClient {
  let bed: PaxosBed
  var proposer: Proposer
  let node: UUID
  /// What it has made of the number, by the proposal that did.
  var made: [Ballot: Int] = [:]
  var outcome: Proposer.Outcome?
  var roundTrips = 0
  /// The number that was written beside it, as this client's change went by it.
  private(set) var seen = 0
  /// What its last change has left, where the next may go by it.
  private var left: (last: Proposal, value: Int, seen: Int)?
  var rows: [ReadResponse]? { if case .rows(let rows) = outcome { rows } else { nil } }

  /// - Parameter before: the client whose change was this node's last.
  init(_ bed: PaxosBed, _ number: UInt64, isRead: Bool = false, behind before: PaxosClient? = nil) {
    self.bed = bed
    node = before?.node ?? UUID(high: 9, low: number)
    if let before, case .decided(let last, _) = before.outcome, before.proposer.leavesAll {
      left = before.made[last.origin].map { (last, $0, before.seen) }
    }
    proposer = Proposer(node: node, electorate: bed.electorate, isRead: isRead, last: left?.last)
  }

  func step(_ event: (inout Proposer, inout [Proposer.Directive]) -> Void) {
    guard outcome == nil else { return }
    var directives: [Proposer.Directive] = []
    event(&proposer, &directives)
    for directive in directives { perform(directive) }
  }

  func start() { step { $0.start(microseconds: bed.now, into: &$1) } }

  private func perform(_ directive: Proposer.Directive) {
    switch directive {
    case .prepare(let round, let ballot):
      roundTrips += 1
      for host in bed.hosts {
        let heard = { [self] (promise: Promise?) in
          step {
            $0.promised(promise, by: host, round: round, microseconds: bed.now, random: bed.random.next(), into: &$1)
          }
        }
        bed.send(to: host, heard) { replica in
          let isPromised = ballot.map { replica.promise($0) } ?? false
          let rows = ReadResponse(partitions: replica.rows, hasMore: false)
          return Promise(isPromised: isPromised, state: replica.state, rows: rows)
        }
      }
    case .accept(let round, let proposal, let last):
      roundTrips += 1
      for host in bed.hosts {
        let heard = { [self] (acceptance: Acceptance?) in
          step {
            $0.accepted(
              acceptance, by: host, round: round, microseconds: bed.now, random: bed.random.next(), into: &$1)
          }
        }
        bed.send(to: host, heard) { replica in
          let isAccepted = replica.accept(proposal, last)
          return Acceptance(isAccepted: isAccepted, promised: replica.state.promised)
        }
      }
    case .evaluate(let ballot, let answers):
      let value = (answers.map { PaxosBed.value($0) } ?? left?.value ?? 0) + 1
      seen = answers.map { PaxosBed.value($0, column: 2) } ?? left?.seen ?? 0
      made[ballot] = value
      let change = PaxosBed.partition(value, at: ballot.timestampMicroseconds(of: 0))
      step { $0.conclude(change, of: PaxosBed.key, into: &$1) }
    case .tell(let proposal, let hosts): tell(proposal, hosts ?? bed.hosts)
    case .pause:
      bed.messages.append { [self] in step { $0.resume(bed.electorate, microseconds: bed.now, into: &$1) } }
    case .wait(let round, _): bed.messages.append { [self] in step { $0.hurry(round: round, into: &$1) } }
    case .finish(let outcome):
      self.outcome = outcome
      if case .decided(let proposal, _) = outcome { tell(proposal, bed.hosts) }
    }
  }

  private func tell(_ proposal: Proposal, _ hosts: [UUID]) {
    for host in hosts { bed.send(to: host, { _ in }, { $0.learn(proposal) }) }
  }
}

final class PaxosBed {
  static let key = PartitionKey(token: 1, bytes: [1])
  let hosts: [UUID]
  let replicas: [UUID: PaxosReplica]
  var random: SeededGenerator
  var messages: [() -> Void] = []
  var now: Int64 = 1_000_000
  /// Messages come in the order in which they were sent.
  var isOrderly = false
  /// One message in so many is lost; 0: none.
  var loses = 0
  /// The replica that is gaining the range.
  var filling: UUID?

  init(replicas count: Int, seed: UInt64) {
    hosts = (1...count).map { UUID(high: 1, low: UInt64($0)) }
    replicas = Dictionary(uniqueKeysWithValues: hosts.map { ($0, PaxosReplica()) })
    random = SeededGenerator(seed: seed)
  }

  var electorate: Electorate {
    let majority = Requirement(total: hosts.count / 2 + 1)
    let voters = hosts.map { host in
      var voter = Electorate.Voter(hostID: host, isNow: host != filling)
      voter.isFilling = host == filling
      return voter
    }
    return Electorate(voters: voters, now: majority, next: filling == nil ? nil : majority)
  }

  /// A request and its answer; one of them may be lost, and then nil is heard.
  func send<Answer>(
    to host: UUID, _ heard: @escaping (Answer?) -> Void, _ request: @escaping (PaxosReplica) -> Answer
  ) {
    messages.append { [self] in
      guard let replica = replicas[host], !isLost else {
        messages.append { heard(nil) }
        return
      }
      let answer = request(replica)
      let isLost = isLost
      messages.append { heard(isLost ? nil : answer) }
    }
  }

  /// Writes a value beside the number without asking what is there.
  /// - Parameter done: called once a quorum has it.
  func write(_ value: Int, done: @escaping () -> Void) {
    let partition = Self.partition(value, at: Int64(value), column: 2)
    var written = 0
    for host in hosts {
      let heard = { [self] (answer: Void?) in
        written += answer == nil ? 0 : 1
        if written == hosts.count / 2 + 1 { done() }
      }
      send(to: host, heard) { $0.write(partition) }
    }
  }

  private var isLost: Bool { loses > 0 && random.next() % UInt64(loses) == 0 }

  /// Delivers one of the messages on their way.
  /// - Returns: whether there was one.
  func deliver() -> Bool {
    guard !messages.isEmpty else { return false }
    now += Int64(random.next() % 200)
    messages.remove(at: isOrderly ? 0 : Int(random.next() % UInt64(messages.count)))()
    return true
  }

  static func partition(_ value: Int, at timestamp: Int64, column: UInt16 = 1) -> Partition {
    let cell = Cell(column: column, timestampMicroseconds: timestamp, value: Values.int(Int32(value)))
    return Partition(key: key, entries: [.row(clustering: [], Row(cells: [cell]))])
  }

  static func value(_ answers: [ReadResponse], column: UInt16 = 1) -> Int {
    guard let merged = try? ReadResponse.merged(answers, isReversed: false),
      let row = try? merged.partitions.first?.entries.first?.row(),
      let bytes = row.cells.first(where: { $0.column == column })?.value
    else { return 0 }
    return Int(Values.int(bytes) ?? 0)
  }
}
