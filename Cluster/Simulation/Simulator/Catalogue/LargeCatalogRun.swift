// A run on one node with more titles than a turn of its loop may visit. The node starts, sweeps and follows edits
// while viewers of many countries browse, and then a window opens for every title at the same instant. Work is counted
// in `Shelf.slotVisits`, so the machine's speed does not matter.

import Base
import Catalog
import Crypto
import ServicesSchema
import Web
import World

public final class LargeCatalogRun {
  private struct Viewer {
    let account: ViewerAccount
    let country: String
    let plan: String
    let isChild: Bool
  }

  /// As `--workloads` has it. It runs alone.
  public static let name = "large-catalogue"
  private static let maxVisitsInTurn = 8_000
  private static let titleCount = 12_000
  private static let seriesCount = 200
  private static let episodesPerSeries = 10
  private static let editCount = 4
  /// Every title is licensed in these.
  private static let mainCountries = ["AT", "BE", "BR", "CA", "DE", "ES", "FR", "GB", "IT", "US"]
  /// Few titles are licensed here, and the edits add some.
  private static let sparseCountry = "NZ"
  /// All titles come here at once.
  private static let launchCountry = "JP"

  private let site: OperatedCluster
  private let viewers: [Viewer]
  private var sparseTitles = Set(stride(from: 0, to: titleCount, by: 301))
  private var launchMilliseconds: Int64 = 0
  private var phase = "the first start"
  private var mostVisits = (count: 0, phase: "")
  private var random: SeededGenerator
  private var report: RunReport

  public init(seed: UInt64, log: ((String) -> Void)? = nil) {
    var swarm = Swarm()
    swarm.workloads = [Self.name]
    swarm.factor = 1
    swarm.datacenters = [1]
    report = RunReport(seed: seed, swarm: swarm)
    let cluster = SimulatedCluster(seed: seed, swarm: swarm)
    cluster.stressesStorage = false
    if let log { cluster.log = Logger(sink: SimulatedLog(simulation: cluster.simulation, print: log), minimum: .debug) }
    site = OperatedCluster(cluster)
    var random = SeededGenerator(seed: ~seed)
    let countries = Self.mainCountries + [Self.sparseCountry, Self.sparseCountry, Self.launchCountry]
    viewers = countries.enumerated().map { number, country in
      let plan = ["basic", "standard", "premium"][random.below(3)]
      return Viewer(account: ViewerAccount(number: number), country: country, plan: plan, isChild: random.oneIn(2))
    }
    self.random = random
    cluster.changeModules = { [unowned self] in countingVisits($0) }
  }

  public func run() -> RunReport {
    do {
      try fill()
      try restart()
      try browse(in: "the first pages")
      for _ in 0..<Self.editCount { try edit() }
      try launch()
    } catch { report.problems.append((error as? OperatorFailure)?.text ?? "\(error)") }
    if mostVisits.count > Self.maxVisitsInTurn {
      report.problems.append(
        "a turn of the loop visited \(mostVisits.count) slots of the catalogue in \(mostVisits.phase);"
          + " the limit is \(Self.maxVisitsInTurn)")
    }
    report.problems += site.cluster.problems
    report.figures = "at most \(mostVisits.count) slots in a turn, in \(mostVisits.phase)"
    report.virtualSeconds = Double(site.cluster.simulation.now) / 1e9
    report.hash = site.cluster.hash
    site.switchOff()
    site.terminal.kill()
    return report
  }

  /// A turn is one step of the simulation.
  private func countingVisits(_ modules: ServiceModules) -> ServiceModules {
    ServiceModules(tables: modules.tables, retiredTables: modules.retiredTables, migrations: modules.migrations) {
      [unowned self] host in
      let made = try modules.make(host)
      guard let catalog = made.services.lazy.compactMap({ $0 as? CatalogService }).first else {
        throw OperatorFailure("the node has no catalogue")
      }
      var turn = (step: UInt64.max, first: 0, last: 0)
      host.world.tick.onTickEnd { [unowned self] in
        let step = site.cluster.simulation.steps
        turn = (step, step == turn.step ? turn.first : turn.last, catalog.slotVisits)
        if turn.last - turn.first > mostVisits.count { mostVisits = (turn.last - turn.first, phase) }
        return false
      }
      return made
    }
  }

  // MARK: The catalogue

  private static func isPremium(_ title: Int) -> Bool { title % 3 == 0 }
  private static func isForAdults(_ title: Int) -> Bool { title % 5 == 0 }

  private func fill() throws {
    try site.settle()
    try execute(ServicesSchema.statements(replication: report.swarm.replication))
    site.cluster.run(seconds: 2)
    try site.require(.put, "/storefront", .object(["is_on": true]))
    phase = "the import"
    launchMilliseconds = (site.nowSeconds + 150) * 1000
    let rows = viewers.flatMap(Self.rows) + (0..<Self.titleCount).flatMap(rows)
    for start in stride(from: 0, to: rows.count, by: 100) {
      try execute(["BEGIN UNLOGGED BATCH \(rows[start...].prefix(100).joined(separator: "; ")); APPLY BATCH"])
    }
  }

  private static func rows(of viewer: Viewer) -> [String] {
    [
      "INSERT INTO marquee.users (user_id, country, subscription)"
        + " VALUES (\(viewer.account.user), '\(viewer.country)', '\(viewer.plan)')",
      "INSERT INTO marquee.profiles (user_id, profile_id, maturity_level)"
        + " VALUES (\(viewer.account.user), \(viewer.account.profile), '\(viewer.isChild ? "kids" : "adult")')",
    ]
  }

