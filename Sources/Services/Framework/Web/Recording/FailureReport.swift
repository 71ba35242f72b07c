// The response of `GET /failures`: failed requests, and how complete each node's record of them is.

import Base

public struct FailureReport: APIObject, Sendable {
  public static var blank: Self { Self() }

  public struct Failure: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var atMilliseconds: Int64 = 0
    public var node = ""
    public var requestID = ""
    public var account: UUID?
    public var method = ""
    public var route = ""
    public var operation = ""
    public var status = 0
    public var durationMilliseconds = 0
    public var problem = ""
    public var cause = ""
    public var replicas: [String] = []

    public mutating func list(_ field: inout APIFields) {
      field("at_ms", &atMilliseconds)
      field("node", &node)
      field("request_id", &requestID)
      field("account", &account)
      field("method", &method)
      field("route", &route, "The route's pattern. Empty if the request reached no route.")
      field("operation", &operation)
      field("status", &status)
      field("duration_ms", &durationMilliseconds)
      field("problem", &problem, "The last part of the problem's type.")
      field("cause", &cause)
      field("replicas", &replicas, "The nodes that were down or slow, if the store failed.")
    }
  }

  public struct Dropped: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var operation = ""
    public var status = 0
    public var problem = ""
    public var count = 0
    public var untilMilliseconds: Int64 = 0

    public mutating func list(_ field: inout APIFields) {
      field("operation", &operation)
      field("status", &status)
      field("problem", &problem)
      field("count", &count)
      field("until_ms", &untilMilliseconds, "The time of the newest one that was dropped.")
    }
  }

  public struct Source: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var address = ""
    public var problem: String?
    public var sinceMilliseconds: Int64?
    public var matchCount = 0
    public var dropped: [Dropped] = []

    public mutating func list(_ field: inout APIFields) {
      field("address", &address)
      field("problem", &problem, "Why the node could not be asked.")
      field("since_ms", &sinceMilliseconds, "When the node started. It knows no earlier failures.")
      field("matches", &matchCount, "Including those beyond the limit.")
      field("dropped", &dropped, "The failures that no longer fit into the node's memory.")
    }
  }

  public var failures: [Failure] = []
  public var nodes: [Source] = []

  public mutating func list(_ field: inout APIFields) {
    field("failures", &failures, "Newest first.")
    field("nodes", &nodes)
  }

  public static func missing(_ address: String, because problem: String) -> Self {
    Self(nodes: [Source(address: address, problem: problem)])
  }

  public static func merging(_ reports: [Self], limit: Int) -> Self {
    let failures = reports.flatMap { $0.failures }.sorted { $0.atMilliseconds > $1.atMilliseconds }
    let nodes = reports.flatMap { $0.nodes }.sorted { $0.address < $1.address }
    return Self(failures: Array(failures.prefix(limit)), nodes: nodes)
  }
}

extension FailureReport: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.lengthPrefixed(json.utf8) }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    guard let json = try? JSON(parsing: try reader.lengthPrefixed()) else { throw .badValue("failures") }
    self.init(response: json)
  }
}
