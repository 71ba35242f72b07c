// From plays to the charts on each node's shelf. An account plays a title once an hour, however often it says so; its
// digest is keyed, so that nobody can choose to be in a sample, or be found in one.

import Base
import Crypto
import Query
import Titles
import World

/// Loop-bound.
final class Popularity {
  private static let chartHours: Int64 = 7 * 24

  var sampleSize = PlaySample.usualSize
  /// By region, and `Chart.world`.
  private(set) var decayed: [String: DecayedPlays] = [:]
  private var versions: [String: Int64] = [:]
  /// Plays above these are in no sample, and not written.
  private var thresholds: [Recounts.Part: Int64] = [:]
  private let recounts: Recounts
  private let session: AvailableSession
  private let shelf: Shelf
  private let secrets: SecretRing
  private let world: World

  init(session: AvailableSession, shelf: Shelf, secrets: SecretRing, world: World, cluster: Counting) {
    (self.session, self.shelf, self.secrets, self.world) = (session, shelf, secrets, world)
    recounts = Recounts("plays", session: session, world: world, cluster: cluster)
  }

  private var now: Hour { Hour(atMilliseconds: world.clock.wallMilliseconds) }

  func count(_ play: Play) async throws {
    let part = Recounts.Part(hour: Hour(atMilliseconds: play.atMilliseconds), name: play.viewer.region)
    // Whoever could say when he played would have a vote for each hour that is past.
    guard part.hour >= now - 1 else { return }
    let mac = hmacSHA256(
      key: secrets.first, Array("play \(play.profile.userID) \(part.hour.number) \(play.videoID)".utf8))
    let digest = mac.prefix(8).reduce(Int64(0)) { $0 << 8 | Int64($1) } & .max
    guard digest <= thresholds[part] ?? .max else { return }
    let row = SimpleStatement(
      "INSERT INTO marquee.plays (region, hour, digest, video_id) VALUES (?, ?, ?, ?)",
      [.text(play.viewer.region), part.hour.value, .int(digest), .text(play.videoID)])
    try await recounts.write([row], to: part)
  }

  // MARK: The node whose turn a region is

  func recount() async throws { try await recounts.round(recount) }

  private func recount(_ part: Recounts.Part) async throws -> Int {
    let (timestamp, key) = (session.nextTimestamp(), [.text(part.name), part.hour.value])
    var (sample, work) = (PlaySample(size: sampleSize), 0)
    try await session.scan(
      "SELECT digest, video_id FROM marquee.plays WHERE region = ? AND hour = ? LIMIT ?", key + [.int(sampleSize + 1)],
      pageRows: 500, spawner: world.spawner
    ) { rows in
      for row in rows { sample.add(try row.optional("video_id") ?? "", digest: try row.required("digest")) }
      work += rows.count
      return true
    }
    guard !RequestContext.hasLackedQuorum else { return work }
    let plays = try await world.workers.run { [sample] in sample.plays }
    let counts = SimpleStatement(
      "INSERT INTO marquee.play_counts (region, hour, sampled, plays) VALUES (?, ?, ?, ?)",
      key + [.double(sample.sampled), .map(plays)])
    _ = try await session.execute([counts], timestampMicroseconds: timestamp)
    return work + (try await makeChart(after: part, threshold: sample.threshold))
  }

  /// - Returns: its work, in rows of plays.
  private func makeChart(after part: Recounts.Part, threshold: Int64) async throws -> Int {
    let version = session.nextTimestamp()
    var (sum, work) = (DecayedPlays(hour: now), 0)
    try await session.scan(
      "SELECT hour, sampled, plays AS top, plays AS recent FROM marquee.play_counts WHERE region = ? AND hour > ?",
      [.text(part.name), (now - Self.chartHours).value], pageRows: 4, spawner: world.spawner
    ) { rows in
      for hour in try rows.map(DecayedPlays.init) {
        sum.add(hour)
        work += hour.top.count / 5
      }
      return true
    }
    guard !RequestContext.hasLackedQuorum else { return work }
    sum = sum.trimmed
    let writes = [
      SimpleStatement(
        "INSERT INTO marquee.charts (region, version, hour, sampled, top, recent) VALUES (?, ?, ?, ?, ?, ?)",
        [.text(part.name), .int(version), sum.hour.value, .double(sum.sampled), .map(sum.top), .map(sum.recent)]),
      SimpleStatement(
        "INSERT INTO marquee.chart_versions (scope, region, version, hour, threshold) VALUES ('all', ?, ?, ?, ?)",
        [.text(part.name), .int(version), part.hour.value, .int(threshold)]),
    ]
    _ = try await session.execute(writes, timestampMicroseconds: version)
    return work
  }

  // MARK: Every node

  /// Brings the charts that have changed to the shelf.
  func follow() async throws {
    let listed = try await session.execute("SELECT * FROM marquee.chart_versions WHERE scope = 'all'")
    thresholds = thresholds.filter { $0.key.hour >= now - 1 }
    var (regions, newest): ([String: DecayedPlays], [String: Int64]) = ([:], [:])
    for row in listed {
      let region: String = try row.required("region")
      let part = Recounts.Part(hour: Hour(atMilliseconds: try row.optional("hour") ?? 0), name: region)
      thresholds[part] = try row.optional("threshold")
      (regions[region], newest[region]) = (decayed[region], versions[region])
      guard try row.optional("version") ?? .min > versions[region] ?? .min,
        let chart = try await session.execute("SELECT * FROM marquee.charts WHERE region = ?", [.text(region)]).first
      else { continue }
      (regions[region], newest[region]) = (try DecayedPlays(chart), try chart.optional("version"))
    }
    guard newest != versions || decayed.values.contains(where: { $0.hour < now }) else { return }
    let (all, charts) = try await world.workers.run { [regions, now] in
      let all = Self.withWorld(regions, at: now)
      return (all, all.mapValues(\.chart))
    }
    (decayed, versions) = (all, newest)
    if shelf.charts != charts { shelf.charts = charts }
  }

  private static func withWorld(_ regions: [String: DecayedPlays], at now: Hour) -> [String: DecayedPlays] {
    var (all, world): ([String: DecayedPlays], DecayedPlays) = ([:], DecayedPlays(hour: now))
    for (region, plays) in regions.sorted(by: { $0.key < $1.key }) {
      all[region, default: DecayedPlays(hour: max(now, plays.hour))].add(plays)
      world.add(plays)
    }
    all[Chart.world] = world.trimmed
    return all
  }
}

extension DecayedPlays {
  fileprivate init(_ row: ResultRow) throws(QueryFailure) {
    self.init(
      hour: Hour(atMilliseconds: try row.optional("hour") ?? 0), top: try row.required("top"),
      recent: try row.required("recent"), sampled: try row.optional("sampled") ?? 1)
  }
}

extension CQLValue {
  fileprivate static func map(_ plays: [String: Double]) -> CQLValue {
    .map(plays.map { Pair(.text($0), .double($1)) })
  }
}
