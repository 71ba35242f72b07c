// When plans are made, and by which node. One node keeps the list of allowed files current. Each day (UTC) and on
// request it adds the new plays to the world's history, and orders new plans. Each region has an owner, which plans it
// after an order and when its edges change. If two nodes do either for a moment, the later result stands.

import Base
import EdgeAPI
import MediaStore
import Sessions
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

  private let regionPlanner: RegionPlanner
  private let registry: RegistryCopy
  private let inventory: Inventory
  private let shelf: Shelf
  private var lastScan: (epoch: Int, at: Instant)?
  private var documents: Documents { regionPlanner.documents }
  private var directory: PlanDirectory { regionPlanner.directory }
  private var world: World { regionPlanner.world }

  init(regionPlanner: RegionPlanner, registry: RegistryCopy, store: FileStore, shelf: Shelf) {
    self.regionPlanner = regionPlanner
    self.registry = registry
    inventory = Inventory(session: regionPlanner.documents.session, store: store, world: regionPlanner.world)
    self.shelf = shelf
  }

  // MARK: The whole fleet

  func coordinate(_ round: JobRound) async throws {
    guard !registry.edges.isEmpty, shelf.isWhole, round.owns("delivery") else { return }
    let scan = (epoch: shelf.epoch, at: world.clock.now)
    if let lastScan, !isOrderDue, lastScan.epoch == scan.epoch, scan.at - lastScan.at < Self.rescanInterval { return }
    let isComplete = try await inventory.refresh(in: round)
    let titles = inventory.titles
    let allowed = try await shelf.read(on: world.workers) { slots in
      KeySet(titles.filter { slots.isAllowed($0.key) }.flatMap(\.value.files.items).map(\.file.cacheKey)).encoded
    }
    // Each order writes it anew, in case two planners have deleted each other's pages.
    if isOrderDue || EdgeList.version(of: allowed) != directory.versions[.allowed] {
      try await publishing {
        try await documents.write(allowed, as: .allowed, replacing: directory.versions)
        guard isComplete, isOrderDue else { return }
        try await documents.announce()
        var works = try await shelf.read(on: world.workers) { Self.works(of: titles, $0) }
        defer { world.workers.discard(exchange(&works, with: [])) }
        try await order(works)
      }
    }
    if isComplete { lastScan = scan }
  }

  private var isOrderDue: Bool {
    let last = directory.order?.summary
    let day = 24 * Self.hourMilliseconds
    return last?.requestMilliseconds != directory.versions.time(of: .planRequest)
      || (last?.madeAtMilliseconds ?? 0) / day != world.clock.wallMilliseconds / day
  }

  private func order(_ works: [Work]) async throws {
    let versions = directory.versions
    // The node's own list may lack a change that was made just before the request for a plan.
    try await registry.followStrictly()
    var summary = PlanSummary.blank
    summary.madeAtMilliseconds = world.clock.wallMilliseconds
    summary.requestMilliseconds = versions.time(of: .planRequest)
    summary.plays = try await countPlays(of: works, versions)
    try await documents.write(summary.json.utf8, as: .order, replacing: versions)
    for kind in [DocumentName.history(of:), DocumentName.region] {
      for (region, _) in versions.named(after: kind) where registry.edges.regions[region] == nil {
        try await documents.delete(kind(region), versions)
      }
    }
  }

  /// Adds the whole hours since the last order to the world's history.
  /// - Returns: their plays, with those of the hour under way.
  private func countPlays(of works: [Work], _ versions: DocumentVersions) async throws -> Int {
    let stored: RegionHistory = try await documents.read(.history, in: versions) ?? RegionHistory()
    let hour = world.clock.wallMilliseconds / Self.hourMilliseconds
    let hours = stored.missingHours(before: hour)
    let past = try await regionPlanner.plays.plays(inHours: hours)
    let current = try await regionPlanner.plays.plays(inHours: hour..<hour + 1)
    let history = try await world.workers.run { stored.adding(past, in: hours, of: works, countries: []).encoded }
    try await documents.write(history, as: .history, replacing: versions)
    return Int([past, current].flatMap(\.values).flatMap(\.values).reduce(0, +))
  }

  // MARK: Regions

  /// Plans this node's regions that are due, one after another.
  func planRegions(_ round: JobRound) async throws {
    guard shelf.isWhole else { return }
    let due = registry.edges.regions.keys.filter { isDue($0) && round.owns("delivery/\($0)") }.sorted()
    guard !due.isEmpty else { return }
    var loaded: (order: String, works: [Work])?
    defer { world.workers.discard(loaded.take()) }
    await round.each(due) { region in
      try await publishing {
        // The node's own list may lack a change that was made just before the request for a plan.
        try await registry.followStrictly()
        guard isDue(region), let order = directory.order else { return }
        if loaded?.order != order.version {
          let titles = try await inventory.stored()
          loaded = (order.version, try await shelf.read(on: world.workers) { Self.works(of: titles, $0) })
          world.workers.discard(titles)
        }
        let edges = registry.edges.records(in: region)
        guard let digest = registry.edges.digests[region], let works = loaded?.works else { return }
        var plan = try await regionPlanner.plan(region, edges: edges, works: works)
        plan.order = order.version
        plan.summary.madeAtMilliseconds = world.clock.wallMilliseconds
        plan.summary.requestMilliseconds = order.summary.requestMilliseconds
        plan.summary.plays = order.summary.plays
        plan.summary.fleetDigest = "\(digest)"
        try await regionPlanner.publish(plan, of: region, edges: edges)
      }
    }
  }

  private func isDue(_ region: String) -> Bool {
    guard let order = directory.order, let digest = registry.edges.digests[region] else { return false }
    guard let plan = directory.plan(of: region) else { return true }
    return plan.order != order.version || plan.summary.fleetDigest != "\(digest)"
  }

  // MARK: Both

  /// Runs `change` on current documents, and tells all nodes afterwards. That happens even if there was nothing to
  /// change, because the node that did it may have stopped before it could tell them.
  private func publishing(_ change: () async throws -> Void) async throws {
    try await directory.refresh()
    try await change()
    try await documents.announce()
    try await directory.refresh()
  }

  private static func works(of titles: ShardedDictionary<TitleFiles>, _ slots: Shelf.Snapshot) -> [Work] {
    let now = slots.nowMilliseconds
    var works: [String: Work] = [:]
    for (videoID, files) in titles.sorted(by: { $0.key < $1.key }) where slots.isAllowed(videoID) {
      let id = slots[videoID]?.series.map { slots[$0].id } ?? videoID
      // An encode of which the catalogue says nothing can be played.
      let title = slots[id]?.card?.title ?? Title(id: id, title: "")
      guard title.isLive(atMilliseconds: now + launchLeadMilliseconds) else { continue }
      let work = Work(id: id, popularity: Double(title.popularity) / 1000, isLive: title.isLive(atMilliseconds: now))
      works[id, default: work].encodes.append((videoID, files))
    }
    return works.values.sorted { $0.id < $1.id }
  }
}

extension Shelf.Snapshot {
  /// An episode is taken down with its series.
  fileprivate func isAllowed(_ videoID: String) -> Bool {
    guard let slot = self[videoID] else { return true }
    return [slot, slot.series.map { self[$0] }].compactMap(\.self).allSatisfy {
      $0.rights?.takeDown == nil && $0.card?.title.state != .withdrawn && $0.card?.title.deletedAtMilliseconds == nil
    }
  }
}
