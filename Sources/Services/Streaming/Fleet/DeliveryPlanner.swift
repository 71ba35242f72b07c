// The job that one node runs for all edges. It keeps the list of allowed files current, and makes a new plan each day
// (UTC), when the edges change, and on request. If two nodes run it for a moment, the later result stands.

import Base
import EdgeAPI
import MediaStore
import Query
import Titles
import Web
import World

/// Loop-bound.
final class DeliveryPlanner {
  /// A new encode of a known title may not show on the shelf.
  private static let rescanInterval = Duration.seconds(20)
  private static let hourMilliseconds: Int64 = 3_600_000
  /// A title is placed so long before it goes live.
  private static let launchLeadMilliseconds = 48 * hourMilliseconds
  /// The samples of plays last three days.
  private static let maxNewHours: Int64 = 48

  private let documents: Documents
  private let inventory: Inventory
  private let plays: any PlayArchive
  private let shelf: Shelf
  private let world: World
  private var lastScan: (epoch: Int, at: Instant)?
  private var summary: (version: String, value: PlanSummary)?

  init(session: AvailableSession, store: FileStore, plays: any PlayArchive, shelf: Shelf, world: World) {
    documents = Documents(session: session)
    inventory = Inventory(session: session, store: store, world: world)
    self.plays = plays
    self.shelf = shelf
    self.world = world
  }

  func run(_ round: JobRound, edges: [EdgeRecord]) async throws {
    guard !edges.isEmpty, shelf.isWhole, round.owns("delivery") else { return }
    let versions = try await documents.versions()
    let fleet = Self.digest(of: edges)
    let last = try await summary(versions)
    let today = world.clock.wallMilliseconds / (24 * Self.hourMilliseconds)
    let isPlanDue =
      last?.fleetDigest != fleet || last?.requestMilliseconds != versions.time(of: .planRequest)
      || (last?.madeAtMilliseconds ?? 0) / (24 * Self.hourMilliseconds) != today
    let scan = (epoch: shelf.titlesEpoch + shelf.termsEpoch, at: world.clock.now)
    if let lastScan, !isPlanDue, lastScan.epoch == scan.epoch, scan.at - lastScan.at < Self.rescanInterval { return }
    let isComplete = try await inventory.refresh(in: round)
    guard !RequestContext.hasLackedQuorum else { return }
    let titles = inventory.titles.filter { isAllowed($0.key) }
    let allowed = try await world.workers.run {
      KeySet(titles.values.flatMap(\.files.items).map(\.file.cacheKey)).encoded
    }
    // Each plan writes it anew, in case two planners have deleted each other's pages.
    if isPlanDue || EdgeList.version(of: allowed) != versions[.allowed] {
      try await documents.write(allowed, as: .allowed, replacing: versions)
    }
    guard isComplete else { return }
    if isPlanDue {
      // The node's own list may lack a change that was made just before the request for a plan.
      let current = try await documents.session.read(EdgeRegistry.all).map(\.record).sorted { $0.name < $1.name }
      if !current.isEmpty { try await plan(current, titles: titles, versions) }
    }
    lastScan = scan
  }

  /// Nil before the first plan.
  func summary(_ versions: DocumentVersions) async throws -> PlanSummary? {
    let version = versions[.summary]
    if let summary, summary.version == version { return summary.value }
    guard let bytes = try await documents.read(.summary, version: version) else { return nil }
    let value = PlanSummary(response: try JSON(parsing: bytes))
    summary = (version, value)
    return value
  }

  private static func digest(of edges: [EdgeRecord]) -> String {
    let lines = edges.map { "\($0.name) \($0.site) \($0.region) \($0.countries) \($0.capacityBytes)\n" }
    return EdgeList.version(of: Array(lines.joined().utf8))
  }

  /// An episode is taken down with its series.
  private func isAllowed(_ videoID: String) -> Bool {
    [videoID, shelf.series(of: videoID)].compactMap { $0.flatMap { shelf[$0] } }.allSatisfy {
      $0.rights?.takeDown == nil && $0.card?.title.state != .withdrawn
    }
  }

  private func works(of titles: [String: TitleFiles]) -> [PlanInput.Work] {
    let now = world.clock.wallMilliseconds
    var works: [String: PlanInput.Work] = [:]
    for (videoID, files) in titles.sorted(by: { $0.key < $1.key }) {
      let id = shelf.series(of: videoID) ?? videoID
      // An encode of which the catalogue says nothing can be played.
      let title = shelf[id]?.card?.title ?? Title(id: id, title: "")
      guard title.isLive(atMilliseconds: now + Self.launchLeadMilliseconds) else { continue }
      let work = PlanInput.Work(
        id: id, popularity: Double(title.popularity) / 1000, isLive: title.isLive(atMilliseconds: now))
      works[id, default: work].encodes.append((videoID, files))
    }
    return works.values.sorted { $0.id < $1.id }
  }

  private func plan(_ edges: [EdgeRecord], titles: [String: TitleFiles], _ versions: DocumentVersions) async throws {
    var input = PlanInput(works: works(of: titles), edges: edges)
    for edge in edges { input.previous[edge.name] = try await documents.read(.plan(of: edge.name), in: versions) }
    for region in Set(edges.map(\.region)).sorted() {
      input.regionHistories[region] = try await documents.read(.history(of: region), in: versions)
    }
    input.worldHistory = try await documents.read(.history, in: versions) ?? RegionHistory()
    let now = world.clock.wallMilliseconds
    let hour = now / Self.hourMilliseconds
    input.hours = min(hour, max(input.worldHistory.nextHour, hour - Self.maxNewHours))..<hour
    input.plays = try await plays.plays(inHours: input.hours)
    input.currentPlays = try await plays.plays(inHours: hour..<hour + 1)
    // A history or plays that one replica lacks would be lost for good.
    guard !RequestContext.hasLackedQuorum else { return }
    var output = try await world.workers.run { [input] in input.plan() }
    output.summary.madeAtMilliseconds = now
    output.summary.requestMilliseconds = versions.time(of: .planRequest)
    output.summary.fleetDigest = Self.digest(of: edges)
    // The world's history says which hours are counted, and the summary that the plan is complete: they go last.
    let written = output.documents.reversed() + [(.summary, output.summary.json.utf8)]
    for (name, bytes) in written { try await documents.write(bytes, as: name, replacing: versions) }
    let current = Set(written.map(\.0) + [.allowed, .planRequest, .fillRequest])
    for name in versions.all.keys where !current.contains(name) { try await documents.delete(name, versions) }
  }
}
