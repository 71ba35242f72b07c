// What is asked of a replica's index, and its answer: the positions of rows that may match.

import Base

public struct IndexLookup: Equatable, Sendable {
  public enum Terms: Equatable, Sendable {
    /// Both are included.
    case between([UInt8], [UInt8])
    /// All entries. Each position in the lookup and its answer begins with the entry's rank (`VectorScorer`).
    case nearest(to: [UInt8])
  }

  public static let maxLimit = 4_096

  public var table: UUID
  public var incarnation: UInt32
  public var index: UInt32
  /// The rows of the table that the answer must cover.
  public var tokens: TokenRange
  public var terms: Terms
  /// The positions that are wanted; sorted and disjoint.
  public var positions: [ClusteringRange]
  /// From the last position to the first. Only for a single term.
  public var isReversed = false
  public var limit: Int
  /// As `ReadCommand.isMajorityRead`.
  public var isMajorityRead = false
  /// As `ReadCommand.workload`.
  public var workload: Workload?

  public init(_ indexer: Indexer, tokens: TokenRange = .all, terms: Terms, positions: [ClusteringRange], limit: Int) {
    table = indexer.table.id
    incarnation = indexer.table.incarnation
    index = indexer.id
    self.tokens = tokens
    self.terms = terms
    self.positions = positions
    self.limit = min(limit, Self.maxLimit)
  }

  /// The size of its terms and positions.
  public var byteCount: Int {
    let termBytes =
      switch terms {
      case .between(let first, let last): first.count + last.count
      case .nearest(let vector): vector.count
      }
    return positions.reduce(termBytes) { $0 + $1.byteCount }
  }

  /// A scan of the same rows. A replica that could not answer it cannot answer the lookup.
  public var scan: ReadCommand {
    var scan = ReadCommand(table: table, incarnation: incarnation, scope: .range(tokens, after: nil), nowInSeconds: 0)
    scan.isMajorityRead = isMajorityRead
    return scan
  }
}

public struct IndexMatches: Equatable, Sendable {
  /// In the order of the lookup, each position once.
  public var entries: [IndexEntry] = []
  /// Whether there may be more after the last entry.
  public var hasMore = false
  /// So many entries match that a scan of the table is cheaper. There are no entries then.
  public var isUnselective = false

  public init() {}

  /// The union of replicas' answers, as far as all of them are complete.
  public init(merging answers: [IndexMatches], isReversed: Bool) {
    func precedes(_ a: [UInt8], _ b: [UInt8]) -> Bool {
      isReversed ? b.lexicographicallyPrecedes(a) : a.lexicographicallyPrecedes(b)
    }
    isUnselective = answers.contains(where: \.isUnselective)
    guard !isUnselective else { return }
    entries = answers.dropFirst().reduce(answers.first?.entries ?? []) { merged, answer in
      mergeSorted(merged, answer.entries, precedes: { precedes($0.key, $1.key) }) { first, _ in first }
    }
    guard let end = answers.filter(\.hasMore).compactMap(\.entries.last?.key).min(by: precedes) else { return }
    hasMore = true
    entries.removeAll { precedes(end, $0.key) }
  }
}

extension IndexLookup: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.uuid(table)
    writer.uint32(incarnation)
    writer.uint32(index)
    writer.int64(tokens.first)
    writer.int64(tokens.last)
    switch terms {
    case .between(let first, let last):
      writer.uint8(0)
      writer.lengthPrefixed(first)
      writer.lengthPrefixed(last)
    case .nearest(let vector):
      writer.uint8(1)
      writer.lengthPrefixed(vector)
    }
    writer.list(positions) { writer, range in
      writer.lengthPrefixed(range.start)
      writer.lengthPrefixed(range.end)
    }
    writer.flag(isReversed)
    writer.count(limit)
    if isMajorityRead || workload != nil { writer.flag(isMajorityRead) }
    workload?.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    table = try reader.uuid()
    incarnation = try reader.uint32()
    index = try reader.uint32()
    let first = try reader.int64()
    let last = try reader.int64()
    guard first <= last else { throw .badValue("token range") }
    tokens = TokenRange(first: first, last: last)
    switch try reader.uint8() {
    case 0: terms = .between(try reader.lengthPrefixed(), try reader.lengthPrefixed())
    case 1: terms = .nearest(to: try reader.lengthPrefixed())
    default: throw .badValue("index terms")
    }
    positions = []
    for _ in 0..<(try reader.count(max: ReadCommand.maxRanges)) {
      positions.append(ClusteringRange(start: try reader.lengthPrefixed(), end: try reader.lengthPrefixed()))
    }
    isReversed = try reader.flag()
    limit = max(1, try reader.count(max: Self.maxLimit))
    if !reader.isAtEnd { isMajorityRead = try reader.flag() }
    if !reader.isAtEnd { workload = try Workload(from: &reader) }
  }
}

extension IndexMatches: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.flag(hasMore)
    writer.flag(isUnselective)
    writer.list(entries) { writer, entry in
      writer.lengthPrefixed(entry.key)
      writer.lengthPrefixed(entry.value)
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    hasMore = try reader.flag()
    isUnselective = try reader.flag()
    for _ in 0..<(try reader.count(max: IndexLookup.maxLimit)) {
      entries.append(IndexEntry(key: try reader.lengthPrefixed(), value: try reader.lengthPrefixed()))
    }
  }
}

/// An index or a view on one node.
public struct IndexState: Sendable {
  public var indexer: Indexer
  /// From 0 to 99 while it is built; nil once it answers queries.
  public var buildPercent: Int?
  /// An estimate, without the memtable.
  public var sizeBytes: UInt64

  public init(indexer: Indexer, buildPercent: Int?, sizeBytes: UInt64) {
    self.indexer = indexer
    self.buildPercent = buildPercent
    self.sizeBytes = sizeBytes
  }
}
