// Probes the public URLs of the edges that are this node's share, and reports what differs from the known verdicts.

import Base
import EdgeAPI
import Placement
import Web
import World

/// Loop-bound.
final class EdgeProber {
  private struct Target {
    var due = Instant(nanoseconds: .min)
    /// The latest probes, all with the same outcome.
    var streak = 0
    var failure: String?
    var reportDue = Instant(nanoseconds: .min)
  }

  static let maxAtOnce = 16
  private static let interval = Duration.seconds(10)
  /// Until a new outcome is confirmed.
  private static let shortInterval = Duration.seconds(1)
  private static let timeout = Duration.seconds(5)
  /// One lost request must not move all viewers.
  private static let confirmations = 2
  private static let maxCauseCharacters = 120

  /// By `RegisteredEdge.probeTarget`.
  private var targets: [String: Target] = [:]
  private var running = 0
  /// Its threads are started with the first probe.
  private lazy var fetch = makeFetch(Self.maxAtOnce)
  private let makeFetch: (_ threads: Int) -> any Fetch
  private let sources: SourceHealth
  private let world: World

  init(sources: SourceHealth, makeFetch: @escaping (_ threads: Int) -> any Fetch, world: World) {
    self.sources = sources
    self.makeFetch = makeFetch
    self.world = world
  }

  func round(_ edges: [RegisteredEdge]) {
    let now = world.clock.now
    targets = Dictionary(uniqueKeysWithValues: edges.map { ($0.probeTarget, targets[$0.probeTarget] ?? Target()) })
    for name in targets.keys.sorted() { report(name) }
    let due = edges.compactMap { edge in targets[edge.probeTarget].map { (edge: edge, at: $0.due) } }
      .filter { $0.at <= now }.sorted { ($0.at, $0.edge.id) < ($1.at, $1.edge.id) }
    for (edge, _) in due.prefix(Self.maxAtOnce - running) {
      running += 1
      targets[edge.probeTarget]?.due = .never
      world.spawner.spawn {
        self.note(await self.probe(edge), of: edge.probeTarget)
        self.running -= 1
      }
    }
  }

  /// - Returns: the cause of a failure.
  private func probe(_ edge: RegisteredEdge) async -> String? {
    let nonce = Hex.encode(world.entropy.bytes(16))
    let request = FetchRequest(
      .get, "\(edge.record.url)\(EdgeProbe.path)?\(EdgeProbe.parameter)=\(nonce)",
      maxBodyBytes: Int64(2 * EdgeProbe.blockBytes), connectTimeout: Self.timeout, timeout: Self.timeout)
    let answer: FetchResponse
    do { answer = try await fetch.send(request) } catch { return String("\(error)".prefix(Self.maxCauseCharacters)) }
    guard answer.status == 200 else { return "HTTP \(answer.status)" }
    let isOwn = EdgeKey(edge.key).map { EdgeProbe.isAnswer(answer.body, to: nonce, key: $0) } ?? false
    return isOwn ? nil : "another server answers"
  }

  private func note(_ failure: String?, of name: String) {
    guard var target = targets[name] else { return }
    target.streak = (failure == nil) == (target.failure == nil) ? target.streak + 1 : 1
    target.failure = failure
    target.due = world.clock.now + (target.streak < Self.confirmations ? Self.shortInterval : Self.interval)
    targets[name] = target
    report(name)
  }

  /// Again and again, until the verdict agrees.
  private func report(_ name: String) {
    let known = sources.verdicts.probes[name]
    let needed = known == nil && targets[name]?.failure == nil ? 1 : Self.confirmations
    guard let target = targets[name], target.streak >= needed, target.reportDue <= world.clock.now,
      known == nil || (known?.failure == nil) != (target.failure == nil)
    else { return }
    targets[name]?.reportDue = world.clock.now + Self.timeout
    sources.add(SourceReport(.probed, of: SourceInNetwork(name, network: ""), text: target.failure ?? ""))
  }
}
