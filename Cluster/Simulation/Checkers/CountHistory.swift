// Things that were sent to be counted, many of them more than once. Once all is healed, the count has each that every
// replica is owed, and none twice.

public struct CountHistory {
  /// When each was acknowledged.
  private var things: [Int: [Span]] = [:]
  private var hints = HintPromise()

  public init() {}

  public mutating func sent(_ thing: Int) { things[thing, default: []] += [] }
  public mutating func acknowledged(_ thing: Int, _ span: Span) { things[thing, default: []].append(span) }
  public mutating func suffered(_ damage: Damage, at time: Int64) { hints.suffered(damage, at: time) }

  /// - Returns: the broken promise, in words.
  public func check(_ count: Int) -> String? {
    let owed = things.values.count { $0.contains(where: hints.isOwed) }
    if count > things.count { return "\(count) are counted, \(things.count) were sent" }
    return count < owed ? "\(count) are counted, \(owed) were acknowledged" : nil
  }
}
