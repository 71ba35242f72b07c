// Counting on many nodes: each event once, whatever happens meanwhile, at a cost that does not grow with the cluster.

import Base
import Coordinator
import Ring
import Sessions
import TestWorld
import Testing
import Titles
import World

@testable import Events

@Suite struct CountingTests {
  @Test func eventsOnTimeCostOneWriteAndAreReadOnce() throws {
    let bed = try CountingBed(nodes: 10)
    let playbacks = (0..<50).map { _ in bed.begin() }
    _ = bed.takeOperations()
    for playback in playbacks { try bed.send(0, of: playback) }
    let sent = bed.takeOperations()
    #expect(sent.reads.isEmpty && sent.writes.values.reduce(0, +) == 50)
    bed.pass(seconds: 300, step: 10)
    let reads = bed.takeOperations().reads
    #expect(sent.writes.keys.allSatisfy { reads[$0] == 1 })
    #expect(try bed.seconds() == 50 && bed.seconds(by: "edge") == 50)
    #expect(bed.rows("playback_events") == 50 && bed.rows("count_queues") == 0)
  }

  @Test func anEventThatComesAfterItsMinuteWasSummedIsCounted() throws {
    let bed = try CountingBed(nodes: 5)
    let playback = bed.begin()
    let time = bed.now
    try bed.send(0, of: playback)
    bed.pass(seconds: 300, step: 10)
    for sequence in [0, 1, 1] { try bed.send(sequence, of: playback, at: time) }
    bed.restart()
    bed.pass(seconds: 100, step: 10)
    #expect(try bed.seconds() == 2, "a late event is not counted once")
    #expect(bed.rows("count_queues") == 0)
  }

  @Test func minutesThatClosedDuringAnOutageAreSummedAfterIt() throws {
    let bed = try CountingBed(nodes: 5)
    for _ in 0..<10 { try bed.send(0, of: bed.begin()) }
    try bed.send(0, of: bed.begin(), at: bed.now - 20 * Hour.milliseconds)
    bed.restart(afterHours: 2)
    bed.pass(seconds: 100, step: 10)
    #expect(try bed.seconds() == 11)
  }

  @Test func aRetryCountsOnceAcrossGrowthAndWithAnIDThatStatesNoShard() throws {
    let bed = try CountingBed(nodes: 3)
    let time = bed.now
    let ids = bed.company.loop.world.timeUUIDs
    let old = ids.next()
    try bed.send(0, of: old)
    try bed.send(0, of: ids.next(), title: "b")
    bed.pass(seconds: 70, step: 10)
    #expect(try bed.seconds() == 2)
    try bed.send(0, of: ids.next(), title: "c")
    bed.pass(seconds: 6)
    let small = bed.begin()
    try bed.send(0, of: small, title: "b", at: time)
    bed.grow(to: 9)
    bed.pass(seconds: 6)
    let large = bed.begin()
    #expect([old, small, large].map { PlaybackShard(playbackID: $0)?.bits } == [nil, 3, 5])
    try bed.send(0, of: old, at: time)
    try bed.send(0, of: small, title: "b", at: time)
    for playback in [old, small, large] { try bed.send(1, of: playback) }
    bed.pass(seconds: 300, step: 10)
    #expect(try bed.seconds() == 7 && bed.seconds(by: "edge") == 7)
    #expect(bed.rows("playback_events") == 7 && bed.rows("count_queues") == 0)
  }

  @Test func aMarkStaysUntilEnoughReplicasHaveAnswered() throws {
    let bed = try CountingBed(nodes: 5)
    let replica = bed.company.bed.replica
    let playback = bed.begin()
    replica.unavailable = [.localQuorum, .all]
    try bed.send(0, of: playback)
    replica.unavailable = [.all]
    bed.pass(seconds: 300, step: 10)
    #expect(try bed.seconds() == 1 && bed.rows("count_queues") == 1)
    replica.unavailable = []
    bed.pass(seconds: 60, step: 10)
    #expect(bed.rows("count_queues") == 0)
  }

  @Test func nothingIsCountedWithoutAQuorumAndEverythingOnceAfterwards() throws {
    let bed = try CountingBed(nodes: 5)
    func plays() -> Double? { bed.company.shelf.charts["GB"]?.top.first?.plays }
    for account in 1...3 { try bed.play("a", by: account) }
    bed.pass(seconds: 8)
    try bed.send(0, of: bed.begin())
    bed.company.bed.replica.unavailable = [.localQuorum, .all]
    try bed.send(0, of: bed.begin())
    try bed.play("a", by: 4)
    bed.company.shelf.charts = [:]
    bed.restart()
    bed.pass(seconds: 300, step: 10)
    #expect(try bed.seconds() == 0 && plays() == 3, "only the stored chart is read from one replica")
    bed.company.bed.replica.unavailable = []
    bed.pass(seconds: 100, step: 10)
    #expect(try bed.seconds() == 2 && plays() == 4 && bed.rows("count_queues") == 0)
  }

  @Test func aMinuteIsSummedAgainWhenADatacenterIsBack() throws {
    let bed = try CountingBed(nodes: 6)
    bed.datacenters = 2
    try bed.send(0, of: bed.begin())
    bed.company.bed.replica.unavailable = [.eachQuorum]
    bed.pass(seconds: 300, step: 10)
    #expect(try bed.seconds() == 1 && bed.rows("count_queues") > 0)
    bed.company.bed.replica.unavailable = []
    bed.pass(seconds: 100, step: 10)
    #expect(try bed.seconds() == 1 && bed.rows("count_queues") == 0)
  }

