// Decides which files the edges of one site hold. Files are taken in the order of their expected traffic per stored
// byte. A title's files go to the same edges, because a player fetches them all from one.

public struct SitePlanner: Sendable {
  public struct File: Sendable {
    let title: Int
    let bytes: Int64
    let share: Double

    /// - Parameters:
    ///   - title: an index of `titleKeys`.
    ///   - share: how much of the file an average play of the title fetches.
    public init(title: Int, bytes: Int64, share: Double) {
      self.title = title
      self.bytes = bytes
      self.share = share
    }
  }

  public struct Edge: Sendable {
    let key: UInt64
    let capacityBytes: Int64
    let maxFiles: Int

    public init(name: String, capacityBytes: Int64, maxFiles: Int = .max) {
      key = Rendezvous.key(name)
      self.capacityBytes = capacityBytes
      self.maxFiles = maxFiles
    }
  }

  /// For each edge, indexes of `files`, the most valuable first.
  public typealias Plan = [[Int]]

  /// The rest of each cache is for what is fetched on demand.
  private static let plannedShare = 0.95
  /// A file that is placed stays until another is this much more valuable, so that noise causes no fill.
  private static let incumbency = 1.2
  /// One title may cause at most this share of an edge's traffic before it gets another copy.
  private static let maxTrafficShare = 0.2

  private let files: [File]
  private let edges: [Edge]
  /// For each title, indexes of `edges` in its order of preference.
  private let preferences: [[Int]]
  /// For each title, the bytes of an average play.
  private let playBytes: [Double]

  /// - Parameter titleKeys: each title's `Rendezvous.key`.
  public init(files: [File], titleKeys: [UInt64], edges: [Edge]) {
    self.files = files
    self.edges = edges
    preferences = titleKeys.map { title in
      let scores = edges.map { Rendezvous.score(of: $0.key, for: title, weight: Double($0.capacityBytes)) }
      return edges.indices.sorted { scores[$0] > scores[$1] }
    }
    var playBytes = [Double](repeating: 0, count: titleKeys.count)
    for file in files { playBytes[file.title] += Double(file.bytes) * file.share }
    self.playBytes = playBytes
  }

  /// - Parameters:
  ///   - demand: each title's expected plays, in any unit. A title without demand is not placed.
  ///   - previous: the plan in force, or an empty one.
  public func plan(demand: [Double], previous: Plan) -> Plan {
    var values = files.map { demand[$0.title] * $0.share }
    for (file, isPlaced) in placed(by: previous).enumerated() where isPlaced { values[file] *= Self.incumbency }
    let ranked = values.enumerated().filter { $0.element > 0 }.sorted { $0.element > $1.element }
    let traffic = totalTraffic(demand)
    var freeBytes = edges.map { Int64(Double($0.capacityBytes) * Self.plannedShare) }
    var plan = Plan(repeating: [], count: edges.count)
    // A new edge takes its share of the popular titles. Otherwise a file stays where it is.
    var holders: [Int: [Int]] = [:]
    for (edge, list) in previous.enumerated() where previous.count == edges.count && !previous.contains([]) {
      for file in list { holders[file, default: []].append(edge) }
    }
    for (index, _) in ranked {
      let file = files[index]
      let edgesBusy = demand[file.title] * playBytes[file.title] / traffic * Double(edges.count)
      var copies = 1 + Int(edgesBusy / Self.maxTrafficShare)
      var order = preferences[file.title]
      if let held = holders[index] { order = order.filter(held.contains) + order.filter { !held.contains($0) } }
      for edge in order where copies > 0 && freeBytes[edge] >= file.bytes && plan[edge].count < edges[edge].maxFiles {
        freeBytes[edge] -= file.bytes
        plan[edge].append(index)
        copies -= 1
      }
    }
    return plan
  }

  /// For each edge, the titles whose viewers should come to it: it holds about as much of them as any edge does.
  public func holdings(of plan: Plan) -> [[Int]] {
    let held = plan.map { list in
      list.reduce(into: [Int: Double]()) {
        $0[files[$1].title, default: 0] += Double(files[$1].bytes) * files[$1].share
      }
    }
    let most = held.reduce(into: [Int: Double]()) { $0.merge($1, uniquingKeysWith: max) }
    return held.map { titles in titles.filter { $0.value >= 0.9 * (most[$0.key] ?? 0) }.keys.sorted() }
  }

  /// The share of the expected bytes that the site holds.
  public func coverage(of plan: Plan, demand: [Double]) -> Double {
    let covered = zip(files, placed(by: plan)).reduce(0.0) { sum, pair in
      pair.1 ? sum + demand[pair.0.title] * pair.0.share * Double(pair.0.bytes) : sum
    }
    return covered / totalTraffic(demand)
  }

  private func totalTraffic(_ demand: [Double]) -> Double {
    max(.leastNormalMagnitude, zip(demand, playBytes).reduce(0) { $0 + $1.0 * $1.1 })
  }

  private func placed(by plan: Plan) -> [Bool] {
    var isPlaced = [Bool](repeating: false, count: files.count)
    for file in plan.joined() { isPlaced[file] = true }
    return isPlaced
  }
}
