// The JSON of the admin routes for snapshots.

import Base
import Web

public struct SnapshotRequest: APIObject, Sendable {
  public static let blank = Self()
  static let localNote = "Only the node that you ask, instead of every node."
  private static let maxNameBytes = 128
  private static let maxSelections = 1_000
  private static let maxTimeToLiveSeconds: Int64 = 20 * 365 * 86_400

  public var name: String?
  public var tables: [TableSelection] = []
  public var timeToLiveSeconds: Int64?
  public var isLocal = false

  public mutating func list(_ field: inout APIFields) {
    field("name", &name, "The default is the time in milliseconds since 1970.", option: .named("--name", value: "NAME"))
    { try Self.name(from: $0) }
    field(
      "tables", &tables, "The keyspaces or tables that can be restored; the default is all.", presence: .defaulted,
      option: .omitted
    ) {
      try $0.items(max: Self.maxSelections).map { try TableSelection(request: $0) }
    }
    field(
      "ttl_seconds", &timeToLiveSeconds, "It is removed after this time; the default is never.", option: .named("--ttl")
    ) {
      try $0.integer(in: 1...Self.maxTimeToLiveSeconds)
    }
    field("local", &isLocal, Self.localNote, presence: .defaulted)
  }

  private static func name(from value: RequestValue) throws(Problem) -> String {
    let name = try value.text()
    guard name.utf8.count <= maxNameBytes, let first = name.first, first.isWordCharacter,
      name.allSatisfy({ $0.isWordCharacter || $0 == "-" || $0 == "." })
    else {
      throw value.refused(
        "A snapshot's name has 1 to \(maxNameBytes) ASCII letters, digits, underscores, hyphens and dots, and does"
          + " not begin with a hyphen or a dot.")
    }
    let reserved = [LocalSnapshots.automaticPrefixes.drop, LocalSnapshots.automaticPrefixes.truncate]
    if let prefix = reserved.first(where: { name.hasPrefix($0) }) {
      throw value.refused("Names that begin with \"\(prefix)\" are for automatic snapshots. Choose another.")
    }
    return name
  }
}

/// One node's part of a snapshot.
public struct SnapshotInfo: APIObject, Sendable {
  public struct TableInfo: APIObject, Sendable {
    public static let blank = Self()
    public var keyspace = ""
    public var table = ""
    public var sizeBytes: Int64 = 0

    public mutating func list(_ field: inout APIFields) {
      field("keyspace", &keyspace)
      field("table", &table)
      field("size_bytes", &sizeBytes, "An estimate of its rows' size on disk.")
    }
  }

  public static let blank = Self()
  public var name = ""
  public var node = ""
  var isAutomatic = false
  public var createdMilliseconds: Int64?
  public var expiresMilliseconds: Int64?
  public var sizeBytes: Int64 = 0
  public var exclusiveBytes: Int64 = 0
  public var tables: [TableInfo] = []
  public var damage: String?

  public mutating func list(_ field: inout APIFields) {
    field("name", &name)
    field("node", &node, "The node's IP address.")
    field("is_automatic", &isAutomatic, "Whether it was taken before a DROP or a TRUNCATE.")
    field("created_ms", &createdMilliseconds, "Null if its description is damaged.", presence: .nullable)
    field("expires_ms", &expiresMilliseconds, "Null if it is kept until it is cleared.", presence: .nullable)
    field("size_bytes", &sizeBytes, "The sum of its tables' sizes.")
    field("exclusive_bytes", &exclusiveBytes, "The size of its files that the node's live data does not share.")
    field("tables", &tables, "The tables that can be restored.")
    field("damage", &damage, "What is known to be wrong with its files.", presence: .nullable)
  }
}

public struct SnapshotList: APIObject, Sendable {
  public struct Failure: APIObject, Sendable {
    public static let blank = Self()
    public var node = ""
    public var why = ""

    public mutating func list(_ field: inout APIFields) {
      field("node", &node, "The node's IP address.")
      field("why", &why)
    }
  }

  public static let blank = Self()
  public var snapshots: [SnapshotInfo] = []
  public var exclusiveBytes: Int64 = 0
  public var failures: [Failure] = []

  public static func apiValue(_ json: JSON) -> Self? { json["snapshots"] == nil ? nil : Self(response: json) }

  public mutating func list(_ field: inout APIFields) {
    field("snapshots", &snapshots, "One entry for each snapshot and node.")
    field("exclusive_bytes", &exclusiveBytes, "The disk space that they take, or took. Shared files count once.")
    field("failures", &failures, "The nodes that did not do what was asked.")
  }
}

public struct SnapshotRestoreRequest: APIObject, Sendable {
  public static let blank = Self()
  private static let maxKeyspaceNameBytes = 48
  private static let maxTableNameBytes = 222

  public var name = ""
  public var keyspace = ""
  public var table = ""
  public var newKeyspace: String?
  public var newTable: String?
  public var allowsPartial = false
  public var merges: Bool?

  public mutating func list(_ field: inout APIFields) {
    field("name", &name, "The snapshot's name.")
    field("keyspace", &keyspace, "The keyspace's exact name in the snapshot.")
    field("table", &table, "The table's exact name in the snapshot.")
    field("new_keyspace", &newKeyspace, "An existing keyspace. The default is the old one, which is created if needed.")
    {
      try Self.identifier(from: $0, maxBytes: Self.maxKeyspaceNameBytes)
    }
    field("new_table", &newTable, "A name that no table has. The default is the old one.") {
      try Self.identifier(from: $0, maxBytes: Self.maxTableNameBytes)
    }
    field("allow_partial", &allowsPartial, "Goes on if some ranges are in no reachable snapshot.", presence: .defaulted)
    field("merge", &merges, "If true, it adds the rows to the table itself.")
  }

  private static func identifier(from value: RequestValue, maxBytes: Int) throws(Problem) -> String {
    let name = try value.text()
    guard (1...maxBytes).contains(name.utf8.count), name.allSatisfy(\.isWordCharacter) else {
      throw value.refused("Expected 1 to \(maxBytes) ASCII letters, digits and underscores.")
    }
    return name
  }
}

public struct SnapshotRestoreProgress: APIObject, Sendable {
  public static let blank = Self()
  public var id = ""
  public var isDone = false
  public var table = ""
  public var donePercent = 0.0
  public var rows = 0
  public var missingPercent = 0.0
  public var warnings: [String] = []
  public var notes: [String] = []
  public var failure: String?

  public mutating func list(_ field: inout APIFields) {
    field("id", &id, format: "uuid")
    field("is_done", &isDone)
    field("table", &table, "The table that gets the rows, with its keyspace.")
    field("done_percent", &donePercent, "The share of the ring that it has passed.")
    field("rows", &rows, "The rows written so far, including deleted and expired ones.")
    field("missing_percent", &missingPercent, "The share of the ring that was in no reachable snapshot.")
    field("warnings", &warnings, "The nodes whose snapshots were not used, each with the reason.")
    field("notes", &notes, "What to know or do next.")
    field("failure", &failure, "Why it stopped early.", presence: .nullable)
  }
}

extension Character {
  fileprivate var isWordCharacter: Bool { isASCII && (isLetter || isNumber || self == "_") }
}
