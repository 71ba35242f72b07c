// Whatever becomes of a file, a row that is missing or older lies in a gap, and the store goes on.

import Base
import Data
import TestWorld
import Testing

@testable import Storage

@Suite struct DamageTests {
  private static let rows = 400

  private static func key(_ number: Int) -> PartitionKey {
    PartitionKey(token: Token(number) << 50, bytes: [UInt8(number >> 8), UInt8(number & 0xFF)])
  }

  private static func value(_ number: Int, _ round: Int) -> String {
    var random = SeededGenerator(seed: UInt64(number * 10 + round))
    return String(decoding: (0..<200).map { _ in UInt8(33 + random.below(90)) }, as: UTF8.self)
  }

  private func write(_ machine: Machine, round: Int, _ numbers: Range<Int> = 0..<rows) throws {
    for number in numbers {
      let row = liveRow(Self.value(number, round), at: Int64(round))
      try machine.store.apply(mutation(Self.key(number), [.row(clustering: clustering(0), row)]))
      if number % 20 == 19 { machine.store.endTick() }
    }
    try machine.store.persist()
  }

  /// With tables, a manifest whose last record is a flush, and a log.
  private func filled() throws -> Machine {
    var options = StoreOptions()
    options.database.writeBufferBytes = 64 << 10
    options.database.blockCacheBytes = 0
    options.readCacheBytes = 0
    let machine = try Machine(options)
    try write(machine, round: 1)
    return machine
  }

  /// - Returns: how many rows are refused.
  @discardableResult
  private func expectRightOrRefused(_ machine: Machine, round: Int = 1, _ comment: Comment? = nil) -> Int {
    var refused = 0
    for number in 0..<Self.rows {
      let command = readPartition(Self.key(number))
      let answer = try? machine.store.read(command)
      machine.store.endTick()
      guard let answer, !machine.store.quarantine.lacks(command) else {
        refused += 1
        continue
      }
      let row = try? answer.partitions.first?.entries.first?.row()
      guard row == liveRow(Self.value(number, round), at: Int64(round)) else {
        Issue.record("row \(number) is wrong, and served: \(comment ?? "")")
        break
      }
    }
    return refused
  }

  private func refusal(_ machine: Machine) -> String? {
    do { try machine.restart() } catch StorageFailure.needsSalvage(let text) { return text } catch { return "\(error)" }
    return nil
  }

  private func salvage(_ machine: Machine, acceptsLoss: Bool = false) throws {
    var salvage = try #require(try Salvage(.simulated(machine.disk, directory: "/data")))
    try salvage.run(acceptsLoss: acceptsLoss)
    try machine.restart()
  }

  private func file(_ machine: Machine, _ part: String) throws -> (path: String, bytes: [UInt8]) {
    let path = try #require(machine.disk.files.last { $0.contains(part) })
    return (path, machine.disk.image[path] ?? [])
  }

  /// Each start turns the log into a table, and the fourth table starts a compaction.
  @Test func damageThatTheFirstCompactionMeetsDoesNotStopAStart() throws {
    let machine = try Machine()
    for round in 1...4 {
      if round > 1 { try machine.restart() }
      try write(machine, round: round)
      try machine.store.close()
    }
    let table = try file(machine, ".ldb")
    machine.disk.flip(table.path, offset: table.bytes.count / 2, mask: 1)
    try machine.restart()
    try machine.store.persistLocal([1], [2])
    #expect(try machine.store.getLocal([1]) == [2])
    #expect(expectRightOrRefused(machine, round: 4) > 0)
  }

  /// Also where an older release has left no STATE.
  @Test(arguments: [true, false]) func noFlippedByteOfAManifestRollsBack(hasState: Bool) throws {
    let machine = try filled()
    try machine.store.close()
    if !hasState { machine.disk.remove("/data/STATE") }
    let manifest = try file(machine, "MANIFEST")
    for offset in manifest.bytes.indices {
      machine.disk.flip(manifest.path, offset: offset, mask: 1 << (offset % 8))
      #expect(refusal(machine)?.hasPrefix(manifest.path) == true, "byte \(offset)")
      machine.disk.replace(manifest.path, with: manifest.bytes)
    }
    try machine.restart()
    #expect(expectRightOrRefused(machine) == 0)
  }

