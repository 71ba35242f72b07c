import Base
import Testing

@testable import Data

@Suite struct ViewPlaceTests {
  @Test(arguments: [["v"], ["k"], ["k", "v"]])
  func everyRowThatAViewCoversHasAnEntryOfItsOwn(partitionKey: [String]) throws {
    var view = View(name: "w", id: UUID(high: 1, low: 2))
    view.partitionKey = partitionKey
    view.clustering = ["k", "v"].filter { !partitionKey.contains($0) }.map { .init(column: $0, isDescending: false) }
    var attachments = TableAttachments()
    attachments.views = [view]
    let columns = [
      Column(name: "k", type: .blob, kind: .partitionKey, id: 0), Column(name: "v", type: .blob, kind: .regular, id: 1),
    ]
    let table = Table(
      id: UUID(high: 1, low: 1), incarnation: 1, keyspace: "k", name: "t", columns: columns, options: TableOptions(),
      nextColumnID: 2, attachments: attachments)
    let indexer = try #require(Indexer.all(of: table).first)
    var keys: Set<[UInt8]> = []
    for length in [nil, 0, 1, 65_535, 65_536, 400_000, 400_001] {
      let cell = Cell(column: 1, timestampMicroseconds: 1, value: length.map { Array(repeating: 7, count: $0) })
      let row = Row(liveness: Liveness(timestampMicroseconds: 1), cells: [cell])
      let entries = indexer.entries(of: row, PartitionKey(token: 1, bytes: [1]), .row(clustering: [], row))
      let isCovered = IndexCoverage(of: indexer).covers(row, isStatic: false, nowInSeconds: 0)
      #expect(entries.count == (isCovered ? 1 : 0))
      keys.formUnion(entries.map(\.key))
    }
    let lengths = keys.map(\.count)
    #expect(lengths.count == 6 && lengths.allSatisfy { $0 < 270_000 })
  }
}
