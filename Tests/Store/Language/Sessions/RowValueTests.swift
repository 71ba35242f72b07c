import Base
import Data
import Sessions
import Testing

private enum Colour: String, RowValue { case red, green }

@Suite struct RowValueTests {
  /// One row of the columns given.
  private func row(_ columns: [(String, CQLType, CQLValue)]) throws -> ResultRow {
    let rows = try Rows(
      columns: columns.map { ResultColumn(keyspace: "k", table: "t", name: $0.0, type: $0.1) },
      rows: [columns.map(\.2)])
    return try #require(rows.first)
  }

  @Test func whatIsWrongIsNamed() throws {
    let row = try row([("a", .int, 1), ("b", .text, .null), ("c", .text, "blue"), ("d", .list(.int), .list([1]))])
    func message<Value: RowValue>(_ name: String, _ type: Value.Type) -> String {
      do throws(QueryFailure) {
        let value: Value = try row.required(name)
        return "read \(value)"
      } catch { return error.message }
    }
    #expect(message("x", String.self) == "the result has no column x")
    #expect(message("a", String.self) == "column a of type int cannot be read as String")
    #expect(message("b", String.self) == "column b is null")
    #expect(message("c", Colour.self) == "column c of type text cannot be read as Colour")
    #expect(message("d", [String].self) == "column d of type list<int> cannot be read as Array<String>")
    #expect(message("a", Int.self) == "read 1")
    #expect(throws: QueryFailure.self) { try row.optional("a") as String? }
    #expect(throws: QueryFailure.self) { try row.optional("x") as String? }
  }

  @Test func nullHasItsPlace() throws {
    let row = try row([("a", .text, .null), ("b", .set(.text), .null), ("c", .map(.text, .int), .null)])
    #expect(try row.optional("a") as String? == nil)
    #expect(try row.optional("a") as Colour? == nil)
    #expect(try row.required("b") as [String] == [])
    #expect(try row.required("c") as [String: Int] == [:])
  }

  @Test func enumsAreTheirRawValues() throws {
    let row = try row([("a", .text, "green")])
    #expect(try row.required("a") == Colour.green)
    #expect(try row.optional("a") == Colour.green)
  }
}
