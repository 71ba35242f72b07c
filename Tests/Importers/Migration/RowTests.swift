import Base
import Data
import Frames
import Testing

@testable import Migration

@Suite struct RowTests {
  static let table = MovedTable(
    keyspace: "k", name: "T",
    columns: [
      MovedColumn(name: "p", type: "int", kind: .partitionKey),
      MovedColumn(name: "c", type: "text", kind: .clustering, isDescending: true),
      MovedColumn(name: "s", type: "text", kind: .static),
      MovedColumn(name: "a", type: "int", kind: .regular),
      MovedColumn(name: "l", type: "list<int>", kind: .regular),
      MovedColumn(name: "m", type: "map<text, int>", kind: .regular),
    ])
  static let key = Values.int(1)

  static func bytes(_ text: String) -> [UInt8] { Values.text(text) }

  static func row(_ cells: [MovedCell], at clustering: String? = "x") -> MovedRow {
    MovedRow(partition: [key], clustering: clustering.map { [bytes($0)] }, cells: cells)
  }

  static func cell(
    _ column: Int, _ value: Int32, at time: Int64, element: String? = nil, end: Int64 = 0
  ) -> MovedCell {
    MovedCell(
      column: column, element: element.map(bytes), value: Values.int(value), writtenMicroseconds: time, endSeconds: end)
  }

  // MARK: Statements

  @Test func `names are quoted`() {
    #expect(
      TableStatement.select.text(Self.table)
        == #"SELECT "p", "c", "s", writetime("s"), ttl("s"), "a", writetime("a"), ttl("a"), "l", writetime("l"), "#
        + #"ttl("l"), "m", writetime("m"), ttl("m") FROM "k"."T" WHERE token("p") > ? AND token("p") <= ?"#)
    #expect(
      TableStatement.update(isStatic: false).text(Self.table)
        == #"UPDATE "k"."T" USING TIMESTAMP ? AND TTL ? SET "a" = ?, "l" = ?, "m" = "m" + ? WHERE "p" = ? AND "c" = ?"#)
    #expect(
      TableStatement.update(isStatic: true).text(Self.table)
        == #"UPDATE "k"."T" USING TIMESTAMP ? AND TTL ? SET "s" = ? WHERE "p" = ?"#)
    #expect(
      TableStatement.delete(column: 3).text(Self.table)
        == #"DELETE "m"[?] FROM "k"."T" USING TIMESTAMP ? WHERE "p" = ? AND "c" = ?"#)
    #expect(CQLName.plain(CQLName.quoted(#"a"b"#)) == #"a"b"#)
  }

  // MARK: Reading

