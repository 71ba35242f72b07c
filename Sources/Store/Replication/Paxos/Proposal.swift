// A change of one partition that is to be decided, or was.

import Base
import Data

/// It never changes, and many hold it: one object costs less than its copies.
public final class Proposal: Equatable, Sendable, ByteCodable, CustomStringConvertible {
  /// So many nodes' earlier ones are named.
  static let maxPast = 16
  private static let maxVoters = 64

  /// Under which it is proposed now.
  public let ballot: Ballot
  /// Under which it was proposed first: its name, whoever brings it to its end.
  public let origin: Ballot
  /// The origins of those that were decided before it, the newest last, and for each node only its newest: it makes one
  /// after the other, and who was interrupted finds here what became of its own.
  let past: [Ballot]
  /// What it writes; without entries it changes nothing.
  public let change: Partition
  /// Proposed without a promise (a fast round, Lamport's Fast Paxos): it stands only if all of these accept it. None:
  /// if a quorum does.
  public let fastQuorum: [UUID]

  init(ballot: Ballot, origin: Ballot, behind last: Proposal?, change: Partition, fastQuorum: [UUID] = []) {
    self.ballot = ballot
    self.origin = origin
    self.change = change
    self.fastQuorum = fastQuorum
    past =
      last.map { last in
        Array((last.past.filter { $0.node != last.origin.node } + [last.origin]).suffix(Self.maxPast))
      } ?? []
  }

  private init(_ proposal: Proposal, change: Partition, fastQuorum: [UUID]) {
    ballot = proposal.ballot
    origin = proposal.origin
    past = proposal.past
    self.change = change
    self.fastQuorum = fastQuorum
  }

  /// The same for a quorum.
  var settled: Proposal { fastQuorum.isEmpty ? self : Proposal(self, change: change, fastQuorum: []) }

  /// With a deletion in place of the values that it hides. A replica that learns this form ends up with the same rows
  /// as one that gets the original and the deletion.
  func erased(by deletion: Partition) throws(DecodeError) -> Proposal {
    guard change.entries.contains(where: \.isRow) else { return self }
    return Proposal(self, change: try Partition.merged([change, deletion]), fastQuorum: fastQuorum)
  }

  public var description: String {
    "proposal(\(ballot), origin: \(origin), past: \(past), \(change), all of: \(fastQuorum))"
  }

  public static func == (a: Proposal, b: Proposal) -> Bool {
    a === b
      || (a.ballot == b.ballot && a.origin == b.origin && a.past == b.past && a.change == b.change
        && a.fastQuorum == b.fastQuorum)
  }

  public func encode(to writer: inout ByteWriter) {
    ballot.encode(to: &writer)
    origin.encode(to: &writer)
    writer.list(past)
    change.encode(to: &writer)
    writer.list(fastQuorum)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    ballot = try Ballot(from: &reader)
    origin = try Ballot(from: &reader)
    past = try reader.list(max: Self.maxPast)
    change = try Partition(from: &reader)
    fastQuorum = try reader.list(max: Self.maxVoters)
  }
}
