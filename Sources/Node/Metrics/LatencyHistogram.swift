// Request latencies, as the admin routes report them.

import Base
import Web

public struct LatencyHistogram: APIObject, Sendable {
  public struct Bucket: APIObject, Sendable {
    public static let blank = Self()
    public var fromMicroseconds: Int64 = 0
    public var belowMicroseconds: Int64?
    public var count: Int64 = 0

    public mutating func list(_ field: inout APIFields) {
      field("from_us", &fromMicroseconds)
      field("below_us", &belowMicroseconds, "Null for the last bucket, which has no bound.", presence: .nullable)
      field("count", &count)
    }
  }

  public static let blank = Self(Distribution())
  public var sumMicroseconds: Int64
  public var buckets: [Bucket]

  public init(_ distribution: Distribution) {
    let edge = { (bucket: Int) in Distribution.upperEdge(of: bucket).map { Int64($0) } }
    sumMicroseconds = Int64(clamping: distribution.sumMicroseconds)
    buckets = distribution.counts.enumerated().filter { $0.element > 0 }.map { index, count in
      Bucket(
        fromMicroseconds: index == 0 ? 0 : (edge(index - 1) ?? 0), belowMicroseconds: edge(index),
        count: Int64(clamping: count))
    }
  }

  /// - Parameter sign: -1 subtracts.
  mutating func add(_ other: LatencyHistogram, sign: Int64) {
    sumMicroseconds &+= sign &* other.sumMicroseconds
    for var bucket in other.buckets {
      bucket.count &*= sign
      if let index = buckets.firstIndex(where: { $0.fromMicroseconds == bucket.fromMicroseconds }) {
        buckets[index].count &+= bucket.count
      } else {
        buckets.append(bucket)
      }
    }
    buckets = buckets.filter { $0.count > 0 }.sorted { $0.fromMicroseconds < $1.fromMicroseconds }
  }

  public mutating func list(_ field: inout APIFields) {
    field("sum_us", &sumMicroseconds)
    field("buckets", &buckets, "Those that are not empty, in ascending order.")
  }
}
