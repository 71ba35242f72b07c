// The merge of all replicas' entries in one span, and what each replica lacks of it.

import Base
import Data

struct Reconciliation {
  private struct Place: Hashable {
    var key: PartitionKey
    var kind: EntryKind
    var clustering: [UInt8]
  }

  /// It ends where the first replica has stopped.
  let merged: ReadResponse
  /// For the reference, and then for each of the others.
  let lacking: [[Partition]]
  private let reference: ReadResponse
  private let differences: [Difference]

  init(_ reference: ReadResponse, _ differences: [Difference]) throws(DecodeError) {
    self.reference = reference
    self.differences = differences
    merged = try ReadResponse.merged([reference] + differences.map(\.extra), isReversed: false)
    lacking = ([reference] + differences.map { Self.entries(of: $0, reference) }).map(merged.missing)
  }

  /// What a replica holds: the reference's entries that it does not lack, and its own.
  private static func entries(of difference: Difference, _ reference: ReadResponse) -> ReadResponse {
    let lacked = Set(difference.lacked)
    var entries: [PartitionKey: [Entry]] = [:]
    for part in reference.partitions(keeping: { !lacked.contains($0) }) + difference.extra.partitions {
      entries[part.key, default: []] += part.entries
    }
    let partitions = entries.map { Partition(key: $0.key, entries: $0.value.sorted(by: Entry.precedes)) }
    return ReadResponse(partitions: partitions, hasMore: false)
  }

  /// - Parameter isReferenceLocal: the reference is the node that drives the round, so its rows cross no network.
  func totals(isReferenceLocal: Bool, isWritten: Bool) -> RepairTotals {
    var sent = differences.flatMap(\.extra.partitions)
    if !isReferenceLocal { sent += reference.partitions }
    if isWritten { sent += lacking.dropFirst(isReferenceLocal ? 1 : 0).joined() }
    var totals = RepairTotals()
    totals.rowsDiffering = Self.distinctRows(lacking.joined())
    totals.rowsSent = Self.distinctRows(sent)
    totals.bytesSent = sent.reduce(0) { $0 + $1.byteCount }
    return totals
  }

  private static func distinctRows(_ partitions: some Sequence<Partition>) -> Int {
    var places: Set<Place> = []
    for partition in partitions {
      for entry in partition.entries {
        places.insert(Place(key: partition.key, kind: entry.kind, clustering: entry.clustering))
      }
    }
    return places.count
  }
}
