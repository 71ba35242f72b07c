// Reads what a restore leaves out of one table: the writes in a history's newest base backup and in its log, also
// beyond a gap.

import Base
import Data

/// Loop-bound.
public final class LaterValues {
  public struct Selection {
    /// As the restored second has it.
    let table: Table
    /// Besides deletions. Without any, insertions are read.
    let columns: [String]
    /// What the wanted rows' clustering begins with. The static row is always wanted.
    private(set) var prefix: [UInt8] = []
    public var includesNewerHistories = false
    /// Needed to find the rows whose tombstones a much later base backup lacks.
    public var restoredRows: PurgedRows.Reader?

    /// - Parameter clustering: the values of the first clustering columns.
    public init(_ columns: [String], of table: Table, clustering: [[UInt8]]) throws(DecodeError) {
      self.table = table
      self.columns = columns
      for (value, key) in zip(clustering, table.clustering) {
        try ClusteringCodec.encode(value, type: key.type, isDescending: key.isDescending, to: &prefix)
      }
    }
  }

  /// One history's objects.
  private struct Source {
    /// A restored cluster's table has its original's ID, but another incarnation and perhaps other column IDs.
    var table: Table
    var logStartSeconds: Int64
    var chunks: [Manifest.Chunk] = []
    /// Those of logged writes.
    var steps: [RestoreStep] = []
    /// All of the table's chunks, if their base backup is so much later that tombstones may have been purged.
    var purgedChunks: [Manifest.Chunk]?
  }

  /// How far a cell's timestamp or an object's name may lag the second of the write.
  static let marginSeconds: Int64 = 60

  /// Objects that could not be read. They do not fail a restore, whose reason they may be.
  public private(set) var skippedKeys: Set<String> = []
  var maxBytes = 32 << 20
  private let target: BackupTarget
  private let history: History
  private let seconds: Int64
  private let didRead: () async throws -> Void
  /// For each log object that has been read, the `bit` of each table in it. Most objects lack most tables.
  private var tablesByKey: [String: UInt128] = [:]

  /// - Parameter didRead: is called after each object.
  public init(
    in target: BackupTarget, history: History, since seconds: Int64, didRead: @escaping () async throws -> Void
  ) {
    self.target = target
    self.history = history
    self.seconds = seconds
    self.didRead = didRead
  }

  /// Visits each row once. Its cells have the column IDs of the selection's table.
  public func read(_ selection: Selection, _ visit: (RowKey, NewestRow) async throws -> Void) async throws {
    let sources = try await sources(for: selection)
    var next: Token? = Token.min
    while let first = next {
      var newest = NewestRows(from: first, maxBytes: maxBytes)
      for (history, source) in sources.sorted(by: { $0.key < $1.key }) {
        try await scan(source, isNewer: history != self.history, for: selection, into: &newest)
        guard let chunks = source.purgedChunks, let restored = selection.restoredRows else { continue }
        let deletion = Deletion(timestampMicroseconds: seconds * 1_000_000, localDeletionSeconds: seconds)
        try await PurgedRows(target: target, chunks: chunks, restored: restored).each(from: first) { key in
          if key.clustering?.starts(with: selection.prefix) == true { newest.add(Row(deletion: deletion), at: key) }
        }
      }
      for (key, row) in newest.all { try await visit(key, row) }
      next = newest.tokens.upperBound < .max ? newest.tokens.upperBound + 1 : nil
    }
  }

  private static func bit(of incarnation: UInt32) -> UInt128 { 1 << UInt128(incarnation % 128) }

  /// A pass reads only the chunks of its own tokens, which may become fewer as it goes on.
  private func scan(_ source: Source, isNewer: Bool, for selection: Selection, into newest: inout NewestRows)
    async throws
  {
    let incarnation = source.table.incarnation
    for batch in source.chunks.batches(of: BackupTarget.maxRequests) {
      let tokens = newest.tokens
      let steps = batch.filter { $0.tokens.first <= tokens.upperBound && tokens.lowerBound <= $0.tokens.last }.map {
        RestoreStep(key: BackupTarget.key(ofChunk: $0.name), incarnation: incarnation, seconds: 0..<0)
      }
      try await scan(steps, of: source, isNewer: isNewer, for: selection, into: &newest)
    }
    let logged = source.steps.filter { (tablesByKey[$0.key] ?? .max) & Self.bit(of: incarnation) != 0 }
    try await scan(logged, of: source, isNewer: isNewer, for: selection, into: &newest)
  }