  @Test func sumsOfSeveralPagesAreReplacedOnlyByNewerOnesAndOnlyWhole() throws {
    let bed = try CountingBed(nodes: 1)
    let store = PartialSums(session: bed.company.session, spawner: bed.company.loop.world.spawner, pageBytes: 40)
    let node = SumNode(hour: Hour(atMilliseconds: bed.now), number: 64)
    func save(events: Int64, titles: Int) throws {
      var sums = EventSums(events: events)
      for title in 0..<titles {
        sums.groups[.audience(videoID: "\(title)", region: "GB", device: "web"), default: QualitySums()][.starts] = 1
      }
      try bed.company.loop.run { try await store.save(sums, as: 128, of: node) }
    }
    func titles() throws -> Int? { try bed.company.loop.run { try await store.total(of: node) }?.sums.groups.count }
    try save(events: 9, titles: 9)
    try save(events: 5, titles: 5)
    #expect(try titles() == 9 && bed.rows("event_sums") == 3)
    try save(events: 10, titles: 4)
    #expect(try titles() == 4)
    let key = "hour = \(node.hour.number * Hour.milliseconds) AND node = 64 AND source = 128 AND page = 1"
    try bed.company.cql("UPDATE marquee.event_sums SET events = 11 WHERE \(key)")
    #expect(try titles() == nil)
  }

  @Test func anIdleNodeHardlyReads() throws {
    let bed = try CountingBed(nodes: 24)
    bed.pass(seconds: 320, step: 20)
    _ = bed.takeOperations()
    bed.pass(seconds: 120, step: 1)
    let reads = bed.takeOperations().reads.filter { $0.key.table != "chart_versions" }
    print("Idle on 24 nodes: \(reads.values.reduce(0, +)) reads in 120 s, \(reads.values.max() ?? 0) of one partition")
    #expect(reads.values.reduce(0, +) < 24 * 120 / 4)
    #expect(reads.values.allSatisfy { $0 <= 120 / 3 + 2 })
  }

  /// - Returns: the operations on the busiest partition of each table.
  private func premiere(nodes: Int) throws -> [String: Int] {
    let bed = try CountingBed(nodes: nodes)
    bed.pass(seconds: 20, step: 10)
    let viewers = (0..<10 * nodes).map { (playback: bed.begin(), title: $0 % 2 == 0 ? "premiere" : "t\($0 % 20)") }
    _ = bed.takeOperations()
    for (account, viewer) in viewers.enumerated() { try bed.play(viewer.title, by: account) }
    for beat in 0..<3 {
      for viewer in viewers { try bed.send(beat, of: viewer.playback, title: viewer.title) }
      bed.pass(seconds: 20)
    }
    bed.pass(seconds: 180)
    let (allReads, writes) = bed.takeOperations()
    // Nodes share their polls of the charts, which this bed does not do.
    let reads = allReads.filter { !["chart_versions", "charts", "chart_accounts"].contains($0.key.table) }
    #expect(try bed.seconds() == Int64(3 * viewers.count))
    #expect(bed.company.shelf.charts["GB"]?.top.first?.plays == Double(viewers.count / 2))
    var busiest: [String: Int] = [:]
    for (place, count) in reads.merging(writes, uniquingKeysWith: +) {
      busiest[place.table] = max(busiest[place.table] ?? 0, count)
    }
    busiest["all for each node"] = (Array(reads.values) + writes.values).reduce(0, +) / nodes
    print("Premiere on \(nodes) nodes: \(busiest.sorted { $0.key < $1.key }.map { "\($0) \($1)" })")
    return busiest
  }

  @Test func aSampleIsNotReadAgainForEachPlayAndEndsExact() throws {
    let bed = try CountingBed(nodes: 3)
    func plays() -> Double? { bed.company.shelf.charts["GB"]?.top.first?.plays }
    func play(_ account: Int) throws -> Int {
      try bed.play("a", by: account)
      bed.pass(seconds: 8)
      return bed.takeOperations().reads.count { $0.key.table == "plays" }
    }
    let hour = bed.now / 3_600_000 * 3_600_000
    func storeElsewhere(digest: Int) throws {
      try bed.company.cql(
        "INSERT INTO marquee.plays (region, hour, digest, video_id) VALUES ('GB', \(hour), \(digest), 'a')")
    }
    #expect(try [1, 2, 2, 3].map(play) == [1, 0, 0, 0] && plays() == 3)
    // Another node has added a play, and stored its counts.
    try storeElsewhere(digest: 1)
    try bed.company.cql("UPDATE marquee.play_counts SET sampled = 1 WHERE region = 'GB' AND hour = \(hour)")
    #expect(try play(4) == 1 && plays() == 5)
    // The same, but this node's counts have overwritten the other's.
    try storeElsewhere(digest: 2)
    #expect(try play(5) == 0 && plays() == 6)
    bed.pass(seconds: 300, step: 10)
    #expect(plays() == 7)
    _ = bed.takeOperations()
    bed.pass(seconds: 600, step: 10)
    #expect(bed.takeOperations().reads.allSatisfy { $0.key.table != "plays" })
  }

  @Test func aPremiereSpreadsOverThePartitions() throws {
    let small = try premiere(nodes: 12)
    let large = try premiere(nodes: 60)
    for name in ["playback_events", "count_queues", "all for each node"] {
      #expect(try #require(large[name]) <= 2 * #require(small[name]), "\(name)")
    }
    #expect(try #require(large.values.max()) <= 2 * #require(small.values.max()))
  }
}