  @Test(arguments: ["MANIFEST", ".log"]) func noCutIsTakenForACrash(part: String) throws {
    let machine = try filled()
    machine.store.kill()
    let (path, bytes) = try file(machine, part)
    for count in stride(from: 0, to: bytes.count, by: bytes.count / 200 + 1) {
      machine.disk.truncate(path, bytes: count)
      #expect(refusal(machine)?.hasPrefix(path) == true, "\(count) bytes")
      machine.disk.replace(path, with: bytes)
    }
  }

  @Test(arguments: ["CURRENT", "MANIFEST", ".log", ".ldb"]) func aFileThatIsGoneIsMissed(part: String) throws {
    let machine = try filled()
    machine.store.kill()
    let path = try file(machine, part).path
    machine.disk.remove(path)
    let image = machine.disk.image
    #expect(refusal(machine)?.hasPrefix("\(path) is missing") == true)
    #expect(machine.disk.image == image)
    try salvage(machine)
    #expect((expectRightOrRefused(machine) == 0) == (part == "CURRENT"))
  }

  @Test func aHoleBehindWhatWasSyncedCostsNoRecordOfTheNodesOwn() throws {
    let machine = try filled()
    try machine.store.persistLocal([1], [2])
    let synced = try file(machine, ".log").bytes.count
    for number in 0..<5 {
      try machine.store.write(mutation(Self.key(999), [.row(clustering: clustering(number), liveRow("x", at: 1))]))
    }
    machine.store.kill()
    let log = try file(machine, ".log")
    machine.disk.flip(log.path, offset: synced + 9, mask: 1)
    #expect(refusal(machine)?.hasSuffix("at byte \(synced)") == true)
    try salvage(machine)
    #expect(machine.store.quarantine.gaps.hasAllRows && !machine.store.quarantine.gaps.hasRecords)
    #expect(try machine.store.getLocal([1]) == [2])
  }

  /// It would win over the other replicas' by its value, as often as not.
  @Test func noRowWithAFlippedBitIsKept() throws {
    let machine = try filled()
    try write(machine, round: 2, 0..<1)
    machine.store.kill()
    let log = try file(machine, ".log")
    machine.disk.flip(log.path, offset: log.bytes.count - 50, mask: 1)
    try salvage(machine)
    let row = try machine.store.read(readPartition(Self.key(0))).partitions.first?.entries.first?.row()
    #expect(row == liveRow(Self.value(0, 1), at: 1))
  }

  /// Footer and index too.
  @Test func anyFlippedByteOfATableIsQuarantined() throws {
    let size = try file(filled(), ".ldb").bytes.count
    for offset in Array(stride(from: 0, to: size, by: size / 5)) + [
      size - 70, size - 48, size - 45, size - 43, size - 1,
    ] {
      let machine = try filled()
      try machine.store.close()
      machine.disk.flip(try file(machine, ".ldb").path, offset: offset, mask: 0x80)
      try machine.restart()
      expectRightOrRefused(machine, "byte \(offset) of \(size)")
    }
  }

  @Test func theScrubberFindsWhatNobodyReadsAndOnlyItsRowsAreRefused() throws {
    let machine = try filled()
    var damage: [FileDamage] = []
    machine.store.quarantine.onDamage = { damage.append($0) }
    let table = try file(machine, ".ldb")
    machine.disk.flip(table.path, offset: table.bytes.count / 2, mask: 1)
    machine.timers.advance(.seconds(2))
    machine.store.endTick()
    #expect(damage.map(\.path) == [table.path])
    #expect((1...25).contains(expectRightOrRefused(machine)))
    #expect(machine.disk.files.contains(table.path + ".damaged"))
    let gaps = machine.store.quarantine.gaps
    machine.store.kill()
    machine.disk.losePower()
    try machine.restart()
    #expect(machine.store.quarantine.gaps == gaps)
    try write(machine, round: 1)
    try machine.store.quarantine.changeGaps {
      $0.fill(incarnation: someIncarnation, gaps.tokens(incarnation: someIncarnation))
    }
    #expect(expectRightOrRefused(machine) == 0)
    #expect(!machine.disk.files.contains { $0.hasSuffix(".damaged") })
  }

