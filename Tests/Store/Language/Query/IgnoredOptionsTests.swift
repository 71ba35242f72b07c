import Query
import TestStore
import Testing

@Suite struct IgnoredOptionsTests {
  private let bed = TestBed("CREATE TABLE t (k int PRIMARY KEY)")

  private func warnings(_ statement: String) throws -> [String] { try bed.result(statement).get().warnings }

  @Test func anOptionWithoutEffectIsNamed() throws {
    let leveled = "compaction = {'class': 'LeveledCompactionStrategy'}"
    let created = try warnings("CREATE TABLE u (k int PRIMARY KEY) WITH cdc = true AND \(leveled)")
    #expect(created.first == "These table options have no effect: cdc, compaction")
    #expect(created.last?.contains("marquee backup export") == true)
    #expect(
      try warnings("ALTER TABLE t WITH read_repair = 'NONE'") == ["These table options have no effect: read_repair"])
    #expect(try warnings("ALTER KEYSPACE k WITH durable_writes = false").first?.hasPrefix("durable_writes") == true)
  }

  @Test func defaultsAndOptionsWithAnEffectGetNoWarning() throws {
    let options = "cdc = false AND speculative_retry = 'NEVER' AND gc_grace_seconds = 9 AND crc_check_chance = 1"
    #expect(try warnings("CREATE TABLE u (k int PRIMARY KEY) WITH \(options)") == [])
    #expect(try warnings("ALTER TABLE t WITH \(options)") == [])
  }
}
