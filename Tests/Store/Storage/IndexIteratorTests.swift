import Base
import Testing

@testable import Storage

@Suite struct IndexIteratorTests {
  /// Long enough for a length of two bytes in the index.
  private func key(_ number: Int) -> [UInt8] {
    [UInt8](repeating: 9, count: 150) + [UInt8(number >> 8), UInt8(number & 0xFF)]
  }

  /// One file, with a block for each of the keys 2, 4, 6 and so on.
  private func database(blocks: Int) throws -> Database {
    var options = DatabaseOptions()
    options.writeBufferBytes = 16 << 20
    let disk = SimulatedDisk()
    let database = Database(.simulated(disk, directory: "/data"), options: options, wake: {})
    try database.open()
    for number in 1...blocks { database.put(key(2 * number), [UInt8](repeating: 1, count: options.blockBytes)) }
    try database.write()
    try database.close()
    try database.open()
    #expect(disk.files.count { $0.hasSuffix(".ldb") } == 1)
    return database
  }

  /// LevelDB's own iterator takes the smallest of these indexes.
  @Test(arguments: [255, 256, 257, 511, 512, 700]) func everyKeyIsFoundFromBothSides(blocks: Int) throws {
    let database = try database(blocks: blocks)
    var iterator = try database.iterator(fillCache: false)
    for number in 1...2 * blocks + 1 {
      try iterator.seek(key(number))
      let next = iterator.isValid ? iterator.key : nil
      #expect(next == (number > 2 * blocks ? nil : key(number + number % 2)))
      try iterator.seekBefore(key(number))
      let previous = iterator.isValid ? iterator.key : nil
      #expect(previous == (number <= 2 ? nil : key(number - 2 + number % 2)))
      #expect(try (database.get(key(number)) != nil) == number.isMultiple(of: 2))
    }
    try iterator.check()
  }

  @Test(arguments: [false, true]) func aScanMeetsEveryBlock(isReversed: Bool) throws {
    let database = try database(blocks: 300)
    var iterator = try database.iterator(fillCache: false)
    var found: [[UInt8]] = []
    if isReversed { try iterator.seekLast() } else { try iterator.seek([]) }
    while iterator.isValid {
      found.append(iterator.key)
      if isReversed { try iterator.previous() } else { try iterator.next() }
    }
    try iterator.check()
    let keys = (1...300).map { key(2 * $0) }
    #expect(found == (isReversed ? keys.reversed() : keys))
  }
}
