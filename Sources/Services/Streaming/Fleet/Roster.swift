// The edges that are alive, with one byte of state for each. A node's roster has the edges that check in with it, and
// the fleet's is all those merged.

import Base
import Codec
import EdgeAPI
import Placement

/// What steering needs of a report. The worse of two compares as the greater.
struct EdgeCondition: Comparable {
  private static let troubleBit: UInt8 = 0x80
  private static let loadMask: UInt8 = 0x3F
  private static let loadSteps = 50.0

  let byte: UInt8

  init(byte: UInt8) { self.byte = byte }

  init(_ report: EdgeReport) {
    var byte = UInt8(min(1, max(0, report.load)) * Self.loadSteps)
    if report.trouble != nil { byte |= Self.troubleBit }
    self.byte = byte
  }

  var isHealthy: Bool { byte & Self.troubleBit == 0 }
  var load: Double { Double(byte & Self.loadMask) / Self.loadSteps }

  /// Whether the difference is more than a change of load that can wait.
  func differsUrgently(from other: EdgeCondition) -> Bool {
    (byte ^ other.byte) & ~Self.loadMask != 0 || (load >= Steering.overload) != (other.load >= Steering.overload)
  }

  static func < (a: Self, b: Self) -> Bool { a.byte < b.byte }
}

struct Roster {
  /// A change of load alone is stored no more often than this.
  static let loadInterval = Duration.seconds(5)
  static let empty = Roster([:])

  /// Each edge's `RegisteredEdge.id`, in ascending order.
  let ids: [UInt64]
  let conditions: [UInt8]
  /// The IDs change seldom, so they are stored and read apart from the conditions.
  let idsDigest: UInt64

  init(_ edges: [UInt64: EdgeCondition]) {
    let ids = edges.keys.sorted()
    self.ids = ids
    conditions = ids.compactMap { edges[$0]?.byte }
    idsDigest = XXH3.hash(Self.encode(ids))
  }

  /// An edge that is in several has the worst of its conditions.
  init(merging rosters: [Roster]) {
    var edges: [UInt64: EdgeCondition] = [:]
    for roster in rosters {
      for (id, byte) in zip(roster.ids, roster.conditions) {
        edges[id] = EdgeCondition(byte: max(byte, edges[id]?.byte ?? 0))
      }
    }
    self.init(edges)
  }

  /// Nil unless the two parts belong together.
  init?(storedIDs: [UInt8], storedConditions: [UInt8]) {
    guard let ids = KeySet.decoded(storedIDs)?.keys.sorted() else { return nil }
    self.init(ids: ids, idsDigest: XXH3.hash(storedIDs), storedConditions: storedConditions)
  }

  private init?(ids: [UInt64], idsDigest: UInt64, storedConditions: [UInt8]) {
    guard storedConditions.starts(with: idsDigest.encoded), storedConditions.count == 8 + ids.count else { return nil }
    self.ids = ids
    self.idsDigest = idsDigest
    conditions = Array(storedConditions.dropFirst(8))
  }

  /// Nil if they are the conditions of other edges.
  func with(storedConditions: [UInt8]) -> Roster? {
    Roster(ids: ids, idsDigest: idsDigest, storedConditions: storedConditions)
  }

  var storedIDs: [UInt8] { Self.encode(ids) }
  var storedConditions: [UInt8] { idsDigest.encoded + conditions }
  var version: UInt64 { XXH3.hash(storedConditions) }

  subscript(id: UInt64) -> EdgeCondition? {
    let index = ids.partitionPoint { $0 < id }
    return index < ids.count && ids[index] == id ? EdgeCondition(byte: conditions[index]) : nil
  }

  func differsUrgently(from other: Roster) -> Bool {
    idsDigest != other.idsDigest
      || zip(conditions, other.conditions).contains {
        $0 != $1 && EdgeCondition(byte: $0).differsUrgently(from: EdgeCondition(byte: $1))
      }
  }

  /// As a `KeySet`.
  private static func encode(_ ids: [UInt64]) -> [UInt8] {
    var writer = ByteWriter()
    writer.list(ids) { $0.uint64($1) }
    return writer.take()
  }
}
