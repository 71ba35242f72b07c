import Base
import Testing

@testable import Storage

@Suite struct MemtableTests {
  /// Short keys, and long ones that differ only after the bytes that the tree's nodes hold.
  private func randomKey(_ random: inout SeededGenerator) -> [UInt8] {
    let tail = random.bytes(Int(random.next() % 4)).map { [0, 1, 0xFF][Int($0) % 3] as UInt8 }
    return [9] + [UInt8](repeating: 0, count: [0, 6, 14, 20][Int(random.next() % 4)]) + tail
  }

  @Test(arguments: [false, true]) func anIteratorKeepsItsViewWhileWritesGoOn(isReversed: Bool) throws {
    let database = Database(.simulated(SimulatedDisk(), directory: "/data"), options: DatabaseOptions(), wake: {})
    try database.open()
    var random = SeededGenerator(seed: 1)
    var model: [[UInt8]: [UInt8]] = [:]
    func write(_ count: Int) throws {
      for _ in 0..<count {
        let key = randomKey(&random)
        model[key] = random.next() % 4 == 0 ? nil : random.bytes(random.next() % 100 == 0 ? 5_000 : 3)
        if let value = model[key] { database.put(key, value) } else { database.delete(key) }
      }
      try database.write()
    }
    try write(500)
    let sorted = model.sorted { $0.key.lexicographicallyPrecedes($1.key) }
    var iterator = try database.iterator(fillCache: false)
    if isReversed { try iterator.seekLast() } else { try iterator.seek([9]) }
    for (key, value) in isReversed ? sorted.reversed() : sorted {
      try write(10)
      let found = [iterator.key, iterator.value]
      #expect(found == [key, value])
      #expect(try database.get(key) == model[key])
      if isReversed { try iterator.previous() } else { try iterator.next() }
    }
    let hasMore = iterator.isValid
    #expect(!hasMore)
  }

  @Test func aFlushWritesOnlyTheNewestValueOfEachKey() throws {
    let database = Database(.simulated(SimulatedDisk(), directory: "/data"), options: DatabaseOptions(), wake: {})
    try database.open()
    var random = SeededGenerator(seed: 1)
    let values = (0..<100).map { _ in random.bytes(5_000) }
    for value in values {
      for key: UInt8 in 1...2 { database.put([key], value) }
    }
    database.delete([2])
    try database.write()
    // Opening turns the log into a table file.
    try database.close()
    try database.open()
    #expect(try database.get([1]) == values.last)
    #expect(try database.get([2]) == nil)
    #expect((5_000..<10_000).contains(database.approximateBytes(from: [0], to: [3])))
  }
}
