// Voters around one wire, each with a disk: what is done to them comes from a test, and nothing happens by itself.

import Base

@testable import Raft

struct RaftBed {
  /// What a voter has on disk.
  struct Disk {
    var term: UInt64 = 0
    var vote: UUID?
    var log: RaftLog

    mutating func write(_ record: RaftCore.Record) {
      switch record {
      case .term(let term, let vote): (self.term, self.vote) = (term, vote)
      case .entries(let first, let entries):
        if first <= log.lastIndex { log.cut(from: first) }
        log.append(entries)
      case .snapshot(let snapshot): log.compact(snapshot)
      }
    }
  }

  struct Voter {
    var core: RaftCore
    var disk: Disk
    /// What a loss of power takes.
    var unsynced: [RaftCore.Record] = []
    /// Directives that are not carried out yet.
    var queue: [RaftCore.Directive] = []
    var applied: [String] = []
    var appliedThrough: UInt64 = 0
  }

  struct Packet {
    var message: RaftMessage
    var from: Int
    var to: Int
  }

  private(set) var voters: [Voter] = []
  var wire: [Packet] = []
  /// Pairs that cannot speak, in this direction.
  var cuts: Set<[Int]> = []
  var now = Instant(nanoseconds: 0)
  /// What was sent, kept and applied, a line each.
  var trace: [String] = []
  var leaders: [UInt64: Int] = [:]
  /// What voters have applied, by index: all must have the same.
  var decided: [UInt64: RaftEntry] = [:]
  var violations: [String] = []
  /// A broken disk, for the checks' own test: votes are not kept.
  var forgetsVotes = false

  /// Numbers begin with 1, and are also the ends of ids.
  subscript(number: Int) -> Voter {
    get { voters[number - 1] }
    _modify { yield &voters[number - 1] }
  }

  static func id(_ number: Int) -> UUID { UUID(high: 0, low: UInt64(number)) }
  static func number(_ id: UUID) -> Int { Int(id.low) }

  /// - Parameter others: numbers of nodes that do not vote yet.
  init(_ numbers: Range<Int>, others: Range<Int> = 0..<0) {
    let snapshot = RaftSnapshot(index: 0, term: 0, voters: Set(numbers.map(Self.id)), state: [])
    for number in Array(numbers) + Array(others) {
      let disk = Disk(log: RaftLog(snapshot))
      voters.append(
        Voter(core: RaftCore(id: Self.id(number), term: 0, vote: nil, log: disk.log, decided: 0, now: now), disk: disk))
    }
  }

  var leader: Int? { (1...voters.count).filter { self[$0].core.isLeader }.max { term($0) < term($1) } }
  func term(_ number: Int) -> UInt64 { self[number].core.term }

  // MARK: Events

  @discardableResult
  mutating func step<Result>(
    _ number: Int, _ event: (inout RaftCore, inout [RaftCore.Directive]) -> Result
  ) -> Result {
    var directives: [RaftCore.Directive] = []
    let result = event(&self[number].core, &directives)
    self[number].queue += directives
    if self[number].core.isLeader {
      let term = term(number)
      if let other = leaders[term], other != number { violations.append("\(other) and \(number) lead in term \(term)") }
      leaders[term] = number
    }
    carryOut(number)
    return result
  }

  mutating func tick(_ number: Int, random: UInt64 = 0) {
    step(number) { [now] in $0.tick(now: now, random: random, into: &$1) }
  }

  mutating func carryOut(_ number: Int) {
    while self[number].unsynced.isEmpty, let next = self[number].queue.first {
      self[number].queue.removeFirst()
      switch next {
      case .keep(let record):
        trace.append("\(number) keeps \(Self.text(record))")
        self[number].unsynced.append(record)
      case .send(let message, let receiver):
        let to = Self.number(receiver)
        if to == number {
          step(number) { [now] in $0.received(message, from: receiver, now: now, into: &$1) }
        } else {
          trace.append("\(number) to \(to): \(Self.text(message))")
          wire.append(Packet(message: message, from: number, to: to))
        }
      case .restore(let snapshot):
        trace.append("\(number) restores \(snapshot.index)")
        self[number].applied = String(decoding: snapshot.state, as: UTF8.self).split(separator: ",").map(String.init)
        self[number].appliedThrough = snapshot.index
      case .apply(let first, let entries):
        for (offset, entry) in entries.enumerated() { apply(entry, at: first + UInt64(offset), number) }
      }
    }
  }

