// Players' events, of which many are sent more than once. Each acknowledged one must be stored and counted once.

public struct EventHistory {
  /// Events are numbered from 0.
  private var acknowledgements: [[(span: Span, hadQuorum: Bool)]] = []
  private var promise = WritePromise()

  public init() {}

  public var count: Int { acknowledgements.count }

  /// - Returns: the number of a new event.
  public mutating func send() -> Int64 {
    acknowledgements.append([])
    return Int64(count - 1)
  }

  public mutating func acknowledged(_ event: Int64, _ span: Span, hadQuorum: Bool) {
    acknowledgements[Int(event)].append((span, hadQuorum))
  }

  public mutating func suffered(_ damage: Damage, at time: Int64) { promise.suffered(damage, at: time) }

  private var owed: [Int64] {
    acknowledgements.indices.filter { event in
      acknowledgements[event].contains { promise.isKept($0.span, hadQuorum: $0.hadQuorum) }
    }.map(Int64.init)
  }

  /// - Parameter stored: the number in each row, once all is healed.
  /// - Returns: the broken promise, in words.
  public func check(stored: [Int64]) -> String? {
    let distinct = Set(stored)
    if distinct.count < stored.count { return "\(stored.count - distinct.count) events are stored twice" }
    let lost = owed.filter { !distinct.contains($0) }
    return lost.isEmpty ? nil : "acknowledged events are lost: \(lost)"
  }

  /// - Parameter isFinal: whether the sums have had the time to catch up.
  public func check(counted: Int, isFinal: Bool) -> String? {
    if counted > count { return "\(counted) events are counted, \(count) were sent" }
    return isFinal && counted < owed.count ? "\(counted) events are counted, \(owed.count) were acknowledged" : nil
  }
}
