// Long histories of schema changes, right and wrong ones mixed: who applies the log of them ends in the same schema.

import Base
import Data
import TestStore
import Testing

/// Statements about few names, so that they meet.
struct RandomSchemaStatements {
  var generator: SeededGenerator
  private var count = 0

  init(seed: UInt64) { generator = SeededGenerator(seed: seed) }

  private mutating func pick(_ texts: [String]) -> String { texts[generator.below(texts.count)] }
  private mutating func keyspace() -> String { pick(["ka", "ka", "ka", "kb"]) }
  private mutating func table() -> String { "\(keyspace()).\(pick(["ta", "tb", "tc"]))" }
  private mutating func column() -> String { pick(["a", "b", "c", "d", "e", "p", "q"]) }
  private mutating func type() -> String {
    pick(["int", "text", "counter", "list<int>", "frozen<map<text, int>>", "tuple<int, text>", "nope"])
  }

  private mutating func replication() -> String {
    pick([
      "{'class': 'SimpleStrategy', 'replication_factor': 2}", "{'class': 'SimpleStrategy'}", "{'class': 'Nope'}",
      "{'class': 'NetworkTopologyStrategy', 'replication_factor': 3}", "{'class': 'NetworkTopologyStrategy'}",
      "{'class': 'NetworkTopologyStrategy', 'datacenter1': 2}", "{'class': 'NetworkTopologyStrategy', 'other': 2}",
      "{'class': 'NetworkTopologyStrategy', 'datacenter1': 0}",
    ])
  }

  private mutating func options() -> String {
    pick([
      "comment = 'it''s'", "gc_grace_seconds = 5 AND comment = 'x'", "default_time_to_live = 7", "cdc = true",
      "cdc = false", "caching = {'keys': 'NONE'}", "nope = 1", "gc_grace_seconds = -1",
    ])
  }

  private mutating func createTable() -> String {
    count += 1
    let columns = (0..<generator.below(3)).map { _ in "\(column()) \(type())\(pick(["", "", " static"]))" }
    let key = pick(["PRIMARY KEY (p, q)", "PRIMARY KEY (p, q)", "PRIMARY KEY (p)"])
    let all = ["p int", "q text"] + columns + [key]
    let head = "CREATE TABLE \(pick(["", "IF NOT EXISTS "]))\(table()) (\(all.joined(separator: ", ")))"
    // Now and then the id of the table before.
    let id = UUID(random: 42, UInt64(count - generator.below(8) / 7))
    return head + " WITH id = \(id)\(pick([" AND ", " AND cdc = true AND "]))" + options()
  }

  private mutating func alterTable() -> String {
    let head = "ALTER TABLE \(pick(["", "IF EXISTS "]))\(table()) "
    switch generator.below(4) {
    case 0: return head + "ADD \(pick(["", "IF NOT EXISTS "]))\(column()) \(type())"
    case 1: return head + "DROP \(pick(["", "IF EXISTS "]))\(column())"
    case 2: return head + "RENAME \(pick(["", "IF EXISTS "]))\(pick(["p", "q", "a"])) TO \(column())"
    default: return head + "WITH " + options()
    }
  }

  mutating func next() -> String {
    switch generator.below(20) {
    case 0...1:
      return "CREATE KEYSPACE \(pick(["", "IF NOT EXISTS "]))\(keyspace()) WITH replication = \(replication())"
    case 2:
      return "ALTER KEYSPACE \(pick(["", "IF EXISTS "]))\(pick([keyspace(), "system_traces"])) WITH "
        + pick(["durable_writes = false", "nope = 1", "replication = \(replication())"])
    case 3: return "DROP KEYSPACE \(pick(["", "IF EXISTS "]))\(pick(["kb", "kb", "kb", "ka", "kc"]))"
    case 4...8: return createTable()
    case 9...17: return alterTable()
    case 18: return "DROP TABLE \(pick(["", "IF EXISTS "]))\(table())"
    default: return "TRUNCATE \(table())"
    }
  }
}

@Suite struct SchemaHistoryTests {
  @Test(arguments: 1...4 as ClosedRange<UInt64>)
  func theSameLogMakesTheSameSchema(seed: UInt64) throws {
    let bed = TestBed(keyspace: nil)
    var statements = RandomSchemaStatements(seed: seed)
    for _ in 0..<2000 { _ = bed.rows(statements.next()) }
    #expect(bed.changer.log.count > 500)
    // Another node that applies the same log.
    let other = try bed.changer.log.reduce(ClusterMetadata.empty) { schema, bytes in
      let change = try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in
        try SchemaChange(from: &reader)
      }
      return try schema.applying(change)
    }
    #expect(other.encoded == bed.metadata.snapshot.cluster.encoded, "seed \(seed)")
  }
}
