// Picks the content viewers that a node tells the judge about: all of them in a small service, and so many in a large
// one that the judge's work stays bounded.

public struct ContentSampler {
  /// The reports of all nodes together, in `SourceJudge.contentSeconds`.
  private static let maxReports = 100_000

  private var period: Int64 = 0
  private var count = 0
  private var countBefore = 0

  public init() {}

  /// Counts a viewer.
  /// - Returns: n, for one in n to be reported.
  public mutating func odds(at seconds: Int64, nodes: Int) -> Int {
    let now = seconds / Int64(SourceJudge.contentSeconds)
    if now != period {
      countBefore = now == period + 1 ? count : 0
      count = 0
      period = now
    }
    count += 1
    return 1 + max(count, countBefore) * nodes / Self.maxReports
  }
}
