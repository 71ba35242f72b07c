// The key of an index entry is a term and then a position. Both compare as bytes.
//
//   term       the value's ordered bytes (`ClusteringCodec`), cut to 128, escaped and ended
//   position   token (8, sign flipped), partition key (escaped and ended), clustering
//
// A zero byte is escaped as 00 FF, and the end is 00 01. Long values may share a term, which does no harm: an entry is
// only a hint to read its row.

import Base

public enum IndexKey {
  private static let maxTermBytes = 128
  /// Before and after every term.
  public static let lowestTerm: [UInt8] = [0]
  public static let highestTerm: [UInt8] = [0xFE]

  public static func term(_ value: [UInt8], _ type: CQLType) -> [UInt8] { term([(value, type)]) }

  /// The term of several values, such as the key and the value of a map's entry.
  public static func term(_ parts: [(value: [UInt8], type: CQLType)]) -> [UInt8] {
    var ordered: [UInt8] = []
    // A value that cannot be encoded gets the same partial term when it is written and when it is looked up.
    for part in parts { try? ClusteringCodec.encode(part.value, type: part.type, isDescending: false, to: &ordered) }
    var term: [UInt8] = []
    term.reserveCapacity(2 * min(ordered.count, maxTermBytes) + 2)
    appendEscaped(ordered.prefix(maxTermBytes), to: &term)
    return term
  }

  /// Where the positions of a token begin.
  public static func position(_ token: Token) -> [UInt8] { Values.bigint(token ^ .min) }

  public static func position(_ key: PartitionKey, _ clustering: [UInt8] = []) -> [UInt8] {
    var position = position(key.token)
    position.reserveCapacity(12 + key.bytes.count + clustering.count)
    appendEscaped(key.bytes[...], to: &position)
    position += clustering
    return position
  }

  /// Where the positions after a cursor begin.
  public static func position(after cursor: ReadCursor) -> [UInt8] {
    position(cursor.key, cursor.clustering ?? []) + [ClusteringCodec.afterPrefix]
  }

  /// The row at a position; its clustering is never nil.
  public static func cursor(at position: ArraySlice<UInt8>) throws(DecodeError) -> ReadCursor {
    guard position.count > 8, let token = Values.integer(position.prefix(8)) else { throw .truncated }
    var rest = position.dropFirst(8)
    let key = PartitionKey(token: token ^ .min, bytes: try takeEscaped(&rest))
    return ReadCursor(key: key, clustering: Array(rest))
  }

  /// Nil for a position that is shorter than a token.
  public static func token(at position: ArraySlice<UInt8>) -> Token? {
    position.count < 8 ? nil : Token(bitPattern: position.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }) ^ .min
  }

  /// The position without its clustering; nil if it has no partition key.
  public static func partition(of position: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
    var index = position.startIndex + 8
    while index + 1 < position.endIndex {
      if position[index] == 0, position[index + 1] == 1 { return position[..<(index + 2)] }
      index += position[index] == 0 ? 2 : 1
    }
    return nil
  }

  /// What follows the term in a key.
  public static func position(in key: ArraySlice<UInt8>) throws(DecodeError) -> ArraySlice<UInt8> {
    var rest = key
    _ = try takeEscaped(&rest)
    return rest
  }

  private static func appendEscaped(_ bytes: ArraySlice<UInt8>, to key: inout [UInt8]) {
    for byte in bytes {
      key.append(byte)
      if byte == 0 { key.append(0xFF) }
    }
    key.append(0)
    key.append(1)
  }

  private static func takeEscaped(_ rest: inout ArraySlice<UInt8>) throws(DecodeError) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(rest.count)
    var index = rest.startIndex
    while index + 1 < rest.endIndex {
      if rest[index] == 0, rest[index + 1] == 1 {
        rest = rest[(index + 2)...]
        return bytes
      }
      bytes.append(rest[index])
      index += rest[index] == 0 ? 2 : 1
    }
    throw .truncated
  }
}
