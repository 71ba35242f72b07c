// Predicts each title's share of tomorrow's plays. Counts of rare titles are noisy, so each estimate is shrunk towards
// a steadier one: the last days towards the last month, the month towards the editors' guess, and a region towards the
// world.

import Base
import Glibc

/// One title's plays in one region, or in all, with older plays worth less.
public struct PlayHistory: Sendable, ByteCodable {
  struct Window {
    var plays = 0.0
    /// The plays of all titles while this one was live.
    var exposure = 0.0

    mutating func add(plays: Double, of total: Double, keeping share: Double) {
      self.plays = self.plays * share + plays
      exposure = exposure * share + total
    }

    /// The share of plays, as if `weight` more plays had been seen at the share `prior`.
    func share(prior: Double, weight: Double) -> Double { (plays + weight) / (exposure + weight / prior) }
  }

  var recent = Window()
  var steady = Window()

  public init() {}

  public func encode(to writer: inout ByteWriter) {
    for value in [recent.plays, recent.exposure, steady.plays, steady.exposure] { writer.real(value) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let range = 0...1e18
    recent = Window(plays: try reader.real(range), exposure: try reader.real(range))
    steady = Window(plays: try reader.real(range), exposure: try reader.real(range))
  }
}

public enum Forecast {
  private static let recentHalfLifeDays = 1.0
  private static let steadyHalfLifeDays = 30.0
  /// How many plays outweigh the prior: of the month, of the last days, and of a region.
  private static let steadyWeight = 1.0
  private static let recentWeight = 10.0
  private static let regionalWeight = 4.0

  /// Adds a period's plays.
  /// - Parameter plays: by title, as `histories`; nil for a title that was not live.
  public static func observe(_ plays: [Double?], days: Double, in histories: inout [PlayHistory]) {
    let total = plays.reduce(0) { $0 + ($1 ?? 0) }
    let keptRecent = exp2(-days / recentHalfLifeDays)
    let keptSteady = exp2(-days / steadyHalfLifeDays)
    for case (let title, let count?) in plays.enumerated() {
      histories[title].recent.add(plays: count, of: total, keeping: keptRecent)
      histories[title].steady.add(plays: count, of: total, keeping: keptSteady)
    }
  }

  /// - Parameter popularity: the editors' guess by title, from 0 to 1 for the most watched. A launch has nothing else.
  public static func worldShares(_ histories: [PlayHistory], popularity: [Double]) -> [Double] {
    let average = 1 / Double(max(1, histories.count))
    let top = histories.reduce(0.01) { max($0, $1.steady.plays / max(1, $1.steady.exposure)) }
    return zip(histories, popularity).map { history, guess in
      let steady = history.steady.share(prior: max(average, top * guess), weight: steadyWeight)
      return history.recent.share(prior: steady, weight: recentWeight)
    }
  }

  /// The world's shares, each multiplied by the region's taste for that title.
  public static func regionalShares(_ histories: [PlayHistory], world: [PlayHistory], shares: [Double]) -> [Double] {
    shares.indices.map { title in
      let expected = histories[title].steady.exposure * world[title].steady.plays / max(1, world[title].steady.exposure)
      return shares[title] * (histories[title].steady.plays + regionalWeight) / (expected + regionalWeight)
    }
  }

  /// The assumed share of a title's viewing time for each video rendition, from the largest: each gets half of the one
  /// above it.
  public static func renditionShares(count: Int) -> [Double] {
    let total = 1 - exp2(-Double(count))
    return (0..<count).map { exp2(-Double($0 + 1)) / total }
  }
}
