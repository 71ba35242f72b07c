// What a store may lack since one of its files was damaged. It is written down, in a file beside LevelDB's, before
// anything damaged is dropped, and stays there until other replicas have brought it.

import Base
import Data

public struct Gaps: Equatable, Sendable {
  /// Incarnation and token, in the order of keys.
  private typealias Places = RangeSet<UInt128>

  static let fileName = "GAPS"
  private static let all = Places(0..<1 << 96)
  private static let maxRanges = 1 << 20

  /// Not served.
  private var rows = Places()
  /// Those of them that stay so where no other node has them. The others are only compared with other nodes'.
  private var lostRows = Places()
  /// Keys among which the node's own records lay, until their owners have made up for them.
  private var records: [(first: [UInt8], last: [UInt8])] {
    stride(from: 0, to: recordBounds.count, by: 2).map { (recordBounds[$0], recordBounds[$0 + 1]) }
  }
  private var recordBounds: [[UInt8]] = []

  public var isEmpty: Bool { rows.isEmpty && recordBounds.isEmpty }
  public var hasRecords: Bool { !recordBounds.isEmpty }
  public var hasAllRows: Bool { rows == Self.all }

  /// Whether local records may be lost, or older ones back, whose keys begin so.
  public func hasRecords(prefix: [UInt8]) -> Bool { hasKeys(prefix: [StorageKey.localNamespace] + prefix) }

  func hasKeys(prefix: [UInt8]) -> Bool {
    records.contains {
      !$0.last.lexicographicallyPrecedes(prefix)
        && !prefix.lexicographicallyPrecedes($0.first.prefix(prefix.count))
    }
  }

  /// The parts of a table's ranges that are not served.
  public func tokens(incarnation: UInt32, within ranges: [TokenRange] = [.all]) -> [TokenRange] {
    let wanted = Self.places(incarnation, ranges)
    // Until it is known what lost records mean, they may mean anything.
    return (hasRecords ? wanted : rows.intersection(wanted)).ranges.map {
      TokenRange(first: Self.token($0.lowerBound), last: Self.token($0.upperBound - 1))
    }
  }

  // MARK: Changes

  mutating func add(_ loss: FileDamage.Loss) {
    switch loss {
    case .nothing: break
    case .lastWrites: lose(Self.all)
    case .unknown: add(.keys(first: [], last: [.max]))
    case .keys(let first, let last):
      let data = StorageKey.dataNamespace
      if first.first != data || last.first != data { recordBounds += [first, last] }
      let end = last.first == data ? Self.place(last) + 1 : Self.place(last)
      if Self.place(first) < end { lose(Places(Self.place(first)..<end)) }
    }
  }

  private mutating func lose(_ places: Places) {
    rows.formUnion(places)
    lostRows.formUnion(places)
  }

  /// No row is served before it is compared with the other replicas'.
  public mutating func doubtAllRows() { rows = Self.all }

  /// The same, and the node's own records may be older than what it has told others.
  mutating func doubtAll() {
    doubtAllRows()
    let bounds = [[StorageKey.localNamespace], [StorageKey.localNamespace, .max]]
    if !recordBounds.suffix(2).elementsEqual(bounds) { recordBounds += bounds }
  }

  public mutating func recordsAreMended() { recordBounds = [] }

  /// What no other node has is served as it is.
  mutating func acceptLoss() { lostRows = Places() }

  public mutating func fill(incarnation: UInt32, _ ranges: [TokenRange]) {
    rows.subtract(Self.places(incarnation, ranges))
    lostRows.formIntersection(rows)
  }

  /// Closes all but what is lost of these, which no other node has: nobody will ask this one for the others.
  public mutating func close(except kept: [(incarnation: UInt32, ranges: [TokenRange])]) {
    lostRows.formIntersection(kept.reduce(Places()) { $0.union(Self.places($1.incarnation, $1.ranges)) })
    rows = lostRows
  }

  // MARK: Places

  private static func places(_ incarnation: UInt32, _ ranges: [TokenRange]) -> Places {
    let place = { (token: Token) in UInt128(incarnation) << 64 | UInt128(UInt64(bitPattern: token) ^ (1 << 63)) }
    return Places(ranges.map { place($0.first)..<place($0.last) + 1 })
  }

  private static func token(_ place: UInt128) -> Token {
    Token(bitPattern: UInt64(truncatingIfNeeded: place) ^ (1 << 63))
  }

  /// The first of all for a key in front of the rows, and the end for one behind them.
  private static func place(_ key: [UInt8]) -> UInt128 {
    guard key.first == StorageKey.dataNamespace else { return key.first ?? 0 < StorageKey.dataNamespace ? 0 : 1 << 96 }
    return (1..<StorageKey.partitionKeyOffset).reduce(0) { $0 << 8 | UInt128($1 < key.count ? key[$1] : 0) }
  }
}

extension Gaps: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    for places in [rows, lostRows] {
      writer.count(places.ranges.count)
      for bound in places.ranges.flatMap({ [$0.lowerBound, $0.upperBound] }) {
        writer.uint64(UInt64(bound >> 64))
        writer.uint64(UInt64(truncatingIfNeeded: bound))
      }
    }
    writer.count(records.count)
    for key in recordBounds { writer.lengthPrefixed(key) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    rows = try Self.places(from: &reader)
    lostRows = try Self.places(from: &reader)
    for _ in 0..<2 * (try reader.count(max: Self.maxRanges)) {
      recordBounds.append(try reader.lengthPrefixed(max: 1 << 20))
    }
  }

  private static func places(from reader: inout ByteReader) throws(DecodeError) -> Places {
    var places = Places()
    for _ in 0..<(try reader.count(max: maxRanges)) {
      let first = UInt128(try reader.uint64()) << 64 | UInt128(try reader.uint64())
      let end = UInt128(try reader.uint64()) << 64 | UInt128(try reader.uint64())
      guard first < end else { throw .badValue("quarantined range") }
      places.insert(contentsOf: first..<end)
    }
    return places
  }
}

extension Database {
  /// - Parameter wasWritten: the file is known to have been there.
  /// - Returns: where the file itself is damaged that too; then anything may be lost.
  func readGaps(wasWritten: Bool = false) throws(StorageFailure) -> (gaps: Gaps, damage: FileDamage?) {
    var what = "is corrupt"
    do throws(StorageFailure) {
      let bytes = try readFile(Gaps.fileName)
      if bytes == nil, !wasWritten { return (Gaps(), nil) }
      if bytes == nil { what = "is missing" }
      if let read = try? bytes?.withReader({ (reader: inout ByteReader) in try Gaps(from: &reader) }) {
        return (read, nil)
      }
    } catch {
      guard case .corrupt = error else { throw error }
    }
    var gaps = Gaps()
    gaps.add(.unknown)
    return (gaps, FileDamage(path: "\(directory)/\(Gaps.fileName)", what: what, offset: 0, bytes: 0, loss: .unknown))
  }

  func write(_ gaps: Gaps) throws(StorageFailure) { try writeFile(Gaps.fileName, gaps.encoded) }
}
