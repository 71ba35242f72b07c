// Who was let play, and for how long at the least: a device that was let in stays so until its lease ends, or it asks
// for something else. Of those never more than the plan has may be there at one time.

/// Times are nanoseconds of the clients' clock.
public struct StreamHistory {
  /// Surely there, from and until.
  private struct Stay {
    var device: Int
    var began: Int64
    var ended: Int64
  }

  private let limit: Int
  /// What a lease lasts at the least, nodes' clocks being as far apart as they are.
  private let leaseNanoseconds: Int64
  private var stays: [Stay] = []
  private var current: [Int: Int] = [:]

  public init(limit: Int, leaseNanoseconds: Int64) {
    self.limit = limit
    self.leaseNanoseconds = leaseNanoseconds
  }

  public var count: Int { stays.count }

  /// A device was let in, or its lease renewed.
  public mutating func granted(_ device: Int, _ span: Span) {
    let end = span.began + leaseNanoseconds
    // Its lease had not ended when it was renewed: it was there all the while.
    if let last = current[device], stays[last].ended >= span.began {
      stays[last].ended = max(stays[last].ended, end)
      return
    }
    current[device] = stays.count
    stays.append(Stay(device: device, began: span.ended, ended: max(span.ended, end)))
  }

  /// A device asks for something that may end its stream.
  public mutating func left(_ device: Int, at time: Int64) {
    guard let last = current.removeValue(forKey: device) else { return }
    stays[last].ended = min(stays[last].ended, time)
  }

  public var problems: [String] {
    var there: [Stay] = []
    var problems: [String] = []
    for stay in stays.sorted(by: { $0.began < $1.began }) where stay.ended > stay.began {
      there.removeAll { $0.ended <= stay.began }
      there.append(stay)
      if there.count > limit {
        problems.append("devices \(there.map(\.device).sorted()) play at \(stay.began), and \(limit) may")
      }
    }
    return problems
  }
}
