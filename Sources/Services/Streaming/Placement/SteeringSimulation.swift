// Plays stock players on mixed lines through the real steering, trials and judge, while some edges are slow for an
// hour. A site has ten edges and four networks, and is the fallback of three other sites.

import Base
import Glibc

public struct SteeringSimulation {
  public enum Policy: CaseIterable, Sendable {
    case learning
    /// Knows the slow edges at once.
    case oracle
    /// Follows only what the edges say of themselves.
    case blind
  }

  public struct Settings: Sendable {
    public var seed: UInt64 = 1
    public var edges = 2000
    public var viewersPerEdge = 30
    public var slowPercent = 5

    public init() {}
  }

  public struct Result {
    /// While edges are slow, with the waits for first frames.
    public fileprivate(set) var stalledSeconds = 0.0
    public fileprivate(set) var viewerSeconds = 0.0
    public fileprivate(set) var healthyEdges = 0
    /// By any network, at any time.
    public fileprivate(set) var healthyEdgesLeft = 0
    public fileprivate(set) var slowEdgesLeft = 0
  }

  private struct Average {
    let halfLife: Double
    var sum = 0.0
    var weight = 0.0

    var value: Double { sum / weight }

    mutating func add(_ value: Double, seconds: Double) {
      let kept = exp2(-seconds / halfLife)
      sum = kept * sum + (1 - kept) * value
      weight = kept * weight + (1 - kept)
    }
  }

  private struct Viewer {
    var random: SeededGenerator
    var account: UInt64 = 0
    var network = ""
    var edges: [String] = []
    var trial = PlayerTrial()
    var source = ""
    /// What a slow edge gives each viewer; infinite for any other source.
    var sourceKilobits = Double.infinity
    var lineKilobits = 0.0
    var isMobile = false
    /// The line's present share of `lineKilobits`.
    var weather = 1.0
    var weatherEnds = 0
    var quick = Average(halfLife: 3)
    var slow = Average(halfLife: 9)
    var bufferSeconds = 0.0
    var reportDue = 0
    var ends = 0

    /// As hls.js: the lower of two averages over the time spent downloading.
    var estimate: Double { quick.weight > 0 ? min(quick.value, slow.value) : 500 }
  }

  private static let origin = "origin"
  private static let stepSeconds = 2
  private static let fault = 600..<4200
  private static let ladder: [Double] = [235, 375, 560, 1050, 1750, 3000, 4300, 5800]
  private static let maxBufferSeconds = 30.0
  /// Lines by their share and median kbit/s.
  private static let lines: [(share: Double, kilobits: Double)] = [(0.1, 900), (0.25, 4000), (0.65, 25_000)]
  private static let slowKilobits: [Double] = [40, 80, 200, 500, 1200]

  private let policy: Policy
  private let sites: Int
  private let steering: Steering
  private let siteNames: [String: String]
  private var slow: [String: Double] = [:]
  private var judge = SourceJudge(cdn: "cdn")
  private var sampler = ContentSampler()
  private var nowLeft: Set<String> = []
  private var everLeft: Set<String> = []
  private var sampling: SeededGenerator
  private var now = 0
  private var result = Result()

  public static func run(_ settings: Settings, policy: Policy) -> Result {
    var simulation = SteeringSimulation(settings, policy: policy)
    var viewers = (0..<UInt64(settings.edges * settings.viewersPerEdge)).map {
      Viewer(random: SeededGenerator(seed: settings.seed << 32 | $0))
    }
    for now in stride(from: 0, to: fault.upperBound, by: stepSeconds) {
      simulation.now = now
      for index in viewers.indices { simulation.advance(&viewers[index]) }
      simulation.judge.decide(at: Int64(now), isServing: { _ in true }, isProbed: { _ in true })
      simulation.nowLeft = simulation.judge.verdicts.leftByAnyNetwork
      simulation.everLeft.formUnion(simulation.nowLeft)
    }
    var result = simulation.result
    result.healthyEdges = settings.edges - simulation.slow.count
    result.slowEdgesLeft = simulation.everLeft.count { simulation.slow[$0] != nil }
    result.healthyEdgesLeft = simulation.everLeft.count - result.slowEdgesLeft
    return result
  }

  private init(_ settings: Settings, policy: Policy) {
    self.policy = policy
    sites = (settings.edges + 9) / 10
    sampling = SeededGenerator(seed: settings.seed)
    let edges = (0..<settings.edges).map { number in
      let site = number / 10
      let prefixes = ["\(Self.address(4 * site)).0.0/14", "\(Self.address(site / 4 * 16)).0.0/12"]
      return Steering.Edge(name: "e\(number)", site: "s\(site)", capacityBytes: 1, prefixes: prefixes)
    }
    var steering = Steering(edges)
    for edge in edges { steering.update(edge.key) { $0.isServing = true } }
    self.steering = steering
    siteNames = Dictionary(uniqueKeysWithValues: edges.map { ($0.name, $0.site) })
    for edge in edges.shuffled(using: &sampling).prefix(settings.edges * settings.slowPercent / 100) {
      slow[edge.name] = Self.slowKilobits.randomElement(using: &sampling)
    }
  }

