// What a replica need not say of partitions any more (`StateSweep` finds them).

import Base
import Data
import Paxos
import Peers
import Storage
import World

extension SerialReplica {
  private static let maxForgottenAtOnce = 10_000
  /// With it begin the keys of all records and lists.
  private static let prefix = Array("paxos/".utf8)

  // MARK: Damage

  /// Where some of what this node has said is lost, the rest cannot be trusted: a list that is gone makes a proposal
  /// seem decided. So it begins as a new replica does, and has no word before its rows are compared with the others'.
  /// - Throws: why the store takes no writes.
  public func forgetIfDamaged() throws(StorageFailure) {
    guard store.quarantine.gaps.hasRecords(prefix: Self.prefix) else { return }
    try store.quarantine.changeGaps { $0.doubtAllRows() }
    defer { startAnew() }
    try store.deleteAllLocal(prefix: Self.prefix)
    sometimes("promises lost")
  }

  /// Before it has a word again: whatever it may have promised was older.
  /// - Parameter microseconds: now, as the cluster has it.
  /// - Throws: why the store takes no writes.
  public func promise(until microseconds: Int64) throws(StorageFailure) {
    try records.promise(Ballot(microseconds: microseconds, node: Ballot.none.node))
  }

  // MARK: Tables that are gone

  /// Gives up what was said about a table's partitions (DROP, TRUNCATE), in the background.
  public func drop(incarnation: UInt32) { dropped.insert(incarnation) }

  /// The same for each incarnation that no table has.
  /// - Throws: `corrupt`, `io`.
  public func dropUnknown(except current: Set<UInt32>) throws(StorageFailure) {
    for incarnation in try records.incarnations() where !current.contains(incarnation) {
      drop(incarnation: incarnation)
    }
  }

  func forgetDropped() {
    guard let incarnation = dropped.min() else { return }
    let gone = open.keys.filter { $0.incarnation == incarnation }
    for place in gone.sorted(by: { PartitionKey.precedes($0.key, $1.key) }) { forget(place) }
    // The disk may be full, or broken: then it is tried again.
    let isDone = try? records.drop(incarnation, atMost: Self.maxForgottenAtOnce)
    if isDone ?? false { dropped.remove(incarnation) }
  }

  // MARK: Partitions that nobody changes

  /// Records of what was said, those behind `last`; none at the end.
  func records(after last: [UInt8]?, limit: Int) throws(StorageFailure) -> [AcceptorRecords.Record] {
    try records.page(after: last, limit: limit)
  }

  /// What was said about a partition; nil while something is under way with it, or where it cannot be read.
  func settledState(_ place: PaxosPlace) -> Acceptor? {
    guard isLoaded, open[place] == nil, unwritten[place] == nil else { return nil }
    return try? look(at: place)
  }

  /// Without keeping it in memory.
  private func look(at place: PaxosPlace) throws(StorageFailure) -> Acceptor {
    if let entry = remembered(place) { return entry.state }
    var state = try records.read(AcceptorRecords.key(place)) ?? Acceptor()
    if open[place] == nil { state.learnAccepted() }
    return state
  }

  /// Answers with those of these decisions that have not come here. Nothing older than the others is accepted any more.
  func findMissed(
    among decisions: DecidedBallots, completion: @escaping (Result<DecidedBallots, PeerFailure>) -> Void
  ) {
    do throws(PeerFailure) {
      if !isLoaded { try storing(load) }
      var missed = DecidedBallots([])
      for (place, ballot) in decisions.ballots {
        let state = try storing { () throws(StorageFailure) in try look(at: place) }
        if let decided = state.decided, decided.ballot >= ballot { continue }
        // Whoever has heard of nothing brings nothing up.
        if state.partition == nil, ballot.microseconds <= clock.wallMicroseconds {
          try storing { () throws(StorageFailure) in try records.promise(ballot) }
        } else {
          missed.ballots.append((place, ballot))
        }
      }
      answerSynced(missed, completion)
    } catch { completion(.failure(error)) }
  }

  /// Forgets what was said about a partition, if it has promised nothing since.
  func forget(_ place: PaxosPlace, promised: Ballot) {
    guard settledState(place)?.promised == promised else { return }
    // Where it cannot be stored, it is tried again.
    guard (try? records.forget(AcceptorRecords.key(place), promised: promised)) != nil else { return }
    known.remove(place)
    sometimes("what was said of a partition forgotten")
  }
}
