// The rows of a slice, page by page. A page is as long as about a megabyte of rows, so that memory is bounded whatever
// is in them.

import Base
import Client
import Data
import Frames
import Ring
import World

/// One side's way of reading a table.
struct TableReader {
  static let level = Consistency.localQuorum.rawValue

  let session: CQLSession
  let statement: SessionStatement
  let table: MovedTable
  let order: RowOrder

  init(_ table: MovedTable, _ session: CQLSession) async throws(SessionFailure) {
    self.table = table
    self.session = session
    statement = try await session.prepare(TableStatement.select.text(table))
    let columns = statement.prepared.resultColumns.dropFirst(table.partitionKey.count)
    order = RowOrder(table: table, clusteringTypes: columns.prefix(table.clustering.count).map(\.type))
  }
}

final class RowStream {
  private static let pageBytes = 1 << 20
  private static let pageRows = 10...2_000

  private let reader: TableReader
  private let slice: TokenSlice
  private let world: World
  private var reading: RowReading
  private var rows: [MovedRow] = []
  private var next = 0
  private var pagingState: [UInt8]?
  private var isOver = false
  private var rowsPerPage = 200
  private var last: RowOrder.Place?

  init(_ reader: TableReader, _ slice: TokenSlice, world: World) {
    self.reader = reader
    self.slice = slice
    self.world = world
    reading = RowReading(reader.table, clusteringTypes: reader.order.clusteringTypes)
  }

  /// The rows of the next page; nil behind the last one.
  func page() async throws(MigrationFailure) -> [MovedRow]? {
    if isOver { return nil }
    let nowSeconds = world.clock.wallSeconds
    let parameters = QueryParameters(
      consistency: TableReader.level,
      values: [.bytes(Values.bigint(slice.after)), .bytes(Values.bigint(slice.through))], skipsMetadata: true,
      pageSize: rowsPerPage, pagingState: pagingState, nowInSeconds: Int32(clamping: nowSeconds))
    let answer: Response
    do throws(SessionFailure) {
      answer = try await reader.session.execute(reader.statement, parameters)
    } catch { throw MigrationFailure(error) }
    guard case .rows(let page) = answer else { throw unreadable("the response is not a result set") }
    pagingState = page.pagingState
    isOver = page.pagingState == nil
    adapt(to: page.rows)
    var rows: [MovedRow] = []
    do throws(DecodeError) {
      for row in page.rows { rows += try reading.rows(of: row, nowSeconds: nowSeconds) }
    } catch { throw unreadable("\(error)") }
    return rows
  }

  private func adapt(to rows: [[[UInt8]?]]) {
    guard !rows.isEmpty else { return }
    let bytes = rows.reduce(0) { $0 + $1.reduce(0) { $0 + ($1?.count ?? 0) } }
    let wanted = Self.pageBytes / max(1, bytes / rows.count)
    rowsPerPage = min(max(wanted, Self.pageRows.lowerBound), Self.pageRows.upperBound)
  }

  /// The next row and its place, where two sides are read beside one another.
  func row() async throws(MigrationFailure) -> (row: MovedRow, place: RowOrder.Place)? {
    while next == rows.count {
      guard let page = try await page() else { return nil }
      rows = page
      next = 0
    }
    let row = rows[next]
    next += 1
    let place: RowOrder.Place
    do throws(DecodeError) { place = try reader.order.place(row) } catch { throw unreadable("\(error)") }
    // What is told in another order would look as if it were gone on one side, and be deleted.
    if let last, reader.order.compare(last, place) >= 0 {
      throw unreadable("its rows were returned in an unexpected order")
    }
    last = place
    return (row, place)
  }

  private func unreadable(_ reason: String) -> MigrationFailure {
    MigrationFailure("\(reader.session.endpoint): \(reader.table.fullName) cannot be read: \(reason)")
  }
}
