// The plays from which a forecast is made.

import Base
import Placement

/// What plays are counted for: a film, or a series.
struct Work: Sendable {
  var id: String
  /// The editors' guess, from 0 to 1.
  var popularity: Double
  /// False for a launch that is about to happen.
  var isLive: Bool
  /// The film, or the episodes, by video ID.
  var encodes: [(id: String, files: TitleFiles)] = []
}

/// The plays of one region, or of the world, up to an hour.
struct RegionHistory: ByteCodable, Sendable {
  /// By country, then by work.
  typealias Plays = [String: [String: Double]]

  /// The samples of plays last three days.
  private static let maxNewHours: Int64 = 48

  /// The first hour since 1970 that is not counted yet.
  private(set) var nextHour: Int64 = 0
  /// By the ID of a film or a series.
  private var titles: [String: PlayHistory] = [:]

  init() {}

  func missingHours(before end: Int64) -> Range<Int64> { min(end, max(nextHour, end - Self.maxNewHours))..<end }

  /// - Parameters:
  ///   - hours: from `missingHours`.
  ///   - countries: empty for all.
  func adding(_ plays: Plays, in hours: Range<Int64>, of works: [Work], countries: Set<String>) -> RegionHistory {
    guard !hours.isEmpty else { return self }
    var advanced = RegionHistory()
    advanced.nextHour = hours.upperBound
    let histories = histories(of: works, adding: plays, days: Double(hours.count) / 24, countries: countries)
    advanced.titles = Dictionary(uniqueKeysWithValues: zip(works.map(\.id), histories))
    return advanced
  }

  /// - Returns: by work.
  func histories(of works: [Work], adding plays: Plays, days: Double, countries: Set<String>) -> [PlayHistory] {
    var sums: [String: Double] = [:]
    for (country, titles) in plays where countries.isEmpty || countries.contains(country) {
      sums.merge(titles, uniquingKeysWith: +)
    }
    var histories = works.map { titles[$0.id] ?? PlayHistory() }
    Forecast.observe(works.map { $0.isLive ? sums[$0.id] ?? 0 : nil }, days: days, in: &histories)
    return histories
  }

  func encode(to writer: inout ByteWriter) {
    writer.seconds(nextHour)
    writer.list(titles.sorted { $0.key < $1.key }) { writer, title in
      writer.lengthPrefixed(title.key)
      title.value.encode(to: &writer)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    nextHour = try reader.seconds()
    for _ in 0..<(try reader.count(max: reader.remaining)) {
      let id = try reader.lengthPrefixedString()
      titles[id] = try PlayHistory(from: &reader)
    }
  }
}
