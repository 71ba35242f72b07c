// What is computed on a row's bytes, compared with the same on its cells.

import Base
import Testing

@testable import Data

@Suite struct RowSpanTests {
  @Test func aRowThatIsReadIntoAgainKeepsNothingOfTheLast() throws {
    var random = RandomData(generator: SeededGenerator(seed: 1))
    var reused = Row()
    for _ in 0..<2000 {
      let row = random.row()
      try EntryCodec.decode(EntryCodec.encode(row), into: &reused)
      #expect(reused == row)
    }
  }

  @Test func damagedBytesGiveAnErrorOrSpansWithinThem() {
    var random = RandomData(generator: SeededGenerator(seed: 2))
    var refused = 0
    for _ in 0..<5000 {
      var bytes = EntryCodec.encode(random.row())
      bytes[random.generator.below(bytes.count)] = UInt8(random.generator.below(256))
      bytes.removeLast(random.generator.below(2))
      guard let row = try? EntryCodec.decodeRow(bytes) else {
        refused += 1
        continue
      }
      #expect(row.spans.allSatisfy { max($0.path?.upperBound ?? 0, $0.value?.upperBound ?? 0) <= bytes.count })
    }
    #expect((1000..<4500).contains(refused))
  }

  @Test func aVersionThatSupersedesAnotherIsTheirMerge() {
    var random = RandomData(generator: SeededGenerator(seed: 3))
    var found = 0
    for _ in 0..<20_000 {
      let newer = random.row()
      let older = random.row()
      guard EntryCodec.supersedes(EntryCodec.encode(newer), EntryCodec.encode(older)) else { continue }
      found += 1
      #expect(newer.merged(with: older) == newer)
    }
    #expect(found > 50)
  }

  @Test func mergingVersionAfterVersionKeepsFewOfTheirBytes() {
    var row = Row()
    for version in Int64(1)...200 {
      let value = [UInt8](repeating: UInt8(version), count: 1000)
      row = row.merged(with: Row(cells: [Cell(column: 1, timestampMicroseconds: version, value: value)]))
      #expect(row.bytes.count < 2500 && row.value(ofColumn: 1) == value)
    }
  }

  @Test(arguments: [CQLType.int, .text, .uuid, .frozen(.set(.int))])
  func aMapOfCellsEqualsTheCanonicalFormOfItsEntries(key: CQLType) throws {
    var generator = SeededGenerator(seed: 4)
    func value(_ type: CQLType) -> [UInt8] {
      switch type {
      case .int: Values.int(Int32(generator.below(7)) - 3)
      case .text: Values.text(String(repeating: "ab", count: generator.below(4)))
      case .uuid: UUID(timeTicks: generator.next() >> 4, low: 0).bytes
      default: Values.collection([Values.int(Int32(generator.below(7)) - 3), Values.int(9)])
      }
    }
    let map = CQLType.map(key, .int)
    for _ in 0..<200 {
      let entries = (0...generator.below(5)).map { _ in (key: value(key), value: value(.int)) }
      let expected = Values.map(alternating: map.sortedMap(entries))
      #expect(try map.canonical(Values.map(alternating: entries.flatMap { [$0.key, $0.value] })) == expected)
      var row = Row(
        cells: entries.enumerated().map {
          Cell(column: 1, path: $1.key, timestampMicroseconds: Int64($0), value: $1.value)
        })
      row.normalize()
      var writer = ByteWriter()
      #expect(map.writeCollection(of: row.spans[...], in: row.bytes, nowInSeconds: 0, to: &writer))
      #expect(writer.bytes == expected)
    }
  }

  @Test func aDoubleHasJavasTextAtEveryMagnitude() {
    for exponent in -9...12 {
      for digits in ["1", "-1", "9.999999", "1.5", "9.999999999999998"] {
        guard let double = Double("\(digits)e\(exponent)"), let float = Float("\(digits)e\(exponent)") else { continue }
        #expect(CQLType.double.text(of: Values.double(double)) == FloatingText.java(double.description))
        #expect(CQLType.float.text(of: Values.float(float)) == FloatingText.java(float.description))
      }
    }
  }

  @Test func aSumGoesOnBeyondAMachineWord() throws {
    var total = NumberSum(.varint)
    for _ in 0..<3 { try total.add(Values.bigint(.max)[...]) }
    #expect(CQLType.varint.text(of: total.sum) == "27670116110564327421")
    #expect(CQLType.varint.text(of: total.average(of: 3)) == "\(Int64.max)")
  }
}
