// What planning and steering cost for a fleet of a given size. It runs the real code on a made-up catalogue, in memory.

import Base
import Crypto
import EdgeAPI
import Media
import Placement

public struct PlanningCost {
  private static let edgesPerSite = 10
  private static let sitesPerRegion = 10
  private static let filesPerTitle = 25
  private static let fileBytes: Int64 = 400_000_000
  private static let choices = 2000

  public private(set) var regions = 0
  public private(set) var files = 0
  /// The longest time that planning a region took.
  public private(set) var regionSeconds = 0.0
  /// The longest list of files that an edge downloads.
  public private(set) var listBytes = 0
  /// The plans of all regions, which every node keeps in memory.
  public private(set) var directoryBytes = 0
  /// To choose the edges of one playback.
  public private(set) var steeringMicroseconds = 0.0

  /// Each site serves a network of its own, and the first site of each region all other clients too.
  /// - Parameter now: reads a monotonic clock.
  public init(edges count: Int, titles: Int, now: () -> Instant) {
    let works = (0..<titles).map(Self.work)
    let regionSize = Self.edgesPerSite * Self.sitesPerRegion
    var steering = Steering([])
    files = titles * Self.filesPerTitle
    for first in stride(from: 0, to: count, by: regionSize) {
      let edges = (first..<min(count, first + regionSize)).map(Self.edge)
      let began = now()
      let plan = plan(edges, works: works)
      regionSeconds = max(regionSeconds, Double(now().microseconds(since: began)) / 1e6)
      regions += 1
      directoryBytes += plan.encoded.count
      for record in edges {
        var edge = Steering.Edge(
          name: record.name, site: record.site, capacityBytes: record.capacityBytes, prefixes: record.prefixes)
        edge.isServing = true
        edge.titles = plan.edges[record.name]?.titles ?? []
        steering.set(edge)
      }
    }
    let began = now()
    for playback in 0..<Self.choices {
      let client = Self.network(ofSite: playback % count / Self.edgesPerSite) + ".1"
      let title = Rendezvous.key(works[playback % titles].id)
      _ = steering.choose(client: client, title: title, playback: UInt64(playback)) { _ in true }
    }
    steeringMicroseconds = Double(now().microseconds(since: began)) / Double(Self.choices)
  }

  private mutating func plan(_ edges: [EdgeRecord], works: [Work]) -> RegionPlan {
    let forecast = RegionForecast(
      works: works, world: RegionHistory(), region: RegionHistory(), countries: [], currentPlays: [:])
    var plan = RegionPlan(titleKeys: forecast.sortedTitleKeys)
    for first in stride(from: 0, to: edges.count, by: Self.edgesPerSite) {
      let members = Array(edges[first...].prefix(Self.edgesPerSite))
      let site = forecast.plan(members, previous: members.map { _ in nil })
      plan.add(site, of: members)
      listBytes = site.shares.reduce(listBytes) { max($0, $1.files.count) }
    }
    return plan
  }

  private static func network(ofSite site: Int) -> String { "10.\(site / 256).\(site % 256)" }

  private static func edge(_ number: Int) -> EdgeRecord {
    let site = number / edgesPerSite
    var record = EdgeRecord.blank
    record.name = "edge-\(number)"
    record.site = "site-\(site)"
    record.region = "region-\(site / sitesPerRegion)"
    record.capacityBytes = 256 << 40
    record.prefixes = [network(ofSite: site) + ".0/24"] + (site % sitesPerRegion == 0 ? record.prefixes : [])
    return record
  }

  private static func work(_ number: Int) -> Work {
    let id = "title-\(number)"
    let items = (0..<filesPerTitle).map { index in
      let name = Hex.encode(SHA256.digest(Array("\(id) \(index)".utf8)))
      return PlannedFiles.Item(file: PublishedFile(sha256: name, type: "mp4"), sizeBytes: fileBytes)
    }
    let files = TitleFiles(roots: [], files: items, mpd: "")
    return Work(id: id, popularity: 1 / Double(number + 1), isLive: true, encodes: [(id, files)])
  }
}
