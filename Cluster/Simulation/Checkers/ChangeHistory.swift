// The changes of one value, such as some fields of a title, and what they may leave. Times are in nanoseconds.
//
// A value that is read after a group of concurrent changes must be one that a change wrote whole, and that no
// acknowledged change came after. A change without an answer may have taken effect at any time before that read.

public struct ChangeHistory {
  private struct Change {
    let value: String
    let began: Int64
    var ended: Int64?
    var isAcknowledged = false
    var isRefused = false
  }

  /// How far apart two changes must be for the later one to win. It covers the nodes' clocks.
  private let slack: Int64
  private var changes: [Change]
  private var allValues: Set<String>

  public init(value: String, slack: Int64) {
    self.slack = slack
    changes = [Change(value: value, began: .min, ended: 0)]
    allValues = [value]
  }

  /// - Returns: the change's number, which is valid until the next `check`.
  public mutating func begin(_ value: String, at now: Int64) -> Int {
    allValues.insert(value)
    changes.append(Change(value: value, began: now))
    return changes.count - 1
  }

  public mutating func acknowledge(_ number: Int, at now: Int64) {
    changes[number].ended = now
    changes[number].isAcknowledged = true
  }

  public mutating func refuse(_ number: Int) { changes[number].isRefused = true }

  /// - Returns: what is wrong with the value, if anything is.
  public mutating func check(_ value: String, at now: Int64) -> String? {
    let lastBegan = changes.filter(\.isAcknowledged).map(\.began).max() ?? .min
    let possible = changes.filter { !$0.isRefused && ($0.ended ?? now) + slack >= lastBegan }
    guard possible.contains(where: { $0.value == value }) else {
      let cause = allValues.contains(value) ? "has lost an acknowledged change" : "is half applied or cleared"
      return "\(cause): it is \([value]), and should be one of \(Set(possible.map(\.value)).sorted())"
    }
    // A proposal that was accepted but not committed can still be chosen.
    let unanswered = possible.filter { $0.ended == nil }.map(\.value)
    changes = ([value] + unanswered).map { Change(value: $0, began: .min, ended: now) }
    return nil
  }
}
