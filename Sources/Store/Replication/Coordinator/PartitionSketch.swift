// The heaviest partitions in bounded memory (Metwally, Agrawal, El Abbadi: Space-Saving, 2005): a new one takes the
// place of the lightest and inherits its weight, so that none that is truly heavy is missed, and weights are never too
// low. What is noted is a sample of the requests; old weight fades, so that it tells of now.

import Base
import Data
import Ring

public struct PartitionSketch {
  public struct Entry {
    public var table: UUID
    public var key: PartitionKey
    /// An estimate from above.
    public var weight: UInt64
  }

  static let capacity = 64
  /// Notes after which all weights are halved.
  private static let halfLife = 1 << 16
  private var entries: [Entry] = []
  private var notes = 0

  mutating func note(_ table: UUID, _ key: PartitionKey, weight: UInt64) {
    notes += 1
    if notes == Self.halfLife {
      notes = 0
      for index in entries.indices { entries[index].weight /= 2 }
    }
    var lightest = 0
    for index in entries.indices {
      if entries[index].key.token == key.token, entries[index].table == table, entries[index].key == key {
        entries[index].weight += weight
        return
      }
      if entries[index].weight < entries[lightest].weight { lightest = index }
    }
    if entries.count < Self.capacity {
      entries.append(Entry(table: table, key: key, weight: weight))
    } else {
      entries[lightest] = Entry(table: table, key: key, weight: entries[lightest].weight + weight)
    }
  }

  /// The heaviest first.
  public var heaviest: [Entry] { entries.sorted { ($0.weight, $0.key.token) > ($1.weight, $1.key.token) } }
}
