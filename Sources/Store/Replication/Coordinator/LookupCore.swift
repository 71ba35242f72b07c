// One index lookup. Every part of its token range must be answered by as many replicas as the consistency level
// requires. Each host is asked once, for the whole range.
//
// The answers are united, never intersected or compared: the replica that has a row's newest value may be the only one
// with its entry.

import Base
import Data
import Peers
import Ring

struct LookupCore: Core {
  enum Directive: Equatable {
    case ask(UUID)
    case finish(Result<IndexMatches, RequestFailure>)
  }

  private enum State { case asked, slow, answered, failed }

  /// A number of answers that must come from these hosts, the nearest first.
  private struct Need: Hashable {
    var hosts: [UUID]
    var required: Int
    var place = ""
  }

  private let consistency: Consistency
  private let isReversed: Bool
  private var needs: [Need] = []
  /// This many of the first needs are met.
  private var metCount = 0
  private var states: [UUID: State] = [:]
  private var answers: [IndexMatches] = []
  private var failures: [FailedReplica] = []
  private var overloaded: Set<UUID> = []
  private(set) var isOver = false

  /// - Parameter parts: the replicas of each part, the nearest first.
  init(parts: [[ReplicaState]], _ requirement: Requirement, _ consistency: Consistency, isReversed: Bool) {
    self.consistency = consistency
    self.isReversed = isReversed
    var seen: Set<Need> = []
    for replicas in parts {
      let alive = replicas.filter { $0.isAlive && requirement.counts($0.datacenter) }
      let shares = requirement.each.map { share in
        Need(
          hosts: alive.filter { $0.datacenter == share.datacenter }.map(\.hostID), required: share.required,
          place: share.place)
      }
      needs += (shares + [Need(hosts: alive.map(\.hostID), required: requirement.total)]).filter {
        seen.insert($0).inserted
      }
    }
  }

  /// Whether some replica has not been asked.
  var hasSpare: Bool { needs.contains { $0.hosts.contains { states[$0] == nil } } }

  mutating func start(into directives: inout [Directive]) {
    defer { assertInvariants() }
    guard let short = needs.first(where: { $0.hosts.count < $0.required }) else { return advance(into: &directives) }
    let failure = RequestFailure.unavailable(
      consistency, required: short.required, alive: short.hosts.count, place: short.place)
    finish(.failure(failure), into: &directives)
  }

  mutating func replied(
    _ outcome: Result<IndexMatches, PeerFailure>, from host: UUID, into directives: inout [Directive]
  ) {
    defer { assertInvariants() }
    guard !isOver else { return }
    switch outcome {
    case .success(let matches):
      states[host] = .answered
      answers.append(matches)
      // An answer leaves nobody else to be asked.
      finishIfMet(into: &directives)
    case .failure(let failure):
      states[host] = .failed
      if failure == .overloaded { overloaded.insert(host) }
      if failure != .unreachable { failures.append(FailedReplica(host, failure)) }
      advance(into: &directives)
    }
  }

  /// Asks others besides those that have not answered yet.
  mutating func speculate(into directives: inout [Directive]) {
    guard !isOver else { return }
    states = states.mapValues { $0 == .asked ? .slow : $0 }
    advance(into: &directives)
  }

  mutating func expire(into directives: inout [Directive]) {
    guard !isOver, let unmet = needs.first(where: { !isMet($0) }) else { return }
    finish(.failure(timeout(unmet)), into: &directives)
  }

  func checkInvariants() throws(BrokenInvariant) {
    let isWaiting = states.values.contains { $0 == .asked || $0 == .slow }
    guard isOver || isWaiting else { throw BrokenInvariant("a lookup waits for nobody: \(self)") }
  }

  private func count(_ need: Need, _ wanted: State...) -> Int {
    need.hosts.count { states[$0].map(wanted.contains) ?? false }
  }

  private func isMet(_ need: Need) -> Bool { count(need, .answered) >= need.required }

  private mutating func finishIfMet(into directives: inout [Directive]) {
    while metCount < needs.count, isMet(needs[metCount]) { metCount += 1 }
    guard metCount == needs.count else { return }
    finish(.success(union(of: answers[...])), into: &directives)
  }

  /// By halves, so that an entry is copied a few times only.
  private func union(of answers: ArraySlice<IndexMatches>) -> IndexMatches {
    guard answers.count > 2 else { return IndexMatches(merging: Array(answers), isReversed: isReversed) }
    let halves = [answers.prefix(answers.count / 2), answers.dropFirst(answers.count / 2)]
    return IndexMatches(merging: halves.map(union), isReversed: isReversed)
  }

  private mutating func advance(into directives: inout [Directive]) {
    finishIfMet(into: &directives)
    guard !isOver else { return }
    if let lost = needs.first(where: { $0.hosts.count - count($0, .failed) < $0.required }) {
      if lost.hosts.count - count(lost, .failed) + lost.hosts.count(where: overloaded.contains) >= lost.required {
        let cause = "Too many index searches are waiting on the replicas. Send fewer at once, or retry later"
        return finish(.failure(.overloaded(cause)), into: &directives)
      }
      let refusal = RequestFailure.readFailure(
        consistency, received: count(lost, .answered), required: lost.required, failures: failures, hasData: false)
      return finish(.failure(failures.isEmpty ? timeout(lost) : refusal), into: &directives)
    }
    for need in needs {
      let lacking = need.required - count(need, .asked, .answered)
      for host in need.hosts.filter({ states[$0] == nil }).prefix(max(0, lacking)) {
        states[host] = .asked
        directives.append(.ask(host))
      }
    }
  }

  private func timeout(_ need: Need) -> RequestFailure {
    .readTimeout(consistency, received: count(need, .answered), required: need.required, hasData: false)
  }

  private mutating func finish(_ result: Result<IndexMatches, RequestFailure>, into directives: inout [Directive]) {
    isOver = true
    directives.append(.finish(result))
  }
}
