// Sorted records in a temporary file, which is written once and then read once.
//
//     block: length (4 bytes) | a zstd frame of encoded partitions

import Base
import Codec
import Data
import World

/// Loop-bound.
final class SortedRun {
  static let fileName = "sorting.partial"
  private static let lengthBytes = 4
  /// What a block's records take in memory.
  private static let blockBytes = 256 << 10

  private let file: any DiskFile
  private var unwritten: [Partition] = []
  private var unwrittenBytes = 0
  private var readOffset: Int64 = 0

  /// The file loses its name at once, so its space is freed however the process ends.
  init(on disk: any Disk, in folder: String) async throws(DiskFailure) {
    let path = "\(folder)/\(Self.fileName)"
    file = try await disk.open(path, .write)
    try await disk.remove(path)
  }

  func append(_ record: SortRecord) async throws(DiskFailure) {
    if unwritten.last?.key == record.key {
      unwritten[unwritten.count - 1].entries.append(record.entry)
    } else {
      unwritten.append(Partition(key: record.key, entries: [record.entry]))
    }
    unwrittenBytes += record.memoryBytes
    if unwrittenBytes >= Self.blockBytes { try await flush() }
  }

  func flush() async throws(DiskFailure) {
    guard !unwritten.isEmpty else { return }
    var writer = ByteWriter()
    for partition in unwritten { partition.encode(to: &writer) }
    unwritten = []
    unwrittenBytes = 0
    let frame = Zstd.compress(writer.take())
    try await file.append(UInt32(frame.count).encoded + frame)
  }

  /// - Returns: the next block's records; none at the end.
  func readBlock() async throws -> [SortRecord] {
    guard readOffset < file.sizeBytes else { return [] }
    let header = try await file.read(at: readOffset, count: Self.lengthBytes)
    let length = Int(try header.withReader { try $0.uint32() })
    let frame = try await file.read(at: readOffset + Int64(Self.lengthBytes), count: length)
    readOffset += Int64(Self.lengthBytes + length)
    return try Zstd.decompress(frame, maxBytes: 2 * EntryCodec.maxValueBytes).withReader { reader in
      var records: [SortRecord] = []
      while !reader.isAtEnd {
        let partition = try Partition(from: &reader)
        for entry in partition.entries { records.append(SortRecord(key: partition.key, entry: entry)) }
      }
      return records
    }
  }
}
