import Data
import Query
import TestStore
import Testing

@Suite struct SchemaUpgradeTests {
  private static let needed = [
    "CREATE KEYSPACE IF NOT EXISTS n WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}",
    "CREATE TABLE IF NOT EXISTS n.films (id text, at int, title text, cast list<text>, \"Size\" int static,"
      + " PRIMARY KEY ((id), at)) WITH CLUSTERING ORDER BY (at DESC) AND gc_grace_seconds = 10 AND comment = 'it''s'",
  ]

  private let bed = TestBed()

  private func upgrade() throws -> SchemaUpgrade {
    try SchemaUpgrade(creating: Self.needed, in: bed.metadata.snapshot.schema)
  }

  /// Runs what is missing, after which nothing is.
  private func apply(_ expected: [String]) throws {
    #expect(try upgrade().statements == expected)
    for statement in try upgrade().statements { _ = bed.rows(statement) }
    #expect(try upgrade() == SchemaUpgrade(creating: [], in: bed.metadata.snapshot.schema))
  }

  @Test func whatIsNotThereIsMade() throws {
    try apply(Self.needed)
    _ = bed.rows("DROP TABLE n.films")
    try apply([Self.needed[1]])
  }

  @Test func whatAnOlderTableLacksIsAdded() throws {
    _ = bed.rows(Self.needed[0])
    _ = bed.rows(
      "CREATE TABLE n.films (id text, at int, title text, more int, PRIMARY KEY ((id), at)) "
        + "WITH CLUSTERING ORDER BY (at DESC) AND comment = 'old' AND speculative_retry = 'ALWAYS'")
    try apply([
      "ALTER TABLE n.films ADD IF NOT EXISTS \"Size\" int static",
      "ALTER TABLE n.films ADD IF NOT EXISTS cast list<text>",
      "ALTER TABLE n.films WITH comment = 'it''s'",
      "ALTER TABLE n.films WITH gc_grace_seconds = 10",
    ])
  }

  @Test(arguments: [
    ("id text PRIMARY KEY, at int, \"Size\" int", "", "n.films has the key ((id text)), not ((id text), at int DESC)"),
    (
      "id text, at int, PRIMARY KEY (id, at)", "",
      "n.films has the key ((id text), at int), not ((id text), at int DESC)"
    ),
    (
      "id text, at int, title int, PRIMARY KEY (id, at)", "WITH CLUSTERING ORDER BY (at DESC)",
      "n.films has the column title int, not title text"
    ),
    (
      "id text, at int, \"Size\" int, PRIMARY KEY (id, at)", "WITH CLUSTERING ORDER BY (at DESC)",
      "n.films has the column \"Size\" int, not \"Size\" int static"
    ),
  ])
  func whatNoStatementChangesIsSaid(columns: String, options: String, obstacle: String) throws {
    _ = bed.rows(Self.needed[0])
    _ = bed.rows("CREATE TABLE n.films (\(columns)) \(options)")
    #expect(try upgrade().obstacles.first == obstacle)
  }
}
