import Base
import Data
import Testing

@testable import Storage

@Suite final class RangeSearchTests {
  private let machine: Machine
  private let table: Table
  /// Each entry that was written, as its value and its row's token.
  private var written: [(value: Int, token: Int)] = []

  init() throws {
    machine = try Machine(StoreOptions())
    var attachments = TableAttachments()
    attachments.indexes = [Index(name: "i", kind: .storageAttached, column: "v", target: .whole)]
    let columns = [
      Column(name: "k", type: .blob, kind: .partitionKey, id: 0), Column(name: "v", type: .text, kind: .regular, id: 1),
    ]
    table = Table(
      id: someTable, incarnation: someIncarnation, keyspace: "k", name: "t", columns: columns, options: TableOptions(),
      nextColumnID: 2, attachments: attachments)
    machine.store.indexes.set(of: [table])
  }

  private func text(_ value: Int) -> String { String(1_000_000 + value) }

  /// Into the pending batch.
  private func write(_ value: Int, token: Int) throws {
    let key = PartitionKey(token: Token(token), bytes: [1])
    try machine.store.apply(mutation(key, [.row(clustering: [], liveRow(text(value), at: Int64(written.count)))]))
    written.append((value, token))
  }

  private func search(_ values: ClosedRange<Int>, tokens: Range<Int> = 0..<1 << 30, limit: Int, maxEntries: Int = .max)
    throws -> IndexMatches
  {
    let terms = [values.lowerBound, values.upperBound].map { IndexKey.term(Values.text(text($0)), .text) }
    let ends = [tokens.lowerBound, tokens.upperBound].map { IndexKey.position(Token($0)) }
    var lookup = IndexLookup(
      Indexer.all(of: table)[0], terms: .between(terms[0], terms[1]),
      positions: [ClusteringRange(start: ends[0], end: ends[1])], limit: limit)
    lookup.maxEntries = maxEntries
    let search = IndexSearch(lookup, in: machine.store)
    while true { if let matches = try search.step() { return matches } }
  }

  private func tokens(_ matches: IndexMatches) -> [Int] {
    matches.entries.compactMap { IndexKey.token(at: $0.key[...]).map(Int.init) }
  }

  @Test(arguments: 1...3) func aRangeEqualsTheModel(seed: UInt64) throws {
    var random = SeededGenerator(seed: seed)
    func below(_ end: Int) -> Int { random.below(end) }
    let values = [20, 400, 4_000][Int(seed) - 1]
    for number in 0..<3_000 { try write(number * values / 3_000, token: 3 * number + below(99)) }
    for _ in 0..<150 {
      for _ in 0..<below(8) { try write(below(values), token: below(9_000)) }
      machine.store.commit()
      let first = below(values)
      let range = first...(first + 1 + below(values - first))
      let start = below(2) * below(9_000)
      let wanted = start..<start + 1 + below(20_000)
      let limit = [1, 10, 500][below(3)]
      let maxEntries = [100, 500, .max][below(3)]
      let found = try search(range, tokens: wanted, limit: limit, maxEntries: maxEntries)
      if found.isUnselective, maxEntries < .max { continue }
      let all = Set(written.filter { range.contains($0.value) }.map(\.token).filter(wanted.contains)).sorted()
      #expect(tokens(found) == Array(all.prefix(limit)) && found.hasMore == (all.count > limit))
    }
  }

  @Test(arguments: [1, -1]) func aWideRangeIsReadWholeOnlyOnce(direction: Int) throws {
    for number in 0..<5_000 { try write(number, token: 5_000 + direction * number) }
    machine.store.commit()
    let (first, second) = (try search(1_000...4_999, limit: 10), try search(1_500...4_999, limit: 10))
    #expect(first.entriesRead == 4_000 && second.entriesRead <= 3 * PositionBounds.entriesPerRun)
    #expect(tokens(second).first == (direction > 0 ? 6_500 : 1))
  }

  @Test func anEntryOfThePendingBatchIsFoundLater() throws {
    for number in 0..<500 { try write(number, token: 10 + number) }
    machine.store.commit()
    try write(300, token: 1)
    #expect(tokens(try search(0...500, limit: 1)) == [10])
    machine.store.commit()
    #expect(tokens(try search(0...500, limit: 1)) == [1])
  }

  @Test func manyRunsAreJoined() {
    func key(_ number: Int) -> [UInt8] { Values.int(Int32(number)) }
    var bounds = PositionBounds()
    for number in 0..<20_000 {
      bounds.record(
        .init(keys: KeySpan(start: key(number), end: key(number + 1)), lowest: key(number), highest: key(number)))
    }
    let all = KeySpan(start: key(0), end: key(20_000))
    #expect(bounds.parts(of: all, within: .all, maxCount: .max).count < 4_096)
    for number in [0, 777, 19_999] {
      let parts = bounds.parts(of: all, within: ClusteringRange(row: key(number)), maxCount: .max)
      #expect(parts.contains { $0.keys.contains(KeySpan(start: key(number), end: key(number + 1))) })
    }
  }
}
