// Forgets what this replica has said about partitions that nobody has changed for long (`Paxos/Acceptor.swift`).
//
// The last decision is needed until each replica has heard of it: one that has not may have an older proposal, which
// would be taken for half done. So the others are asked, and told where they have missed it. And whoever has proposed
// something looks for its fate among the last decisions: until its client has an answer, they stay. Promises alone can
// go at any time: one for all partitions stands for them (`AcceptorRecords`).

import Base
import Data
import Paxos
import Peers
import Storage
import World

/// Bound to the loop that owns the store.
public final class StateSweep {
  private struct Settled {
    var place: PaxosPlace
    var promised: Ballot
    /// Since when it has been known that all have heard of it.
    var since: Instant
  }

  private static let pageRecords = 256
  /// Every second.
  private static let maxPages = 8
  /// No client waits for longer.
  private static let maxPatience = Duration.seconds(10)

  private let replica: SerialReplica
  private let calls: SerialCalls
  private let clock: any Clock
  private let age: Duration
  /// The last record of the last page.
  private var last: [UInt8]?
  private var nextPass = Instant(nanoseconds: 0)
  private var isAsking = false
  private var pagesLeft = 0
  /// The oldest first: ten seconds' pages at most.
  private var settled: [Settled] = []
  /// The table of an incarnation.
  private let table: (UInt32) -> UUID?
  /// The other replicas of a partition; nil while one is away, or another one comes.
  private let others: (PaxosPlace) -> [UUID]?

  /// - Parameter age: how long a partition's state is kept behind its last change.
  public init(
    replica: SerialReplica, calls: SerialCalls, clock: any Clock, age: Duration, table: @escaping (UInt32) -> UUID?,
    others: @escaping (PaxosPlace) -> [UUID]?
  ) {
    self.table = table
    self.others = others
    self.replica = replica
    self.calls = calls
    self.clock = clock
    self.age = age
  }

  /// Once a second.
  public func step() {
    let due = settled.prefix { clock.now >= $0.since + min(age, Self.maxPatience) }
    for state in due { replica.forget(state.place, promised: state.promised) }
    settled.removeFirst(due.count)
    pagesLeft = Self.maxPages
    if !isAsking { readPage() }
  }

  private func readPage() {
    guard pagesLeft > 0, clock.now >= nextPass else { return }
    pagesLeft -= 1
    // A damaged record is passed by with the rest of this pass.
    let page = (try? replica.records(after: last, limit: Self.pageRecords)) ?? []
    last = page.last?.key
    if page.isEmpty { nextPass = clock.now + age / 24 }
    ask(about: page)
  }

  private func ask(about page: [AcceptorRecords.Record]) {
    var found: [Settled] = []
    var questions: [UUID: DecidedBallots] = [:]
    let newest = clock.wallMicroseconds - age.wholeNanoseconds / 1000
    for record in page {
      guard let key = record.partition, let table = table(record.incarnation) else { continue }
      let place = PaxosPlace(table: table, incarnation: record.incarnation, key: key)
      guard let state = replica.settledState(place), state.promised.microseconds < newest else { continue }
      if let decided = state.decided {
        guard let others = others(place) else { continue }
        for host in others { questions[host, default: DecidedBallots([])].ballots.append((place, decided.ballot)) }
      }
      found.append(Settled(place: place, promised: state.promised, since: clock.now))
    }
    var left = questions.count
    // Nobody has to be waited for: the next page in this turn would hold others up.
    guard left > 0 else {
      settled += found
      return
    }
    isAsking = true
    var missed: Set<PaxosPlace> = []
    for (host, question) in questions.sorted(by: { $0.key < $1.key }) {
      calls.findMissed(among: question, at: host) { [self] answer in
        if case .success(let answer) = answer { tell(answer, host) }
        missed.formUnion(((try? answer.get()) ?? question).ballots.map(\.place))
        left -= 1
        guard left == 0 else { return }
        isAsking = false
        settled += found.filter { !missed.contains($0.place) }
        readPage()
      }
    }
  }

  /// It is asked again in the next pass.
  private func tell(_ missed: DecidedBallots, _ host: UUID) {
    for (place, _) in missed.ballots {
      guard let decided = replica.settledState(place)?.decided else { continue }
      sometimes("missed decision told by the sweep")
      calls.learn(Decision(place: place, proposal: decided), at: host) { _ in }
    }
  }
}
