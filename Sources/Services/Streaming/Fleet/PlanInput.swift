// From plays, titles and edges to each edge's list of files. This does no I/O, and runs on a worker thread.

import Base
import EdgeAPI
import Placement

/// The plays of one region, or of the world, up to an hour.
struct RegionHistory: ByteCodable, Sendable {
  /// The first hour since 1970 that is not counted yet.
  var nextHour: Int64 = 0
  /// By the ID of a film or a series.
  var titles: [String: PlayHistory] = [:]

  init() {}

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

struct PlanInput: Sendable {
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

  struct Output: Sendable {
    var documents: [(name: DocumentName, bytes: [UInt8])] = []
    var summary = PlanSummary.blank
  }

  /// By country, then by work.
  typealias Plays = [String: [String: Double]]

  var works: [Work] = []
  var edges: [EdgeRecord] = []
  /// The plans in force, by edge.
  var previous: [String: PlannedFiles] = [:]
  var worldHistory = RegionHistory()
  var regionHistories: [String: RegionHistory] = [:]
  /// The whole hours that the histories do not have yet, and their plays.
  var hours: Range<Int64> = 0..<0
  var plays: Plays = [:]
  /// The plays of the hour under way. They count for this plan, and join the histories with a later one.
  var currentPlays: Plays = [:]

  func plan() -> Output {
    var output = Output()
    let world = advance(worldHistory, countries: [], as: .history, &output)
    let shares = Forecast.worldShares(world, popularity: works.map(\.popularity))
    var demands: [String: [Double]] = [:]
    for (region, members) in Dictionary(grouping: edges, by: \.region).sorted(by: { $0.key < $1.key }) {
      let history = advance(
        regionHistories[region] ?? RegionHistory(), countries: Set(members.flatMap(\.countries)),
        as: .history(of: region), &output)
      // A series' plays are shared equally among its episodes.
      demands[region] = zip(works, Forecast.regionalShares(history, world: world, shares: shares)).flatMap {
        [Double](repeating: $1 / Double($0.encodes.count), count: $0.encodes.count)
      }
    }
    let encodes = works.flatMap(\.encodes)
    let items = encodes.flatMap(\.files.files.items)
    let files = encodes.enumerated().flatMap { title, encode in
      zip(encode.files.files.items, encode.files.shares).map {
        SitePlanner.File(title: title, bytes: $0.sizeBytes, share: $1)
      }
    }
    let catalogue = Catalogue(items: items, files: files, titleKeys: encodes.map { Rendezvous.key($0.id) })
    for (_, members) in Dictionary(grouping: edges, by: \.site).sorted(by: { $0.key < $1.key }) {
      plan(members, of: catalogue, demand: demands[members[0].region] ?? [], &output)
    }
    output.summary.titles = encodes.count
    output.summary.catalogueBytes = items.reduce(0) { $0 + $1.sizeBytes }
    output.summary.plays = Int([plays, currentPlays].flatMap(\.values).flatMap(\.values).reduce(0, +))
    return output
  }

  private struct Catalogue {
    let items: [PlannedFiles.Item]
    let files: [SitePlanner.File]
    let titleKeys: [UInt64]
    /// By `cacheKey`. Titles may have a file in common.
    let indexes: [UInt64: [Int]]

    init(items: [PlannedFiles.Item], files: [SitePlanner.File], titleKeys: [UInt64]) {
      self.items = items
      self.files = files
      self.titleKeys = titleKeys
      indexes = Dictionary(grouping: items.indices) { items[$0].file.cacheKey }
    }
  }

  /// Adds the new plays to a history, which goes to the output.
  /// - Parameter countries: empty for all.
  /// - Returns: by work, with the current hour's plays too.
  private func advance(_ stored: RegionHistory, countries: Set<String>, as name: DocumentName, _ output: inout Output)
    -> [PlayHistory]
  {
    func counts(_ plays: Plays) -> [Double?] {
      var sums: [String: Double] = [:]
      for (country, titles) in plays where countries.isEmpty || countries.contains(country) {
        sums.merge(titles, uniquingKeysWith: +)
      }
      return works.map { $0.isLive ? sums[$0.id] ?? 0 : nil }
    }
    var histories = works.map { stored.titles[$0.id] ?? PlayHistory() }
    // An interrupted plan may have stored this one already.
    if stored.nextHour < hours.upperBound {
      Forecast.observe(counts(plays), days: Double(hours.count) / 24, in: &histories)
    }
    var advanced = RegionHistory()
    advanced.nextHour = hours.upperBound
    advanced.titles = Dictionary(uniqueKeysWithValues: zip(works.map(\.id), histories))
    output.documents.append((name, advanced.encoded))
    Forecast.observe(counts(currentPlays), days: 0, in: &histories)
    return histories
  }

  private func plan(_ members: [EdgeRecord], of catalogue: Catalogue, demand: [Double], _ output: inout Output) {
    let planner = SitePlanner(
      files: catalogue.files, titleKeys: catalogue.titleKeys,
      edges: members.map { SitePlanner.Edge(name: $0.name, capacityBytes: $0.capacityBytes) })
    let before = members.map { (previous[$0.name]?.items ?? []).flatMap { catalogue.indexes[$0.file.cacheKey] ?? [] } }
    let plan = planner.plan(demand: demand, previous: before)
    var site = PlanSummary.Site.blank
    site.name = members[0].site
    site.region = members[0].region
    site.edges = members.count
    site.capacityBytes = members.reduce(0) { $0 + $1.capacityBytes }
    site.expectedHitRate = planner.coverage(of: plan, demand: demand)
    for (edge, titles) in planner.holdings(of: plan).enumerated() {
      let name = members[edge].name
      let kept = Set(before[edge])
      for file in plan[edge] {
        site.plannedBytes += catalogue.items[file].sizeBytes
        if !kept.contains(file) { site.newBytes += catalogue.items[file].sizeBytes }
      }
      output.documents.append((.plan(of: name), PlannedFiles(plan[edge].map { catalogue.items[$0] }).encoded))
      output.documents.append((.titles(of: name), KeySet(titles.map { catalogue.titleKeys[$0] }).encoded))
    }
    output.summary.sites.append(site)
  }
}
