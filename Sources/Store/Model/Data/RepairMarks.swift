// What repair has established about each token range of one table (Cluster/docs/design/replication.md, "Repair and
// purging").

import Base

/// Times are seconds since 1970; 0 is never.
public struct RepairMark: Equatable, Sendable {
  /// When the last complete round began.
  public var repairedSeconds: Int64 = 0
  /// Every replica has had the tombstones from before it, so they may be purged.
  public var purgeBefore: Int64 = 0
  /// Clients' writes that were made before it are refused.
  public var writesFrom: Int64 = 0
  /// Copies that were read before it are refused.
  public var copiesFrom: Int64 = 0
  /// When the last round began that found something to purge.
  public var lastPurgeSeconds: Int64 = 0
  /// This node's entries with a lower sequence number may be rows whose tombstones are purged.
  public var sequence: UInt64 = 0
  /// Those below this one were covered by a complete round, or are on a disk that was rolled back.
  public var repairedSequence: UInt64 = 0

  public init() {}

  /// Takes the later of each time. The sequence numbers are local, and stay.
  public mutating func raise(to other: RepairMark) {
    repairedSeconds = max(repairedSeconds, other.repairedSeconds)
    purgeBefore = max(purgeBefore, other.purgeBefore)
    writesFrom = max(writesFrom, other.writesFrom)
    copiesFrom = max(copiesFrom, other.copiesFrom)
    lastPurgeSeconds = max(lastPurgeSeconds, other.lastPurgeSeconds)
  }
}

/// A mark for every token.
public struct RepairMarks: Equatable, Sendable {
  private static let maxPieces = 1 << 20

  /// When this node first saw the table. A range that was never repaired is as old as that.
  public var sinceSeconds: Int64 = 0
  /// Where each mark begins, in order; the first is `Token.min`.
  public private(set) var starts: [Token] = [.min]
  private var marks = [RepairMark()]

  public init() {}

  public func mark(at token: Token) -> RepairMark { marks[index(of: token)] }

  /// The parts of a range, in order.
  public func pieces(within range: TokenRange) -> [(range: TokenRange, mark: RepairMark)] {
    (index(of: range.first)...index(of: range.last)).map { index in
      let last = index + 1 < starts.count ? starts[index + 1] - 1 : .max
      return (TokenRange(first: max(starts[index], range.first), last: min(last, range.last)), marks[index])
    }
  }

  /// The latest of each time within a range.
  public func latest(within range: TokenRange) -> RepairMark {
    pieces(within: range).reduce(into: RepairMark()) { $0.raise(to: $1.mark) }
  }

  public mutating func update(_ range: TokenRange, _ change: (inout RepairMark) -> Void) {
    split(at: range.first)
    if range.last < .max { split(at: range.last + 1) }
    for index in index(of: range.first)...index(of: range.last) { change(&marks[index]) }
    let kept = marks.indices.filter { $0 == 0 || marks[$0] != marks[$0 - 1] }
    starts = kept.map { starts[$0] }
    marks = kept.map { marks[$0] }
  }

  private mutating func split(at token: Token) {
    let index = index(of: token)
    guard starts[index] != token else { return }
    starts.insert(token, at: index + 1)
    marks.insert(marks[index], at: index + 1)
  }

  private func index(of token: Token) -> Int {
    var low = 0
    var high = starts.count
    while high - low > 1 {
      let middle = (low + high) / 2
      if starts[middle] <= token { low = middle } else { high = middle }
    }
    return low
  }
}

extension RepairMark: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    for seconds in [repairedSeconds, purgeBefore, writesFrom, copiesFrom, lastPurgeSeconds] { writer.seconds(seconds) }
    writer.varint(sequence)
    writer.varint(repairedSequence)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    repairedSeconds = try reader.seconds()
    purgeBefore = try reader.seconds()
    writesFrom = try reader.seconds()
    copiesFrom = try reader.seconds()
    lastPurgeSeconds = try reader.seconds()
    sequence = try reader.varint()
    repairedSequence = try reader.varint()
  }
}

extension RepairMarks: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.seconds(sinceSeconds)
    writer.count(marks.count)
    for (start, mark) in zip(starts, marks) {
      writer.int64(start)
      mark.encode(to: &writer)
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    sinceSeconds = try reader.seconds()
    starts = []
    marks = []
    for _ in 0..<(try reader.count(max: Self.maxPieces)) {
      let start = try reader.int64()
      guard starts.last.map({ $0 < start }) ?? true else { throw .badValue("order of repair marks") }
      starts.append(start)
      marks.append(try RepairMark(from: &reader))
    }
    guard starts.first == .min else { throw .badValue("first repair mark") }
  }
}
