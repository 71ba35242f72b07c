// A row's values by slot, as spans of the bytes that a replica answered with. `RowLayout` fills one of these for row
// after row, so a row costs no allocation.

import Base
import Data

/// When one element of a multi-cell collection was written, and how long it lives.
struct ElementTimes {
  /// The element's key, a set's element, a list's place.
  var path: [UInt8]
  var writeTimeMicroseconds: Int64
  /// Seconds left; nil where it does not expire.
  var timeToLiveSeconds: Int32?
}

/// The slots are those of `BoundSelect.fetched`.
public struct RowValues {
  enum Place {
    case null
    case key(Range<Int>)
    case statics(Range<Int>)
    case row(Range<Int>)
    case assembled(Range<Int>)
  }

  public var row = Row()
  public var statics = Row()
  var key: [UInt8] = []
  /// Clustering values and multi-cell collections, which are not stored in the protocol's form.
  var assembled = ByteWriter()
  var places: [Place] = []
  /// Empty unless `needsCellTimes`; of the column's cell, nil where there is none.
  var writeTimesMicroseconds: [Int64?] = []
  /// Seconds left; nil where the cell does not expire.
  var timesToLiveSeconds: [Int32?] = []
  /// By slot, of a multi-cell collection with live elements: theirs, in the collection's order. Empty unless
  /// `needsCellTimes`.
  var elementTimes: [Int: [ElementTimes]] = [:]

  public init() {}

  /// Whether it holds so little memory that it may be kept for another statement.
  public var isSmall: Bool {
    row.bytes.count + statics.bytes.count + assembled.bytes.capacity + 64 * row.spans.capacity < 64 << 10
  }

  public subscript(slot: Int) -> ArraySlice<UInt8>? {
    switch places[slot] {
    case .null: nil
    case .key(let range): key[range]
    case .statics(let range): statics.bytes[range]
    case .row(let range): row.bytes[range]
    case .assembled(let range): assembled.bytes[range]
    }
  }

  /// Copies of all values.
  public var values: [[UInt8]?] { places.indices.map { self[$0].map(Array.init) } }

  /// Appends values as a result's row has them.
  public func write(_ slots: [Int], to writer: inout ByteWriter) {
    for slot in slots {
      switch places[slot] {
      case .null: writer.int32(-1)
      case .key(let range): writer.value(key, range)
      case .statics(let range): writer.value(statics.bytes, range)
      case .row(let range): writer.value(row.bytes, range)
      case .assembled(let range): writer.value(assembled.bytes, range)
      }
    }
  }

  mutating func set(_ slot: Int, to value: [UInt8]?) {
    let start = assembled.count
    assembled.append(value ?? [])
    places[slot] = value == nil ? .null : .assembled(start..<assembled.count)
  }
}
