// A file's size, and a cheap checksum of each of its blocks. With these any range can be checked by itself.

import Base
import Codec

public struct BlockChecksums: Sendable, ByteCodable {
  public static let blockBytes = 256 << 10
  public static let maxFileBytes: Int64 = 256 << 30
  public static let maxEncodedBytes = Int(maxFileBytes) / blockBytes * 8 + 64

  public let sizeBytes: Int64
  /// XXH3 of each block.
  private let sums: [UInt64]

  /// Nil unless there is a sum for each block.
  /// - Parameter sums: `Fingerprint.encodedSums`.
  init?(sizeBytes: Int64, sums: [UInt8]) {
    guard sizeBytes > 0, sums.count == 8 * Self.blocks(in: sizeBytes) else { return nil }
    self.sizeBytes = sizeBytes
    self.sums = sums.withReader { reader in
      var all: [UInt64] = []
      while let sum = try? reader.uint64() { all.append(sum) }
      return all
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let size = Int64(try reader.count(max: Int(Self.maxFileBytes)))
    guard let read = Self(sizeBytes: size, sums: try reader.bytes(8 * Self.blocks(in: size))) else {
      throw .badValue("block checksums")
    }
    self = read
  }

  public func encode(to writer: inout ByteWriter) {
    writer.count(Int(sizeBytes))
    for sum in sums { writer.uint64(sum) }
  }

  /// - Parameter offset: a multiple of `blockBytes`, within the file.
  public func matches(_ block: [UInt8], at offset: Int64) -> Bool {
    XXH3.hash(block) == sums[Int(offset) / Self.blockBytes]
  }

  private static func blocks(in sizeBytes: Int64) -> Int { (Int(sizeBytes) + blockBytes - 1) / blockBytes }
}
