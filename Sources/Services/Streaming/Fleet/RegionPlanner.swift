// Plans one region, a site at a time. It holds the catalogue and one site's lists of files in memory, and for the rest
// of the region only a bit for each title and edge.

import Base
import EdgeAPI
import Placement
import Sessions
import Titles
import Web
import World

/// Loop-bound.
struct RegionPlanner {
  let documents: Documents
  let directory: PlanDirectory
  let plays: any PlayArchive
  let world: World

  /// Stores the region's history and its edges' lists of files. No edge uses those until the result is published.
  /// - Parameter edges: all of the region.
  func plan(_ region: String, edges: [EdgeRecord], works: [Work]) async throws -> RegionPlan {
    let forecast = try await forecast(region, countries: Set(edges.flatMap(\.countries)), works: works)
    var plan = RegionPlan(titleKeys: forecast.sortedTitleKeys)
    plan.summary.titles = forecast.titleCount
    plan.summary.catalogueBytes = forecast.catalogueBytes
    for (_, members) in Dictionary(grouping: edges, by: \.site).sorted(by: { $0.key < $1.key }) {
      var previous: [[UInt8]?] = []
      for edge in members {
        previous.append(try await documents.read(.plan(of: edge.name), version: directory.planVersion(of: edge)))
      }
      let site = try await world.workers.run { [previous] in forecast.plan(members, previous: previous) }
      for (edge, share) in zip(members, site.shares) {
        try await documents.writeExpiring(share.files, as: .plan(of: edge.name))
      }
      plan.add(site, of: members)
    }
    return plan
  }

  /// Makes a plan current, and deletes the lists that it replaces.
  func publish(_ plan: RegionPlan, of region: String, edges: [EdgeRecord]) async throws {
    let replaced = edges.map(directory.planVersion)
    try await documents.write(plan.encoded, as: .region(region), replacing: directory.versions)
    try await documents.announce()
    for (edge, version) in zip(edges, replaced) where version != plan.edges[edge.name]?.planVersion {
      try await documents.deletePages(of: .plan(of: edge.name), version: version)
    }
  }

  /// The region's history catches up with the world's. Later plays count for this plan, and join it with a later one.
  private func forecast(_ region: String, countries: Set<String>, works: [Work]) async throws -> RegionForecast {
    let versions = directory.versions
    let worldHistory = try await history(.history, in: versions)
    let stored = try await history(.history(of: region), in: versions)
    let hours = stored.missingHours(before: worldHistory.nextHour)
    let hour = world.clock.wallSeconds / 3600
    let past = try await plays.plays(inHours: hours)
    let current = try await plays.plays(inHours: worldHistory.missingHours(before: hour + 1))
    let (history, forecast) = try await world.workers.run {
      let history = stored.adding(past, in: hours, of: works, countries: countries)
      let forecast = RegionForecast(
        works: works, world: worldHistory, region: history, countries: countries, currentPlays: current)
      return (history.encoded, forecast)
    }
    try await documents.write(history, as: .history(of: region), replacing: versions)
    return forecast
  }

  private func history(_ name: DocumentName, in versions: DocumentVersions) async throws -> RegionHistory {
    if let history: RegionHistory = try await documents.read(name, in: versions) { return history }
    guard try await documents.versions()[name] == versions[name] else {
      throw Problem.busy("Another node has just replaced the forecast.")
    }
    return RegionHistory()
  }
}
