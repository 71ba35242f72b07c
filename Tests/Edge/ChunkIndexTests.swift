import Base
import EdgeAPI
import Media
import TestWorld
import Testing

@testable import Edge

private func file(_ number: Int) -> PublishedFile {
  PublishedFile(sha256: Hex.encode(UInt64(number).encoded + [UInt8](repeating: 0, count: 24)), type: "mp4")
}

private func plan(_ numbers: [Int], sizeBytes: (Int) -> Int64) -> EdgePlan {
  EdgePlan(numbers.map { PlannedFiles.Item(file: file($0), sizeBytes: sizeBytes($0)) }, version: "1", allowed: nil)
}

@Suite struct ChunkIndexTests {
  @Test(arguments: [1, 4, 256] as [Int64]) func itAgreesWithASetOfChunks(tebibytes: Int64) {
    var random = SeededGenerator(seed: UInt64(tebibytes))
    func size(_ number: Int) -> Int64 { Int64(number) * 30 * Chunk.bytes + 1000 }
    var capacity = 100 * Chunk.bytes
    var index = ChunkIndex()
    index.group(forCapacity: tebibytes << 40)
    _ = index.resize(to: capacity)
    var held: [Chunk: Int64] = [:]
    for _ in 0..<1500 {
      let number = random.below(6)
      let chunk = Chunk(file: file(number).cacheKey, number: Int64(random.below(30 * number + 1)))
      var removals: [ChunkIndex.Removal] = []
      switch random.below(100) {
      case 0...1: index.protect(plan((0..<2).map { _ in random.below(6) }, sizeBytes: size))
      case 2: removals = index.removeFile(chunk.file)
      case 3...4:
        capacity = Int64(40 + random.below(100)) * Chunk.bytes
        if random.oneIn(4) { index.group(forCapacity: Int64(1 + random.below(100)) << 40) }
        removals = index.resize(to: capacity).evicted
      case 5...15: removals = index.remove(chunk)
      case 16...25: index.use(chunk)
      default:
        held[chunk] = Int64(chunk.range(in: size(number)).count)
        removals = index.insert(chunk, of: file(number), sizeBytes: size(number))
      }
      for removed in removals.flatMap(\.chunks) { #expect(held.removeValue(forKey: removed) != nil) }
      #expect(index.usedBytes == held.values.reduce(0, +) && index.usedBytes <= capacity)
      #expect(index.protectedBytes <= held.filter { index.isPlanned($0.key.file) }.values.reduce(0, +))
      #expect(index.contains(chunk) == (held[chunk] != nil) && Set(index.fileKeys) == Set(held.keys.map(\.file)))
      let gap = (0...).first { held[Chunk(file: chunk.file, number: $0)] == nil }
      #expect(index.leadingChunks(of: chunk.file) == gap)
    }
  }

  @Test func aNewPlanProtectsItsFilesAndReleasesTheOthers() {
    let size = 100 * Chunk.bytes
    var index = ChunkIndex()
    index.protect(plan([1, 2]) { _ in size })
    for number in 1...3 {
      let isRestored = index.restore(file(number), sizeBytes: size, numbers: -1...100)
      #expect(isRestored)
    }
    index.protect(plan([3, 2]) { _ in size })
    #expect(index.usedBytes == 3 * size && index.protectedBytes == 2 * size)
    let evicted = index.resize(to: 2 * size + 10 * Chunk.bytes).evicted
    #expect(evicted.map(\.file) == [file(1), file(1)] && index.protectedBytes == 2 * size)
    _ = index.resize(to: size + 10 * Chunk.bytes)
    #expect(index.fileKeys == [file(3).cacheKey])
  }
}

@Suite struct LargeEdgeTests {
  private static func large(_ upstream: FakeUpstream) { upstream.instructions.capacityBytes = 256 << 40 }

  @Test func itFillsServesAndRestartsWarm() throws {
    let bed = try EdgeBed(Self.large)
    let planned = bed.publish(bytes: 5 << 20)
    bed.plan([planned])
    bed.pass(seconds: 5)
    bed.upstream.faults[FakeUpstream.node] = .down
    try bed.restart()
    #expect(try bed.serves(planned) && bed.metric(#"cached_bytes{area="planned"}"#) == 5 << 20)
  }

  @Test(arguments: [0, 2, 20]) func damagedChecksumsAreFetchedAgain(offset: Int) throws {
    let bed = try EdgeBed(Self.large)
    let file = bed.publish(bytes: 3 << 20)
    #expect(try bed.serves(file))
    let path = CachedFile.checksumsPath(of: file)
    let sound = bed.loop.disk.files[path]?.bytes
    bed.loop.disk.files[path]?.bytes[offset] ^= 1
    try bed.restart()
    #expect(try bed.serves(file) && bed.loop.disk.files[path]?.bytes == sound && bed.upstream.ranges.count == 4)
  }
}
