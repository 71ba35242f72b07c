// Which CQL roles and IP addresses cause this node's load.

import Query
import Web

public struct ClientReport: APIObject {
  public struct Client: APIObject {
    public static var blank: Self { Self() }
    public var role = ""
    public var address = ""
    public var connections: Int64 = 0
    public var requests: Int64 = 0
    public var failures: Int64 = 0
    public var microseconds: Int64 = 0

    public mutating func list(_ field: inout APIFields) {
      field("role", &role)
      field("address", &address, "The client's IP address.")
      field("connections", &connections, "Those that are open now.")
      field("requests", &requests, "The reads, writes and batches that this node has coordinated since it started.")
      field("failures", &failures)
      field("total_us", &microseconds, "The sum of the requests' latencies.")
    }
  }

  public static var blank: Self { Self() }
  public var clients: [Client] = []

  public mutating func list(_ field: inout APIFields) { field("clients", &clients, "Sorted by total_us, descending.") }
}

extension ClientReport {
  init(totals: [ClientTotal]) {
    clients = totals.sorted { $0.microseconds > $1.microseconds }.map {
      Client(
        role: $0.client.role, address: $0.client.address, connections: Int64($0.connections), requests: $0.requests,
        failures: $0.failures, microseconds: $0.microseconds)
    }
  }
}
