// The JSON of `GET /figures`. Each node answers with a report about itself alone, and the reports are merged.

import Base
import Query
import Web

struct ClusterFigures: APIObject {
  struct NodeLine: APIObject {
    static var blank: Self { Self() }
    var address = ""
    var problem: String?
    var version: String?
    var uptimeSeconds: Int64?
    var freeBytes: Int64?
    var farthestPeer: String?
    var roundTripMicroseconds: Int64?
    var work: [WorkItem] = []

    mutating func list(_ field: inout APIFields) {
      field("address", &address)
      field("problem", &problem, "Why its figures are missing.")
      field("version", &version)
      field("uptime_seconds", &uptimeSeconds)
      field("free_bytes", &freeBytes, "On its data disk.")
      field("farthest_peer", &farthestPeer, "The address of the node with the longest round trip from it.")
      field("round_trip_us", &roundTripMicroseconds, "To that node, when it was last asked.")
      field("work", &work, "Its repairs, compactions and streams.")
    }
  }

  struct Statement: APIObject {
    static let blank = Self()
    var text = ""
    var count: Int64 = 0
    var failures: Int64 = 0
    var totalMicroseconds: Int64 = 0

    mutating func list(_ field: inout APIFields) {
      field("statement", &text, "Without its values.")
      field("count", &count)
      field("failures", &failures)
      field("total_us", &totalMicroseconds)
    }
  }

  static var blank: Self { Self() }
  static let maxStatements = 50

  var sampleSeconds = RequestHistory.sampleSeconds
  var nodes: [NodeLine] = []
  var samples: [RequestSample] = []
  var statements: [Statement] = []

  mutating func list(_ field: inout APIFields) {
    field("sample_seconds", &sampleSeconds)
    field("nodes", &nodes)
    field("samples", &samples, "The CQL requests that the nodes have coordinated in the last hour, the oldest first.")
    field("statements", &statements, "Those with the most time since the nodes started, from each node's top 50.")
  }
}

extension ClusterFigures {
  init(merging reports: [ClusterFigures]) {
    self.init()
    nodes = reports.flatMap(\.nodes)
    var byTime: [Int64: RequestSample] = [:]
    for sample in reports.flatMap(\.samples) {
      byTime[sample.startMilliseconds, default: RequestSample(startMilliseconds: sample.startMilliseconds)].add(sample)
    }
    samples = byTime.values.sorted { $0.startMilliseconds < $1.startMilliseconds }
    var byText: [String: Statement] = [:]
    for statement in reports.flatMap(\.statements) {
      var sum = byText[statement.text] ?? Statement(text: statement.text)
      sum.count &+= statement.count
      sum.failures &+= statement.failures
      sum.totalMicroseconds &+= statement.totalMicroseconds
      byText[statement.text] = sum
    }
    statements = Self.costliest(Array(byText.values))
  }

  static func costliest(_ statements: [Statement]) -> [Statement] {
    Array(statements.sorted { ($1.totalMicroseconds, $0.text) < ($0.totalMicroseconds, $1.text) }.prefix(maxStatements))
  }
}

extension ClusterFigures.Statement {
  init(_ total: StatementTotal) {
    self.init(
      text: total.text, count: total.count, failures: total.failures, totalMicroseconds: total.microseconds)
  }
}

extension ClusterFigures: ByteCodable {
  func encode(to writer: inout ByteWriter) { writer.lengthPrefixed(json.utf8) }

  init(from reader: inout ByteReader) throws(DecodeError) {
    guard let json = try? JSON(parsing: try reader.lengthPrefixed()) else { throw .badValue("figures") }
    self.init(response: json)
  }
}
