import ServicesSchema
import Testing

@Suite struct ServicesSchemaTests {
  @Test func eachStatementNamesTheKeyspace() {
    let statements = ServicesSchema.statements(replication: "{'class': 'X'}")
    #expect(statements.first == "CREATE KEYSPACE IF NOT EXISTS marquee WITH replication = {'class': 'X'}")
    #expect(statements.count > 10)
    let tables = statements.filter { !$0.hasPrefix("CREATE KEYSPACE") }
    #expect(tables.count == statements.count - 2)
    #expect(
      tables.allSatisfy { text in
        ["marquee.", "marquee_strong."].contains { text.hasPrefix("CREATE TABLE IF NOT EXISTS \($0)") }
          && text.last != ";"
      })
  }
}
