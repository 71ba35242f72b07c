// Works on many accounts without flooding the store.

import World

extension Spawner {
  /// Runs 16 at a time.
  /// - Throws: the first failure, once its batch has ended.
  func mapInBatches<Item, Value>(_ items: [Item], _ work: @escaping (Item) async throws -> Value) async throws
    -> [Value]
  {
    let size = 16
    var values: [Value] = []
    for start in stride(from: 0, to: items.count, by: size) {
      let bodies = items[start...].prefix(size).map { item -> () async -> Result<Value, any Error> in
        { do { return .success(try await work(item)) } catch { return .failure(error) } }
      }
      values += try await concurrently(bodies).map { try $0.get() }
    }
    return values
  }
}
