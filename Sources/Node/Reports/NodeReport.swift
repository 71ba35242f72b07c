// The JSON of `GET /node`: one node's state, with what it knows of the keyspaces and of the other members.

import Web

public struct NodeReport: APIObject, Sendable {
  public enum Mode: String, CaseIterable, APIValue, Sendable {
    case starting, joining, normal, leaving, draining, drained
  }

  public struct MemberLine: APIObject, Sendable {
    public static let blank = Self()
    public var hostID = ""
    public var internodePort = 0
    public var schemaVersion: String?

    public mutating func list(_ field: inout APIFields) {
      field("host_id", &hostID)
      field("internode_port", &internodePort)
      field("schema_version", &schemaVersion, "Null while the node is down.", presence: .nullable)
    }
  }

  public struct KeyspaceLine: APIObject, Sendable {
    public static let blank = Self()
    public var name = ""
    public var strategy = ""
    public var factors: [String: Int] = [:]
    public var ownership: [String: Double] = [:]
    public var tables: [String] = []
    public var tablesWithoutAutoCompaction: [String] = []

    public mutating func list(_ field: inout APIFields) {
      field("name", &name)
      field("strategy", &strategy, "The replication strategy's class.")
      field("factors", &factors, "The strategy's options.")
      field("ownership", &ownership, "By host ID: the share of all tokens that the node replicates, from 0 to 1.")
      field("tables", &tables)
      field("tables_without_auto_compaction", &tablesWithoutAutoCompaction)
    }
  }

  public struct RowCache: APIObject, Sendable {
    public static let blank = Self()
    public var partitions = 0
    public var sizeBytes = 0
    public var capacityBytes = 0
    public var hits: Int64 = 0
    public var requests: Int64 = 0

    public mutating func list(_ field: inout APIFields) {
      field("partitions", &partitions)
      field("size_bytes", &sizeBytes)
      field("capacity_bytes", &capacityBytes)
      field("hits", &hits)
      field("requests", &requests, "All local reads.")
    }
  }

  public static let blank = Self()

  public var mode = Mode.starting
  public var releaseVersion = ""
  public var partitioner = ""
  public var snitch = ""
  public var generation: Int64 = 0
  public var uptimeSeconds: Int64 = 0
  public var isCQLEnabled = false
  public var logLevel = LogLevelName.info
  public var storageMemoryBytes: Int64 = 0
  public var rowCache = RowCache.blank
  public var compactions = CompactionStatistics.blank
  public var reads = LatencyHistogram.blank
  public var writes = LatencyHistogram.blank
  public var digestMismatches: Int64 = 0
  public var peerRequests: Int64 = 0
  public var failedPeerRequests: Int64 = 0
  public var members: [MemberLine] = []
  public var keyspaces: [KeyspaceLine] = []

  public mutating func list(_ field: inout APIFields) {
    field("mode", &mode)
    field("release_version", &releaseVersion, "The Cassandra release that drivers are told.")
    field("partitioner", &partitioner)
    field("snitch", &snitch)
    field("generation", &generation, "The gossip generation, which rises with each start.")
    field("uptime_seconds", &uptimeSeconds)
    field("is_cql_enabled", &isCQLEnabled)
    field("log_level", &logLevel)
    field("storage_memory_bytes", &storageMemoryBytes, "Memory used by the block cache and memtables.")
    field("row_cache", &rowCache)
    field("compactions", &compactions)
    field("reads", &reads, "The successful reads that this node has coordinated.")
    field("writes", &writes, "The same for writes and batches.")
    field("digest_mismatches", &digestMismatches)
    field("peer_requests", &peerRequests)
    field("failed_peer_requests", &failedPeerRequests)
    field("members", &members)
    field("keyspaces", &keyspaces)
  }
}

public struct CompactionStatistics: APIObject, Sendable {
  public struct Job: APIObject, Sendable {
    public static let blank = Self()
    public var id = ""
    public var kind = CompactionKind.compaction
    public var keyspace: String?
    public var table: String?
    public var bytesScanned: Int64 = 0

    public mutating func list(_ field: inout APIFields) {
      field("id", &id, format: "uuid")
      field("kind", &kind)
      field("keyspace", &keyspace)
      field("table", &table)
      field("bytes_scanned", &bytesScanned)
    }
  }

  public static let blank = Self()
  public var pending = 0
  public var pendingByTable: [String: Int] = [:]
  public var completed: Int64 = 0
  public var bytesScanned: Int64 = 0
  public var jobs: [Job] = []

  public mutating func list(_ field: inout APIFields) {
    field("pending", &pending, "Running and queued compactions, rewrites of files, and deletions of tables and ranges.")
    field("pending_by_table", &pendingByTable, "The compactions among them, by KEYSPACE.TABLE.")
    field("completed", &completed)
    field("bytes_scanned", &bytesScanned, "Uncompressed bytes read by compaction and its sampling.")
    field("jobs", &jobs, "The running jobs that operators have started.")
  }
}
