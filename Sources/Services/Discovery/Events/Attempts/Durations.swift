// A histogram of durations, whose percentiles are within 3% of the true ones.

import Base
import Glibc

struct Durations: Equatable, Sendable {
  private struct Bucket: Equatable {
    var number: Int
    var count: Int64
  }

  private static let growth = 1.06
  /// Far above any sum of a playback's stalls.
  private static let maxBucket = 600

  /// Those that are not empty, in order. Bucket 0 has the zeros, and bucket n begins at `growth` to the power of n - 1.
  private var buckets: [Bucket] = []

  init() {}

  init(milliseconds: Int64) {
    let number = milliseconds > 0 ? 1 + Int(log(Double(milliseconds)) / log(Self.growth)) : 0
    buckets = [Bucket(number: min(number, Self.maxBucket), count: 1)]
  }

  var count: Int64 { buckets.reduce(0) { $0 &+ $1.count } }

  /// By the nearest rank. Nil if there is none.
  func percentile(_ share: Double) -> Int64? { bucket(at: share).map(Self.middle) }

  /// - Returns: a function that counts the durations in later buckets than this percentile. Nil if there is none.
  func counter(above share: Double) -> (@Sendable (Durations) -> Int64)? {
    guard let limit = bucket(at: share) else { return nil }
    return { $0.buckets.reduce(0) { $1.number > limit ? $0 &+ $1.count : $0 } }
  }

  private func bucket(at share: Double) -> Int? {
    var left = (share * Double(count)).rounded(.up)
    for bucket in buckets {
      left -= Double(bucket.count)
      if left <= 0 { return bucket.number }
    }
    return nil
  }

  private static func middle(of number: Int) -> Int64 {
    number == 0 ? 0 : Int64(pow(growth, Double(number) - 0.5).rounded())
  }

  mutating func add(_ other: Durations) {
    var index = 0
    for bucket in other.buckets {
      while index < buckets.count, buckets[index].number < bucket.number { index += 1 }
      if index < buckets.count, buckets[index].number == bucket.number {
        buckets[index].count &+= bucket.count
      } else {
        buckets.insert(bucket, at: index)
      }
    }
  }
}

extension Durations: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.list(buckets) { writer, bucket in
      writer.count(bucket.number)
      writer.count(Int(bucket.count))
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    let count = try reader.count(max: Self.maxBucket + 1)
    buckets.reserveCapacity(count)
    for _ in 0..<count {
      buckets.append(Bucket(number: try reader.count(max: Self.maxBucket), count: Int64(try reader.number())))
    }
  }
}
