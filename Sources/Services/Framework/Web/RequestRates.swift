// How often one client may ask. Each has a bucket of requests that fills steadily and holds some seconds' worth, so
// that a page that asks for much at once is not kept waiting, and who never stops is.

import Base

public struct RequestRates {
  /// Those who asked last; who is forgotten has a full bucket.
  private static let maxClients = 16_384

  private struct Bucket {
    var requests: Double
    var filledAt: Instant
  }

  let perSecond: Int
  private let full: Double
  private var buckets = BoundedCache<String, Bucket>(capacity: maxClients)

  /// - Parameter burstSeconds: how many seconds' worth a bucket holds.
  public init(perSecond: Int, burstSeconds: Int = 5) {
    self.perSecond = perSecond
    full = Double(perSecond * burstSeconds)
  }

  /// Takes requests from a client's bucket; none where it has too few.
  public mutating func take(_ client: String, count: Int = 1, now: Instant) -> Bool {
    var bucket = buckets.get(client) ?? Bucket(requests: full, filledAt: now)
    let seconds = Double((now - bucket.filledAt).wholeNanoseconds) / 1e9
    bucket = Bucket(requests: min(full, bucket.requests + seconds * Double(perSecond)), filledAt: now)
    defer { buckets.set(client, bucket) }
    guard bucket.requests >= Double(count) else { return false }
    bucket.requests -= Double(count)
    return true
  }
}
