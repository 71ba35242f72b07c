import Base
import CLevelDB
import Data
import TestWorld
import Testing

@testable import Storage

@Suite struct LoadingTests {
  /// About 150 blocks in several table files, none of them open or cached.
  private func filled(blockCacheBytes: Int = 0) throws -> Machine {
    var options = StoreOptions()
    options.database.writeBufferBytes = 64 << 10
    options.database.blockCacheBytes = blockCacheBytes
    options.readCacheBytes = 0
    let machine = try Machine(options)
    var random = SeededGenerator(seed: 1)
    for step in 0..<1_200 {
      let row = liveRow(Hex.encode(random.bytes(250)), at: Int64(step))
      try machine.store.write(mutation(partitionKey(step % 7), [.row(clustering: clustering(random.below(150)), row)]))
    }
    try machine.store.close()
    try machine.restart()
    return machine
  }

  private func read(_ command: ReadCommand, _ machine: Machine) throws -> ReadResponse {
    var attempt = ReadAttempt.first
    while true {
      let response = try machine.store.inMemory(attempt) { () throws(StorageFailure) in try machine.store.read(command)
      }
      if let response { return response }
      var next: ReadAttempt?
      machine.store.retry(after: attempt) { next = $0 }
      machine.store.endTick()
      attempt = try #require(next)
    }
  }

  @Test(arguments: [1, 3, 40])
  func missesChangeNoAnswer(oneIn: Int) throws {
    let machine = try filled()
    machine.disk.missReads(oneIn: oneIn)
    var commands = [readRange(), readRange(isReversed: true, perPartition: 3)]
    for number in 0..<8 {
      let key = partitionKey(number)
      commands += [
        readPartition(key, ranges: [ClusteringRange(row: clustering(number * 17))]), readPartition(key, rowLimit: 20),
        readPartition(key, isReversed: true, rowLimit: 20), readPartition(key, isReversed: true),
      ]
    }
    for command in commands {
      let answers = [try read(command, machine), try machine.store.read(command)]
      try #require(answers[0] == answers[1])
    }
    #expect(machine.store.metrics().postponedReads > 0)
    #expect(machine.store.metrics().corruptions == 0)
  }

  /// After a failed block, LevelDB would try every later one.
  @Test(arguments: [false, true])
  func aMissEndsTheRead(isReversed: Bool) throws {
    let machine = try filled()
    _ = try machine.store.read(readRange())
    machine.disk.missReads(oneIn: 1)
    let before = machine.store.metrics().tableReads
    let command = readPartition(partitionKey(3), isReversed: isReversed)
    #expect(try machine.store.inMemory(.first) { () throws(StorageFailure) in try machine.store.read(command) } == nil)
    #expect(machine.store.metrics().tableReads - before < 12)
  }

  @Test func aMissedRecordIsNotTakenForAbsent() throws {
    let machine = try filled()
    try machine.store.persistLocal([1], [UInt8](0..<200))
    try machine.store.close()
    try machine.restart()
    machine.disk.missReads(oneIn: 1)
    let found = try machine.store.inMemory(.first) { () throws(StorageFailure) in [try machine.store.getLocal([1])] }
    #expect(found == nil)
  }

  @Test func aFullBlockCacheTakesOnlyWhatIsReadTwice() throws {
    let machine = try filled(blockCacheBytes: 256 << 10)
    func blocksRead(_ command: ReadCommand) throws -> UInt64 {
      let before = machine.store.metrics().tableReads
      machine.store.database.releaseSharedIterator()
      _ = try machine.store.read(command)
      return machine.store.metrics().tableReads - before
    }
    let row = readPartition(partitionKey(0), ranges: [ClusteringRange(row: clustering(70))])
    #expect(try blocksRead(row) > 0)
    for number in 1..<7 { _ = try blocksRead(readPartition(partitionKey(number))) }
    let other = readPartition(partitionKey(0), ranges: [ClusteringRange(row: clustering(130))])
    let counts = try (0..<3).map { _ in try blocksRead(other) }
    #expect(counts[1] > 0 && counts[2] == 0, "\(counts)")
  }

  @Test func closingEndsTheWait() throws {
    let machine = try filled()
    var isResumed = false
    machine.store.retry(after: .first) { _ in isResumed = true }
    try machine.store.close()
    #expect(isResumed)
  }

  /// A wrong checksum would agree with itself, but not with the files of other releases.
  @Test(arguments: [10, 800, 5_000]) func theChecksumIsCRC32C(valueBytes: Int) throws {
    let disk = SimulatedDisk()
    let database = Database(.simulated(disk, directory: "/data"), options: DatabaseOptions(), wake: {})
    var random = SeededGenerator(seed: 1)
    try database.open()
    database.put([1], random.bytes(valueBytes))
    try database.write()
    var record: [UInt8] = []
    disk.forEachFile { name, bytes in if name.hasSuffix(".log") { record = bytes.copied() } }
    let crc = ~record.dropFirst(6).reduce(UInt32.max) { state, byte in
      (0..<8).reduce(state ^ UInt32(byte)) { (bits: UInt32, _) in (bits >> 1) ^ ((bits & 1) * 0x82F6_3B78) }
    }
    let masked: UInt32 = (crc >> 15 | crc << 17) &+ 0xA282_EAD8
    #expect(Array(record.prefix(4)) == Values.int(Int32(bitPattern: masked.byteSwapped)))
  }

  #if arch(x86_64)
    /// If a release of LevelDB renames that function, it uses its slow one again without a word.
    @Test func levelDBUsesTheHardwareChecksum() throws {
      let machine = try Machine()
      let before = mq_checksummed_bytes()
      try machine.store.persistLocal([1], [UInt8](repeating: 7, count: 1_000))
      #expect(mq_checksummed_bytes() - before >= 1_000)
    }
  #endif
}