  private func rows(of title: Int) -> [String] {
    let episodes = title < Self.seriesCount ? Array(1...Self.episodesPerSeries) : []
    let encodes = episodes.isEmpty ? ["t\(title)"] : episodes.map { "t\(title)e\($0)" }
    var rows = [
      "INSERT INTO marquee.videos (video_id, title, type, release_year, maturity_rating, genres) VALUES ('t\(title)',"
        + " 'Tale \(title)', '\(episodes.isEmpty ? "movie" : "series")', \(1950 + title % 70),"
        + " '\(Self.isForAdults(title) ? "R" : "G")', {'Genre \(title % 7)'})",
      Self.window(0, of: title, in: Self.mainCountries + (sparseTitles.contains(title) ? [Self.sparseCountry] : [])),
      Self.window(1, of: title, in: [Self.launchCountry], from: "\(launchMilliseconds)"),
    ]
    rows += encodes.map { "INSERT INTO marquee.encodes (video_id, duration_ms) VALUES ('\($0)', 5400000)" }
    return rows
      + episodes.map {
        "INSERT INTO marquee.episodes (series_id, season_number, episode_number, episode_id, title)"
          + " VALUES ('t\(title)', 1, \($0), 't\(title)e\($0)', 'Chapter \($0)')"
      }
  }

  private static func window(_ number: UInt64, of title: Int, in countries: [String], from: String = "null") -> String {
    "INSERT INTO marquee_strong.licences (video_id, id, territories, plans, starts_at) VALUES ('t\(title)',"
      + " \(UUID(high: 0x4002, low: 1 << 63 | number)), {'\(countries.joined(separator: "', '"))'},"
      + " \(isPremium(title) ? "{'premium'}" : "null"), \(from))"
  }

  private func execute(_ statements: [String]) throws {
    if let refused = site.execute(statements).firstIndex(of: nil) {
      throw OperatorFailure("\(statements[refused].prefix(200)) has failed")
    }
  }

  // MARK: What happens

  private func restart() throws {
    phase = "a start"
    site.switchOff()
    try site.settle()
    // Long enough to load the catalogue and to rank it.
    site.cluster.run(seconds: 10)
  }

  private func edit() throws {
    phase = "an edit"
    let title = random.below(Self.titleCount)
    sparseTitles.insert(title)
    try execute([Self.window(2, of: title, in: [Self.sparseCountry])])
    site.cluster.run(seconds: 2)
    try browse(in: "the pages after an edit")
  }

  private func launch() throws {
    phase = "the opening of all windows"
    let remaining = Double(launchMilliseconds / 1000 - site.nowSeconds)
    guard remaining > 0 else { throw OperatorFailure("the windows have opened before the edits were done") }
    // A window stays shut for the ten seconds that clocks may differ.
    site.cluster.run(seconds: remaining + 12)
    try browse(in: "the pages after all windows opened")
  }

  /// All viewers ask for their pages at the same instant.
  private func browse(in phase: String) throws {
    self.phase = phase
    let paths = ["titles?q=tale", "titles?available=true", "suggestions?q=ta", "home?", "home/first-picks?"]
    let pages = viewers.flatMap { viewer in paths.map { request("/api/v1/\($0)", by: viewer) } }
    _ = try answers(to: pages + ["/", "/sitemap.xml", "/sitemap.xml?page=2"].map { request($0) })
    for (query, titles) in [("tale", 0..<Self.titleCount), ("chapter", 0..<Self.seriesCount)] {
      let found = try answers(to: viewers.map { request("/api/v1/titles?q=\(query)&facets=true", by: $0) })
      for (viewer, page) in zip(viewers, found) {
        let total = Int(page?["facets"]?["total"]?.integer ?? -1)
        let expected = titles.count { isShown($0, to: viewer) }
        guard total != expected else { continue }
        throw OperatorFailure("in \(phase), \(viewer.country) finds \(total) titles for \(query), not \(expected)")
      }
    }
  }

  private func isShown(_ title: Int, to viewer: Viewer) -> Bool {
    if Self.isPremium(title) && viewer.plan != "premium" || Self.isForAdults(title) && viewer.isChild { return false }
    switch viewer.country {
    case Self.sparseCountry: return sparseTitles.contains(title)
    case Self.launchCountry: return site.nowSeconds * 1000 > launchMilliseconds
    default: return true
    }
  }

  private func request(_ path: String, by viewer: Viewer? = nil) -> FetchRequest {
    let url = "http://\(site.cluster.hosts[0].address):8080\(path)"
    guard let account = viewer?.account else { return FetchRequest(.get, url, timeout: .seconds(20)) }
    let claims = BearerClaims(
      subject: "\(account.user)", audience: BearerTokens.apiAudience, issuedAt: site.nowSeconds,
      expiresAt: site.nowSeconds + 60, scopes: [])
    let tokens: BearerTokens? = BearerTokens(secret: SimulatedCluster.tokenSecret)
    return FetchRequest(
      .get, "\(url)&profile_id=\(account.profile)",
      headers: [FetchHeader("Authorization", "Bearer \(tokens?.mint(claims) ?? "")")], timeout: .seconds(20))
  }

  /// - Throws: unless all succeed.
  private func answers(to requests: [FetchRequest]) throws -> [JSON?] {
    report.counters.operations += requests.count
    let responses = site.wait { world in
      await world.spawner.concurrently(requests.map { request in { try? await world.fetch.send(request) } })
    }
    return try requests.indices.map { index in
      guard let response = responses?[index], response.isSuccess else {
        throw OperatorFailure("in \(phase), \(requests[index].url) answers \(responses?[index]?.status ?? 0)")
      }
      return try? JSON(parsing: response.body)
    }
  }
}
