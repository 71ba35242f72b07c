// The same store on the machine's own disk: its sync thread, its lock, its files.

import Base
import Data
import Glibc
import TestWorld
import Testing

@testable import Storage

@Suite struct RealDiskTests {
  /// A directory that is gone afterwards.
  private func withDirectory(_ body: (String) throws -> Void) throws {
    var template = Array("/tmp/marquee-storage-XXXXXX".utf8CString)
    let made = template.withUnsafeMutableBufferPointer { buffer in
      buffer.baseAddress.flatMap { mkdtemp($0) }.map { String(cString: $0) }
    }
    let path = try #require(made)
    defer { remove(path) }
    try body(path)
  }

  private func remove(_ path: String) {
    if let directory = opendir(path) {
      while let entry = readdir(directory) {
        let name = withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
        if name != ".", name != ".." { unlink("\(path)/\(name)") }
      }
      closedir(directory)
    }
    rmdir(path)
  }

  private func make(_ path: String, _ options: StoreOptions = StoreOptions()) -> Store {
    Store(home: .directory(path), options: options, timers: TestTimers(), wake: {})
  }

  /// A step that misses the page cache goes on only at the end of a tick, and these tests have no event loop.
  @discardableResult
  private func takeStep(_ store: Store) -> Bool {
    while store.maintenance.isLoading, !store.resumeLoadedReads() { sched_yield() }
    return store.maintenance.step()
  }

