// Replays seeded days of viewing through the real forecast, planner, steering and cache index, beside an oracle, LRU
// and S3-FIFO of the same total size. Each region has one site, and one regional tier behind it.

public struct DeliverySimulation {
  public struct Settings: Sendable {
    public var seed = 1
    public var days = 365
    public var titles = 15_000
    public var zipf = 1.0
    /// In each region.
    public var dailyPlays = 20_000
    /// How much of the catalogue's bytes a site holds, and how much a regional tier holds.
    public var sitePercent = 10
    public var tierPercent = 60
    let regions = 3
    let edgesPerSite = 4

    public init() {}

    /// These first days are not counted: caches are empty, and the forecast has no history.
    var warmUpDays: Int { min(28, days / 2) }
  }

  /// Shares of the bytes that viewers fetched, apart from the fills.
  public struct Result {
    public fileprivate(set) var site = 0.0
    public fileprivate(set) var siteOrTier = 0.0
    public fileprivate(set) var oracle = 0.0
    public fileprivate(set) var lru = 0.0
    public fileprivate(set) var s3FIFO = 0.0
    /// The share of an edge's cache that a night's fill wrote.
    public fileprivate(set) var meanFill = 0.0
    public fileprivate(set) var maxFill = 0.0
  }

  private struct Region {
    var history: [PlayHistory]
    var site: PlannedSite
    var tier: PlannedSite
    var lru: LRUCache
    var s3FIFO: CacheIndex<Int>
  }

  private let settings: Settings
  private let siteBytes: Int64
  private var audience: SimulatedAudience
  private var world: [PlayHistory]
  private var regions: [Region] = []
  /// In bytes, until the end.
  private var sums = Result()
  private var totalBytes = 0.0

  /// - Parameter progress: is given the number of days done.
  public static func run(_ settings: Settings, progress: (Int) -> Void = { _ in }) -> Result {
    var simulation = DeliverySimulation(settings)
    for day in 0..<settings.days {
      if day == settings.warmUpDays {
        simulation.sums = Result()
        simulation.totalBytes = 0
      }
      simulation.replay(day)
      progress(day + 1)
    }
    var result = simulation.sums
    for path in [\Result.site, \.siteOrTier, \.oracle, \.lru, \.s3FIFO] {
      result[keyPath: path] /= max(1, simulation.totalBytes)
    }
    result.meanFill /= Double(settings.regions * (settings.days - settings.warmUpDays))
    return result
  }

  private init(_ settings: Settings) {
    self.settings = settings
    audience = SimulatedAudience(settings)
    world = [PlayHistory](repeating: PlayHistory(), count: settings.titles)
    let files = audience.files
    let catalogueBytes = files.reduce(0) { $0 + $1.bytes }
    siteBytes = catalogueBytes / 100 * Int64(settings.sitePercent)
    let keys = (0..<settings.titles).map { Rendezvous.key("title-\($0)") }
    let region = Region(
      history: world,
      site: PlannedSite(files: files, titleKeys: keys, edges: settings.edgesPerSite, capacityBytes: siteBytes),
      tier: PlannedSite(
        files: files, titleKeys: keys, edges: 1, capacityBytes: catalogueBytes / 100 * Int64(settings.tierPercent)),
      lru: LRUCache(capacityBytes: siteBytes), s3FIFO: CacheIndex(capacityBytes: siteBytes))
    regions = [Region](repeating: region, count: settings.regions)
  }

  private mutating func replay(_ day: Int) {
    let popularity = audience.popularity(on: day)
    // The catalogue knows which titles are live, but not how popular they are.
    let noPlays: [Double?] = popularity.map { $0 > 0 ? 0 : nil }
    let shares = zip(Forecast.worldShares(world, popularity: audience.editorsGuesses), noPlays).map {
      $1 == nil ? 0 : $0
    }
    var worldPlays = noPlays
    for index in regions.indices {
      let demand = Forecast.regionalShares(regions[index].history, world: world, shares: shares)
      let fill = regions[index].site.fill(demand: demand)
      _ = regions[index].tier.fill(demand: demand)
      sums.meanFill += fill
      sums.maxFill = max(sums.maxFill, fill)
      let local = audience.popularity(popularity, in: index)
      let oracle = OracleCache(files: audience.files, popularity: local, capacityBytes: siteBytes)
      var plays = noPlays
      for file in audience.drawPlays(settings.dailyPlays, popularity: local) {
        request(file, in: index, oracle: oracle)
        plays[audience.files[file].title]? += 1
        worldPlays[audience.files[file].title]? += 1
      }
      Forecast.observe(plays, days: 1, in: &regions[index].history)
    }
    Forecast.observe(worldPlays, days: 1, in: &world)
  }

  private mutating func request(_ file: Int, in index: Int, oracle: OracleCache) {
    let bytes = audience.files[file].bytes
    let size = Double(bytes)
    totalBytes += size
    let isInSite = regions[index].site.request(file)
    if isInSite { sums.site += size }
    if isInSite || regions[index].tier.holds(file) { sums.siteOrTier += size }
    if oracle.holds(file) { sums.oracle += size }
    if regions[index].lru.request(file, bytes: bytes) { sums.lru += size }
    if regions[index].s3FIFO.use(file) {
      sums.s3FIFO += size
    } else {
      _ = regions[index].s3FIFO.insert(file, bytes: bytes, isProtected: false)
    }
  }
}
