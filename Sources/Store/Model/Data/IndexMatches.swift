// A replica's answer to an `IndexLookup`: the positions of rows that may match.

import Base

public struct IndexMatches: Equatable, Sendable {
  /// In the order of the lookup, each position once.
  public var entries: [IndexEntry] = []
  /// Whether there may be more after the last entry.
  public var hasMore = false
  /// So many entries match that a scan of the table is cheaper. There are no entries then.
  public var isUnselective = false
  /// A vector index is still being loaded or cleared of dead rows, and the lookup must be repeated. There are no
  /// entries then.
  public var isLoading = false
  /// The stored entries that were looked at.
  public var entriesRead = 0

  public init() {}

  public static var unselective: IndexMatches {
    var matches = IndexMatches()
    matches.isUnselective = true
    return matches
  }

  public static var loading: IndexMatches {
    var matches = IndexMatches()
    matches.isLoading = true
    return matches
  }

  /// The union of replicas' answers, as far as all of them are complete.
  public init(merging answers: [IndexMatches], isReversed: Bool) {
    func precedes(_ a: [UInt8], _ b: [UInt8]) -> Bool {
      isReversed ? b.lexicographicallyPrecedes(a) : a.lexicographicallyPrecedes(b)
    }
    isUnselective = answers.contains(where: \.isUnselective)
    isLoading = answers.contains(where: \.isLoading)
    entriesRead = answers.reduce(0) { $0 &+ $1.entriesRead }
    guard !isUnselective, !isLoading else { return }
    entries = answers.dropFirst().reduce(answers.first?.entries ?? []) { merged, answer in
      mergeSorted(merged, answer.entries, precedes: { precedes($0.key, $1.key) }) { first, _ in first }
    }
    guard let end = answers.filter(\.hasMore).compactMap(\.entries.last?.key).min(by: precedes) else { return }
    hasMore = true
    entries.removeAll { precedes(end, $0.key) }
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
    writer.flag(isLoading)
    writer.uint32(UInt32(clamping: entriesRead))
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    hasMore = try reader.flag()
    isUnselective = try reader.flag()
    for _ in 0..<(try reader.count(max: IndexLookup.maxLimit)) {
      entries.append(IndexEntry(key: try reader.lengthPrefixed(), value: try reader.lengthPrefixed()))
    }
    isLoading = try reader.flag()
    entriesRead = Int(try reader.uint32())
  }
}
