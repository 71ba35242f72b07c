// The schedule on clusters of several sizes.

import Base
import Ledger
import TestStore
import TestWeb
import TestWorld
import Testing
import Web

@testable import Billing

@Suite struct ScheduleTests {
  private let bed: BillingBed

  init() throws { bed = try BillingBed() }

  private func follow(on node: BillingService) throws {
    try bed.loop.run { try await node.store.shards.job.runOnce(in: self.bed.loop.world) }
  }

  /// Starts every live member anew.
  private func startNodes() throws -> [BillingService] {
    let live = (0..<bed.cluster.count).filter { !bed.cluster.down.contains($0) }
    let nodes = live.map { bed.node($0, seeing: bed.cluster, runner: bed.runner) }
    for node in nodes { try follow(on: node) }
    return nodes
  }

  @Test(arguments: [(3, 6), (16, 1), (24, 1), (60, 1)])
  func anIdleNodeReadsFewShardsAndNoShardIsReadTwice(nodeCount: Int, maxReads: Int) throws {
    bed.cluster.count = nodeCount
    let nodes = try startNodes()
    #expect(nodes.flatMap(\.store.shards.owned).sorted() == Array(0..<max(16, nodeCount)))
    let reads = try nodes.map { node in
      _ = try bed.loop.run { try await node.store.restores.state() }
      bed.runner.reset()
      try bed.loop.run { try await node.runSchedule() }
      return bed.runner.statements.count
    }
    #expect(reads.max() == maxReads && !reads.contains(0))
  }

  @Test(arguments: [[0], [3, 4, 19], Array(1..<20)]) func theShardsOfDeadNodesAreTakenOver(down: [Int]) throws {
    bed.cluster.count = 20
    bed.cluster.down = Set(down)
    #expect(try startNodes().flatMap(\.store.shards.owned).sorted() == Array(0..<20))
  }

  @Test func noAccountIsForgottenWhenTheClusterGrowsAndShrinks() throws {
    let people = 1...8
    for person in people {
      try bed.add(person)
      try bed.choose("basic", as: person)
    }
    try bed.rest()
    for (payments, nodeCount) in [(2, 40), (3, 2)] {
      bed.cluster.count = nodeCount
      let nodes = try startNodes()
      bed.loop.pass(.seconds(31 * 86_400))
      for node in nodes { try bed.loop.run { try await node.runSchedule() } }
      for person in people { #expect(try bed.books(person).payments.count == payments) }
      let shards = bed.bed.rows("SELECT shard FROM marquee_strong.billing_due").compactMap { Int($0) }
      #expect(shards.contains { $0 >= 16 })
    }
    #expect(try bed.audit().problems == [])
  }

  @Test func aCountThatARestoreHasLoweredIsRaisedAgain() throws {
    bed.cluster.count = 24
    try follow(on: bed.service)
    bed.cluster.count = 1
    #expect(bed.bed.error("TRUNCATE marquee_strong.billing_shard_count") == "")
    bed.loop.pass(.seconds(1))
    try follow(on: bed.service)
    #expect(try startNodes().flatMap(\.store.shards.owned).count == 24)
  }

  /// The second row is already there, as after a change that was tried before.
  @Test func rowsOfOneShardShareATransaction() throws {
    let due = bed.service.store.due
    let rows = (1...10).map { DueRow(shard: 3, milliseconds: 5, account: BillingBed.id($0), version: 1) }
    try bed.loop.run { try await due.add(rows[1]) }
    bed.runner.reset()
    bed.runner.holds = "billing_due"
    let writes = rows.map { row in bed.loop.world.start { try await due.add(row) } }
    bed.loop.drain()
    bed.runner.held?()
    bed.loop.drain()
    for write in writes { try write.get() }
    let stored = bed.bed.rows("SELECT user_id FROM marquee_strong.billing_due")
    #expect(stored.count == rows.count && bed.runner.statements.count == 2)
  }
}