  private func scan(
    _ steps: [RestoreStep], of source: Source, isNewer: Bool, for selection: Selection, into newest: inout NewestRows
  ) async throws {
    var columnIDs: [UInt16: UInt16] = [:]
    for name in selection.columns {
      if let column = source.table.column(named: name) {
        columnIDs[column.id] = selection.table.column(named: name)?.id
      }
    }
    // A newer history may have begun before the restored second, so what it has from before then may be outdated.
    let oldest = (isNewer ? seconds : seconds - Self.marginSeconds) * 1_000_000
    try await target.getEach(steps.map(\.key)) { index, result in
      let step = steps[index]
      do {
        for partition in try partitions(of: source.table, in: result.get(), step) {
          for entry in partition.entries
          where entry.kind == .staticRow || (entry.kind == .row && entry.clustering.starts(with: selection.prefix)) {
            var row = try entry.row().written(since: step.isLog && !isNewer ? .min : oldest, columnIDs: columnIDs)
            if !selection.columns.isEmpty { row.liveness = nil }
            newest.add(row, at: RowKey(entry, of: partition.key))
          }
        }
      } catch { skippedKeys.insert(step.key) }
      try await didRead()
    }
  }

  private func partitions(of table: Table, in bytes: [UInt8], _ step: RestoreStep) throws -> [Partition] {
    guard step.isLog else {
      return try target.mutations(of: [table.incarnation: table], in: bytes, step).map(\.partition)
    }
    let mutations = try target.loggedMutations(in: bytes, step)
    tablesByKey[step.key] = mutations.reduce(0) { $0 | Self.bit(of: $1.incarnation) }
    return mutations.filter { $0.table == table.id && $0.incarnation == table.incarnation }.map(\.partition)
  }

  private func sources(for selection: Selection) async throws -> [History: Source] {
    func isWanted(_ other: History) -> Bool {
      other == history || (selection.includesNewerHistories && other > history)
    }
    let logOnly = Source(table: selection.table, logStartSeconds: seconds)
    var sources: [History: Source] = [:]
    for base in try await target.bases().reversed() where isWanted(base.history) && sources[base.history] == nil {
      guard base.history != history || base.seconds > seconds else { continue }
      if let manifest = try? await target.manifest(of: base) {
        sources[base.history] = source(for: selection.table, base, manifest)
      } else {
        skippedKeys.insert(base.key)
      }
    }
    let first = sources.values.map(\.logStartSeconds).reduce((sources[history] ?? logOnly).logStartSeconds, min)
    try await target.eachLogObject(since: max(0, first - Self.marginSeconds)) { object in
      let start = (sources[object.history] ?? logOnly).logStartSeconds - Self.marginSeconds
      guard isWanted(object.history), object.oldestSeconds != nil, object.shippedSeconds >= start else { return }
      let step = RestoreStep(key: object.key, incarnation: 0, seconds: seconds..<Int64.max)
      sources[object.history, default: logOnly].steps.append(step)
    }
    return sources
  }

  private func source(for restored: Table, _ base: BaseName, _ manifest: Manifest) -> Source {
    let schema = manifest.definitions.schema
    let isOwn = base.history == history
    var source = Source(table: isOwn ? restored : schema.table(id: restored.id) ?? restored, logStartSeconds: seconds)
    let incarnation = source.table.incarnation
    let known = schema.table(incarnation: incarnation)
    // In a newer history, another table may have that incarnation.
    let chunks = isOwn || known?.id == restored.id ? manifest.tables[incarnation] : nil
    source.chunks = chunks ?? []
    // The writes that it has logged while reading, of which an older one may still be newer than its chunks.
    let logged = min(seconds, base.beganSeconds - Self.marginSeconds)..<Int64.max
    source.steps += manifest.writes.map {
      RestoreStep(key: BackupTarget.key(ofChunk: $0), incarnation: 0, seconds: logged)
    }
    // If the table was dropped or truncated before this base, only the log has its rows.
    if chunks != nil || known?.id == restored.id { source.logStartSeconds = max(seconds, base.beganSeconds) }
    let graceSeconds = min(restored.options.gcGraceSeconds, known?.options.gcGraceSeconds ?? .max)
    if isOwn, base.beganSeconds > seconds, base.seconds - seconds > graceSeconds { source.purgedChunks = chunks }
    return source
  }
}

extension Row {
  /// - Parameter columnIDs: the new IDs of the columns that stay.
  fileprivate func written(since microseconds: Int64, columnIDs: [UInt16: UInt16]) -> Row {
    var result = Row()
    if let liveness, liveness.timestampMicroseconds >= microseconds { result.liveness = liveness }
    if let deletion, deletion.timestampMicroseconds >= microseconds { result.deletion = deletion }
    for part in collectionDeletions where part.deletion.timestampMicroseconds >= microseconds {
      guard let id = columnIDs[part.column] else { continue }
      result.collectionDeletions.append(CollectionDeletion(column: id, deletion: part.deletion))
    }
    for var cell in cells where cell.timestampMicroseconds >= microseconds {
      guard let id = columnIDs[cell.column] else { continue }
      cell.column = id
      result.append(cell)
    }
    result.normalize()
    return result
  }
}