  private static func address(_ network: Int) -> String { "\(16 + network / 256).\(network % 256)" }

  private func hasLeft(_ source: String, in network: String) -> Bool {
    switch policy {
    case .learning: judge.verdicts.hasLeft(source, in: network)
    case .oracle: Self.fault.contains(now) && slow[source] != nil
    case .blind: false
    }
  }

  private mutating func advance(_ viewer: inout Viewer) {
    if now >= viewer.ends { begin(&viewer) }
    if now >= viewer.weatherEnds { changeWeather(&viewer) }
    if now == Self.fault.lowerBound { use(viewer.source, in: &viewer) }
    if now >= viewer.reportDue || (policy == .oracle && now == Self.fault.lowerBound) { steer(&viewer) }
    let step = Double(Self.stepSeconds)
    let kilobits = min(viewer.lineKilobits * viewer.weather, viewer.sourceKilobits)
    let bitrate = Self.ladder.last { $0 <= 0.8 * viewer.estimate } ?? Self.ladder[0]
    let fetchedSeconds = min(kilobits / bitrate * step, Self.maxBufferSeconds + step - viewer.bufferSeconds)
    viewer.quick.add(kilobits, seconds: fetchedSeconds * bitrate / kilobits)
    viewer.slow.add(kilobits, seconds: fetchedSeconds * bitrate / kilobits)
    let stalled = max(0, step - viewer.bufferSeconds - fetchedSeconds)
    viewer.bufferSeconds += fetchedSeconds - step + stalled
    guard Self.fault.contains(now) else { return }
    result.stalledSeconds += stalled
    result.viewerSeconds += step
  }

  private func begin(_ viewer: inout Viewer) {
    var random = viewer.random
    let client = "\(Self.address(random.below(4 * sites))).0.1"
    var share = random.uniform()
    let line = Self.lines.first {
      share -= $0.share
      return share < 0
    }
    let network = SourceInNetwork.network(of: client)
    let edges = steering.choose(
      client: client, title: random.next(), playback: random.next(), admits: { _ in true },
      hasLeft: { hasLeft($0, in: network) })
    viewer = Viewer(random: random, network: network, edges: edges, reportDue: now)
    viewer.account = viewer.random.next()
    viewer.lineKilobits = (line ?? Self.lines[0]).kilobits * exp2(2 * viewer.random.uniform() - 1)
    viewer.isMobile = viewer.random.uniform() < 0.3
    viewer.ends = now + (now == 0 ? 1 + viewer.random.below(4200) : 600 + viewer.random.below(3600))
    use(edges[0], in: &viewer)
  }

  /// A mobile line varies by a factor of two each way, and now and then drops to a tenth.
  private func changeWeather(_ viewer: inout Viewer) {
    let spread = viewer.isMobile ? 1.0 : 0.25
    let isDip = viewer.isMobile && viewer.random.uniform() < 0.03
    viewer.weather = isDip ? 0.1 : exp2(spread * (2 * viewer.random.uniform() - 1))
    viewer.weatherEnds = now + 10 + viewer.random.below(31)
  }

  private func use(_ source: String, in viewer: inout Viewer) {
    viewer.source = source
    viewer.sourceKilobits = Self.fault.contains(now) ? slow[source] ?? .infinity : .infinity
  }

  private mutating func steer(_ viewer: inout Viewer) {
    let order = viewer.edges.filter { !hasLeft($0, in: viewer.network) } + [Self.origin]
    viewer.reportDue = now + SourceJudge.contentSeconds
    guard policy == .learning else { return use(order[0], in: &viewer) }
    let step = viewer.trial.advance(
      with: [PlayerTrial.Sample(viewer.source, kilobits: max(1, Int(viewer.estimate)))], order: order,
      origin: Self.origin, topKilobits: Int(Self.ladder[Self.ladder.count - 1]), leftElsewhere: nowLeft,
      site: { [siteNames] in siteNames[$0] })
    if viewer.trial.isUndecided { viewer.reportDue = now + 10 }
    use(step.order[0], in: &viewer)
    func report(_ kind: SourceReport.Kind, _ sample: PlayerTrial.Sample, viewers: Int = 1) {
      let subject = SourceInNetwork(sample.source, network: viewer.network)
      var report = SourceReport(kind, of: subject, by: viewer.account, kilobits: sample.kilobits)
      report.viewers = viewers
      judge.take(report, at: Int64(now))
    }
    for sample in step.slow { report(.slow, sample) }
    guard let content = step.content, content.source != Self.origin else { return }
    let odds = sampler.odds(at: Int64(now), nodes: 1)
    if sampling.oneIn(odds) { report(.content, content, viewers: odds) }
  }
}
