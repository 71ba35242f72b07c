// The JSON of the admin routes for repairs, compactions and upgrades.

import Membership
import Web

public struct RepairRequest: APIObject, Sendable {
  public static let blank = Self()
  public var selection = TableSelection.blank
  public var isDryRun = false

  public mutating func list(_ field: inout APIFields) {
    selection.list(&field)
    field("dry_run", &isDryRun, "Counts the rows that differ, without changing anything.", presence: .defaulted)
  }
}

public struct RepairProgress: APIObject, Sendable {
  public struct Failure: APIObject, Sendable {
    public static let blank = Self()
    public var table = ""
    public var ranges = 0
    public var why = ""

    public mutating func list(_ field: inout APIFields) {
      field("table", &table)
      field("ranges", &ranges)
      field("why", &why)
    }
  }

  public static let blank = Self()
  public var id = ""
  public var isDone = false
  public var ranges = 0
  public var rangesDone = 0
  var rangesRepaired = 0
  public var rowsCompared = 0
  public var rowsDiffering = 0
  public var rowsSent = 0
  public var bytesSent: Int64 = 0
  public var failures: [Failure] = []

  public mutating func list(_ field: inout APIFields) {
    field("id", &id, format: "uuid")
    field("is_done", &isDone)
    field("ranges", &ranges, "The token ranges of all its tables.")
    field("ranges_done", &rangesDone, "The ranges that it has finished with, repaired or not.")
    field("ranges_repaired", &rangesRepaired, "Always 0 in a dry run.")
    field("rows_compared", &rowsCompared)
    field("rows_differing", &rowsDiffering)
    field("rows_sent", &rowsSent)
    field("bytes_sent", &bytesSent)
    field("failures", &failures, "The ranges that were not repaired, by table and reason.")
  }
}

public enum CompactionKind: String, CaseIterable, APIValue, Sendable {
  case compaction, flush, cleanup
}

public struct CompactionRequest: APIObject, Sendable {
  public static let blank = Self()
  public var selection = TableSelection.blank
  public var kind = CompactionKind.compaction

  public mutating func list(_ field: inout APIFields) {
    selection.list(&field)
    field(
      "kind", &kind,
      "A flush writes the memtable to disk, and a cleanup deletes the ranges that this node no longer replicates. Both"
        + " cover all tables.", presence: .defaulted, option: .omitted)
  }
}

public struct CompactionProgress: APIObject, Sendable {
  public static let blank = Self()
  public var id = ""
  public var isDone = false
  public var tables = 0
  public var bytesScanned: Int64 = 0
  public var bytesBefore: Int64 = 0
  public var bytesAfter: Int64 = 0
  public var tombstonesPurged = 0
  public var hasSkipped = false
  public var failure: String?

  public mutating func list(_ field: inout APIFields) {
    field("id", &id, format: "uuid")
    field("is_done", &isDone)
    field("tables", &tables, "The number of its tables.")
    field("bytes_scanned", &bytesScanned, "Keys and values read so far, before compression.")
    field("bytes_before", &bytesBefore, "The tables' estimated size on disk when it started.")
    field("bytes_after", &bytesAfter, "Their estimated size now.")
    field("tombstones_purged", &tombstonesPurged)
    field("has_skipped", &hasSkipped, "Whether it left out quarantined rows.")
    field("failure", &failure, "Why it stopped early.", presence: .nullable)
  }
}

public struct UpgradeStatus: APIObject, Sendable {
  public static let blank = Self()
  public var level = 0
  public var supportedLevel = 0
  public var waitSeconds: Int64 = 0
  public var waitingNode = ""
  public var obstacles: [String] = []

  public mutating func list(_ field: inout APIFields) {
    field("level", &level, "The cluster's feature level.")
    field("supported_level", &supportedLevel, "The newest level that this node supports.")
    field("wait_seconds", &waitSeconds, "How much longer a delay or hold blocks the next level.")
    field("waiting_node", &waitingNode, "The IP address of the node with that delay or hold.")
    field("obstacles", &obstacles, "The nodes that block the next level, each with a remedy.")
  }
}

public struct HoldRequest: APIObject, Sendable {
  public static let blank = Self(seconds: 0)
  var seconds: Int64

  public init(seconds: Int64) { self.seconds = seconds }

  public mutating func list(_ field: inout APIFields) {
    field("seconds", &seconds, "The duration from now; 0 ends this node's hold.") {
      try $0.integer(in: 0...LevelRaiser.maxHoldSeconds)
    }
  }
}

public struct SchemaChanges: APIObject, Sendable {
  public static let blank = Self()
  public var statements: [String] = []
  public var obstacles: [String] = []

  public mutating func list(_ field: inout APIFields) {
    field("statements", &statements, "CQL statements, in the order in which they run.")
    field("obstacles", &obstacles, "Conflicts with existing tables that no statement can resolve.")
  }
}
