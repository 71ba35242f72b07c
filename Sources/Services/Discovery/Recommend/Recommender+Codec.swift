// A recommender as bytes, for the nodes that have not trained it: a magic number, the format's version, the titles and
// their weights, and XXH3 over all of it. Who reads checks the checksum first, and then all that recommending relies
// on, so that no bytes at all can make it trap.

import Base
import Codec

/// Why bytes are no recommender. The next training makes a new one.
public enum RecommenderFileError: Error, Equatable, Sendable {
  case notARecommender
  /// Written by an older or newer Marquee.
  case otherVersion(UInt32)
  case damaged(DecodeError)
}

extension Recommender {
  private static let magic: UInt32 = 0x4D51_5243  // "MQRC"
  /// Raised whenever the bytes change, or what they mean.
  private static let version: UInt32 = 1
  private static let checksumBytes = 8

  public var encoded: [UInt8] {
    var writer = ByteWriter()
    writer.uint32(Self.magic)
    writer.uint32(Self.version)
    writer.count(titles.count)
    for title in titles { writer.lengthPrefixed(title) }
    writer.floats(popularity)
    weights.encode(to: &writer)
    writer.uint64(XXH3.hash(writer.bytes))
    return writer.take()
  }

  public init(_ bytes: [UInt8]) throws(RecommenderFileError) {
    guard bytes.count >= 8 + Self.checksumBytes, Self.uint32(bytes, at: 0) == Self.magic else {
      throw .notARecommender
    }
    let version = Self.uint32(bytes, at: 4)
    guard version == Self.version else { throw .otherVersion(version) }
    do throws(DecodeError) {
      self = try bytes.withReader { (reader) throws(DecodeError) in try Self.decoded(&reader, bytes) }
    } catch {
      throw .damaged(error)
    }
  }

  private static func uint32(_ bytes: [UInt8], at offset: Int) -> UInt32 {
    bytes[offset..<offset + 4].reduce(0) { $0 << 8 | UInt32($1) }
  }

  private static func decoded(_ reader: inout ByteReader, _ bytes: [UInt8]) throws(DecodeError) -> Recommender {
    let end = bytes.count - checksumBytes
    let sum = XXH3.hash(unsafe bytes.span.bytes.extracting(0..<end))
    guard sum == UInt64(uint32(bytes, at: end)) << 32 | UInt64(uint32(bytes, at: end + 4)) else {
      throw .badValue("checksum")
    }
    _ = try reader.uint64()  // the magic number and the version
    // Each title has a byte for its length, so a count beyond the bytes is refused before memory is taken for it.
    let count = try reader.count(max: reader.remaining)
    var titles: [String] = []
    titles.reserveCapacity(count)
    for _ in 0..<count {
      let title = try reader.lengthPrefixedString()
      if let last = titles.last, !last.utf8.lexicographicallyPrecedes(title.utf8) { throw .badValue("order of titles") }
      titles.append(title)
    }
    let popularity = try reader.floats(count)
    let weights = try Weights(from: &reader, titles: count)
    guard reader.remaining == checksumBytes else { throw .badLength(reader.remaining) }
    return Recommender(titles: titles, popularity: popularity, weights: weights)
  }
}

extension Weights {
  fileprivate func encode(to writer: inout ByteWriter) {
    switch self {
    case .none: writer.uint8(0)
    case .dense(let weights):
      writer.uint8(1)
      writer.floats(weights.values)
    case .sparse(let rows):
      writer.uint8(2)
      for row in rows.indicesOfRows { writer.count(rows[row].count) }
      for column in rows.columns { writer.uint32(column) }
      writer.floats(rows.values)
    }
  }

  fileprivate init(from reader: inout ByteReader, titles: Int) throws(DecodeError) {
    switch try reader.uint8() {
    case 0: self = .none
    case 1:
      let (count, isTooLarge) = titles.multipliedReportingOverflow(by: titles)
      guard !isTooLarge, let weights = DenseWeights(count: titles, values: try reader.floats(count)) else {
        throw .badLength(titles)
      }
      self = .dense(weights)
    case 2: self = .sparse(try SparseRows(from: &reader, titles: titles))
    default: throw .badValue("kind of weights")
    }
  }
}

extension SparseRows {
  fileprivate init(from reader: inout ByteReader, titles: Int) throws(DecodeError) {
    var lengths: [Int] = []
    lengths.reserveCapacity(titles)
    for _ in 0..<titles { lengths.append(try reader.count(max: titles)) }
    let count = lengths.reduce(0, +)
    guard count <= reader.remaining / 8 else { throw .truncated }
    var columns: [UInt32] = []
    columns.reserveCapacity(count)
    for _ in 0..<count { columns.append(try reader.uint32()) }
    let values = try reader.floats(count)
    self.init(columnCount: titles)
    var place = 0
    for length in lengths {
      for index in place..<place + length {
        guard columns[index] < titles, index == place || columns[index - 1] < columns[index] else {
          throw .badValue("order of weights")
        }
        append(values[index], at: Int(columns[index]))
      }
      endRow()
      place += length
    }
  }
}

extension ByteWriter {
  fileprivate mutating func floats(_ values: [Float]) {
    reserve(values.count * 4)
    for value in values { uint32(value.bitPattern) }
  }
}

extension ByteReader {
  /// Numbers that can be compared and added.
  @_lifetime(self: copy self)
  fileprivate mutating func floats(_ count: Int) throws(DecodeError) -> [Float] {
    guard count <= remaining / 4 else { throw .truncated }
    var values: [Float] = []
    values.reserveCapacity(count)
    for _ in 0..<count {
      let value = Float(bitPattern: try uint32())
      guard value.isFinite else { throw .badValue("weight") }
      values.append(value)
    }
    return values
  }
}
