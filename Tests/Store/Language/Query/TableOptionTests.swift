import Sessions
import TestStore
import Testing

@Suite struct TableOptionTests {
  @Test func agreesWithCassandra() {
    let bed = TestBed()
    let lines = CassandraOptions.answers.split(separator: "\n").map(String.init)
    for (option, answer) in stride(from: 0, to: lines.count - 1, by: 2).map({ (lines[$0], lines[$0 + 1].dropFirst(2)) })
    {
      let error = bed.error("CREATE TABLE x (k int PRIMARY KEY, v int) WITH \(option)")
      let kinds = ["configuration", "syntax"]
      if !error.isEmpty || kinds.contains(where: { answer.hasPrefix($0) }) {
        let shown = kinds.contains(String(answer)) ? String(error.prefix { $0 != ":" }) : error
        #expect(shown == answer, "\(option)")
      } else {
        let name = option.prefix { $0 != " " }
        #expect(
          bed.rows("SELECT \(name) FROM system_schema.tables WHERE keyspace_name = 'k'") == [String(answer)],
          "\(option)")
      }
      _ = bed.rows("DROP TABLE IF EXISTS x")
    }
  }

  @Test func someDependOnOthers() {
    let bed = TestBed("CREATE TABLE t (k int PRIMARY KEY)")
    #expect(
      bed.error("ALTER TABLE t WITH min_index_interval = 4000")
        == "configuration: max_index_interval must be greater than or equal to min_index_interval (4000) (got 2048)")
    #expect(bed.error("ALTER TABLE t WITH max_index_interval = 5000") == "")
    #expect(bed.error("ALTER TABLE t WITH min_index_interval = 4000") == "")
    #expect(bed.error("ALTER TABLE t WITH max_index_interval = 3000") != "")
    // A leveled table has a larger chance from its beginning, not from a change on.
    let chance = "SELECT bloom_filter_fp_chance FROM system_schema.tables WHERE keyspace_name = 'k' AND table_name = "
    #expect(bed.error("ALTER TABLE t WITH compaction = {'class': 'LeveledCompactionStrategy'}") == "")
    #expect(bed.rows(chance + "'t'") == ["0.01"])
    #expect(
      bed.error("CREATE TABLE l (k int PRIMARY KEY) WITH compaction = {'class': 'LeveledCompactionStrategy'}") == "")
    #expect(bed.rows(chance + "'l'") == ["0.1"])
  }

  /// What is as always is not said (SchemaKeyspace.java).
  @Test func someShowOnlyWhereTheyDiffer() {
    let bed = TestBed(
      "CREATE TABLE t (k int PRIMARY KEY)",
      "CREATE TABLE u (k int PRIMARY KEY) WITH memtable = 'trie' AND incremental_backups = false")
    #expect(
      bed.rows(
        "SELECT memtable, cdc, allow_auto_snapshot, incremental_backups FROM system_schema.tables"
          + " WHERE keyspace_name = 'k'") == ["null|null|null|null", "trie|null|null|false"])
  }
}