  @Test func `elements have times of their own`() throws {
    var reading = RowReading(Self.table, clusteringTypes: [.text])
    let answer: [[UInt8]?] = [
      Self.key, Self.bytes("x"), Self.bytes("shared"), Values.bigint(3), nil, nil, nil, nil,
      Values.collection([Values.int(7), Values.int(8)]), Values.collection([Values.bigint(4), Values.bigint(6)]),
      Values.listWithNulls([Values.int(50), nil]),
      Values.map(alternating: [Self.bytes("k"), Values.int(9), Self.bytes("z"), Values.int(10)]),
      Values.collection([Values.bigint(4), Values.bigint(5)]), Values.listWithNulls([nil, Values.int(60)]),
    ]
    let rows = try reading.rows(of: answer, nowSeconds: 1000)
    #expect(rows.map(\.isStatic) == [true, false])
    #expect(rows[0].cells.map(\.writtenMicroseconds) == [3])
    #expect(
      rows[1].cells == [
        MovedCell(
          column: 2, value: Values.collection([Values.int(7), Values.int(8)]), writtenMicroseconds: 6, endSeconds: 0,
          elementEnds: [1050, 0]),
        Self.cell(3, 9, at: 4, element: "k"), Self.cell(3, 10, at: 5, element: "z", end: 1060),
      ])
    #expect(try reading.rows(of: answer, nowSeconds: 1000).count == 1, "the partition's second row")
  }

  @Test func `a partition may have nothing but its statics`() throws {
    var reading = RowReading(Self.table, clusteringTypes: [.text])
    var answer = [[UInt8]?](repeating: nil, count: 14)
    answer[0] = Self.key
    answer[2] = Self.bytes("shared")
    answer[3] = Values.bigint(3)
    #expect(try reading.rows(of: answer, nowSeconds: 0).map(\.isStatic) == [true])
  }

  @Test func `answers that do not fit are refused`() {
    var reading = RowReading(Self.table, clusteringTypes: [.text])
    #expect(throws: DecodeError.self) { try reading.rows(of: [Self.key], nowSeconds: 0) }
    var answer = [[UInt8]?](repeating: nil, count: 14)
    #expect(throws: DecodeError.self) { try reading.rows(of: answer, nowSeconds: 0) }
    answer[0] = Self.key
    answer[1] = Self.bytes("x")
    answer[11] = [0xFF, 0xFF, 0xFF, 0xFF]
    answer[12] = []
    #expect(throws: DecodeError.self) { try reading.rows(of: answer, nowSeconds: 0) }
    answer[11] = Values.map(alternating: [Self.bytes("k"), Values.int(9)])
    answer[12] = Values.collection([])
    #expect(throws: DecodeError.self) { try reading.rows(of: answer, nowSeconds: 0) }
  }

  // MARK: Writing

  private func statements(_ change: RowChange) -> [RowChange.Statement] {
    change.statements(Self.table, nowSeconds: 1000, markerMicroseconds: 77)
  }

  @Test func `a row that was written at once is one INSERT`() {
    let cells = [Self.cell(1, 5, at: 9, end: 1030), Self.cell(3, 6, at: 9, element: "k", end: 1030)]
    let expected: [BoundValue] = [
      .bytes(Self.key), .bytes(Self.bytes("x")), .bytes(Values.int(5)), .unset,
      .bytes(Values.map(alternating: [Self.bytes("k"), Values.int(6)])), .bytes(Values.bigint(9)),
      .bytes(Values.int(30)),
    ]
    #expect(statements(.whole(Self.row(cells))) == [RowChange.Statement(kind: .insert, values: expected)])
  }

  @Test func `a row lives as long as its longest-lived cell`() {
    let cells = [
      Self.cell(1, 5, at: 9, end: 1030), Self.cell(3, 6, at: 8, element: "k"), Self.cell(3, 7, at: 9, element: "z"),
    ]
    let written = statements(.whole(Self.row(cells)))
    #expect(written.map(\.kind) == [.insert] + Array(repeating: .update(isStatic: false), count: 3))
    #expect(written[0].values.suffix(2) == [.bytes(Values.bigint(8)), .bytes(Values.int(0))])
    #expect(written[0].values[4] == .unset, "INSERT would hide the map's older elements")
  }

  @Test func `a row without cells has a time all the same`() {
    #expect(
      statements(.whole(Self.row([]))).first?.values.suffix(2) == [.bytes(Values.bigint(77)), .bytes(Values.int(0))])
  }

  @Test func `what is over is not written`() {
    #expect(statements(.whole(Self.row([Self.cell(1, 5, at: 9, end: 1000)]))).isEmpty)
    #expect(statements(.cells(Self.row([Self.cell(1, 5, at: 9, end: 1000)]))).isEmpty)
  }

  @Test func `elements of a list may end sooner than others`() {
    let cell = MovedCell(
      column: 2, value: Values.collection([7, 8, 9].map(Values.int)), writtenMicroseconds: 6, endSeconds: 0,
      elementEnds: [1000, 1050, 0])
    let written = statements(.whole(Self.row([cell])))
    #expect(written.map(\.kind) == [.insert], "all of it first, without what is over")
    #expect(written[0].values[3] == .bytes(Values.collection([8, 9].map(Values.int))))
    let expected: [BoundValue] = [
      .bytes(Values.bigint(7)), .bytes(Values.int(50)), .bytes(Values.int(0)), .bytes(Values.int(8)), .bytes(Self.key),
      .bytes(Self.bytes("x")),
    ]
    #expect(
      RowChange.whole(Self.row([cell])).followUps(Self.table, nowSeconds: 1000)
        == [RowChange.Statement(kind: .setElement(column: 2), values: expected)])
    #expect(cell.left(at: 1050)?.elementEnds == [])
  }

  // MARK: Comparing

  private func difference(_ there: [MovedCell]?, _ here: [MovedCell]?, limit: Int64 = 100, bareLimit: Int64? = 90)
    -> RowDifference
  {
    RowDifference(
      there: there.map { Self.row($0) }, here: here.map { Self.row($0) }, limitMicroseconds: limit,
      bareLimitMicroseconds: bareLimit)
  }

  @Test func `equal rows need nothing`() {
    let cells = [Self.cell(1, 5, at: 9)]
    #expect(difference(cells, cells) == difference(nil, nil))
    #expect(difference([], []).changes.isEmpty)
    #expect(difference(cells, [Self.cell(1, 5, at: 10)]).changes.isEmpty, "the same value, written again")
  }

  @Test func `what is gone there is deleted at its own time`() {
    let here = [Self.cell(1, 5, at: 9), Self.cell(3, 6, at: 12, element: "k")]
    #expect(difference(nil, here).changes == [.deleteRow(Self.row(here), atMicroseconds: 12)])
    #expect(difference([here[0]], here).changes == [.deleteCells(Self.row([here[1]]))])
    #expect(difference(nil, []).changes == [.deleteRow(Self.row([]), atMicroseconds: 90)])
  }

  @Test func `what is newer here than the last pass stays`() {
    let newer = Self.cell(1, 5, at: 101)
    #expect(difference(nil, [newer]).changes.isEmpty)
    #expect(difference(nil, [newer]).isNewerHere)
    #expect(difference(nil, [], bareLimit: nil).isNewerHere)
    #expect(difference([Self.cell(1, 4, at: 50)], [newer]).changes.isEmpty)
  }

  @Test func `only what differs is written`() {
    let there = [Self.cell(1, 5, at: 20), Self.cell(3, 6, at: 12, element: "k")]
    #expect(difference(there, [Self.cell(1, 4, at: 9), there[1]]).changes == [.cells(Self.row([there[0]]))])
    #expect(difference(there, nil).changes == [.whole(Self.row(there))])
  }

  @Test func `a list that lost its newest element is written anew`() {
    let change = difference([Self.cell(2, 1, at: 5)], [Self.cell(2, 2, at: 8)]).changes
    #expect(change == [.cells(Self.row([Self.cell(2, 1, at: 9)]))])
  }

  @Test func `rows are ordered as both sides tell them`() throws {
    let order = RowOrder(table: Self.table, clusteringTypes: [.text])
    let places = try ["b", "a"].map { try order.place(Self.row([], at: $0)) }
    let shared = try order.place(Self.row([], at: nil))
    #expect(order.compare(places[0], places[1]) < 0, "descending")
    #expect(order.compare(shared, places[0]) < 0)
    #expect(order.compare(shared, shared) == 0)
  }
}
