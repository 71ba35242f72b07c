// Encodes the row of a plain INSERT or UPDATE cell by cell, into the same bytes as `EntryCodec.encode` gives.

import Base

public struct UniformRowWriter {
  /// Their count must fit in one byte, because it is filled in last.
  public static let maxCells = 127

  private var writer: ByteWriter
  private let timestampMicroseconds: Int64
  private let hasLiveness: Bool
  private let countOffset: Int
  private var count: UInt8 = 0

  /// - Parameter timestampMicroseconds: that of the liveness and of every cell.
  public init(timestampMicroseconds: Int64, liveness: Liveness?, reserving bytes: Int) {
    writer = ByteWriter(reserving: bytes)
    self.timestampMicroseconds = timestampMicroseconds
    hasLiveness = liveness != nil
    EntryCodec.encodeHead(liveness, nil, [], base: timestampMicroseconds, to: &writer)
    countOffset = writer.count
    writer.uint8(0)
  }

  /// In the order of their columns.
  public mutating func append(_ cell: CellSpan, in bytes: [UInt8]) {
    precondition(count < Self.maxCells, "too many cells")
    count += 1
    EntryCodec.encode(cell, in: bytes, base: timestampMicroseconds, to: &writer)
  }

  /// Nil for an empty row.
  public mutating func take() -> [UInt8]? {
    guard hasLiveness || count > 0 else { return nil }
    var bytes = writer.take()
    bytes[countOffset] = count
    return bytes
  }
}
