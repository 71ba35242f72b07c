// Work on many items, a limited number at a time.

extension Spawner {
  /// After a failure no further item begins, and those under way are awaited.
  /// - Returns: the results, in the order of the items.
  /// - Throws: the first failure.
  public func map<Item, Value>(
    _ items: [Item], atOnce limit: Int, _ work: @escaping (Item) async throws -> Value
  ) async throws -> [Value] {
    var values = [Value?](repeating: nil, count: items.count)
    var next = 0
    var failure: (any Error)?
    let lane: () async -> Void = {
      while next < items.count, failure == nil {
        let index = next
        next += 1
        do {
          try Task.checkCancellation()
          let value = try await work(items[index])
          values[index] = .some(value)
        } catch { failure = failure ?? error }
      }
    }
    _ = await concurrently(Array(repeating: lane, count: min(limit, items.count)))
    if let failure { throw failure }
    return values.compactMap { $0 }
  }
}
