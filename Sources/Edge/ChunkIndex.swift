// Which chunks an edge's cache holds, and which it evicts next.
//
// A cache of 256 TiB has 134 million chunks, so a chunk costs one bit here. Protection and eviction go by extents: runs
// of chunks of one file, which are longer in a larger cache.

import EdgeAPI
import Media
import Placement

struct ChunkIndex {
  /// Chunks of one file that have left the index, and are still on disk.
  struct Removal {
    let file: PublishedFile
    let key: UInt64
    let first: Int64
    /// Bit N stands for chunk `first + N`.
    let mask: UInt64

    var chunks: [Chunk] { (0..<64).filter { mask >> $0 & 1 == 1 }.map { Chunk(file: key, number: first + $0) } }
  }

  private struct Extent: Hashable, Comparable {
    let file: UInt64
    /// The number of its first chunk.
    let first: Int64

    static func < (a: Extent, b: Extent) -> Bool { (a.file, a.first) < (b.file, b.first) }
  }

  private struct File {
    let published: PublishedFile
    let sizeBytes: Int64
    /// A bit for each chunk.
    var words: [UInt64]
    var count = 0

    init(_ published: PublishedFile, sizeBytes: Int64) {
      self.published = published
      self.sizeBytes = sizeBytes
      words = [UInt64](repeating: 0, count: Int(Chunk.count(in: sizeBytes) + 63) / 64)
    }

    /// The chunks that are present among `length` from `first`, which lie in one word.
    func mask(from first: Int64, length: Int64) -> UInt64 {
      first / 64 < words.count ? words[Int(first / 64)] >> (first % 64) & ~(UInt64.max << length) : 0
    }

    /// The file's last chunk may be short.
    func bytes(of mask: UInt64, from first: Int64) -> Int64 {
      let end = (first + Int64(64 - mask.leadingZeroBitCount)) * Chunk.bytes
      return mask == 0 ? 0 : Int64(mask.nonzeroBitCount) * Chunk.bytes - max(0, end - sizeBytes)
    }

    mutating func toggle(_ mask: UInt64, from first: Int64) {
      let before = words[Int(first / 64)]
      let after = before ^ mask << (first % 64)
      words[Int(first / 64)] = after
      count += after.nonzeroBitCount - before.nonzeroBitCount
    }
  }

  private static let maxExtentChunks: Int64 = 64

  /// By `cacheKey`.
  private var files: [UInt64: File] = [:]
  private var extents = CacheIndex<Extent>(capacityBytes: .max / 2)
  /// A power of two. Until the capacity is known, the cache may be of any size.
  private var extentChunks = maxExtentChunks
  private var plan = EdgePlan()
  /// The bytes of planned files that are present. Any that are not protected do not fit.
  private var presentPlannedBytes: Int64 = 0

  var usedBytes: Int64 { extents.usedBytes }
  var protectedBytes: Int64 { extents.protectedBytes }
  var fileKeys: [UInt64] { Array(files.keys) }

  func canProtect(_ bytes: Int64) -> Bool { extents.canProtect(bytes) }
  func isPlanned(_ key: UInt64) -> Bool { plan.keys.contains(key) }
  /// Nil unless a chunk of it is present.
  func file(_ key: UInt64) -> PublishedFile? { files[key]?.published }
  func sizeBytes(of key: UInt64) -> Int64? { files[key]?.sizeBytes }
  func contains(_ chunk: Chunk) -> Bool { files[chunk.file]?.mask(from: chunk.number, length: 1) == 1 }

  /// How many of a file's chunks are present without a gap from its start.
  func leadingChunks(of key: UInt64) -> Int64 {
    guard let file = files[key] else { return 0 }
    guard file.count < Chunk.count(in: file.sizeBytes), let word = file.words.firstIndex(where: { $0 != .max }) else {
      return Int64(file.count)
    }
    return Int64(64 * word + (~file.words[word]).trailingZeroBitCount)
  }

  /// Counts a hit. One viewer reads all chunks of an extent, so only the first counts.
  mutating func use(_ chunk: Chunk) {
    let extent = extent(of: chunk)
    if Int64(mask(of: extent).trailingZeroBitCount) == chunk.number - extent.first { extents.use(extent) }
  }

  // MARK: Adding and removing

  /// - Returns: what was evicted. That includes the new chunk if it cannot fit.
  mutating func insert(_ chunk: Chunk, of file: PublishedFile, sizeBytes: Int64) -> [Removal] {
    if files[chunk.file] == nil { files[chunk.file] = File(file, sizeBytes: sizeBytes) }
    let extent = extent(of: chunk)
    return set(mask(of: extent) | 1 << (chunk.number - extent.first), of: extent)
  }

  /// Adds a file that is found on disk, before the cache has a capacity.
  /// - Parameter numbers: of its chunks.
  /// - Returns: false if it has no chunk, or another file has its key.
  mutating func restore(_ published: PublishedFile, sizeBytes: Int64, numbers: some Sequence<Int64>) -> Bool {
    var file = File(published, sizeBytes: sizeBytes)
    let all = 0..<Chunk.count(in: sizeBytes)
    for number in numbers where all.contains(number) && file.mask(from: number, length: 1) == 0 {
      file.toggle(1, from: number)
    }
    let key = published.cacheKey
    guard file.count > 0, files[key] == nil else { return false }
    files[key] = file
    place(key)
    return true
  }

