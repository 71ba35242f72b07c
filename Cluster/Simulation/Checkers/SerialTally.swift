// Checks that numbers which arrive in any order are 1 to `last`, each once. It keeps three sums for each 65,536 of
// them, so a billion take under a megabyte.

struct SerialTally {
  private struct Block: Equatable {
    var count: Int64 = 0
    var sum: Int64 = 0
    /// Tells apart two sets of numbers that have the same count and sum.
    var hashSum: UInt64 = 0

    mutating func add(_ serial: Int64) {
      count += 1
      sum &+= serial
      // The finalizer of SplitMix64.
      var hash = UInt64(bitPattern: serial)
      hash = (hash ^ hash >> 30) &* 0xBF58_476D_1CE4_E5B9
      hash = (hash ^ hash >> 27) &* 0x94D0_49BB_1331_11EB
      hashSum &+= hash ^ hash >> 31
    }
  }

  private static let blockSize: Int64 = 1 << 16

  let last: Int64
  /// How many of the numbers were at most `last`.
  private(set) var count: Int64 = 0
  private(set) var highest: Int64 = 0
  private var lowest: Int64 = 1
  private var blocks: [Int64: Block] = [:]

  init(last: Int64) { self.last = last }

  mutating func add(_ serial: Int64) {
    highest = max(highest, serial)
    lowest = min(lowest, serial)
    guard serial <= last else { return }
    count += 1
    if serial >= 1 { blocks[(serial - 1) / Self.blockSize, default: Block()].add(serial) }
  }

  /// About the first block that is wrong, to follow the name of the series.
  var problem: String? {
    guard lowest >= 1 else { return "has the number \(lowest)" }
    for first in stride(from: 1, through: last, by: Int(Self.blockSize)) {
      let end = first + min(last - first, Self.blockSize - 1)
      var expected = Block()
      for serial in first...end { expected.add(serial) }
      let found = blocks[(first - 1) / Self.blockSize] ?? Block()
      guard found != expected else { continue }
      if let missing = Self.onlyExtra(in: expected, over: found) { return "has no number \(missing)" }
      if let repeated = Self.onlyExtra(in: found, over: expected) { return "has the number \(repeated) twice" }
      return "has gaps or duplicates among its numbers \(first) to \(end)"
    }
    return nil
  }

  /// Nil unless the blocks differ in exactly one number.
  private static func onlyExtra(in larger: Block, over smaller: Block) -> Int64? {
    let serial = larger.sum &- smaller.sum
    var completed = smaller
    completed.add(serial)
    return completed == larger ? serial : nil
  }
}
