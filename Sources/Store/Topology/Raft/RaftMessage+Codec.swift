// The forms of the log and its messages, on the wire and on disk.

import Base

/// Voters are few; a snapshot may also come from a release with more.
private let maxVoters = 1_000
private let maxEntries = 1_000_000

extension ByteReader {
  /// A place in the log, or a term. Nobody gets to half of what fits by counting, and so sums cannot overflow.
  @_lifetime(self: copy self)
  mutating func logIndex() throws(DecodeError) -> UInt64 {
    let index = try varint()
    guard index < .max / 2 else { throw .badValue("index or term of the log") }
    return index
  }
}

extension RaftEntry: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.varint(term)
    switch content {
    case .blank: writer.uint8(0)
    case .voters(let voters):
      writer.uint8(1)
      writer.list(voters.sorted())
    case .command(let bytes):
      writer.uint8(2)
      writer.lengthPrefixed(bytes)
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    term = try reader.varint()
    switch try reader.uint8() {
    case 0: content = .blank
    case 1: content = .voters(Set(try reader.list(max: maxVoters)))
    case 2: content = .command(try reader.lengthPrefixed())
    default: throw .badValue("kind of a log entry")
    }
  }
}

extension RaftSnapshot: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.varint(index)
    writer.varint(term)
    writer.list(voters.sorted())
    writer.lengthPrefixed(state)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    index = try reader.logIndex()
    term = try reader.varint()
    voters = Set(try reader.list(max: maxVoters))
    state = try reader.lengthPrefixed()
  }
}

extension RaftMessage: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.varint(term)
    switch body {
    case .askVote(let index, let term, let isTrial, let isCalled):
      writer.uint8(0)
      writer.varint(index)
      writer.varint(term)
      writer.flag(isTrial)
      writer.flag(isCalled)
    case .vote(let isGranted, let isTrial):
      writer.uint8(1)
      writer.flag(isGranted)
      writer.flag(isTrial)
    case .append(let index, let term, let entries, let decided):
      writer.uint8(2)
      writer.varint(index)
      writer.varint(term)
      writer.varint(decided)
      writer.list(entries)
    case .install(let snapshot):
      writer.uint8(3)
      snapshot.encode(to: &writer)
    case .appended(let isSame, let index):
      writer.uint8(4)
      writer.flag(isSame)
      writer.varint(index)
    case .takeOver: writer.uint8(5)
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    term = try reader.logIndex()
    switch try reader.uint8() {
    case 0:
      let index = try reader.logIndex()
      let term = try reader.varint()
      let isTrial = try reader.flag()
      body = .askVote(lastIndex: index, lastTerm: term, isTrial: isTrial, isCalled: try reader.flag())
    case 1: body = .vote(isGranted: try reader.flag(), isTrial: try reader.flag())
    case 2: body = try Self.append(from: &reader)
    case 3: body = .install(try RaftSnapshot(from: &reader))
    case 4: body = .appended(isSame: try reader.flag(), index: try reader.logIndex())
    case 5: body = .takeOver
    default: throw .badValue("kind of a log message")
    }
  }

  private static func append(from reader: inout ByteReader) throws(DecodeError) -> Body {
    let index = try reader.logIndex()
    let term = try reader.varint()
    let decided = try reader.logIndex()
    return .append(previousIndex: index, previousTerm: term, try reader.list(max: maxEntries), decided: decided)
  }
}
