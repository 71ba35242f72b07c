// The rows of nodetool's histograms, from a node's latency buckets.

import Node

extension LatencyHistogram {
  static let rowNames = ["50%", "75%", "95%", "98%", "99%", "Min", "Max"]
  private static let shares = [0.5, 0.75, 0.95, 0.98, 0.99]

  public var count: Int64 { buckets.reduce(0) { $0 + $1.count } }

  /// NaN without any request.
  var meanMilliseconds: Double { Double(sumMicroseconds) / Double(count) / 1000 }

  /// Microseconds for each of `rowNames`. As in Cassandra, they are the bounds of buckets, and 0 without any request.
  var rows: [Double] {
    guard let first = buckets.first else { return Self.rowNames.map { _ in 0 } }
    return Self.shares.map(percentile) + [Double(first.fromMicroseconds), percentile(1)]
  }

  /// NaN if it is in the bucket that has no upper bound.
  private func percentile(_ share: Double) -> Double {
    var remaining = (Double(count) * share).rounded(.up)
    for bucket in buckets {
      remaining -= Double(bucket.count)
      if remaining <= 0 { return bucket.belowMicroseconds.map { Double($0) } ?? .nan }
    }
    return .nan
  }
}
