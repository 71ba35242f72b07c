// When a slow read is sent to a second node as well.

/// A statement's usual latency, estimated as TCP estimates a round trip (RFC 6298).
struct LatencyEstimate {
  private static let minDelay = Duration.milliseconds(5)

  private var mean: Duration?
  private var deviation = Duration.zero

  /// Few answers take longer. Nil before the first one.
  var speculationDelay: Duration? { mean.map { max(Self.minDelay, $0 + deviation * 4) } }

  mutating func record(_ latency: Duration) {
    let old = mean ?? latency
    deviation += (max(latency - old, old - latency) - deviation) / 4
    mean = old + (latency - old) / 8
  }
}

/// Keeps speculation from doubling the load of a cluster that is slow as a whole.
struct SpeculationBudget {
  private static let readsPerSpeculation = 10
  /// Enough for the reads that reach a paused node before it is avoided.
  private static let maxCredit = 1_000 * readsPerSpeculation

  private var credit = maxCredit

  mutating func noteRead() { credit = min(credit + 1, Self.maxCredit) }

  mutating func spend() -> Bool {
    guard credit >= Self.readsPerSpeculation else { return false }
    credit -= Self.readsPerSpeculation
    return true
  }
}
