// Reads what a restore leaves out of one column: the values in the history's newest base backup and in its log, also
// beyond a gap.

import Base
import Data

/// Loop-bound.
public struct LaterValues {
  /// How far a cell's timestamp or an object's name may lag the second of the write.
  private static let marginSeconds: Int64 = 60

  /// Objects that could not be read. They do not fail a restore, whose reason they may be.
  public private(set) var skippedKeys: Set<String> = []
  var maxBytes = 32 << 20
  private let target: BackupTarget
  private let history: History
  private let seconds: Int64
  private let didRead: () async throws -> Void

  /// - Parameter didRead: is called after each object.
  public init(
    in target: BackupTarget, history: History, since seconds: Int64, didRead: @escaping () async throws -> Void
  ) {
    self.target = target
    self.history = history
    self.seconds = seconds
    self.didRead = didRead
  }

  /// Visits the newest value of each row whose clustering values begin with `prefix`.
  public mutating func read(
    _ column: Column, of table: Table, prefix: [[UInt8]], _ visit: (PartitionKey, [UInt8]) async throws -> Void
  ) async throws {
    let steps = try await steps(for: table)
    var start: [UInt8] = []
    for (value, key) in zip(prefix, table.clustering) {
      try ClusteringCodec.encode(value, type: key.type, isDescending: key.isDescending, to: &start)
    }
    var next: Token? = Token.min
    while let first = next {
      var newest = NewestCells(from: first, maxBytes: maxBytes)
      try await scan(steps, of: table) { key, entry, oldestMicroseconds in
        guard entry.clustering.starts(with: start) else { return }
        for cell in try entry.row().cells
        where cell.column == column.id && cell.timestampMicroseconds >= oldestMicroseconds {
          newest.add(cell, of: key, clustering: entry.clustering)
        }
      }
      for (key, value) in newest.values { try await visit(key, value) }
      next = newest.tokens.upperBound < .max ? newest.tokens.upperBound + 1 : nil
    }
  }

  private mutating func scan(
    _ steps: [RestoreStep], of table: Table, _ take: (PartitionKey, Entry, _ oldestMicroseconds: Int64) throws -> Void
  ) async throws {
    var skipped: Set<String> = []
    try await target.getEach(steps.map(\.key)) { [self] index, result in
      let step = steps[index]
      let oldest = step.isLog ? Int64.min : (seconds - Self.marginSeconds) * 1_000_000
      do {
        for partition in try target.mutations(of: [table.incarnation: table], in: result.get(), step).map(\.partition) {
          for entry in partition.entries where entry.kind == .row { try take(partition.key, entry, oldest) }
        }
      } catch { skipped.insert(step.key) }
      try await didRead()
    }
    skippedKeys.formUnion(skipped)
  }

  private mutating func steps(for table: Table) async throws -> [RestoreStep] {
    let later = seconds..<Int64.max
    var steps: [RestoreStep] = []
    var logStart = seconds
    for base in try await target.bases().reversed() where base.history == history && base.seconds > seconds {
      guard let manifest = try? await target.manifest(of: base) else {
        skippedKeys.insert(base.key)
        continue
      }
      for chunk in manifest.tables[table.incarnation] ?? [] {
        steps.append(
          RestoreStep(key: BackupTarget.key(ofChunk: chunk.name), incarnation: table.incarnation, seconds: later))
      }
      // The writes that it has logged while reading, of which an older one may still be newer than its chunks.
      let logged = min(seconds, base.beganSeconds - Self.marginSeconds)..<Int64.max
      steps += manifest.writes.map { RestoreStep(key: BackupTarget.key(ofChunk: $0), incarnation: 0, seconds: logged) }
      // If the table was dropped or truncated before this base, only the log has its rows.
      if manifest.tables[table.incarnation] != nil { logStart = max(seconds, base.beganSeconds) }
      break
    }
    try await target.eachLogObject(since: max(0, logStart - Self.marginSeconds)) { [history] object in
      guard object.history == history, object.oldestSeconds != nil else { return }
      steps.append(RestoreStep(key: object.key, incarnation: 0, seconds: later))
    }
    return steps
  }
}
