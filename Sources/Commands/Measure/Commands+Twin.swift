// `marquee twin`: the simulator's workloads and checkers against real nodes, which somebody else breaks and heals
// (`Cluster/Processes/test_twin.py`).

import Base
import CLI
import Crypto
import LocalSystem
import Loop
import Workloads
import World

extension Command {
  public static var twinCommands: [Command] {
    [
      Command(
        words: ["twin"], summary: "Runs the simulator's workloads and checks against a real cluster.",
        options: [
          OptionRule(name: "--hosts", value: "LIST", help: "The nodes' CQL addresses, as IP:PORT.", isRequired: true),
          OptionRule(name: "--seed", value: "S", help: "The seed of the clients' choices (default: 1)."),
          OptionRule(name: "--clients", value: "N", help: "The number of clients (default: 8)."),
          OptionRule(name: "--workloads", value: "LIST", help: "Runs only these workloads (comma-separated)."),
          OptionRule(name: "--keyspace", value: "NAME", help: "The keyspace to create (default: twin)."),
          OptionRule(name: "--clip", value: "FILE", help: "The video that the encodes workload uploads."),
          OptionRule(name: "--secret-file", value: "FILE", help: "The token secret, for workloads that use HTTP."),
          OptionRule(
            name: "--ca-file", value: "FILE", help: "The CA of the nodes' certificates. Turns TLS on for CQL."),
        ],
        notes:
          "Runs until SIGTERM, then reads everything back and checks it. Send SIGTERM only when all nodes are up and"
          + " hinted handoff has finished. While it runs you may kill processes and cut links between nodes, but"
          + " not cut the links to this client or the power. It ignores contexts and MARQUEE_* variables.",
        run: twin)
    ]
  }

  private static func twin(_ arguments: Arguments) throws -> Int32 {
    let loop = Loop()
    defer { loop.shutDown() }
    let world = try loop.makeWorld(root: Files.absolute("."), workerThreads: 1)
    let seed = UInt64(try arguments.integer("--seed", in: 1...Int.max / 2, default: 1))
    let options = try twinOptions(arguments)
    var tls: [Endpoint: TLSSettings] = [:]
    if let authority = arguments.text("--ca-file").map(Files.absolute) {
      _ = try Files.size(authority)
      for node in options.nodes { tls[node.endpoint] = TLSSettings(authorityFile: authority, checksHost: true) }
    }
    let run = TwinRun(loop: loop, world: world.connecting(tls: tls), options: options, seed: seed)
    run.start()
    loop.onSignal(.terminate) { run.finish() }
    loop.onSignal(.interrupt) { loop.stop() }
    loop.run()
    return run.status
  }

  private static let maxClipBytes = 64 << 20

  private static func twinOptions(_ arguments: Arguments) throws -> WorkloadOptions {
    let endpoints = try (arguments.text("--hosts") ?? "").split(separator: ",").map { word in
      guard let endpoint = Endpoint(String(word)) else { throw UsageFailure(message: "\(word) is not IP:PORT") }
      return endpoint
    }
    let factor = min(3, endpoints.count)
    var options = WorkloadOptions(endpoints: endpoints, factor: factor)
    options.clients = try arguments.integer("--clients", in: 1...1000, default: 8)
    options.keyspace = arguments.text("--keyspace") ?? "twin"
    options.everyNodeHoldsAll = endpoints.count == factor
    options.pauseMilliseconds = 20
    options.partitions = 60
    // The nodes' own timeouts are shorter; a node that is paused answers later.
    options.requestTimeout = .seconds(6)
    options.verifyAttempts = 10
    options.bearerTokens = try arguments.text("--secret-file").map { try BearerTokens(secretFile: $0) }
    if let clip = arguments.text("--clip") { options.clips = [try Files.read(clip, maxBytes: maxClipBytes)] }
    if let list = arguments.text("--workloads") { options.workloads = list.split(separator: ",").map(String.init) }
    return options
  }
}

private final class TwinRun {
  private let loop: Loop
  private let world: World
  private let runner: WorkloadRunner
  private let seed: UInt64
  private(set) var status: Int32 = 1
  private var isFinishing = false
  private var progress: RepeatingTimer?

  init(loop: Loop, world: World, options: WorkloadOptions, seed: UInt64) {
    self.loop = loop
    self.world = world
    self.seed = seed
    runner = WorkloadRunner(world: world, options: options, seed: seed)
  }

  func start() {
    runner.setUp { [self] made in
      guard made else {
        Console.error("cannot create the tables; check that the nodes in --hosts are up\n")
        return loop.stop()
      }
      say("started")
      runner.watchNodes(slack: .seconds(15))
      runner.start()
      progress = world.timers.every(.seconds(10)) { [self] in say(counts) }
    }
  }

  private func say(_ line: String) { Console.out(line + "\n") }

  private var counts: String {
    let counters = runner.counters
    return "seed \(seed) operations \(counters.operations) acknowledged \(counters.acknowledgedWrites)"
      + " reads \(counters.reads) refused \(counters.refused) unknown \(counters.unknown)"
      + " problems \(runner.problems.count) \(runner.figures)"
  }

  func finish() {
    guard !isFinishing else { return }
    isFinishing = true
    progress?.stop()
    runner.stop()
    waitUntilIdle()
  }

  private func waitUntilIdle() {
    guard runner.isIdle else {
      world.timers.schedule(after: .milliseconds(100)) { [self] in waitUntilIdle() }
      return
    }
    // What the last requests left for who missed them is found out within the write timeout, and handed over.
    world.timers.schedule(after: .seconds(8)) { [self] in
      runner.check { [self] in report() }
    }
  }

  private func report() {
    say(counts)
    for (name, count) in runner.counters.errors.sorted(by: { $0.key < $1.key }) {
      say("  answered \(count) times: \(name)")
    }
    for problem in runner.problems.prefix(20) { say("  BROKEN: \(problem)") }
    say(runner.problems.isEmpty ? "all guarantees held" : "\(runner.problems.count) guarantees violated")
    status = runner.problems.isEmpty ? 0 : 1
    loop.stop()
  }
}
