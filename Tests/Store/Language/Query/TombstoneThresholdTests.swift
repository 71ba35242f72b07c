import Base
import Sessions
import Storage
import TestWorld
import Testing

@Suite struct TombstoneThresholdTests {
  private func bed(warn: Int = 1, fail: Int = 0, answerBytes: Int = 1 << 20) throws -> WatchedReads {
    var options = StoreOptions()
    options.maxResponseBytes = answerBytes
    return WatchedReads(try StoreReplica(options)) {
      $0.tombstoneWarnThreshold = warn
      $0.tombstoneFailureThreshold = fail
    }
  }

  private func warning(live: Int, dead: Int) -> String {
    "Read \(live) live rows and \(dead) tombstone cells for query on k.t (see tombstone_warn_threshold)"
  }

  @Test(arguments: [
    ("DELETE FROM t WHERE p = 1 AND c = 1", 3, 1), ("DELETE FROM t WHERE p = 1 AND c > 1", 2, 1),
    ("DELETE FROM t USING TIMESTAMP 1 WHERE p = 1", 4, 1), ("DELETE v FROM t WHERE p = 1 AND c = 1", 4, 1),
    ("DELETE s FROM t WHERE p = 1", 4, 1), ("UPDATE t SET m = m - {1, 2} WHERE p = 1 AND c = 1", 4, 2),
    ("UPDATE t USING TTL 1 SET v = 1 WHERE p = 1 AND c = 1", 4, 1),
    ("INSERT INTO t (p, c, v) VALUES (1, 9, 9) USING TTL 1", 4, 1),
    ("UPDATE t USING TTL 100 SET v = 1 WHERE p = 1 AND c = 1", 4, 0),
    ("UPDATE t SET m = {3} WHERE p = 1 AND c = 1", 4, 0),
  ])
  func eachTombstoneCountsOnce(_ change: String, _ live: Int, _ dead: Int) throws {
    for answerBytes in [1, 1 << 20] {
      let bed = try bed(answerBytes: answerBytes)
      for c in 0..<4 { try bed.write("INSERT INTO t (p, c, v, m) VALUES (1, \(c), 0, {1, 2})") }
      try bed.write(change)
      bed.clock.advance(.seconds(2))
      for rest in ["", " WHERE p = 1", " WHERE p = 1 ORDER BY c DESC"] {
        #expect(try bed.page("SELECT * FROM t" + rest).warnings == (dead == 0 ? [] : [warning(live: live, dead: dead)]))
      }
    }
  }

  @Test func aReadWarnsAtOneThresholdAndFailsBeyondTheOther() throws {
    let bed = try bed(warn: 3, fail: 4)
    for c in 0..<5 { try bed.write("DELETE FROM t WHERE p = 1 AND c = \(c)") }
    try bed.write("INSERT INTO t (p, c) VALUES (1, 5)")
    let text = "SELECT c FROM t WHERE p = 1 AND c >= "
    #expect(try bed.page(text + "3").warnings == [])
    #expect(try bed.page(text + "2").warnings == [warning(live: 1, dead: 3)])
    #expect(try bed.page(text + "1").rows == ["5"])
    let failure = try #require(bed.failure(text + "0"))
    #expect(failure.code == 0x1300)
    for part in ["READ_TOO_MANY_TOMBSTONES", "over 4 tombstones in k.t", "tombstone_failure_threshold", "/127.0.0.1"] {
      #expect(failure.message.contains(part))
    }
  }

  @Test func zeroTurnsAThresholdOff() throws {
    let bed = try bed(warn: 0, fail: 0)
    try bed.write("DELETE FROM t WHERE p = 1 AND c = 1")
    #expect(try bed.page("SELECT c FROM t").warnings == [])
  }
}
