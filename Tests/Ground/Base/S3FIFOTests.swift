import Base
import Testing

@Suite struct S3FIFOTests {
  @Test func thoseWhoComeOnceDoNotPushRegularsOut() {
    var cache = S3FIFO<Int, Int>()
    for key in 0..<50 {
      cache.set(key, key, bytes: 1)
      _ = cache.get(key)
    }
    for key in 1000..<2000 {
      cache.set(key, key, bytes: 1)
      cache.evict(downTo: 100)
    }
    #expect(cache.reusedKeys == Array(0..<50) && cache.peek(1900) == nil)
    // It has left only lately.
    cache.set(1900, 0, bytes: 1)
    #expect(cache.reusedKeys.last == 1900)
  }

  @Test(arguments: 1...5 as ClosedRange<UInt64>)
  func itNeverOutgrowsItsBytes(seed: UInt64) {
    var cache = S3FIFO<Int, Int>()
    var dice = SeededGenerator(seed: seed)
    for _ in 0..<2000 {
      let size = 1 + dice.below(dice.oneIn(50) ? 900 : 40)
      if dice.oneIn(2) { cache.set(dice.below(60), size, bytes: Int64(size)) } else { _ = cache.get(dice.below(60)) }
      cache.evict(downTo: 500)
      #expect(cache.usedBytes <= 500 && Int(cache.usedBytes) == (0..<60).compactMap(cache.peek).reduce(0, +))
    }
  }
}
