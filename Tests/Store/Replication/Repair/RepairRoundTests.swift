import Base
import Data
import Peers
import Storage
import TestWorld
import Testing

@testable import Repair

@Suite struct RepairRoundTests {
  private func deletion(at timestamp: Int) -> Deletion {
    Deletion(timestampMicroseconds: Int64(timestamp), localDeletionSeconds: 100)
  }

  private func randomEntry(_ random: inout SeededGenerator, rows: Int) -> Entry {
    let first = random.below(rows)
    switch random.below(24) {
    case 0: return .partitionDeletion(deletion(at: random.below(6)))
    case 1, 2, 3:
      let end = clustering(first + random.below(12)) + [0xFF]
      return .rangeDeletion(RangeDeletion(start: clustering(first), end: end, deletion: deletion(at: random.below(16))))
    case 4, 5:
      return .staticRow(Row(cells: [Cell(column: 3, timestampMicroseconds: Int64(random.below(20)), value: [1])]))
    case 6, 7: return .row(clustering: clustering(first), Row(deletion: deletion(at: random.below(20))))
    default: return row(first, at: Int64(random.below(20)))
    }
  }

  /// Each replica misses its own share of the writes: none, few, many or all. Partition 0 is wide.
  private func randomBed(_ random: inout SeededGenerator) throws -> RepairBed {
    let answerBytes = (0..<3).map { _ in [500, 2_000, 1 << 20][random.below(3)] }
    let bed = try RepairBed(bucketBytes: [1, 300, 1_500][random.below(3)], answerBytes: answerBytes)
    let missedPercent = (0..<3).map { _ in [0, 2, 2, 40, 100][random.below(5)] }
    for _ in 0..<120 {
      let number = random.oneIn(2) ? 0 : random.below(12)
      let entry = randomEntry(&random, rows: number == 0 ? 100 : 5)
      for (node, percent) in zip(bed.nodes, missedPercent) where random.below(100) >= percent {
        try node.write(number, [entry])
      }
    }
    return bed
  }

  @Test(arguments: UInt64(1)...16)
  func replicasEndWithTheMergeOfAll(seed: UInt64) throws {
    var random = SeededGenerator(seed: seed)
    let bed = try randomBed(&random)
    let expected = try merged(bed.nodes.flatMap { try $0.contents() })
    bed.intercept = { _, request in
      if case .begin = request { return nil }
      return seed % 2 == 0 && random.oneIn(10) ? .overloaded : nil
    }
    #expect(try bed.repair(maxBytes: seed % 3 == 0 ? 200 : .max) == nil)
    for node in bed.nodes {
      let isSame = try node.contents() == expected
      #expect(isSame)
    }
  }

  /// A replica's answer is cut after the partition's last row, and a range deletion lies beyond that row.
  @Test func equalReplicasExchangeNothing() throws {
    let bed = try RepairBed(bucketBytes: 1, answerBytes: [1, 1 << 20, 1 << 20])
    let range = RangeDeletion(start: clustering(5), end: clustering(9), deletion: deletion(at: 5))
    for node in bed.nodes {
      for number in 0..<4 { try node.write(number, [.rangeDeletion(range), row(1)]) }
    }
    #expect(try bed.repair() == nil)
    #expect(bed.totals.rowsDiffering == 0 && bed.totals.rowsSent == 0)
    #expect(!bed.requests.contains { if case .difference = $0 { true } else { false } })
  }

  /// 200 rows, of which one replica lacks each `nth` or has an older version.
  private func bed(differingIn nth: Int, at behind: Int) throws -> RepairBed {
    let bed = try RepairBed()
    for number in 0..<200 {
      for (index, node) in bed.nodes.enumerated() {
        let isMissed = index == behind && number % nth == 0
        if isMissed, nth == 1 || number % 2 == 0 { continue }
        try node.write(number / 5, [row(number, at: isMissed ? 1 : 2)])
      }
    }
    return bed
  }

