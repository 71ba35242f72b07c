// Partition keys in Cassandra's serialized form (CompositeType.java): what Murmur3 hashes and drivers route by.

import Base

public enum PartitionKeyCodec {
  /// The key's bytes; nil when a value or the whole is longer than 65,535 bytes.
  @inlinable
  public static func encode(_ values: some Collection<[UInt8]>) -> [UInt8]? {
    if values.count == 1, let value = values.first { return value.count <= Partition.maxKeyBytes ? value : nil }
    var writer = ByteWriter()
    for value in values {
      guard let length = UInt16(exactly: value.count) else { return nil }
      writer.uint16(length)
      writer.append(value)
      writer.uint8(0)
    }
    return writer.count <= Partition.maxKeyBytes ? writer.take() : nil
  }

  /// Finds each column's value, in the order of the columns.
  /// - Throws: where the bytes are no key of so many columns.
  public static func locateValues(
    in bytes: [UInt8], columns: Int, _ found: (_ position: Int, Range<Int>) throws(DecodeError) -> Void
  ) throws(DecodeError) {
    if columns == 1 { return try found(0, bytes.indices) }
    try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in
      for position in 0..<columns {
        let length = Int(try reader.uint16())
        try reader.skip(length)
        try found(position, (reader.offset - length)..<reader.offset)
        guard try reader.uint8() == 0 else { throw .badValue("partition key") }
      }
      try reader.expectEnd()
    }
  }

  /// The columns' values.
  public static func decode(_ bytes: [UInt8], columns: Int) throws(DecodeError) -> [[UInt8]] {
    var values: [[UInt8]] = []
    try locateValues(in: bytes, columns: columns) { values.append(Array(bytes[$1])) }
    return values
  }
}
