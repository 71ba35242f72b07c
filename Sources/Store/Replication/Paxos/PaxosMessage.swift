// What is asked of a partition's replicas, and what they answer.

import Base
import Data

/// A partition whose changes have one order.
public struct PaxosPlace: Hashable, Sendable, ByteCodable {
  public var table: UUID
  public var incarnation: UInt32
  public var key: PartitionKey

  public init(table: UUID, incarnation: UInt32, key: PartitionKey) {
    self.table = table
    self.incarnation = incarnation
    self.key = key
  }

  public init(_ mutation: Mutation) {
    self.init(table: mutation.table, incarnation: mutation.incarnation, key: mutation.partition.key)
  }

  public func encode(to writer: inout ByteWriter) {
    writer.uuid(table)
    writer.uint32(incarnation)
    key.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    table = try reader.uuid()
    incarnation = try reader.uint32()
    key = try PartitionKey(from: &reader)
  }
}

/// Asks for a replica's rows, and for its promise to accept nothing older than a ballot.
public struct PrepareRequest: Equatable, Sendable, ByteCodable {
  /// Nil: only a look.
  public var ballot: Ballot?
  /// It reads one partition.
  public var command: ReadCommand

  public init(ballot: Ballot?, command: ReadCommand) {
    self.ballot = ballot
    self.command = command
  }

  public func encode(to writer: inout ByteWriter) {
    writer.optional(ballot)
    command.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    ballot = try reader.optional()
    command = try ReadCommand(from: &reader)
    guard case .partition = command.scope else { throw .badValue("scope") }
  }

  public var place: PaxosPlace {
    guard case .partition(let key) = command.scope else { preconditionFailure("no partition in \(command)") }
    return PaxosPlace(table: command.table, incarnation: command.incarnation, key: key)
  }
}

public struct Promise: Equatable, Sendable, ByteCodable {
  public var isPromised: Bool
  public var state: Acceptor
  public var rows: ReadResponse

  public init(isPromised: Bool, state: Acceptor, rows: ReadResponse) {
    self.isPromised = isPromised
    self.state = state
    self.rows = rows
  }

  public func encode(to writer: inout ByteWriter) {
    writer.flag(isPromised)
    state.encode(to: &writer)
    rows.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    isPromised = try reader.flag()
    state = try Acceptor(from: &reader)
    rows = try ReadResponse(from: &reader)
  }
}

public struct AcceptRequest: Equatable, Sendable, ByteCodable {
  public var place: PaxosPlace
  public var proposal: Proposal
  /// What was decided last: whoever accepts the next one has it, so that no two are missing anywhere. Nil where nothing
  /// was, or the replicas have it.
  public var last: Proposal?
  /// Its ballot.
  public var behind: Ballot?

  public init(place: PaxosPlace, proposal: Proposal, last: Proposal?) {
    self.place = place
    self.proposal = proposal
    self.last = proposal.fastQuorum.isEmpty ? last : nil
    behind = last?.ballot
  }

  public func encode(to writer: inout ByteWriter) {
    place.encode(to: &writer)
    proposal.encode(to: &writer)
    writer.uint8((last == nil ? 0 : 1) | (behind == nil ? 0 : 2))
    last?.encode(to: &writer)
    behind?.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    place = try PaxosPlace(from: &reader)
    proposal = try Proposal(from: &reader)
    let flags = try reader.uint8()
    last = flags & 1 != 0 ? try Proposal(from: &reader) : nil
    behind = flags & 2 != 0 ? try Ballot(from: &reader) : nil
    guard proposal.change.key == place.key, last?.change.key ?? place.key == place.key else { throw .badValue("key") }
  }
}

public struct Acceptance: Equatable, Sendable, ByteCodable {
  public var isAccepted: Bool
  public var promised: Ballot

  public init(isAccepted: Bool, promised: Ballot) {
    self.isAccepted = isAccepted
    self.promised = promised
  }

  public func encode(to writer: inout ByteWriter) {
    writer.flag(isAccepted)
    promised.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    isAccepted = try reader.flag()
    promised = try Ballot(from: &reader)
  }
}

/// What replicas have accepted under these ballots is decided.
public struct DecidedBallots: Equatable, Sendable, ByteCodable {
  private static let maxCount = 1 << 20

  public var ballots: [(place: PaxosPlace, ballot: Ballot)]

  public init(_ ballots: [(place: PaxosPlace, ballot: Ballot)]) { self.ballots = ballots }

  public static func == (a: DecidedBallots, b: DecidedBallots) -> Bool { a.ballots.elementsEqual(b.ballots, by: ==) }

  public func encode(to writer: inout ByteWriter) {
    writer.list(ballots) { writer, decided in
      decided.place.encode(to: &writer)
      decided.ballot.encode(to: &writer)
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    ballots = try reader.list(max: Self.maxCount) { (reader: inout ByteReader) throws(DecodeError) in
      (try PaxosPlace(from: &reader), try Ballot(from: &reader))
    }
  }
}

/// A proposal is decided.
public struct Decision: Equatable, Sendable, ByteCodable {
  public var place: PaxosPlace
  public var proposal: Proposal

  public init(place: PaxosPlace, proposal: Proposal) {
    self.place = place
    self.proposal = proposal
  }

  public func encode(to writer: inout ByteWriter) {
    place.encode(to: &writer)
    proposal.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    place = try PaxosPlace(from: &reader)
    proposal = try Proposal(from: &reader)
    guard proposal.change.key == place.key else { throw .badValue("key") }
  }
}
