// Backoff, jitter and Retry-After.

import TestWorld
import Testing
import World

struct RetryDelayTests {
  @Test func theWaitDoublesUpToItsLimitAndStartsOverAfterAReset() {
    let entropy = TestEntropy(seed: 1)
    var delay = RetryDelay(first: .seconds(2), longest: .seconds(8))
    for _ in 0..<2 {
      for seconds in [2, 4, 8, 8] {
        let wait = delay.next(entropy)
        let least = Duration.seconds(seconds)
        #expect(wait >= least)
        #expect(wait <= least * 1.5)
      }
      delay.reset()
    }
  }

  @Test func retriesAreSpreadOutAfterRetryAfter() {
    let entropy = TestEntropy(seed: 1)
    var delay = RetryDelay()
    let waits = (0..<100).map { _ in delay.next(entropy, retryAfter: .seconds(10)) }
    #expect(waits.allSatisfy { $0 >= .seconds(10) } && Set(waits).count > 90)
  }

  @Test func retryAfterIsBounded() {
    let found = ["3", "18446744073709551615", "-1", "soon"].map {
      FetchResponse(status: 503, headers: [FetchHeader("retry-after", $0)], body: [], bodyBytes: 0).retryAfter
    }
    #expect(found == [.seconds(3), .seconds(60), nil, nil])
  }
}