  private mutating func apply(_ entry: RaftEntry, at index: UInt64, _ number: Int) {
    if let known = decided[index], known != entry {
      violations.append("\(number) applies \(entry) at \(index), where \(known) was decided")
    }
    if index != self[number].appliedThrough + 1 {
      violations.append("\(number) applies \(index) behind \(self[number].appliedThrough)")
    }
    decided[index] = entry
    self[number].appliedThrough = index
    if case .command(let bytes) = entry.content {
      self[number].applied.append(String(decoding: bytes, as: UTF8.self))
      trace.append("\(number) applies \(String(decoding: bytes, as: UTF8.self))")
    }
  }

  /// What a voter wrote is on its disk.
  mutating func sync(_ number: Int) {
    guard !self[number].unsynced.isEmpty else { return }
    for record in self[number].unsynced {
      if forgetsVotes, case .term(let term, _) = record {
        self[number].disk.write(.term(term, vote: nil))
      } else {
        self[number].disk.write(record)
      }
    }
    self[number].unsynced = []
    carryOut(number)
  }

  mutating func deliver(_ place: Int) {
    let packet = wire.remove(at: place)
    if cuts.contains([packet.from, packet.to]) { return }
    step(packet.to) { [now] in $0.received(packet.message, from: Self.id(packet.from), now: now, into: &$1) }
  }

  /// Delivers the first packet from one to another, and lets both write.
  mutating func deliver(from: Int, to: Int) {
    if let place = wire.firstIndex(where: { $0.from == from && $0.to == to }) { deliver(place) }
    while !self[to].unsynced.isEmpty { sync(to) }
  }

  /// Delivers and syncs until nothing is left to be done. After a violation, messages may go round for ever.
  mutating func settle() {
    while violations.isEmpty, !wire.isEmpty || voters.contains(where: { !$0.unsynced.isEmpty }) {
      for number in 1...voters.count { sync(number) }
      if !wire.isEmpty { deliver(0) }
    }
  }

  /// A voter loses its power and starts again.
  mutating func restart(_ number: Int) {
    let disk = self[number].disk
    self[number] = Voter(
      core: RaftCore(
        id: Self.id(number), term: disk.term, vote: disk.vote, log: disk.log, decided: 0, now: now),
      disk: disk)
    step(number) { $0.start(into: &$1) }
  }

  mutating func compact(_ number: Int) {
    let voter = self[number]
    let state = Array(voter.applied.joined(separator: ",").utf8)
    step(number) { $0.compact(through: voter.appliedThrough, state: state, into: &$1) }
  }

  // MARK: Words

  static func text(_ record: RaftCore.Record) -> String {
    switch record {
    case .term(let term, let vote): "term \(term)" + (vote.map { ", its vote for \(number($0))" } ?? "")
    case .entries(let first, let entries): "\(first): \(entries.map(text).joined(separator: ", "))"
    case .snapshot(let snapshot): "a snapshot of \(snapshot.index)"
    }
  }

  static func text(_ entry: RaftEntry) -> String {
    switch entry.content {
    case .blank: "blank"
    case .voters(let voters): "voters \(voters.map(number).sorted())"
    case .command(let bytes): String(decoding: bytes, as: UTF8.self)
    }
  }

  static func text(_ message: RaftMessage) -> String {
    let text =
      switch message.body {
      case .askVote(let index, let term, let isTrial, let isCalled):
        "\(isTrial ? "would you vote" : isCalled ? "vote, I am called" : "vote") for \(index) of \(term)?"
      case .vote(let isGranted, let isTrial): (isGranted ? "yes" : "no") + (isTrial ? ", I would" : "")
      case .append(let index, _, let entries, let decided):
        "behind \(index) [\(entries.map(Self.text).joined(separator: ", "))], decided \(decided)"
      case .install(let snapshot): "a snapshot of \(snapshot.index)"
      case .appended(let isSame, let index): (isSame ? "same through " : "another at ") + "\(index)"
      case .takeOver: "take over"
      }
    return "(\(message.term)) \(text)"
  }
}
