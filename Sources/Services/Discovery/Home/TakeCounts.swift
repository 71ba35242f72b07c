// How often rows and titles were on screen, and how often they led to a play. They name no profile.

import Base

struct TakeCounts: Sendable {
  struct Count: Sendable {
    var impressions = 0
    var plays = 0
  }

  /// For one node and day: under 4 MiB with the longest IDs.
  static let maxRows = 1000
  static let maxTitles = 20_000

  var rows: [String: Count] = [:]
  var titles: [String: Count] = [:]

  mutating func add(_ count: Count, row: String) { Self.add(count, as: row, to: &rows, limit: Self.maxRows) }
  mutating func add(_ count: Count, title: String) { Self.add(count, as: title, to: &titles, limit: Self.maxTitles) }

  var encoded: [UInt8] {
    var writer = ByteWriter()
    for counts in [rows, titles] {
      writer.count(counts.count)
      for (key, count) in counts.sorted(by: { $0.key < $1.key }) {
        writer.lengthPrefixed(key)
        writer.count(count.impressions)
        writer.count(count.plays)
      }
    }
    return writer.take()
  }

  mutating func add(encoded bytes: [UInt8]) throws(DecodeError) {
    try bytes.withReader { (reader) throws(DecodeError) in
      try Self.add(from: &reader, to: &rows)
      try Self.add(from: &reader, to: &titles)
    }
  }

  private static func add(from reader: inout ByteReader, to counts: inout [String: Count]) throws(DecodeError) {
    for _ in 0..<(try reader.count(max: reader.remaining)) {
      let key = try reader.lengthPrefixedString()
      let count = Count(impressions: try reader.count(max: 1 << 40), plays: try reader.count(max: 1 << 40))
      add(count, as: key, to: &counts, limit: .max)
    }
  }

  private static func add(_ count: Count, as key: String, to counts: inout [String: Count], limit: Int) {
    guard counts.count < limit || counts[key] != nil else { return }
    counts[key, default: Count()].impressions += count.impressions
    counts[key, default: Count()].plays += count.plays
  }
}
