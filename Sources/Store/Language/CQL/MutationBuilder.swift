// Collects what the statements of one execution do, so that a partition is one mutation and a row one entry.

import Base
import Data

struct MutationBuilder {
  private struct Target: Hashable {
    var table: UUID
    var key: PartitionKey
  }

  private var collected: [Mutation] = []
  /// Places in `collected`. Most executions write one partition, which is not listed here.
  private var places: [Target: Int] = [:]
  var listSequence: UInt32 = 0

  mutating func add(_ entries: [Entry], to table: Table, _ key: PartitionKey) {
    let isFirst = collected.isEmpty || (collected[0].table == table.id && collected[0].partition.key == key)
    let place = isFirst ? 0 : places[Target(table: table.id, key: key)] ?? collected.count
    guard place == collected.count else {
      collected[place].partition.entries += entries
      return
    }
    if !isFirst { places[Target(table: table.id, key: key)] = place }
    collected.append(
      Mutation(table: table.id, incarnation: table.incarnation, partition: Partition(key: key, entries: entries)))
  }

  func mutations() -> [Mutation] {
    var mutations = collected.filter { !$0.partition.entries.isEmpty }
    for index in mutations.indices where mutations[index].partition.entries.count > 1 {
      mutations[index].partition.entries = Self.joined(mutations[index].partition.entries)
    }
    return mutations
  }

  /// Sorts the entries and merges each row's, all at once, since a batch may change a row very often.
  private static func joined(_ entries: [Entry]) -> [Entry] {
    if entries.indices.dropFirst().allSatisfy({ Entry.precedes(entries[$0 - 1], entries[$0]) }) { return entries }
    var rest = entries.sorted(by: Entry.precedes)[...]
    var joined: [Entry] = []
    while let first = rest.first {
      let versions = rest.prefix { !Entry.precedes(first, $0) }
      rest.removeFirst(versions.count)
      // Decoding fails only for a value that is too large, which the mutation's limit refuses.
      if first.isRow, versions.count > 1, let row = try? Row.merged(versions) {
        joined.append(Entry(kind: first.kind, clustering: first.clustering, value: EntryCodec.encode(row)))
      } else {
        joined += versions
      }
    }
    return joined
  }
}
