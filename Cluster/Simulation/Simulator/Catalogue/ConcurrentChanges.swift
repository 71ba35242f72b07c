// Bursts of changes by several clients at once, through any node. Clients hang up at random moments, and all nodes may
// lose power together. After each burst, every `ChangedValue` is read and compared with its history.

import Base
import Checkers
import World

final class ConcurrentChanges {
  private static let bursts = 6
  private static let clientCount = 5
  private static let changesPerClient = 4

  private let client: CatalogClient
  private let site: OperatedCluster
  private let values: ChangedValues
  private var random: SeededGenerator
  private var stamp = 0
  private var endedChanges = 0
  private var runningClients = 0
  private var isPowerCut = false
  private var failure: (any Error)?

  init(_ client: CatalogClient, seed: UInt64) throws {
    self.client = client
    site = client.site
    values = try ChangedValues(client)
    random = SeededGenerator(seed: seed &+ 0x5EED)
  }

  private var now: Int64 { site.cluster.simulation.now }

  func run() throws {
    for number in 0..<Self.bursts {
      try burst(number, cutsPower: random.oneIn(2))
      // Lists may lag by two seconds, and a node that has started loads its catalogue.
      site.cluster.run(seconds: 5)
      for value in values.all {
        client.node += 1
        if let problem = value.history.check(try value.read(), at: now) {
          throw OperatorFailure("\(value.name) \(problem)\(isPowerCut ? ", after a power cut" : "")")
        }
      }
    }
  }

  private func burst(_ number: Int, cutsPower: Bool) throws {
    let removal = try values.historyRemoval(number)
    // Few values at a time, so that changes meet.
    let chosen = (0..<4).map { _ in pick(values.concurrent) }
    var lists = (0..<Self.clientCount).map { _ in (0..<Self.changesPerClient).map { _ in pick(chosen) } }
    lists[0][random.below(Self.changesPerClient)] = removal
    endedChanges = 0
    runningClients = lists.count
    isPowerCut = false
    for list in lists { start(list, expectsPowerCut: cutsPower) }
    if cutsPower {
      let after = 1 + random.below(Self.clientCount * Self.changesPerClient)
      site.cluster.run(seconds: 60) { endedChanges >= after || runningClients == 0 }
      try cutPower()
    }
    site.cluster.run(seconds: 120) { runningClients == 0 }
    if let failure { throw failure }
    try site.settle()
  }

  private func start(_ list: [ChangedValue], expectsPowerCut: Bool) {
    site.terminal.perform { [self] in
      site.terminal.world.spawner.spawn { [self] in
        do {
          for value in list where !isPowerCut { try await change(value, expectsPowerCut: expectsPowerCut) }
        } catch { failure = error }
        runningClients -= 1
      }
    }
  }

  private func change(_ value: ChangedValue, expectsPowerCut: Bool) async throws {
    defer { endedChanges += 1 }
    stamp += 1
    client.node = random.below(site.cluster.hosts.count)
    guard var change = try await pick(value.routes)(stamp) else { return }
    let patience = random.oneIn(3) ? Duration.microseconds(100 << random.below(9) + random.below(8_000)) : nil
    change.request.timeout = patience ?? change.request.timeout
    let number = value.history.begin(change.value, at: now)
    let response = try? await site.terminal.world.fetch.send(change.request)
    let body = String(decoding: response?.body ?? [], as: UTF8.self)
    site.cluster.log.info("a change", ["of": value.name, "to": change.value, "status": "\(response?.status ?? 0)"])
    switch response?.status {
    case nil:
      // Connecting and sending take three network delays of at most 2 ms each.
      let hasStarted = (patience ?? .zero) > .milliseconds(10)
      if value.isNeverRefused, hasStarted, !expectsPowerCut { value.history.acknowledge(number, at: now) }
    case 412: value.history.refuse(number)
    case 503: break
    case 204, 200:
      guard !body.contains("\"why\"") else { throw OperatorFailure("an import of \(value.name) is refused: \(body)") }
      value.history.acknowledge(number, at: now)
    default: throw OperatorFailure("a change of \(value.name) has failed: \(body)")
    }
  }

  private func cutPower() throws {
    if random.oneIn(2) { site.cluster.run(seconds: Double(random.below(3_000)) / 1e6) }
    // With `periodic`, only the services' changes are synced.
    if site.cluster.swarm.isGroupDurable, random.oneIn(3) {
      stamp += 1
      try values.writeRow(stamp)
    }
    isPowerCut = true
    for host in site.cluster.hosts { host.losePower(tornTails: random.oneIn(2) ? nil : random.next() | 1) }
  }

  private func pick<Value>(_ values: [Value]) -> Value { values[random.below(values.count)] }
}
