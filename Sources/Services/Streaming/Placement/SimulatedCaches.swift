// The caches that `DeliverySimulation` compares. They hold whole files, by their indexes.

import Base

/// A site as the product runs it: the real planner, steering and cache index.
struct PlannedSite {
  private let files: [SitePlanner.File]
  private let titleKeys: [UInt64]
  private let planner: SitePlanner
  private var plan: SitePlanner.Plan = []
  private var caches: [CacheIndex<Int>]
  private var edges: [Steering.Edge]
  private var steering = Steering([])
  /// By title, the edge that its viewers are sent to today.
  private var steered: [Int: Int] = [:]

  init(files: [SitePlanner.File], titleKeys: [UInt64], edges count: Int, capacityBytes: Int64) {
    let each = capacityBytes / Int64(count)
    self.files = files
    self.titleKeys = titleKeys
    edges = (0..<count).map { number in
      var edge = Steering.Edge(name: "\(number)", site: "", capacityBytes: each, prefixes: ["0.0.0.0/0"])
      edge.isServing = true
      return edge
    }
    planner = SitePlanner(
      files: files, titleKeys: titleKeys, edges: edges.map { SitePlanner.Edge(name: $0.name, capacityBytes: each) })
    caches = edges.map { _ in CacheIndex(capacityBytes: each) }
  }

  /// Plans and fills.
  /// - Returns: the largest share of a cache that was written.
  mutating func fill(demand: [Double]) -> Double {
    plan = planner.plan(demand: demand, previous: plan)
    steered = [:]
    var largest = 0.0
    for (edge, titles) in planner.holdings(of: plan).enumerated() {
      edges[edge].titles = TitleSet(titles.map { titleKeys[$0] })
      caches[edge].protect(only: plan[edge])
      var written: Int64 = 0
      for file in plan[edge] where !caches[edge].contains(file) {
        _ = caches[edge].insert(file, bytes: files[file].bytes, isProtected: true)
        written += files[file].bytes
      }
      largest = max(largest, Double(written) / Double(max(1, caches[edge].capacityBytes)))
    }
    steering = Steering(edges)
    return largest
  }

  /// Whether some edge has the file, as when another site asks for it.
  func holds(_ file: Int) -> Bool { caches.contains { $0.contains(file) } }

  /// A viewer's request. The edge caches what it had to fetch, also from its own site.
  /// - Returns: whether the site had the file.
  mutating func request(_ file: Int) -> Bool {
    let edge = edge(for: files[file].title)
    if caches[edge].use(file) { return true }
    let isInSite = holds(file)
    _ = caches[edge].insert(file, bytes: files[file].bytes, isProtected: false)
    return isInSite
  }

  private mutating func edge(for title: Int) -> Int {
    if let known = steered[title] { return known }
    let names = steering.choose(client: "192.0.2.1", title: titleKeys[title], playback: UInt64(title)) { _ in true }
    let edge = edges.firstIndex { $0.name == names.first } ?? 0
    steered[title] = edge
    return edge
  }
}

/// Holds the most valuable files by the true popularity of the day, with no limit on fill.
struct OracleCache {
  private var isHeld: [Bool]

  init(files: [SitePlanner.File], popularity: [Double], capacityBytes: Int64) {
    isHeld = [Bool](repeating: false, count: files.count)
    var freeBytes = capacityBytes
    let ranked = files.map { popularity[$0.title] * $0.share }.enumerated().sorted { $0.element > $1.element }
    for (index, _) in ranked where files[index].bytes <= freeBytes {
      freeBytes -= files[index].bytes
      isHeld[index] = true
    }
  }

  func holds(_ file: Int) -> Bool { isHeld[file] }
}

struct LRUCache {
  private var sizes = BoundedCache<Int, Int64>(capacity: 1 << 24)
  private var freeBytes: Int64

  init(capacityBytes: Int64) { freeBytes = capacityBytes }

  /// - Returns: whether it was a hit.
  mutating func request(_ file: Int, bytes: Int64) -> Bool {
    if sizes.get(file) != nil { return true }
    sizes.set(file, bytes)
    freeBytes -= bytes
    while freeBytes < 0, let (_, freed) = sizes.removeOldest() { freeBytes += freed }
    return false
  }
}
