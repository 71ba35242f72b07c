// The cells of a page of rows, in the one buffer that the query engine wrote. A long result is read a column at a time,
// which finds the column and checks its type once, and allocates nothing for a cell.

import Base
import Data

final class ResultRowCells: Sendable {
  private static let lengthBytes = 4

  /// Each cell is its length, which is negative for null, and then its value.
  private let bytes: [UInt8]
  /// Where each cell begins, and at last where all end.
  private let starts: [UInt32]

  init(_ bytes: [UInt8], count: Int) {
    var starts: [UInt32] = []
    starts.reserveCapacity(count + 1)
    let isWhole = bytes.withReader { (reader: inout ByteReader) -> Bool in
      for _ in 0..<count {
        starts.append(UInt32(reader.offset))
        guard let length = try? reader.int32(), (try? reader.skip(max(0, Int(length)))) != nil else { return false }
      }
      return reader.isAtEnd
    }
    precondition(isWhole, "a result does not consist of \(count) cells")
    starts.append(UInt32(bytes.count))
    self.bytes = bytes
    self.starts = starts
  }

  var byteCount: Int { bytes.capacity + MemoryLayout<UInt32>.stride * starts.capacity }

  func value(at index: Int) -> [UInt8]? { place(of: index).map { Array(bytes[$0]) } }

  /// Decodes every `step`th cell.
  @inline(__always)
  fileprivate func values<Value>(from first: Int, step: Int, _ decode: (ArraySlice<UInt8>) -> Value?) -> [Value?] {
    stride(from: first, to: starts.count - 1, by: step).map { place(of: $0).flatMap { decode(bytes[$0]) } }
  }

  private func place(of index: Int) -> Range<Int>? {
    let start = Int(starts[index])
    return bytes[start] < 0x80 ? (start + Self.lengthBytes)..<Int(starts[index + 1]) : nil
  }
}

/// Each of these has a value for each row, which is nil where the cell is null.
extension Rows {
  /// The memory that the values take.
  public var byteCount: Int { cells.byteCount }

  /// - Throws: `invalid` if there is no such column of type text.
  public func texts(_ name: String) throws(QueryFailure) -> [String?] {
    cells.values(from: try index(of: name, types: [.text]), step: Swift.max(1, columns.count)) {
      String(decoding: $0, as: UTF8.self)
    }
  }

  /// - Throws: `invalid` if there is no such column of type bigint or timestamp.
  public func integers(_ name: String) throws(QueryFailure) -> [Int64?] {
    cells.values(from: try index(of: name, types: [.bigint, .timestamp]), step: Swift.max(1, columns.count)) { bytes in
      bytes.count == 8 ? bytes.reduce(0) { $0 << 8 | Int64($1) } : nil
    }
  }

  /// - Throws: `invalid` if there is no such column of type boolean.
  public func booleans(_ name: String) throws(QueryFailure) -> [Bool?] {
    cells.values(from: try index(of: name, types: [.boolean]), step: Swift.max(1, columns.count)) {
      $0.first.map { $0 != 0 }
    }
  }

  private func index(of name: String, types: [CQLType]) throws(QueryFailure) -> Int {
    // `Rows.none` has no columns.
    if isEmpty { return 0 }
    guard let index = columns.index(of: name), types.contains(columns.columns[index].type) else {
      throw .invalid("the result has no column \(name) of type \(types[0])")
    }
    return index
  }
}
