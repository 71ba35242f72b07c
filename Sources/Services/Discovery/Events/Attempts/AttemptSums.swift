// The sums of a period's attempts for each slice, and their stored form.

import Base

struct AttemptSums: Equatable, Sendable {
  /// A slice takes at most about 1.5 kB when stored, and usually 30 bytes.
  static let maxSlices = 50_000
  /// Beyond `maxSlices`, the rarest slices give up these dimensions, group after group.
  private static let givenUp: [[AttemptDimension]] = [
    [.episodeID], [.videoID], [.appVersion, .error], [.source, .country], [.browser, .system],
  ]

  var slices: [AttemptSlice: AttemptCounts] = [:]
  var accounts = RecentAccounts()

  var total: AttemptCounts { slices.values.reduce(into: AttemptCounts()) { $0.add($1) } }

  mutating func add(_ counts: AttemptCounts, to slice: AttemptSlice) {
    slices[slice, default: AttemptCounts()].add(counts)
  }

  /// Keeps every attempt, but fewer of the rare ones' properties.
  mutating func limit(to maxSlices: Int = maxSlices) {
    guard slices.count > maxSlices else { return }
    var rare = slices.sorted { ($1.value.attempts, $0.key) < ($0.value.attempts, $1.key) }
    slices = Dictionary(uniqueKeysWithValues: rare.prefix(maxSlices / 2).lazy.map { ($0.key, $0.value) })
    rare.removeFirst(maxSlices / 2)
    for dimensions in Self.givenUp where rare.count > maxSlices / 4 {
      var merged = AttemptSums()
      for (original, counts) in rare {
        var slice = original
        for dimension in dimensions where !slice[dimension].isEmpty { slice[dimension] = AttemptSlice.other }
        merged.add(counts, to: slice)
      }
      rare = Array(merged.slices)
    }
    for (slice, counts) in rare { add(counts, to: slice) }
  }

  /// The first page begins with the accounts. Within a page, a text is written once, and then referred to by number.
  func pages(ofAbout bytes: Int = PartialSums.usualPageBytes) -> [[UInt8]] {
    var pages: [[UInt8]] = []
    var writer = ByteWriter()
    var numbers: [String: Int] = [:]
    accounts.encode(to: &writer)
    for (slice, counts) in slices.sorted(by: { $0.key < $1.key }) {
      if writer.count >= bytes {
        pages.append(writer.take())
        numbers = [:]
      }
      for value in slice.values {
        writer.count(numbers[value] ?? numbers.count)
        guard numbers[value] == nil else { continue }
        writer.lengthPrefixed(value)
        numbers[value] = numbers.count
      }
      counts.encode(to: &writer)
    }
    return pages + [writer.take()]
  }

  /// - Returns: the sum of the slices that it has added.
  @discardableResult
  mutating func add(pages: [[UInt8]], where isWanted: (AttemptSlice) -> Bool = { _ in true }) throws(DecodeError)
    -> AttemptCounts
  {
    var added = AttemptCounts()
    for (number, page) in pages.enumerated() {
      try page.withReader { (reader: inout ByteReader) throws(DecodeError) in
        if number == 0 { accounts.add(try RecentAccounts(from: &reader)) }
        var texts: [String] = []
        while !reader.isAtEnd {
          var slice = AttemptSlice()
          for index in slice.values.indices {
            let number = try reader.count(max: texts.count)
            if number == texts.count { texts.append(try reader.lengthPrefixedString()) }
            slice.values[index] = texts[number]
          }
          let counts = try AttemptCounts(from: &reader)
          guard isWanted(slice) else { continue }
          add(counts, to: slice)
          added.add(counts)
        }
      }
    }
    return added
  }
}
