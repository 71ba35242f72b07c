// One run of some work for all callers that ask for it meanwhile. It goes on if they are cancelled.

/// Loop-bound.
public final class SharedWork<Key: Hashable, Value> {
  private var waiting: [Key: [(Result<Value, any Error>) -> Void]] = [:]
  public let spawner: Spawner

  public init(spawner: Spawner) { self.spawner = spawner }

  public func value(for key: Key, _ work: @escaping () async throws -> Value) async throws -> Value {
    let result: Result<Value, any Error> = await suspend { resume in
      waiting[key, default: []].append(resume)
      guard waiting[key]?.count == 1 else { return }
      spawner.spawn {
        let result: Result<Value, any Error>
        do { result = .success(try await work()) } catch { result = .failure(error) }
        for resume in self.waiting.removeValue(forKey: key) ?? [] { resume(result) }
      }
    }
    return try result.get()
  }
}
