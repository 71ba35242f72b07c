// Sorts any number of entries in bounded memory: an external merge sort (Knuth, volume 3, section 5.4).

import Data
import World

/// Loop-bound.
final class ExternalSorter {
  struct Limits {
    var bufferBytes = 24 << 20
    /// So many runs of one level are merged into a run of the next.
    var fanIn = 32
  }

  private let disk: any Disk
  private let folder: String
  private let limits: Limits
  private var buffer: [SortRecord] = []
  private var bufferBytes = 0
  private var levels: [[SortedRun]] = []

  /// - Parameter folder: for temporary files.
  init(on disk: any Disk, in folder: String, limits: Limits = Limits()) {
    self.disk = disk
    self.folder = folder
    self.limits = limits
  }

  func add(_ partition: Partition) async throws {
    for entry in partition.entries {
      let record = SortRecord(key: partition.key, entry: entry)
      buffer.append(record)
      bufferBytes += record.memoryBytes
      if bufferBytes >= limits.bufferBytes { try await spill() }
    }
  }

  /// Leaves the sorter empty.
  func finish() async throws -> SortedRecords {
    let runs = Array(levels.joined())
    levels = []
    return try await SortedRecords(runs, and: takeSortedBuffer())
  }

  private func takeSortedBuffer() -> [SortRecord] {
    buffer.sort { $0.precedes($1) }
    defer { buffer = [] }
    bufferBytes = 0
    return buffer
  }

  private func spill() async throws {
    var run = try await write(SortedRecords([], and: takeSortedBuffer()))
    for level in levels.indices {
      levels[level].append(run)
      guard levels[level].count == limits.fanIn else { return }
      run = try await write(SortedRecords(levels[level]))
      levels[level] = []
    }
    levels.append([run])
  }

  private func write(_ records: SortedRecords) async throws -> SortedRun {
    let run = try await SortedRun(on: disk, in: folder)
    while let record = records.first {
      try await run.append(record)
      try await records.removeFirst()
    }
    try await run.flush()
    return run
  }
}
