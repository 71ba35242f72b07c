// A sketch of an hour's plays in one region: those with the smallest digests (a bottom-k sample; E. Cohen, H. Kaplan,
// "Summarizing data using bottom-k sketches", 2007). Two samples merge by their union, and a play that comes twice is
// there once: a partition that is ordered by digest *is* the sketch, and replication merges it.
//
// The bound. Up to `size` plays all are in it, and counts are exact. Beyond, each play is in it with the same chance p,
// and a title's n plays are estimated without bias, with a standard deviation of √(n(1 − p)/p); `margin` is four of
// them.

import Glibc
import Titles

struct PlaySample {
  static let usualSize = 32_768
  /// Titles of an hour whose counts are kept: one that is left out had less than a five-hundredth of its plays.
  private static let maxTitles = 500

  private var freeSlots: Int
  private var counts: [String: Double] = [:]
  /// The smallest digest that did not fit.
  private(set) var threshold = Int64.max

  /// - Parameter plays: in the order of their digests.
  init(_ plays: [PlayBundle.Entry] = [], size: Int) {
    freeSlots = size
    for play in plays { add(play.videoID, digest: play.digest) }
  }

  /// Takes the plays in the order of their digests, which are even over 0 to `Int64.max`.
  mutating func add(_ videoID: String, digest: Int64) {
    guard freeSlots > 0 else {
      threshold = min(threshold, max(digest, 1))
      return
    }
    freeSlots -= 1
    counts[videoID, default: 0] += 1
  }

  /// The share of all plays that is in it.
  var sampled: Double { Double(threshold) / Double(Int64.max) }

  /// Estimated, by title.
  var allPlays: [String: Double] { counts.mapValues { $0 / sampled } }

  /// The same for the most played titles.
  var plays: [String: Double] { counts.largest(Self.maxTitles).mapValues { $0 / sampled } }

  /// How far an estimate is from the truth at most, but for about one time in ten thousand.
  static func margin(of plays: Double, sampled: Double) -> Double {
    // The true count is not known: this is the farthest one of which the estimate is within four deviations.
    let spread = (1 - sampled) / sampled
    return 8 * spread + 4 * (plays * spread + 4 * spread * spread).squareRoot()
  }
}

/// Plays by title, older ones worth less.
struct DecayedPlays: Equatable, Sendable {
  /// Hours after which a play counts half.
  private static let topHalfLife = 48.0
  private static let trendHalfLife = 3.0
  private static let maxTitles = 200

  /// Whose plays count in full.
  let hour: Hour
  var top: [String: Double] = [:]
  var recent: [String: Double] = [:]
  /// The least share that was sampled of any hour.
  var sampled = 1.0

  mutating func add(_ other: DecayedPlays) {
    let age = Double(max(0, hour.number - other.hour.number))
    let (slow, fast) = (exp2(-age / Self.topHalfLife), exp2(-age / Self.trendHalfLife))
    for (id, plays) in other.top { top[id, default: 0] += plays * slow }
    for (id, plays) in other.recent { recent[id, default: 0] += plays * fast }
    sampled = min(sampled, other.sampled)
  }

  /// Without the titles that no chart reaches.
  var trimmed: DecayedPlays {
    DecayedPlays(hour: hour, top: top.largest(Self.maxTitles), recent: recent.largest(Self.maxTitles), sampled: sampled)
  }

  /// Has only the titles that enough accounts have watched.
  func chart(by accounts: ChartAccounts) -> Chart {
    // Of a title that is played evenly `recent` is about this share of `top`; a trend is half as much again.
    let usual = 1.5 * (1 - exp2(-1 / Self.topHalfLife)) / (1 - exp2(-1 / Self.trendHalfLife))
    var rising = recent
    for (id, plays) in top { rising[id]? -= plays * usual }
    let isShown = { (place: Chart.Place) in accounts.hasEnough(for: place.videoID) }
    return Chart(top: top.places.filter(isShown), trending: rising.places.filter(isShown))
  }
}

extension [String: Double] {
  /// Those above 0, the most first, and equals by their ids.
  fileprivate var places: [Chart.Place] {
    filter { $0.value > 0 && $0.value < 1e15 }.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
      .map { Chart.Place(videoID: $0, plays: $1) }
  }

  fileprivate func largest(_ count: Int) -> Self {
    Self(uniqueKeysWithValues: places.prefix(count).map { ($0.videoID, $0.plays) })
  }
}