  /// As the kernel may at any time.
  private func evictTables(in path: String) {
    for number in 0..<100 {
      let file = open("\(path)/\(String(1_000_000 + number).dropFirst()).ldb", O_RDONLY)
      guard file >= 0 else { continue }
      posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED)
      close(file)
    }
  }

  @Test func reopen() throws {
    try withDirectory { path in
      var options = StoreOptions()
      options.database.writeBufferBytes = 64 << 10
      var model = Model()
      var workload = RandomWorkload(random: SeededGenerator(seed: 8), partitions: 20, rows: 50)
      for _ in 0..<3 {
        let store = make(path, options)
        try store.open(for: .nobody)
        for step in 0..<600 {
          let partition = workload.partition()
          try store.apply(mutation(partition.key, partition.entries))
          model.apply(partition)
          if step % 4 == 0 { store.endTick() }
        }
        store.commit(mayWait: true)
        let isSame = try store.read(readRange()).partitions == model.read(readRange()).partitions
        #expect(isSame)
        try store.close()
      }
      let store = make(path, options)
      try store.open(for: .nobody)
      let isSame = try store.read(readRange()).partitions == model.read(readRange()).partitions
      #expect(isSame)
      try store.close()
    }
  }

  @Test func groupIsSettledByTheSyncThread() throws {
    try withDirectory { path in
      var options = StoreOptions()
      options.durability = .group
      let store = make(path, options)
      try store.open(for: .nobody)
      var settled = 0
      store.onSettled = { _, failure in if failure == nil { settled += 1 } }
      for number in 0..<20 {
        try store.apply(mutation(partitionKey(number), [.row(clustering: [], liveRow("x", at: 1))]))
        store.endTick()
      }
      // The sync thread is quicker than this many turns by far; it is not waited for by the clock.
      for _ in 0..<2_000_000 where settled < 20 {
        store.endTick()
        sched_yield()
      }
      #expect(settled == 20)
      try store.persistLocal([1], [2])
      #expect(store.metrics().logSyncs > 0)
      try store.close()
    }
  }

  /// Names of the files that hold this text, as it stands.
  private func files(in path: String, with text: String) -> [String] {
    var found: [String] = []
    guard let directory = opendir(path) else { return [] }
    defer { closedir(directory) }
    while let entry = readdir(directory) {
      let name = withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
      guard let file = fopen("\(path)/\(name)", "r") else { continue }
      defer { fclose(file) }
      var bytes = [UInt8](repeating: 0, count: 8 << 20)
      let count = fread(&bytes, 1, bytes.count, file)
      // No Swift search is quick without optimisation.
      let wanted = Array(text.utf8)
      let isHere = bytes.withUnsafeBytes { bytes in
        guard let base = bytes.baseAddress else { return false }
        var offset = 0
        while offset + wanted.count <= count,
          let found = memchr(base + offset, Int32(wanted[0]), count - wanted.count - offset + 1)
        {
          if memcmp(found, wanted, wanted.count) == 0 { return true }
          offset = UnsafeRawPointer(found) - base + 1
        }
        return false
      }
      if isHere { found.append(name) }
    }
    return found
  }

  /// The value and its deletion are flushed together into a file that no other overlaps.
  @Test func whatIsErasedBeforeTheFirstFlushIsInNoFile() throws {
    try withDirectory { path in
      let text = "q7Zk2vXw9LmBt4Rd@example.org"
      let store = make(path)
      try store.open(for: .nobody)
      try store.write(mutation(partitionKey(5), [.row(clustering: [], liveRow(text, at: 2))]))
      let deletion = Deletion(timestampMicroseconds: 3, localDeletionSeconds: 1)
      try store.apply(mutation(partitionKey(5), [.partitionDeletion(deletion)]))
      store.eraser.erase(partitionKey(5), incarnation: someIncarnation)
      for _ in 0..<2_000_000 where store.counters.erasures == 0 {
        store.endTick()
        takeStep(store)
        sched_yield()
      }
      #expect(store.counters.erasures == 1)
      #expect(files(in: path, with: text) == [])
      try store.close()
    }
  }

  /// Also where the node ends in the middle of it, and as long as it may keep a copy for another node.
  @Test func whatIsErasedIsInNoFile() throws {
    try withDirectory { path in
      // Nothing in it that LevelDB's compression could say in another way.
      let text = "q7Zk2vXw9LmBt4Rd@example.org"
      var store = make(path)
      try store.open(for: .nobody)
      for number in 0..<40 {
        try store.write(mutation(partitionKey(number), [.row(clustering: [], liveRow("x", at: 1))]))
      }
      try store.write(mutation(partitionKey(5), [.row(clustering: [], liveRow(text, at: 2))]))
      try store.putLocal(Array("hint".utf8), Array(text.utf8))
      // Opening writes tables of what the log has.
      try store.close()
      store = make(path)
      try store.open(for: .nobody)
      #expect(!files(in: path, with: text).isEmpty)
      let deletion = Deletion(timestampMicroseconds: 3, localDeletionSeconds: 1)
      try store.apply(mutation(partitionKey(5), [.partitionDeletion(deletion)]))
      store.eraser.erase(partitionKey(5), incarnation: someIncarnation)
      store.endTick()
      takeStep(store)
      try store.close()
      store = make(path)
      var isKept = true
      try store.open(
        for: StoreOwner(table: { _ in nil }, watchKeptWrites: { { isKept } }, onGaps: {}, onFatal: { _ in }))
      func maintain(until isDone: (_ isPassDone: Bool) -> Bool) {
        for _ in 0..<2_000_000 {
          let isPassDone = takeStep(store)
          store.endTick()
          if isDone(isPassDone) { return }
          sched_yield()
        }
      }
      maintain { $0 }
      #expect(store.counters.erasures == 0)
      try store.deleteLocal(Array("hint".utf8))
      isKept = false
      // The deletion is still in the tick's batch, and the compaction is faster than the end of the tick.
      takeStep(store)
      while store.database.isCompacting { sched_yield() }
      maintain { _ in store.counters.erasures > 0 }
      #expect(store.counters.erasures == 1)
      #expect(files(in: path, with: text) == [])
      let left = try store.read(readPartition(partitionKey(5))).partitions
      #expect(left == [Partition(key: partitionKey(5), entries: [.partitionDeletion(deletion)])])
      #expect(try store.read(readRange()).partitions.count == Set((0..<40).map(partitionKey)).count)
      try store.close()
    }
  }

  /// The sizes of the SSTables, by name.
  private func tables(in path: String) -> [String: Int] {
    guard let directory = opendir(path) else { return [:] }
    defer { closedir(directory) }
    var sizes: [String: Int] = [:]
    while let entry = readdir(directory) {
      let name = withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
      var status = stat()
      if name.hasSuffix(".ldb"), stat("\(path)/\(name)", &status) == 0 { sizes[name] = status.st_size }
    }
    return sizes
  }

  /// LevelDB lets a file overlap up to 20 MB of the next level, so a smaller store would show nothing.
  @Test func anErasureRewritesOnlyItsOwnPaxosState() throws {
    let megabytes = 64
    func stateKey(_ token: Int64) -> [UInt8] {
      var writer = ByteWriter()
      writer.append(Eraser.paxosStatePrefix)
      writer.uint32(someIncarnation)
      writer.int64(token)
      writer.uint32(4)
      return writer.take()
    }
    try withDirectory { path in
      let text = "q7Zk2vXw9LmBt4Rd@example.org"
      let key = PartitionKey(token: .min + 5, bytes: [5])
      let store = make(path)
      try store.open(for: .nobody)
      func maintain(until isDone: () -> Bool) {
        for _ in 0..<20_000_000 where !isDone() {
          store.endTick()
          takeStep(store)
          sched_yield()
        }
      }
      // As long as a block, so that compression finds nothing.
      var random = SeededGenerator(seed: 3)
      let filler = (0..<(64 << 10)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
      for _ in 0..<16 * megabytes {
        try store.putLocal(stateKey(Int64(truncatingIfNeeded: random.next())), filler)
        store.commit(mayWait: true)
      }
      try store.putLocal(stateKey(key.token), Array(text.utf8))
      try store.write(mutation(key, [.row(clustering: [], liveRow(text, at: 2))]))
      let job = store.compactor.compact(incarnations: [someIncarnation], includesRecords: true)
      maintain { job.openParts == 0 }
      let before = tables(in: path)
      try store.putLocal(stateKey(key.token), [])
      try store.apply(mutation(key, [.partitionDeletion(deletion(at: 3))]))
      store.eraser.erase(key, incarnation: someIncarnation)
      maintain { store.counters.erasures == 1 }
      let rewritten = tables(in: path).filter { before[$0.key] == nil }.values.reduce(0, +)
      #expect(store.counters.erasures == 1 && before.values.reduce(0, +) > megabytes << 20)
      #expect(rewritten < (megabytes / 2) << 20)
      #expect(files(in: path, with: text) == [])
      try store.close()
    }
  }

  private func bytes(in path: String) -> Int {
    guard let directory = opendir(path) else { return 0 }
    defer { closedir(directory) }
    var total = 0
    while let entry = readdir(directory) {
      let name = withUnsafeBytes(of: entry.pointee.d_name) { String(decoding: $0.prefix { $0 != 0 }, as: UTF8.self) }
      var status = stat()
      if !name.hasPrefix("."), stat("\(path)/\(name)", &status) == 0 { total += status.st_size }
    }
    return total
  }

  @Test(arguments: [false, true], [false, true])
  func spaceComesBack(isDropped: Bool, isFlushed: Bool) throws {
    try withDirectory { path in
      var options = StoreOptions()
      if isFlushed { options.database.writeBufferBytes = 256 << 10 }
      let store = make(path, options)
      try store.open(for: .nobody)
      // As long as a block, so that compression finds nothing.
      var random = SeededGenerator(seed: 3)
      let value = (0..<8_000).map { _ in UInt8(truncatingIfNeeded: random.next()) }
      let row = Row(cells: [Cell(column: 1, timestampMicroseconds: 1, value: value)])
      for number in 0..<200 {
        try store.apply(mutation(partitionKey(number % 10), [.row(clustering: clustering(number), row)]))
        store.commit(mayWait: true)
      }
      let kept = Entry.row(clustering: [], liveRow("kept", at: 1))
      try store.write(mutation(partitionKey(1), [kept], incarnation: 4))
      #expect(bytes(in: path) > 1_500_000)
      #expect((store.approximateBytes(incarnation: someIncarnation) > 0) == isFlushed)
      evictTables(in: path)
      var job: CompactionJob?
      if isDropped {
        try store.drop(incarnation: someIncarnation)
      } else {
        for number in 0..<10 { try store.write(mutation(partitionKey(number), [.partitionDeletion(deletion(at: 2))])) }
        job = store.compactor.compact(incarnations: [someIncarnation], includesRecords: false)
      }
      for _ in 0..<10_000 {
        if takeStep(store) { break }
        while store.database.isCompacting || store.database.pressure != .none { sched_yield() }
      }
      #expect(job?.isDone != false && job?.failure == nil)
      #expect(bytes(in: path) < 100_000)
      #expect(try store.read(readRange(incarnation: 4)).partitions.map(\.entries) == [[kept]])
      try store.close()
    }
  }

  @Test func aSecondOpenerIsRefused() throws {
    try withDirectory { path in
      let first = make(path)
      try first.open(for: .nobody)
      let second = make(path)
      var failure: StorageFailure?
      do throws(StorageFailure) { try second.open(for: .nobody) } catch { failure = error }
      guard case .locked(let text) = failure else {
        Issue.record("a second opener got \(String(describing: failure))")
        return
      }
      #expect(text.contains(path))
      try first.close()
      try second.open(for: .nobody)
      try second.close()
    }
  }

  @Test func aDirectoryThatCannotBeMade() throws {
    let store = make("/nonexistent/marquee")
    #expect(throws: StorageFailure.self) { try store.open(for: .nobody) }
  }
}
