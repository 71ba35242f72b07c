// What to read from a target to get the cluster as it was when a second began: a base backup's chunks, and the logged
// writes of earlier seconds. Merging is commutative and idempotent, so their order and repetitions do not matter.

import Base
import Data

/// Loop-bound.
public struct RestorePlan {
  public enum Step {
    case rows(Table, Manifest.Chunk)
    /// Writes from before `floorSeconds` are skipped.
    case writes(key: String, floorSeconds: Int64)

    public var key: String {
      switch self {
      case .rows(_, let chunk): BackupTarget.key(ofChunk: chunk.name)
      case .writes(let key, _): key
      }
    }
  }

  /// A younger gap may be closed by a node that has yet to ship.
  private static let lastingGapSeconds: Int64 = 15

  public let base: BaseName
  public let seconds: Int64
  /// The schema and the roles at that second.
  public private(set) var definitions: ClusterMetadata
  /// Whether the log goes on after a gap that ends the restorable seconds.
  public let hasLaterGap: Bool
  private let target: BackupTarget
  private let manifest: Manifest
  private var logged: [LogObject] = []

  /// - Parameter seconds: nil for the newest that the base and the logs reach.
  /// - Returns: nil if they do not reach that second.
  public init?(of target: BackupTarget, base: BaseName, seconds: Int64?) async throws {
    var coverage = LogCoverage()
    var objects: [LogObject] = []
    try await target.eachLogObject(shipped: base.firstLogSeconds ... .max) { object in
      coverage.add(object.stretch, part: object.part)
      guard let oldest = object.oldestSeconds, oldest < seconds ?? .max, object.shippedSeconds >= base.seconds else {
        return
      }
      objects.append(object)
    }
    let reach = coverage.reach(from: base.seconds)
    let chosen = seconds ?? reach
    guard (base.seconds...reach).contains(chosen) else { return nil }
    self.target = target
    self.base = base
    self.seconds = chosen
    hasLaterGap = coverage.spans.last?.upperBound ?? 0 > reach + Self.lastingGapSeconds
    manifest = try await target.manifest(of: base)
    definitions = manifest.definitions
    if chosen > base.seconds { logged = objects.filter { $0.oldestSeconds ?? .max < chosen } }
    definitions = try await newestDefinitions { _ in true } ?? definitions
  }

  /// The table of this name that existed last, also if it has been dropped since the base backup.
  public func lastTable(_ keyspace: String, _ name: String) async throws -> (table: Table, keyspace: Keyspace)? {
    let found = try await newestDefinitions { $0.schema.table(keyspace, name) != nil }?.schema.keyspaces[keyspace]
    guard let found, let table = found.tables[name] else { return nil }
    return (table, found)
  }

  private func newestDefinitions(where isWanted: (ClusterMetadata) -> Bool) async throws -> ClusterMetadata? {
    var newest = isWanted(manifest.definitions) ? manifest.definitions : nil
    for object in logged where object.hasDefinitions {
      for write in try await target.get(object.key, LoggedWrite.all) where write.seconds < seconds {
        guard let found = try write.definitions, found.epoch > newest?.epoch ?? manifest.definitions.epoch,
          isWanted(found)
        else { continue }
        newest = found
      }
    }
    return newest
  }

  /// Segments that arrive later only add steps at the end.
  /// - Parameter tokens: of each table, the part that is wanted.
  public func steps(for tables: [Table], tokens: (Table) -> TokenRange = { _ in .all }) -> [Step] {
    var steps: [Step] = []
    for table in tables {
      let wanted = tokens(table)
      for chunk in manifest.tables[table.incarnation] ?? []
      where chunk.tokens.first <= wanted.last && wanted.first <= chunk.tokens.last {
        steps.append(.rows(table, chunk))
      }
    }
    steps += manifest.writes.map { .writes(key: BackupTarget.key(ofChunk: $0), floorSeconds: 0) }
    // A backlog may have writes from long before the base, whose tombstones have been purged since.
    return steps
      + logged.map { .writes(key: $0.key, floorSeconds: $0.stretch.from < base.beganSeconds ? base.beganSeconds : 0) }
  }

  /// - Parameter tables: by their incarnations.
  /// - Returns: what the step has of those tables, in the order of the incarnations.
  public func read(_ step: Step, of tables: [UInt32: Table]) async throws -> [(table: Table, partitions: [Partition])] {
    switch step {
    case .rows(let table, _): return [(table, try await target.get(step.key, RowChunk.partitions))]
    case .writes(let key, let floorSeconds):
      var found: [UInt32: [Partition]] = [:]
      for write in try await target.get(key, LoggedWrite.all) where write.seconds >= floorSeconds {
        guard write.seconds < seconds, case .mutations(let mutations) = write.content else { continue }
        for mutation in mutations where tables[mutation.incarnation]?.id == mutation.table {
          found[mutation.incarnation, default: []].append(mutation.partition)
        }
      }
      return found.sorted { $0.key < $1.key }.compactMap { entry in tables[entry.key].map { ($0, entry.value) } }
    }
  }
}

extension LoggedWrite {
  public static func all(from reader: inout ByteReader) throws(DecodeError) -> [LoggedWrite] {
    var writes: [LoggedWrite] = []
    while !reader.isAtEnd { writes.append(try LoggedWrite(from: &reader)) }
    return writes
  }

  /// Nil for mutations.
  public var definitions: ClusterMetadata? {
    get throws(DecodeError) {
      guard case .definitions(let bytes) = content else { return nil }
      return try ClusterMetadata(encoded: bytes)
    }
  }
}
