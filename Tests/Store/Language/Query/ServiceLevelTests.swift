// SERVICE LEVEL statements: their rules, their lists and their bytes.

import Access
import Base
import Data
import Metadata
import Query
import TestStore
import Testing

@Suite struct ServiceLevelTests {
  private let bed = TestBed(keyspace: nil)

  init() {
    run(
      "CREATE ROLE web", "CREATE ROLE spark", "CREATE SERVICE LEVEL oltp WITH timeout = 2s",
      "create service_level OLAP with SHARES = 250 and timeout = 10s and workload_type = 'batch'",
      "ATTACH SERVICE LEVEL oltp TO web", "ATTACH SERVICE_LEVEL 'olap' TO spark")
  }

  private func ask(_ text: String) -> [String] { bed.rows(text) { $0.principal = .role("cassandra") } }

  private func run(_ statements: String...) {
    for text in statements { #expect(ask(text) == ["void"], "\(text)") }
  }

  @Test func levelsAreListedAndAltered() {
    #expect(ask("LIST ALL SERVICE LEVELS") == ["olap|10s|batch|250|20.00%", "oltp|2s|null|1000|80.00%"])
    #expect(ask("LIST ALL ATTACHED SERVICE_LEVELS") == ["spark|olap", "web|oltp"])
    #expect(ask("LIST ATTACHED SERVICE LEVEL OF web") == ["web|oltp"])
    run(
      "ALTER SERVICE LEVEL olap WITH timeout = null", "CREATE SERVICE LEVEL IF NOT EXISTS olap",
      "DROP SERVICE LEVEL IF EXISTS other")
    #expect(ask("LIST SERVICE LEVEL olap") == ["olap|null|batch|250"])
  }

  @Test func aRoleInheritsTheStrictestOfEachOption() {
    run("CREATE ROLE ann", "GRANT web TO spark", "GRANT spark TO ann")
    let expected = ["workload_type|olap|batch", "timeout|oltp|2s", "shares|olap|250"]
    #expect(ask("LIST EFFECTIVE SERVICE LEVEL OF ann") == expected)
    run("DETACH SERVICE LEVEL FROM spark")
    #expect(ask("LIST EFFECTIVE SERVICE LEVEL OF ann").last == "shares|oltp|1000")
  }

  @Test func anAttachmentEndsWithItsRoleOrLevel() {
    run("DROP ROLE web", "CREATE ROLE web", "DROP SERVICE LEVEL olap", "CREATE SERVICE LEVEL olap")
    #expect(ask("LIST ALL ATTACHED SERVICE LEVELS").isEmpty)
  }

  @Test(arguments: [
    ("CREATE SERVICE LEVEL olap", "already exists"), ("CREATE SERVICE LEVEL 'a b'", "letters, digits"),
    ("CREATE SERVICE LEVEL 'default'", "reserved"), ("DROP SERVICE LEVEL x", "x doesn't exist"),
    ("ALTER SERVICE LEVEL x WITH shares = 1", "x doesn't exist"), ("LIST SERVICE LEVEL x", "x doesn't exist"),
    ("ATTACH SERVICE LEVEL x TO web", "x doesn't exist"), ("ATTACH SERVICE LEVEL olap TO x", "Role x doesn't"),
    ("CREATE SERVICE LEVEL x WITH shares = 0", "1 to 1000"), ("CREATE SERVICE LEVEL x WITH shares = 1001", "1 to 1000"),
    ("CREATE SERVICE LEVEL x WITH timeout = -1s", "1ms to"), ("CREATE SERVICE LEVEL x WITH timeout = 5us", "1ms to"),
    ("CREATE SERVICE LEVEL x WITH workload_type = 'fast'", "'batch'"), ("CREATE SERVICE LEVEL x WITH a = 1", "Unknown"),
    ("CREATE SERVICE LEVEL x WITH shares = 1 AND shares = 2", "Multiple"), ("ATTACH", "syntax"),
  ])
  func badStatementsAreRefused(text: String, reason: String) { #expect(ask(text).joined().contains(reason)) }

  @Test(arguments: [Principal.role("spark"), .anonymous]) func onlySuperusersManageLevels(principal: Principal) {
    for text in ["DETACH SERVICE LEVEL FROM spark", "LIST ALL SERVICE LEVELS"] {
      let error = bed.error(text) { $0.principal = principal }
      #expect(error.hasPrefix("unauthorized"))
    }
  }

  @Test func theirNumberIsLimited() {
    for number in 2..<ServiceLevels.maxCount { run("CREATE SERVICE LEVEL s\(number)") }
    #expect(ask("CREATE SERVICE LEVEL more").joined().contains("at most 16"))
  }

  @Test func theLogAndTheRecordKeepThem() throws {
    run("ALTER SERVICE LEVEL olap WITH timeout = null", "DETACH SERVICE LEVEL FROM web", "DROP SERVICE LEVEL oltp")
    var replayed = ClusterMetadata.empty
    for bytes in bed.changer.log {
      let decoded = bytes.withReader { (reader: inout ByteReader) in try? SchemaChange(from: &reader) }
      let change = try #require(decoded)
      replayed = try replayed.applying(change)
    }
    #expect(try ClusterMetadata(encoded: replayed.encoded).serviceLevels == bed.metadata.snapshot.cluster.serviceLevels)
  }
}
