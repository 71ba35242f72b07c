// Where a row lies in a materialized view. A view's key may have values that no table's key could: empty, or of any
// length. A key that is too long is stored as a digest, so readers take the key's values from the row.

import Base
import Crypto
import Ring

public enum ViewPlace {
  /// A longer clustering is ordered by so many bytes, and then by its digest.
  public static let maxOrderedBytes = 4 * Partition.maxKeyBytes - 1
  public static let maxClusteringBytes = maxOrderedBytes + 33

  /// - Parameter values: of the view's primary key.
  static func of(_ values: [[UInt8]], in view: Table) -> ReadCursor {
    let count = view.partitionKey.count
    return ReadCursor(key: key(values[..<count]), clustering: clustering(values[count...], view))
  }

  private static func key(_ values: ArraySlice<[UInt8]>) -> PartitionKey {
    guard let bytes = PartitionKeyCodec.encode(values) else {
      return PartitionKey(token: Murmur3.token(of: values.flatMap(\.self)), bytes: digest(values))
    }
    return PartitionKey(token: bytes.isEmpty ? .min : Murmur3.token(of: bytes), bytes: bytes)
  }

  private static func clustering(_ values: ArraySlice<[UInt8]>, _ view: Table) -> [UInt8] {
    var ordered: [UInt8] = []
    let isEncoded = zip(view.clustering, values).allSatisfy { column, value in
      (try? ClusteringCodec.encode(value, type: column.type, isDescending: column.isDescending, to: &ordered)) != nil
    }
    if isEncoded, ordered.count <= maxOrderedBytes { return ordered }
    return Array(ordered.prefix(maxOrderedBytes)) + [0] + digest(values)
  }

  private static func digest(_ values: ArraySlice<[UInt8]>) -> [UInt8] {
    var writer = ByteWriter()
    for value in values { writer.lengthPrefixed(value) }
    return SHA256.digest(writer.take())
  }
}