  @Test(arguments: [1, 25], [0, 2])
  func onlyRowsThatDifferAreSent(nth: Int, behind: Int) throws {
    let bed = try bed(differingIn: nth, at: behind)
    let before = try bed.nodes.map { try $0.contents() }
    #expect(try bed.repair(mode: .dryRun) == nil)
    #expect(bed.totals.rowsDiffering == 200 / nth)
    let isUnchanged = try bed.nodes.map { try $0.contents() } == before
    #expect(isUnchanged && bed.nodes.allSatisfy { $0.store.marks(of: 5) == RepairMarks() })
    #expect(try bed.repair() == nil)
    #expect(bed.totals.rowsDiffering == 200 / nth && bed.totals.rowsSent == 200 / nth)
    let isRepaired = try bed.nodes.allSatisfy { try $0.contents() == before[1] }
    #expect(isRepaired)
    let rounds = bed.rounds
    #expect(try bed.repair(maxBytes: 1_000) == nil)
    #expect(bed.totals.rowsCompared >= 200 && bed.totals.rowsSent == 0 && bed.rounds > rounds + 1)
  }

  @Test(arguments: [PeerFailure.unreachable, .overloaded])
  func nothingIsFinishedAfterAFailure(reason: PeerFailure) throws {
    // The requests of a round with one bucket that differs, without the three that finish it.
    for failing in 0..<11 {
      let bed = try RepairBed()
      try bed.nodes[2].write(1, [row(1)])
      var asked = 0
      var broken: UUID?
      bed.intercept = { host, _ in
        if asked == failing { broken = host }
        asked += 1
        return host == broken ? reason : nil
      }
      let failure = try bed.repair()
      #expect(failure?.host == broken && failure?.reason == reason, "request \(failing)")
      #expect(!bed.requests.contains { if case .finish = $0 { true } else { false } })
    }
  }

  @Test func aReplicaThatIsQuarantinedMeanwhileFailsTheRound() throws {
    let bed = try RepairBed()
    let node = bed.nodes[1]
    bed.intercept = { host, request in
      if case .finish = request, host == node.host { try? node.store.quarantine.coverEverything() }
      return nil
    }
    #expect(
      try bed.repair() == RepairRound.Failure(host: node.host, reason: .failed("it is rebuilding quarantined rows")))
  }

  /// The replica that is refilling would get neither that round's purge limit nor the tombstones below it.
  @Test func aRoundFailsOnceAReplicaHasGivenItsMarksAway() throws {
    let bed = try RepairBed()
    let exchanges = bed.nodes.map { MarksExchange($0.context, replica: $0.replica) }
    let witness = bed.nodes[1].host
    bed.intercept = { [unowned bed] host, request in
      guard case .finish = request, host == witness else { return nil }
      _ = try? bed.wait { exchanges[2].call.ask(5, of: witness, completion: $0) }
      return nil
    }
    let failure = try bed.repair()
    #expect(failure?.host == witness)
    #expect(failure?.reason == .failed("it has restarted during the repair, or another replica is rebuilding"))
  }

  @Test func aTombstoneReachesEveryReplicaBeforeItIsPurged() throws {
    let bed = try RepairBed()
    let tombstone = Entry.partitionDeletion(deletion(at: 5))
    for node in bed.nodes { try node.write(1, [row(1), row(2, at: 9)]) }
    try bed.nodes[2].write(1, [tombstone])
    let driver = RepairDriver(bed.round(), restFactor: 0, replica: bed.nodes[0].replica, context: bed.nodes[0].context)
    let success = try bed.wait { driver.start(completion: $0) }.get()
    #expect(success.hasPurgeable)
    for node in bed.nodes { #expect(try node.contents().map(\.entries) == [[tombstone, row(2, at: 9)]]) }
    let read = WriteDate(seconds: bed.nodes[0].context.nowSeconds, isCopy: true)
    #expect(try bed.wait(step: .milliseconds(100)) { driver.commit(success, completion: $0) } == nil)
    bed.net.pass(seconds: 1)
    for node in bed.nodes {
      #expect(try node.contents().map(\.entries) == [[row(2, at: 9)]])
      #expect(node.store.counters.purgedTombstones == 1 && node.store.refuses(read, incarnation: 5, key(1).token))
    }
  }
}
