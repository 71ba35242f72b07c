// Which of the shelf's slots have changed, and which will when a window or a schedule takes effect.

/// The slot numbers of the latest changes, in a ring.
struct ChangeLog {
  private static let capacity = 65_536

  private var ring: [Int32] = []
  /// How many changes there have been.
  private(set) var epoch = 0

  mutating func append(_ number: Int) {
    if epoch < Self.capacity { ring.append(Int32(number)) } else { ring[epoch % Self.capacity] = Int32(number) }
    epoch += 1
  }

  /// Oldest first. Nil if there are more than `limit`, or than the ring holds.
  func numbers(since start: Int, limit: Int) -> [Int]? {
    guard epoch - start <= min(limit, Self.capacity) else { return nil }
    return (start..<epoch).map { Int(ring[$0 % Self.capacity]) }
  }
}

/// One time for each slot, in milliseconds since 1970. A lower bound for each group of slots keeps a search short.
struct SlotAlarms {
  private static let groupLength = 1024

  private var times: [Int64] = []
  private var bounds: [Int64] = []

  mutating func appendSlot() {
    if times.count.isMultiple(of: Self.groupLength) { bounds.append(.max) }
    times.append(.max)
  }

  mutating func set(_ time: Int64, for number: Int) {
    times[number] = time
    bounds[number / Self.groupLength] = min(bounds[number / Self.groupLength], time)
  }

  mutating func makeAllDue() {
    times = Array(repeating: .min, count: times.count)
    bounds = Array(repeating: .min, count: bounds.count)
  }

  /// Some of the slots that are due; none only if none is. They stay due until they are set again.
  mutating func due(at now: Int64) -> [Int] {
    for group in bounds.indices where bounds[group] <= now {
      let numbers = group * Self.groupLength..<min(times.count, (group + 1) * Self.groupLength)
      bounds[group] = times[numbers].min() ?? .max
      if bounds[group] <= now { return numbers.filter { times[$0] <= now } }
    }
    return []
  }
}
