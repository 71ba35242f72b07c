import Base
import Data
import Testing

@testable import Storage

@Suite struct IndexTests {
  private let machine: Machine
  private let rows = 300

  init() throws {
    var options = StoreOptions()
    options.maintenanceKeys = 16
    machine = try Machine(options)
  }

  private func table(isIndexed: Bool = true, views: [View] = []) -> Table {
    var attachments = TableAttachments()
    attachments.views = views
    if isIndexed { attachments.indexes = [Index(name: "i", kind: .storageAttached, column: "v", target: .whole)] }
    let columns = [
      Column(name: "k", type: .blob, kind: .partitionKey, id: 0), Column(name: "v", type: .text, kind: .regular, id: 1),
    ]
    return Table(
      id: someTable, incarnation: someIncarnation, keyspace: "k", name: "t", columns: columns, options: TableOptions(),
      nextColumnID: 2, attachments: attachments)
  }

  private var indexer: Indexer { Indexer.all(of: table())[0] }

  private func write(_ value: String, at timestamp: Int64, to numbers: Range<Int>? = nil) throws {
    for number in numbers ?? 0..<rows {
      let key = PartitionKey(token: Token(number), bytes: Values.int(Int32(number)))
      try machine.store.write(mutation(key, [.row(clustering: [], liveRow(value, at: timestamp))]))
    }
  }

  private func entries(_ value: String) throws -> Int {
    let term = IndexKey.term(Values.text(value), .text)
    let lookup = IndexLookup(indexer, terms: .between(term, term), positions: [.all], limit: 1_000)
    return try #require(try IndexSearch(lookup, in: machine.store).step()).entries.count
  }

  private func maintain(steps: Int = 500) {
    for _ in 0..<steps {
      machine.store.maintenance.step()
      machine.store.endTick()
    }
  }

  @Test func aBuildGoesOnAfterARestartAndKeepsUpWithWrites() throws {
    try write("old", at: 1)
    machine.store.indexes.set(of: [table()])
    maintain(steps: 6)
    #expect(throws: StorageFailure.self) { try entries("old") }
    try write("new", at: 2, to: rows..<rows + 10)
    let reached = try #require(machine.store.indexes.all[0].buildPosition)
    machine.store.kill()
    try machine.restart()
    machine.store.indexes.set(of: [table()])
    #expect(machine.store.indexes.all[0].buildPosition == reached)
    maintain()
    #expect(try entries("old") == rows && entries("new") == 10)
  }

  @Test func anEmptyTablesIndexAnswersAfterABulkLoadWithoutBackgroundWork() throws {
    machine.store.indexes.set(of: [table()])
    #expect(machine.store.indexes.states.map(\.buildPercent) == [nil])
    try write("old", at: 1)
    #expect(try entries("old") == rows)
  }

  @Test func entriesOfOverwrittenValuesAreSweptOnceALookupMeetsThem() throws {
    machine.store.indexes.set(of: [table()])
    maintain()
    try write("old", at: 1)
    try write("new", at: 2)
    #expect(try entries("old") == rows)
    maintain()
    #expect(try entries("old") == 0 && entries("new") == rows)
  }

  @Test func anIndexThatMissedWritesIsBuiltAgain() throws {
    machine.store.indexes.set(of: [table()])
    try write("old", at: 1)
    maintain()
    machine.store.indexes.set(of: [table(isIndexed: false)])
    try write("new", at: 2)
    maintain()
    machine.store.indexes.set(of: [table()])
    maintain()
    #expect(try entries("new") == rows)
  }

  @Test func aCheckAddsMissingEntries() throws {
    machine.store.indexes.set(of: [table()])
    maintain()
    try write("old", at: 1, to: 0..<10)
    let key = PartitionKey(token: 3, bytes: Values.int(3))
    let lost = IndexKey.term(Values.text("old"), .text) + IndexKey.position(key)
    machine.store.database.delete(machine.store.indexes.all[0].entryPrefix + lost)
    machine.store.commit()
    #expect(try entries("old") == 9)
    let check = try machine.store.indexes.check(indexer, after: nil, nowInSeconds: 1)
    machine.store.endTick()
    #expect(check.rows == 10 && check.missing == 1 && check.omitted == 0 && check.next == nil)
    #expect(try entries("old") == 10)
  }

  @Test func aViewOfAnEarlierReleaseGainsItsRowsWhileItAnswers() throws {
    var view = View(name: "w", id: UUID(high: 1, low: 2))
    view.partitionKey = ["v"]
    view.clustering = [.init(column: "k", isDescending: false)]
    let table = table(isIndexed: false, views: [view])
    func found() throws -> [IndexEntry] {
      let terms = IndexLookup.Terms.between(Indexer.viewTerm, Indexer.viewTerm)
      let lookup = IndexLookup(Indexer.all(of: table)[0], terms: terms, positions: [.all], limit: 1_000)
      return try #require(try IndexSearch(lookup, in: machine.store).step()).entries
    }
    machine.store.indexes.set(of: [table], backfillsViews: false)
    maintain()
    try write("", at: 1)
    let prefix = machine.store.indexes.all[0].entryPrefix + Indexer.viewTerm
    for entry in try found() { machine.store.database.delete(prefix + entry.key) }
    machine.store.commit()
    machine.store.indexes.set(of: [table])
    maintain(steps: 6)
    #expect((1..<rows).contains(try found().count))
    for isDone in [false, true] {
      machine.store.kill()
      try machine.restart()
      machine.store.indexes.set(of: [table])
      #expect((machine.store.indexes.all[0].backfillPosition == nil) == isDone)
      maintain()
      #expect(try found().count == rows)
    }
  }
}
