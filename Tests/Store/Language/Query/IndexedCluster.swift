// A query engine over real stores and their indexes, for tests of index plans.

import Base
import Coordinator
import Data
import Ring
import Storage
import TestStore
import Testing

@testable import Query

final class IndexedCluster {
  let data: ReplicatedData
  let bed: TestBed

  init(_ schema: [String], nodes: Int = 3, vectorBytes: Int = 1 << 24) throws {
    var options = StoreOptions()
    options.vectorBytes = vectorBytes
    data = try ReplicatedData(options, nodes: nodes)
    bed = TestBed(keyspace: nil, data: data)
    let keyspace = "CREATE KEYSPACE k WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}"
    for statement in [keyspace, "USE k"] + schema { write(statement) }
    data.index(Array(try #require(bed.metadata.snapshot.schema.keyspace("k")).tables.values))
    for host in data.hosts { data.maintain(host, steps: 40) }
  }

  func write(_ statement: String, at level: Consistency = .all) {
    bed.clock.advance(.milliseconds(1))
    #expect(bed.error(statement) { $0.consistency = level } == "", "\(statement.prefix(200))")
  }

  func load(_ statements: [String]) {
    for start in stride(from: 0, to: statements.count, by: 50) {
      write("BEGIN UNLOGGED BATCH \(statements[start...].prefix(50).joined(separator: ";")) APPLY BATCH")
    }
  }

  func rows(_ statement: String, at level: Consistency, pageSize: Int = 5_000) -> [String] {
    Array(bed.pages(statement, size: pageSize) { $0.consistency = level }.joined())
  }

  /// The rows, and what it took to find them.
  func measure(_ statement: String, at level: Consistency) -> (rows: [String], reads: Int, entries: Int) {
    let reads = data.dataReads
    let entries = data.indexEntriesRead
    let rows = rows(statement, at: level)
    return (rows, data.dataReads - reads, data.indexEntriesRead - entries)
  }

  func trace(_ statement: String, at level: Consistency) -> [String] {
    let trace = RequestTrace(id: UUID(high: 1, low: 1), clock: bed.clock)
    let error = bed.error(statement) {
      $0.consistency = level
      $0.trace = trace
    }
    #expect(error == "")
    return trace.events.map(\.text)
  }
}
