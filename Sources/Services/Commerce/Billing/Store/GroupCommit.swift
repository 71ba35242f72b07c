// Group commit for lightweight transactions. A partition decides one transaction at a time, so the items that arrive
// during one transaction go into the next one together.

import World

/// Loop-bound.
final class GroupCommit<Partition: Hashable, Item, Outcome> {
  private final class Entry {
    let item: Item
    var result: Result<Outcome, any Error>?

    init(_ item: Item) { self.item = item }
  }

  private let maxItems: Int
  private let turns = Turns<Partition>()
  private var waiting: [Partition: [Entry]] = [:]

  init(maxItems: Int) { self.maxItems = maxItems }

  /// - Parameter write: writes a group, and returns an outcome for each item. It is not called if another caller's
  ///   group included `item`.
  func submit(_ item: Item, to partition: Partition, write: ([Item]) async throws -> [Outcome]) async throws -> Outcome
  {
    let own = Entry(item)
    waiting[partition, default: []].append(own)
    await turns.wait(for: partition)
    defer { turns.end(partition) }
    while true {
      if let result = own.result { return try result.get() }
      let group = Array(waiting[partition, default: []].prefix(maxItems))
      do {
        for (entry, outcome) in zip(group, try await write(group.map(\.item))) { entry.result = .success(outcome) }
      } catch {
        // A cancellation concerns only this caller. The next one writes the other items.
        for entry in Task.isCancelled ? [own] : group { entry.result = .failure(error) }
      }
      let unwritten = waiting[partition, default: []].filter { $0.result == nil }
      waiting[partition] = unwritten.isEmpty ? nil : unwritten
    }
  }
}
