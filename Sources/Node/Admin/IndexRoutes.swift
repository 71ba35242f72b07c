// The admin routes behind `marquee index`: this node's indexes and views, and comparing one with its table.

import Base
import Data
import Metadata
import Ring
import Storage
import Web
import World

public struct IndexList: APIObject, Sendable {
  public struct Item: APIObject, Sendable {
    public static let blank = Self()
    public var keyspace = ""
    public var name = ""
    public var table = ""
    public var isView = false
    public var buildPercent: Int?
    public var diskBytes: Int64 = 0

    public mutating func list(_ field: inout APIFields) {
      field("keyspace", &keyspace)
      field("name", &name)
      field("table", &table)
      field("is_view", &isView)
      field("build_percent", &buildPercent, "Null once it is built.", presence: .nullable)
      field("disk_bytes", &diskBytes, "The estimated size in SSTables.")
    }
  }

  public static let blank = Self()
  public var indexes: [Item] = []

  public mutating func list(_ field: inout APIFields) { field("indexes", &indexes) }
}

public struct IndexVerification: APIObject, Sendable {
  public static let blank = Self()
  public var rows = 0
  public var entries = 0
  public var missing = 0
  public var omitted = 0
  public var next: String?

  public mutating func list(_ field: inout APIFields) {
    field("rows", &rows)
    field("entries", &entries, "The entries that these rows must have.")
    field("missing", &missing, "The entries that were missing, and have been added.")
    field("omitted", &omitted, "Rows that the index should find, but for which no entry could be made.")
    field("next", &next, "Where to go on; null at the end of the table.", presence: .nullable)
  }
}

/// Loop-bound.
public struct IndexRoutes {
  public static let list = Operation<NoContent, IndexList>(
    .get, "/indexes", access: .operations, listener: .admin, name: "indexes",
    summary: "Lists the secondary indexes and materialized views on this node.", command: ["index", "list"],
    answers: [(200, "The indexes and views.")])
  public static let verify = Operation<IndexVerificationRequest, IndexVerification>(
    .post, "/indexes/{keyspace}/{name}/verification", access: .operations, listener: .admin, name: "verifyIndex",
    summary: "Compares the next rows of a table on this node with an index or view, and adds missing entries.",
    command: ["index", "verify"],
    answers: [
      (200, "What was found."), (404, "There is no such index or view."),
      (409, "It is still being built, or the rows cannot be read."),
    ])

  private static let stepsPerRequest = 64

  unowned let node: Node

  var routes: [Route] {
    [
      Self.list.route(access: node.readingAccess) { _, _ in
        IndexList(indexes: node.store.indexes.states.map(Self.item))
      },
      Self.verify.route { try await verify($0, after: $1.after) },
    ]
  }

  private static func item(_ state: IndexState) -> IndexList.Item {
    let indexer = state.indexer
    return IndexList.Item(
      keyspace: indexer.table.keyspace, name: indexer.name, table: indexer.table.name, isView: indexer.isView,
      buildPercent: state.buildPercent, diskBytes: Int64(clamping: state.sizeBytes))
  }

  private func verify(_ request: WebRequest, after: String?) async throws -> IndexVerification {
    let keyspace = request.parameters["keyspace"] ?? ""
    let name = request.parameters["name"] ?? ""
    let indexers = node.metadata.snapshot.schema.keyspaces[keyspace]?.tables.values.flatMap(Indexer.all)
    guard let indexer = indexers?.first(where: { $0.name == name }) else {
      throw Problem.notFound("There is no index or view \(keyspace).\(name). `marquee index list` shows the names.")
    }
    var cursor = try after.map(Self.cursor)
    var total = IndexVerification()
    for _ in 0..<Self.stepsPerRequest {
      let check: IndexCheck
      do throws(StorageFailure) {
        check = try node.store.indexes.check(indexer, after: cursor, nowInSeconds: node.world.clock.wallSeconds)
      } catch { throw Problem(409, "index-unavailable", "Cannot verify \(keyspace).\(name) now", "\(error)") }
      total.rows += check.rows
      total.entries += check.entries
      total.missing += check.missing
      total.omitted += check.omitted
      cursor = check.next
      if cursor == nil { break }
      try await node.world.spawner.sleep(.milliseconds(1))
    }
    total.next = cursor.map { ([$0.key.bytes] + [$0.clustering].compactMap(\.self)).map { Hex.encode($0) } }?
      .joined(separator: "-")
    return total
  }

  private static func cursor(_ text: String) throws -> ReadCursor {
    let parts = text.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map { Hex.decode($0) }
    guard !parts.contains(nil), let key = parts[0], (1...Int(UInt16.max)).contains(key.count) else {
      throw Problem.badRequest("Give the previous answer's `next`.", pointer: "/after")
    }
    return ReadCursor(
      key: PartitionKey(token: Murmur3.token(of: key), bytes: key), clustering: parts.count > 1 ? parts[1] : nil)
  }
}

public struct IndexVerificationRequest: APIObject {
  public static var blank: Self { Self() }
  public var after: String?

  public mutating func list(_ field: inout APIFields) {
    field("after", &after, "The previous answer's `next`.", option: .omitted)
  }
}