  @Test func writesGoOnWhenACompactionMeetsDamage() throws {
    let machine = try filled()
    try write(machine, round: 2)
    let table = try file(machine, ".ldb")
    machine.disk.flip(table.path, offset: table.bytes.count / 2, mask: 1)
    for round in 3...9 { try write(machine, round: round) }
    #expect(machine.store.metrics().damagedTables == 1)
    #expect(machine.store.metrics().failedCommits == 0)
    expectRightOrRefused(machine, round: 9)
  }

  @Test func filesThatGoUnderAnOpenStoreAreNotMadeAnew() throws {
    let machine = try filled()
    for path in machine.disk.files { machine.disk.remove(path) }
    machine.timers.advance(.seconds(2))
    machine.store.endTick()
    #expect(expectRightOrRefused(machine) == Self.rows)
    #expect(machine.fatal?.description.contains("is missing") == true)
  }

  @Test(arguments: [true, false]) func gapsOutliveDamageToTheirOwnFile(isDeleted: Bool) throws {
    let machine = try filled()
    machine.store.kill()
    machine.disk.remove(try file(machine, ".log").path)
    try salvage(machine)
    try machine.store.close()
    if isDeleted { machine.disk.remove("/data/GAPS") } else { machine.disk.flip("/data/GAPS", offset: 3, mask: 1) }
    try machine.restart()
    #expect(expectRightOrRefused(machine) == Self.rows)
  }

  @Test func readsThatFailForAMomentCostNothing() throws {
    for count in 1...12 {
      let machine = try filled()
      machine.disk.failReads(count)
      expectRightOrRefused(machine)
      machine.timers.advance(.seconds(2))
      machine.store.endTick()
      #expect(!machine.store.quarantine.hasGaps, "\(count) reads failed")
    }
  }

  @Test(arguments: [".ldb", "MANIFEST"]) func powerIsLostAtAnyMomentOfMending(part: String) throws {
    for operations in 1...45 {
      let machine = try filled()
      try machine.store.close()
      let (path, bytes) = try file(machine, part)
      machine.disk.flip(path, offset: bytes.count / 2, mask: 1)
      machine.disk.killAfter(operations: UInt64(operations))
      var first = try? Salvage(.simulated(machine.disk, directory: "/data"))
      try? first?.run(acceptsLoss: false)
      machine.store.kill()
      machine.disk.losePower(tornTails: UInt64(operations))
      if refusal(machine) != nil { try salvage(machine) }
      #expect(expectRightOrRefused(machine, "at change \(operations)") > 0)
    }
  }

  /// A version under a number that was given before would take another's place.
  @Test func noSequenceNumberIsGivenTwiceWhereItsRecordIsLost() throws {
    let machine = try filled()
    let given = machine.store.sequences.next
    machine.store.kill()
    machine.disk.remove(try #require(machine.disk.files.first { $0.hasSuffix(".ldb") }))
    try salvage(machine)
    #expect(machine.store.sequences.next > given)
  }

  @Test func whatNoOtherNodeHasStaysRefusedUntilItsLossIsAccepted() throws {
    var gaps = Gaps()
    gaps.add(.keys(first: [1, 0, 0, 0, 3, 0x80], last: [1, 0, 0, 0, 3, 0x80, 0, 0, 0, 0, 0, 0, 9, 7]))
    gaps.doubtAllRows()
    var accepted = gaps
    accepted.acceptLoss()
    #expect(accepted.hasAllRows, "others' copies are fetched all the same")
    gaps.close(except: [(3, [.all]), (4, [.all])])
    #expect(gaps.tokens(incarnation: 3) == [TokenRange(first: 0, last: 9)])
    #expect(gaps.tokens(incarnation: 4).isEmpty)
    #expect(try gaps.encoded.withReader { (reader: inout ByteReader) in try Gaps(from: &reader) } == gaps)
    accepted.close(except: [(3, [.all])])
    #expect(accepted.isEmpty)
  }
}
