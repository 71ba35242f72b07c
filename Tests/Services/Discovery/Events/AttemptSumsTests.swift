// The parts of the report on attempts that need no store.

import Base
import Testing
import Titles

@testable import Events

@Suite struct AttemptSumsTests {
  private static func counts(_ outcome: PlaybackAttempt.Outcome, times: Int = 1) -> AttemptCounts {
    var attempt = PlaybackAttempt.blank
    attempt.outcome = outcome
    if outcome == .started { attempt.startupMilliseconds = 700 }
    return repeatElement(AttemptCounts(attempt), count: times).reduce(into: AttemptCounts()) { $0.add($1) }
  }

  private static func slice(_ values: [AttemptDimension: String]) -> AttemptSlice {
    values.reduce(into: AttemptSlice()) { $0[$1.key] = $1.value }
  }

  /// Each row is a device, a country, an app version, its plays and its failures.
  private static func sums(_ rows: [(String, String, String, Int, Int)]) -> AttemptSums {
    rows.reduce(into: AttemptSums()) { sums, row in
      let slice = slice([.device: row.0, .country: row.1, .appVersion: row.2])
      sums.add(counts(.started, times: row.3), to: slice)
      sums.add(counts(.failedToStart, times: row.4), to: slice)
    }
  }

  private static let usual = sums([
    ("tv", "DE", "1", 1000, 80), ("tv", "GB", "1", 1000, 80), ("phone", "DE", "1", 5000, 50),
    ("phone", "GB", "1", 5000, 50),
  ])

  private static func regressions(_ rows: [(String, String, String, Int, Int)]) -> [[String]] {
    let search = RegressionSearch(sums(rows), previous: usual)
    return search.regressions { ($0.measured, $0[.failedToStart]) }.map { $0.conditions.map(\.value) }
  }

  @Test func aRegressionIsNamedByTheFewestConditionsThatHoldIt() {
    let found = Self.regressions([
      ("tv", "DE", "1", 500, 40), ("tv", "DE", "2", 500, 200), ("tv", "GB", "2", 1000, 80),
      ("phone", "DE", "2", 5000, 50), ("phone", "GB", "1", 5000, 50),
    ])
    #expect(found == [["tv", "2", "DE"]])
  }

  @Test func twoRegressionsOfVeryDifferentSizeAreNotNamedAsOne() {
    let found = Self.regressions([
      ("tv", "DE", "1", 1000, 80), ("tv", "GB", "1", 1000, 80), ("phone", "DE", "1", 4050, 1000),
      ("phone", "GB", "1", 4830, 220),
    ])
    #expect(found.count == 2 && found.first == ["phone", "DE"])
  }

  @Test func aShiftToAWorseDeviceAndItsHarmlessNewVersionAreNoRegression() {
    let rows = [("tv", "DE", "2", 6000, 480), ("tv", "GB", "2", 6000, 480), ("phone", "DE", "1", 500, 5)]
    #expect(Self.regressions(rows).isEmpty)
  }

  @Test func aRegressionEverywhereHasNoCondition() {
    let found = Self.regressions([
      ("tv", "DE", "1", 1000, 240), ("tv", "GB", "1", 1000, 240), ("phone", "DE", "1", 5000, 150),
      ("phone", "GB", "1", 5000, 150),
    ])
    #expect(found == [[]])
  }

  @Test(arguments: [0.5, 0.95]) func percentilesAreWithinThreePercent(share: Double) throws {
    for scale: Int64 in [1, 7, 333, 5000] {
      let values = (1...200).map { $0 * $0 * scale }
      let durations = values.reduce(into: Durations()) { $0.add(Durations(milliseconds: $1)) }
      let exact = Double(values[Int(share * 200) - 1])
      #expect(abs(Double(try #require(durations.percentile(share))) / exact - 1) < 0.03)
    }
  }

  @Test func tooManySlicesLoseRareTitlesButNoAttempt() throws {
    var sums = AttemptSums()
    for number in 1...500 {
      let slice = Self.slice([.videoID: "t\(number)", .device: "web", .appVersion: "\(number % 3)"])
      sums.add(Self.counts(.started, times: number), to: slice)
    }
    let total = sums.total
    sums.limit(to: 100)
    #expect(sums.total == total && sums.slices.count == 53)
    #expect(sums.slices[Self.slice([.videoID: "t500", .device: "web", .appVersion: "2"])]?.attempts == 500)
    sums.accounts.add(total, of: 7, atMilliseconds: 1)
    let pages = sums.pages(ofAbout: 100)
    var read = AttemptSums()
    try read.add(pages: pages)
    #expect(pages.count > 5 && read == sums)
  }

  @Test(arguments: [3, 127, 50_000]) func accountsAreCountedOnceAcrossShards(count: Int) {
    let counts = Self.counts(.failedToStart)
    var all = RecentAccounts()
    for shard: Int64 in 0..<2 {
      var accounts = RecentAccounts()
      for account in 1...count { accounts.add(counts, of: account, atMilliseconds: shard * 300_000) }
      all.add(accounts)
    }
    let found = all.count(of: .failedToStart, sinceMilliseconds: 0)
    #expect(count < 128 ? found == count : abs(found - count) < count / 4)
    #expect(all.count(of: .playing, sinceMilliseconds: 0) == 0)
  }

  @Test(arguments: [
    ("(Windows NT 10.0; Win64; x64) AppleWebKit/537.36 Chrome/120.0 Safari/537.36 Edg/120.0", "Edge", "Windows"),
    ("(iPhone; CPU iPhone OS 17_0 like Mac OS X) AppleWebKit/605.1.15 Version/17.0 Safari/604.1", "Safari", "iOS"),
    ("(SMART-TV; Linux; Tizen 6.5) AppleWebKit/537.36 Chrome/85.0 TV Safari/537.36", "Chrome", "Tizen"),
    ("(SMART-TV; LINUX; Tizen 6.5) AppleWebKit/537.36 85.0/6.5 TV Safari/537.36", "Samsung Internet", "Tizen"),
    ("(Android 14; Mobile; rv:128.0) Gecko/128.0 Firefox/128.0", "Firefox", "Android"), ("<script>", "", ""),
  ])
  func aUserAgentGivesOnlyListedNames(header: String, browser: String, system: String) {
    let agent = UserAgent("Mozilla/5.0 " + header)
    #expect(agent.browser == browser && agent.system == system)
  }
}
