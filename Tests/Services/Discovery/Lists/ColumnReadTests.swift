// The reads of a long history: rows with a TTL or a null, taken a column at a time.

import Base
import Sessions
import TestCompany
import TestStore
import TestWorld
import Testing

@Suite struct ColumnReadTests {
  @Test func expiredAndNullCellsAreAbsent() throws {
    let company = try Company()
    try company.cql("CREATE TABLE marquee.t (p INT, c TEXT, n BIGINT, b BOOLEAN, PRIMARY KEY (p, c))")
    for statement in [
      "INSERT INTO marquee.t (p, c, n, b) VALUES (1, 'a', -2, null) USING TTL 100",
      "INSERT INTO marquee.t (p, c, n, b) VALUES (1, 'b', blobAsBigint(0x), false)",
      "UPDATE marquee.t USING TTL 10 SET b = true WHERE p = 1 AND c = 'b'",
      "INSERT INTO marquee.t (p, c, n) VALUES (1, 'c', 3) USING TTL 10",
      "UPDATE marquee.t SET b = false WHERE p = 1 AND c = 'c'",
      "UPDATE marquee.t USING TTL 10 SET n = 4 WHERE p = 1 AND c = 'd'",
      "UPDATE marquee.t SET n = null WHERE p = 1 AND c = 'e'",
    ] { try company.cql(statement) }
    func read() throws -> Rows {
      try company.loop.run { try await company.session.execute("SELECT c, n, b FROM marquee.t WHERE p = 1 LIMIT 9") }
    }
    #expect(try read().texts("c") == ["a", "b", "c", "d"] && read().integers("n") == [-2, nil, 3, 4])
    #expect(try read().booleans("b") == [nil, true, false, nil])
    company.loop.clock.advance(.seconds(20))
    #expect(try read().texts("c") == ["a", "b", "c"] && read().integers("n") == [-2, nil, nil])
    #expect(try read().booleans("b") == [nil, nil, false])
    company.loop.clock.advance(.seconds(100))
    #expect(try read().texts("c") == ["b", "c"])
    #expect(throws: QueryFailure.self) { try read().texts("n") }
  }
}
