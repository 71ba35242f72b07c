// A seeded catalogue and its viewers, for `DeliverySimulation`. Titles follow Zipf's law. Each region has its own
// taste. Launches start far above their lasting popularity and fade, and editors guess their start only roughly.

import Base
import Glibc

struct SimulatedAudience {
  private struct Title {
    var weight: Double
    /// 0 for the titles that are there from the start.
    var launchDay = 0
    var launchBoost = 0.0
    var editorsError: Double
    /// By region.
    var tastes: [Double]
  }

  private static let renditionKilobits: [Double] = [8000, 4000, 2000, 1000, 500]
  private static let launchHalfLifeDays = 5.0
  /// The share of the catalogue that launches in a year.
  private static let yearlyLaunchShare = 0.1

  /// Each title's renditions, one title after another.
  let files: [SitePlanner.File]
  private let titles: [Title]
  private let renditionShares = Forecast.renditionShares(count: renditionKilobits.count)
  private var random: SeededGenerator

  init(_ settings: DeliverySimulation.Settings) {
    var random = SeededGenerator(seed: UInt64(settings.seed))
    var titles: [Title] = []
    var files: [SitePlanner.File] = []
    for rank in 0..<settings.titles {
      var title = Title(
        weight: pow(Double(rank + 1), -settings.zipf), editorsError: random.logNormal(spread: 0.7),
        tastes: (0..<settings.regions).map { _ in random.logNormal(spread: 0.5) })
      if random.uniform() < Self.yearlyLaunchShare * Double(settings.days) / 365 {
        title.launchDay = 1 + random.below(settings.days)
        // No launch starts at more than twice the most popular title.
        title.launchBoost = min(20 * random.logNormal(spread: 1), 2 / title.weight - 1)
      }
      titles.append(title)
      let seconds = 1200 + 6000 * random.uniform()
      for (kilobits, share) in zip(Self.renditionKilobits, renditionShares) {
        files.append(SitePlanner.File(title: rank, bytes: Int64(seconds * kilobits * 125), share: share))
      }
    }
    self.random = random
    self.titles = titles
    self.files = files
  }

  /// Each title's true popularity, apart from regional taste; 0 before its launch.
  func popularity(on day: Int) -> [Double] {
    titles.map { title in
      guard day >= title.launchDay else { return 0 }
      return title.weight * (1 + title.launchBoost * exp2(-Double(day - title.launchDay) / Self.launchHalfLifeDays))
    }
  }

  func popularity(_ world: [Double], in region: Int) -> [Double] { zip(world, titles).map { $0 * $1.tastes[region] } }

  /// Editors guess only for launches.
  var editorsGuesses: [Double] {
    titles.map { $0.launchDay == 0 ? 0 : min(1, $0.weight * (1 + $0.launchBoost) * $0.editorsError) }
  }

  /// Indexes of `files`.
  mutating func drawPlays(_ count: Int, popularity: [Double]) -> [Int] {
    let titleSums = Self.runningSums(popularity)
    let renditionSums = Self.runningSums(renditionShares)
    return (0..<count).map { _ in draw(titleSums) * renditionSums.count + draw(renditionSums) }
  }

  private static func runningSums(_ weights: [Double]) -> [Double] {
    var sum = 0.0
    return weights.map { weight in
      sum += weight
      return sum
    }
  }

  private mutating func draw(_ sums: [Double]) -> Int {
    let target = random.uniform() * (sums.last ?? 0)
    var low = 0
    var high = sums.count - 1
    while low < high {
      let middle = (low + high) / 2
      if sums[middle] <= target { low = middle + 1 } else { high = middle }
    }
    return low
  }
}

extension SeededGenerator {
  /// Between 0 and 1, and neither.
  mutating func uniform() -> Double { (Double(next() >> 12) + 0.5) / Double(1 << 52) }

  fileprivate mutating func logNormal(spread: Double) -> Double {
    exp(spread * (-2 * log(uniform())).squareRoot() * cos(2 * .pi * uniform()))
  }
}
