// The last hour of a node's CQL requests, in memory. Samples start at the same wall-clock seconds on all nodes, so that
// their histograms can be added.

import Web

struct RequestSample: APIObject {
  static let blank = Self()
  var startMilliseconds: Int64 = 0
  var reads = LatencyHistogram.blank
  var writes = LatencyHistogram.blank
  var failures: Int64 = 0

  mutating func list(_ field: inout APIFields) {
    field("start_ms", &startMilliseconds)
    field("reads", &reads, "The successful ones.")
    field("writes", &writes, "The same for writes and batches.")
    field("failures", &failures, "Requests that timed out, failed, or were refused as unavailable or overloaded.")
  }

  /// - Parameter sign: -1 subtracts.
  mutating func add(_ other: RequestSample, sign: Int64 = 1) {
    reads.add(other.reads, sign: sign)
    writes.add(other.writes, sign: sign)
    failures &+= sign &* other.failures
  }
}

struct RequestHistory {
  static let sampleSeconds: Int64 = 20
  static let sampleMilliseconds = sampleSeconds * 1000
  private static let maxSamples = Int(3600 / sampleSeconds)

  private var samples: [RequestSample] = []
  private var lastTotals = RequestSample()

  /// Ends a sample. Call it near a multiple of `sampleSeconds`.
  /// - Parameter totals: all requests since the node started.
  mutating func record(_ totals: RequestSample, nowMilliseconds: Int64) {
    var sample = totals
    sample.add(lastTotals, sign: -1)
    let end = (nowMilliseconds + Self.sampleMilliseconds / 2) / Self.sampleMilliseconds
    sample.startMilliseconds = (end - 1) * Self.sampleMilliseconds
    lastTotals = totals
    if samples.count == Self.maxSamples { samples.removeFirst() }
    samples.append(sample)
  }

  func samples(since milliseconds: Int64) -> [RequestSample] { samples.filter { $0.startMilliseconds >= milliseconds } }
}
