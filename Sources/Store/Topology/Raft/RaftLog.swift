// The log of one voter: what was decided long ago as one snapshot, and the entries behind it. Who votes stands in the
// log itself, and counts from when it was appended, decided or not (Ongaro 2014, section 4.1).

import Base

public struct RaftEntry: Equatable, Sendable {
  public enum Content: Equatable, Sendable {
    /// What a new leader begins with: entries of earlier terms are decided by one of its own.
    case blank
    /// From here on these vote.
    case voters(Set<UUID>)
    /// For whoever applies the log.
    case command([UInt8])
  }

  public var term: UInt64
  public var content: Content

  public init(term: UInt64, _ content: Content) {
    self.term = term
    self.content = content
  }

  /// About what it takes in a message.
  var byteCount: Int {
    switch content {
    case .blank: 16
    case .voters(let voters): 16 + 16 * voters.count
    case .command(let bytes): 16 + bytes.count
    }
  }
}

/// What all entries up to an index have led to.
public struct RaftSnapshot: Equatable, Sendable {
  /// The last entry that is in it, and its term; 0 where there is none.
  public var index: UInt64
  public var term: UInt64
  public var voters: Set<UUID>
  /// For whoever applies the log.
  public var state: [UInt8]

  public init(index: UInt64, term: UInt64, voters: Set<UUID>, state: [UInt8]) {
    self.index = index
    self.term = term
    self.voters = voters
    self.state = state
  }
}

public struct RaftLog: Equatable, Sendable {
  public private(set) var snapshot: RaftSnapshot
  /// The first one's index is the snapshot's + 1.
  public private(set) var entries: [RaftEntry]
  /// Entries that say who votes.
  private var elections: [UInt64] = []

  public init(_ snapshot: RaftSnapshot, entries: [RaftEntry] = []) {
    self.snapshot = snapshot
    self.entries = []
    append(entries)
  }

  /// The log that somebody begins: others vote, but nobody has led yet.
  public static func begun(voters: Set<UUID>, state: [UInt8]) -> RaftLog {
    RaftLog(RaftSnapshot(index: 1, term: 1, voters: voters, state: state))
  }

  /// The log of who is to learn it.
  public static let unknown = RaftLog(RaftSnapshot(index: 0, term: 0, voters: [], state: []))

  /// As it was begun: a leader's first act is an entry.
  var isUnled: Bool { lastIndex == 1 }

  public var lastIndex: UInt64 { snapshot.index + UInt64(entries.count) }
  public var lastTerm: UInt64 { entries.last?.term ?? snapshot.term }

  /// Who votes now.
  public var voters: Set<UUID> {
    guard let index = elections.last, case .voters(let voters) = self[index].content else { return snapshot.voters }
    return voters
  }

  /// The entry that said so; the snapshot's last where it is in there.
  var votersIndex: UInt64 { elections.last ?? snapshot.index }

  /// An entry that is there.
  public subscript(index: UInt64) -> RaftEntry { entries[Int(index - snapshot.index) - 1] }

  /// Nil where it is not known: in the snapshot, or behind the end.
  func term(at index: UInt64) -> UInt64? {
    if index == snapshot.index { return snapshot.term }
    return index > snapshot.index && index <= lastIndex ? self[index].term : nil
  }

  /// Entries from an index on: one at least, if there is one, and no more than fit.
  func entries(from first: UInt64, maxBytes: Int) -> [RaftEntry] {
    var bytes = 0
    let rest = entries[Int(first - snapshot.index - 1)...]
    return Array(
      rest.prefix { entry in
        defer { bytes += entry.byteCount }
        return bytes == 0 || bytes + entry.byteCount <= maxBytes
      })
  }

  func entries(behind index: UInt64, through last: UInt64) -> [RaftEntry] {
    Array(entries[Int(index - snapshot.index)..<Int(last - snapshot.index)])
  }

  mutating func append(_ more: [RaftEntry]) {
    for entry in more {
      entries.append(entry)
      if case .voters = entry.content { elections.append(lastIndex) }
    }
  }

  /// Forgets the entries from an index on.
  mutating func cut(from index: UInt64) {
    entries.removeLast(Int(lastIndex + 1 - index))
    elections.removeAll { $0 >= index }
  }

  /// Takes a snapshot, and forgets the entries that are in it.
  mutating func compact(_ newer: RaftSnapshot) {
    // What is behind it stays only if it is of the same log.
    let isContinued = term(at: newer.index) == newer.term
    entries = isContinued ? Array(entries[Int(newer.index - snapshot.index)...]) : []
    elections = isContinued ? elections.filter { $0 > newer.index } : []
    snapshot = newer
  }

  /// Who voted when an entry was the last one.
  func voters(at index: UInt64) -> Set<UUID> {
    guard let election = elections.last(where: { $0 <= index }), case .voters(let voters) = self[election].content
    else {
      return snapshot.voters
    }
    return voters
  }
}