  mutating func remove(_ chunk: Chunk) -> [Removal] {
    guard contains(chunk), let file = file(chunk.file) else { return [] }
    let extent = extent(of: chunk)
    let removal = Removal(file: file, key: chunk.file, first: chunk.number, mask: 1)
    return [removal] + set(mask(of: extent) & ~(1 << (chunk.number - extent.first)), of: extent)
  }

  mutating func removeFile(_ key: UInt64) -> [Removal] {
    let all = presentExtents(of: key)
    for extent in all { extents.remove(extent) }
    return clear(all)
  }

  /// - Returns: what was evicted.
  private mutating func set(_ mask: UInt64, of extent: Extent) -> [Removal] {
    let before = bytes(of: extent)
    let changed = self.mask(of: extent) ^ mask
    files[extent.file]?.toggle(changed, from: extent.first)
    let after = bytes(of: extent)
    let isPlanned = isPlanned(extent.file)
    if isPlanned { presentPlannedBytes += after - before }
    guard mask == 0 else { return clear(extents.insert(extent, bytes: after, isProtected: isPlanned)) }
    extents.remove(extent)
    if files[extent.file]?.count == 0 { files[extent.file] = nil }
    return []
  }

  /// - Parameter evicted: no longer in `extents`.
  private mutating func clear(_ evicted: [Extent]) -> [Removal] {
    evicted.compactMap { extent in
      guard let file = file(extent.file) else { return nil }
      let mask = mask(of: extent)
      if isPlanned(extent.file) { presentPlannedBytes -= bytes(of: extent) }
      files[extent.file]?.toggle(mask, from: extent.first)
      if files[extent.file]?.count == 0 { files[extent.file] = nil }
      return Removal(file: file, key: extent.file, first: extent.first, mask: mask)
    }
  }

  // MARK: Plan and capacity

  /// Protects the files of a plan from eviction, as far as they fit. It visits only those that enter or leave.
  mutating func protect(_ new: EdgePlan) {
    let old = plan
    plan = new
    for item in old.items where !new.keys.contains(item.key) { setProtected(false, file: item.key) }
    for item in new.items where !old.keys.contains(item.key) { setProtected(true, file: item.key) }
    if presentPlannedBytes != protectedBytes { protectInOrder() }
  }

  /// - Returns: what was evicted, and whether the plan no longer fits.
  mutating func resize(to bytes: Int64) -> (evicted: [Removal], cutsPlan: Bool) {
    let evicted = clear(extents.resize(to: bytes))
    guard !canProtect(0) else { return (evicted, false) }
    protectInOrder()
    return (evicted + clear(extents.resize(to: bytes)), true)
  }

  /// Chooses the length of extents: one chunk for each TiB of the registered capacity, up to 64. If that changes, it
  /// forgets which chunks were used, and `resize` must follow.
  mutating func group(forCapacity bytes: Int64) {
    var length: Int64 = 1
    while length < Self.maxExtentChunks, length << 40 < bytes { length *= 2 }
    guard length != extentChunks else { return }
    extentChunks = length
    extents = CacheIndex(capacityBytes: .max / 2)
    presentPlannedBytes = 0
    for key in files.keys.sorted() { place(key) }
  }

  private mutating func place(_ key: UInt64) {
    let isPlanned = isPlanned(key)
    for extent in presentExtents(of: key) {
      let bytes = bytes(of: extent)
      _ = extents.insert(extent, bytes: bytes, isProtected: isPlanned)
      if isPlanned { presentPlannedBytes += bytes }
    }
  }

  private mutating func setProtected(_ isProtected: Bool, file key: UInt64) {
    for extent in presentExtents(of: key) {
      extents.setProtected(isProtected, extent)
      presentPlannedBytes += isProtected ? bytes(of: extent) : -bytes(of: extent)
    }
  }

  private mutating func protectInOrder() {
    let ranked = plan.items.flatMap { presentExtents(of: $0.key) }
    extents.protect(only: ranked)
  }

  // MARK: Extents

  private func extent(of chunk: Chunk) -> Extent {
    Extent(file: chunk.file, first: chunk.number - chunk.number % extentChunks)
  }

  private func mask(of extent: Extent) -> UInt64 {
    files[extent.file]?.mask(from: extent.first, length: extentChunks) ?? 0
  }

  private func bytes(of extent: Extent) -> Int64 {
    files[extent.file]?.bytes(of: mask(of: extent), from: extent.first) ?? 0
  }

  private func presentExtents(of key: UInt64) -> [Extent] {
    guard let file = files[key] else { return [] }
    return stride(from: 0, to: Chunk.count(in: file.sizeBytes), by: Int(extentChunks))
      .filter { file.mask(from: $0, length: extentChunks) != 0 }.map { Extent(file: key, first: $0) }
  }
}
