// What a replica has promised, accepted and learnt of one partition. It is on disk before the replica answers.

import Base
import Data

public struct Acceptor: Equatable, Sendable, ByteCodable {
  public private(set) var promised = Ballot.none
  /// The newest, while it is not known to be decided.
  public private(set) var accepted: Proposal?
  /// The newest that is known to be; its rows are here.
  public private(set) var decided: Proposal?

  public init() {}

  /// Whose it is, if it has a proposal.
  public var partition: PartitionKey? { (decided ?? accepted)?.change.key }

  /// Accepts nothing older from now on.
  /// - Returns: false where something newer was promised.
  public mutating func promise(_ ballot: Ballot) -> Bool {
    guard ballot.follows(promised) else { return false }
    promised = ballot
    return true
  }

  /// Accepts nothing as old as that either.
  public mutating func promise(atLeast ballot: Ballot) { promised = max(promised, ballot) }

  /// - Parameter last: the ballot that was decided last, as the proposer knows. Without a promise it must be the last
  ///   that was heard of here, too.
  /// - Returns: false where something newer was promised.
  public mutating func accept(_ proposal: Proposal, behind last: Ballot?) -> Bool {
    guard proposal.ballot == promised || proposal.ballot.follows(promised) else { return false }
    guard proposal.fastQuorum.isEmpty || promised == last else { return false }
    promised = proposal.ballot
    // Its decision may have overtaken it.
    if proposal.ballot != decided?.ballot { accepted = proposal }
    return true
  }

  /// Learns that a proposal is decided.
  /// - Returns: false where it was known, or a newer one.
  public mutating func learn(_ proposal: Proposal) -> Bool {
    guard proposal.ballot > decided?.ballot ?? .none else { return false }
    // Who did not know that it stands may have proposed it once more: nothing between the two can stand.
    let isAgain = accepted.map { $0.origin == proposal.origin && $0.ballot > proposal.ballot } ?? false
    let proposal = isAgain ? accepted ?? proposal : proposal
    decided = proposal
    // What is older can no longer stand: it would only lie here.
    promised = max(promised, proposal.ballot)
    if let accepted, accepted.ballot <= proposal.ballot { self.accepted = nil }
    return true
  }

  /// Learns that what it has accepted is decided.
  public mutating func learnAccepted() { if let accepted { _ = learn(accepted) } }

  /// Its word does not count any more.
  public mutating func forgetAccepted() { accepted = nil }

  /// Drops the values that a deletion of the partition hides. The ballots stay.
  public mutating func erase(by deletion: Partition) throws(DecodeError) {
    accepted = try accepted?.erased(by: deletion)
    decided = try decided?.erased(by: deletion)
  }

  public func encode(to writer: inout ByteWriter) {
    promised.encode(to: &writer)
    writer.uint8((accepted == nil ? 0 : 1) | (decided == nil ? 0 : 2))
    accepted?.encode(to: &writer)
    decided?.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    promised = try Ballot(from: &reader)
    let flags = try reader.uint8()
    guard flags < 4 else { throw .badValue("acceptor") }
    accepted = flags & 1 != 0 ? try Proposal(from: &reader) : nil
    decided = flags & 2 != 0 ? try Proposal(from: &reader) : nil
  }
}
