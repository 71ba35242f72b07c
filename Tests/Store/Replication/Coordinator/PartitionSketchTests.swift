import Base
import Data
import Testing

@testable import Coordinator

@Suite struct PartitionSketchTests {
  private let table = UUID(high: 1, low: 1)

  private func key(_ number: Int) -> PartitionKey { PartitionKey(token: Token(number), bytes: [UInt8(number & 255)]) }

  @Test func aHeavyPartitionIsFoundAmongManyLightOnes() {
    var sketch = PartitionSketch()
    for number in 0..<10_000 {
      sketch.note(table, key(number + 10), weight: 1)
      if number % 10 == 0 { sketch.note(table, key(1), weight: 1) }
      if number % 20 == 0 { sketch.note(table, key(2), weight: 1) }
    }
    #expect(sketch.heaviest.count == PartitionSketch.capacity)
    #expect(sketch.heaviest.prefix(2).map(\.key) == [key(1), key(2)])
    #expect(sketch.heaviest[0].weight >= 1000)
  }

  @Test func whatWasHeavyFades() {
    var sketch = PartitionSketch()
    for _ in 0..<1000 { sketch.note(table, key(1), weight: 100) }
    for _ in 0..<(1 << 19) { sketch.note(table, key(2), weight: 1) }
    #expect(sketch.heaviest.first?.key == key(2))
  }
}
