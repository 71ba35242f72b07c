// From a region's plays and the titles to the lists of files of a site's edges. This does no I/O, and runs on a worker
// thread.

import Base
import EdgeAPI
import Placement

struct RegionForecast: Sendable {
  /// What one edge should hold.
  struct Share: Sendable {
    /// Encoded `PlannedFiles`.
    let files: [UInt8]
    /// A part of `sortedTitleKeys`.
    let titles: TitleSet
  }

  struct SitePlan: Sendable {
    var summary = PlanSummary.Site.blank
    /// By edge.
    var shares: [Share] = []
  }

  let sortedTitleKeys: [UInt64]
  private let items: [PlannedFiles.Item]
  private let files: [SitePlanner.File]
  private let titleKeys: [UInt64]
  /// By `cacheKey`. Titles may have a file in common.
  private let indexes: [UInt64: [Int]]
  /// By title.
  private let demand: [Double]

  /// - Parameter currentPlays: those that the histories do not have yet.
  init(
    works: [Work], world: RegionHistory, region: RegionHistory, countries: Set<String>,
    currentPlays: RegionHistory.Plays
  ) {
    let everywhere = world.histories(of: works, adding: currentPlays, days: 0, countries: [])
    let here = region.histories(of: works, adding: currentPlays, days: 0, countries: countries)
    let shares = Forecast.worldShares(everywhere, popularity: works.map(\.popularity))
    // A series' plays are shared equally among its episodes.
    demand = zip(works, Forecast.regionalShares(here, world: everywhere, shares: shares)).flatMap {
      [Double](repeating: $1 / Double($0.encodes.count), count: $0.encodes.count)
    }
    let encodes = works.flatMap(\.encodes)
    let items = encodes.flatMap(\.files.files.items)
    self.items = items
    files = encodes.enumerated().flatMap { title, encode in
      zip(encode.files.files.items, encode.files.shares).map {
        SitePlanner.File(title: title, bytes: $0.sizeBytes, share: $1)
      }
    }
    titleKeys = encodes.map { Rendezvous.key($0.id) }
    sortedTitleKeys = titleKeys.sorted()
    indexes = Dictionary(grouping: items.indices) { items[$0].file.cacheKey }
  }

  var titleCount: Int { titleKeys.count }
  var catalogueBytes: Int64 { items.reduce(0) { $0 + $1.sizeBytes } }

  /// - Parameters:
  ///   - members: the edges of one site.
  ///   - previous: for each, the encoded `PlannedFiles` in force.
  func plan(_ members: [EdgeRecord], previous: [[UInt8]?]) -> SitePlan {
    let edges = members.map {
      SitePlanner.Edge(name: $0.name, capacityBytes: $0.capacityBytes, maxFiles: EdgeList.maxPlannedFiles)
    }
    let planner = SitePlanner(files: files, titleKeys: titleKeys, edges: edges)
    let before = previous.map {
      ($0.flatMap(PlannedFiles.decoded)?.items ?? []).flatMap { indexes[$0.file.cacheKey] ?? [] }
    }
    let plan = planner.plan(demand: demand, previous: before)
    var site = SitePlan()
    site.summary.name = members[0].site
    site.summary.region = members[0].region
    site.summary.edges = members.count
    site.summary.capacityBytes = members.reduce(0) { $0 + $1.capacityBytes }
    site.summary.expectedHitRate = planner.coverage(of: plan, demand: demand)
    for (edge, titles) in planner.holdings(of: plan).enumerated() {
      let kept = Set(before[edge])
      for file in plan[edge] {
        site.summary.plannedBytes += items[file].sizeBytes
        if !kept.contains(file) { site.summary.newBytes += items[file].sizeBytes }
      }
      let held = TitleSet(titles.map { titleKeys[$0] }, of: sortedTitleKeys)
      site.shares.append(Share(files: PlannedFiles(plan[edge].map { items[$0] }).encoded, titles: held))
    }
    return site
  }
}
