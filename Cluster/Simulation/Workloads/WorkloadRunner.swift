// Drives clients against a cluster, of the simulator or of real processes, and holds what they hear against what was
// promised. The same code on both: it sees the cluster through World's wire alone (the habit is FoundationDB's, whose
// workloads run in its simulator and against real clusters).
//
// All clients live on one loop. Whoever breaks the cluster tells the runner what it did where a promise depends on it.

import Base
import Checkers
import Client
import Frames
import World

/// What clients counted.
public struct WorkloadCounters: Sendable {
  public var operations = 0
  public var acknowledgedWrites = 0
  public var reads = 0
  public var refused = 0
  public var unknown = 0
  /// Requests of which no try succeeded.
  public var failed = 0
  /// The longest request, with all its tries.
  public var slowestNanoseconds: Int64 = 0
  /// By their name in the protocol.
  public var errors: [String: Int] = [:]

  public init() {}
}

public final class WorkloadRunner {
  public static var workloadNames: [String] { workloadTypes.map { $0.name } }
  /// The workload, and its table, whose tombstones are purged during a run.
  public static let purgeWorkload = "purges"
  /// The workload whose datacenters are far apart.
  public static let hotRowWorkload = "hotRow"
  /// The workload that tells which nodes batch its streams.
  public static let streamWorkload = "streams"
  /// Those that any simulated run may have.
  public static var usualWorkloads: [String] { workloadTypes.filter { $0.oneRunIn == 1 }.map { $0.name } }

  /// The others, each as seldom as it wants to be.
  public static func drawRareWorkloads(_ random: inout SeededGenerator) -> [String] {
    workloadTypes.filter { $0.oneRunIn > 1 && random.oneIn($0.oneRunIn) }.map { $0.name }
  }

  public let options: WorkloadOptions
  let world: World
  var random: SeededGenerator
  private(set) var workloads: [any Workload] = []
  private var clients: [WorkloadClient] = []
  public internal(set) var counters = WorkloadCounters()
  /// Broken promises, in words.
  public internal(set) var problems: [String] = []
  /// A batch is on its way to this node.
  public var onBatchSent: ((_ node: Int) -> Void)?
  /// A heartbeat is on its way, for a stream that this node batches. It is due if its lease is 20 s old.
  public var onHeartbeatSent: ((_ hostID: UUID, _ isDue: Bool) -> Void)?
  /// Whether any node knows of ranges that pass to another.
  public var areRangesMoving: () -> Bool = { false }
  private(set) var isStopped = false
  private var active = 0
  private var nextTimestamp: Int64 = 1_000
  private static let maxProblems = 100

  /// - Parameter seed: of everything the clients choose.
  public init(world: World, options: WorkloadOptions, seed: UInt64) {
    self.world = world
    self.options = options
    random = SeededGenerator(seed: seed)
    for name in options.workloads {
      if let type = workloadTypes.first(where: { $0.name == name }) {
        workloads.append(type.init(self))
      } else {
        problems.append("there is no workload \(name)")
      }
    }
    clients = (0...options.clients).map { WorkloadClient(number: $0, runner: self) }
  }

  /// A timestamp for a write: one in three is an earlier one's again.
  func timestamp() -> Int64 {
    if !random.oneIn(3) { nextTimestamp += 1 }
    return nextTimestamp
  }

  /// A timestamp that no other write has.
  func freshTimestamp() -> Int64 {
    nextTimestamp += 2
    return nextTimestamp - 1
  }

  func fail(_ problem: String) {
    if problems.count < Self.maxProblems { problems.append(problem) }
  }

  func name(of node: Int) -> String { "node \(options.nodes[node].number ?? node + 1)" }

  // MARK: Life

  /// Makes the keyspace and what each workload needs.
  public func setUp(completion: @escaping (Bool) -> Void) {
    let keyspace = "CREATE KEYSPACE \(options.keyspace) WITH replication = \(options.replication)"
    world.spawner.spawn { [self] in
      var isDone = await clients[0].make([keyspace])
      for workload in workloads where isDone { isDone = await workload.setUp(clients[0]) }
      completion(isDone)
    }
  }

  /// Waits for the clients to end, and drops the keyspace.
  /// - Returns: whether it is gone.
  public func tearDown() async -> Bool {
    while !isIdle { try? await world.spawner.sleep(.milliseconds(50)) }
    defer { clients[0].close() }
    return await clients[0].make(["DROP KEYSPACE IF EXISTS \(options.keyspace)"])
  }

  /// How many copies each keyspace has over all datacenters, but for the system's; nil where the cluster does not say.
  public func copiesByKeyspace() async -> [String: Int]? {
    let select = "SELECT keyspace_name, toJson(replication) FROM system_schema.keyspaces"
    guard let answer = await clients[0].read(select, [], level: .one, node: 0) else { return nil }
    var copies: [String: Int] = [:]
    for row in answer.rows {
      guard let name = text(row, 0), name != "system", !name.hasPrefix("system_") else { continue }
      let factors = (try? JSON(parsing: text(row, 1) ?? ""))?.members ?? []
      copies[name] = factors.compactMap { Int($0.value.string ?? "") }.reduce(0, +)
    }
    return copies
  }

  /// Starts the clients.
  public func start() {
    for client in clients.dropFirst() {
      active += 1
      world.spawner.spawn { [self] in
        while !isStopped {
          counters.operations += 1
          await workloads[random.below(workloads.count)].step(client)
          let pause = random.below(max(1, options.pauseMilliseconds))
          try? await world.spawner.sleep(.milliseconds(pause))
        }
        client.close()
        active -= 1
      }
    }
  }

  /// No further requests; those under way end.
  public func stop() { isStopped = true }

  /// Holds a connection to each node, and takes the end of one for the end of its process: for clusters whose breaker
  /// does not say what it does. Until `stop`.
  /// - Parameter slack: a node may have been that far behind when it ended.
  public func watchNodes(slack: Duration) {
    for (number, node) in options.nodes.enumerated() {
      let watch = CQLClient(world: world)
      watch.onLost = { [unowned self] in suffer(.processEnded(node: number, slack: slack.wholeNanoseconds)) }
      world.spawner.spawn { [self] in
        while !isStopped {
          if !watch.isConnected { watch.send(.options, to: node.endpoint) { _ in } }
          try? await world.spawner.sleep(.milliseconds(100))
        }
        watch.close()
      }
    }
  }

  /// Whether no request is under way any more.
  public var isIdle: Bool { active == 0 }

  /// Reads everything once the cluster is healed and settled, and checks it.
  public func check(completion: @escaping () -> Void) {
    // Its connection may be to a machine that went down without a word.
    clients[0].close()
    world.spawner.spawn { [self] in
      for workload in workloads { await workload.check(clients[0]) }
      clients[0].close()
      completion()
    }
  }

  public var bearsClockJumps: Bool { workloads.allSatisfy(\.bearsClockJumps) }

  public var partitions: [WorkloadPartition] { workloads.flatMap(\.partitions) }

  /// What each workload did, for a person.
  public var figures: String {
    workloads.flatMap(\.figures).map { "\($0.name) \($0.count)" }.joined(separator: " ")
  }

  /// Whoever breaks the cluster says what promises may depend on.
  public func suffer(_ damage: Damage) {
    for workload in workloads { workload.suffered(damage, at: world.clock.now.nanoseconds) }
  }
}
