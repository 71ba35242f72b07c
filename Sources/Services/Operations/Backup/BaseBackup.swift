// Takes a base backup: the media, one merged copy of every table, and the writes made meanwhile. The manifest comes
// last, so a backup that ends early is never listed.

import Archive
import Base
import Data
import Metadata
import Query
import Web
import World

/// Loop-bound.
struct BaseBackup {
  private static let pageRows = 5000
  /// The bytes that are being uploaded, in chunks of the mean size.
  private static let maxUploads = 4

  let context: BackupContext
  let progress: BackupProgress

  func run(to address: TargetAddress) async throws -> BackupResult {
    guard !context.host.isRestoring else { throw BackupFailure("the cluster is being restored: finish that first") }
    guard !context.snapshot.schema.keyspaces.isEmpty else { throw BackupFailure("the cluster has no keyspaces yet") }
    try context.checkLevel()
    let target = try await context.open(address, for: .writing(cluster: context.clusterID, mayBegin: true))
    if context.hasServiceTables { try await context.erasures.register(address) }
    return try await context.locking(.shared, of: target, progress) { lock in
      let files = TargetFiles(context, target: target, progress: progress)
      // Before the tables, so that writes are captured for a short time; after them, for what was published meanwhile.
      try await files.addAll()
      var (name, manifest) = try await readTables(into: target)
      try await files.addAll()
      manifest.files = files.names.sorted()
      try await target.commit(manifest, as: name, under: lock)
      context.host.log.info("a base backup is complete", ["target": "\(address)", "at": timeText(name.seconds)])
      return BackupResult(
        target: "\(address)", backups: [BackupResult.Base(name, manifest)], uploadedBytes: target.uploadedBytes,
        problems: files.warnings)
    }
  }

  private func readTables(into target: BackupTarget) async throws -> (BaseName, Manifest) {
    let capture = WriteCapture(context, target: target)
    defer { capture.stop() }
    progress.begin("Asking the nodes for their writes")
    let began = try await capture.start()
    var manifest = Manifest()
    // All rows of a table that is created or truncated from here on are in the capture.
    let tables = context.snapshot.schema.tables
    for (index, table) in tables.enumerated() {
      progress.begin("Table \(index + 1) of \(tables.count), \(table.keyspace).\(table.name)")
      try await read(table, into: &manifest, target: target, capture: capture)
    }
    progress.begin("Collecting the last writes")
    let seconds = try await capture.finish(began: began)
    manifest.definitions = capture.definitions
    manifest.writes = capture.chunks
    return (BaseName(seconds: seconds, beganSeconds: began, random: context.world.entropy.bytes(2)), manifest)
  }

  /// A table that is dropped or truncated meanwhile is left out.
  private func read(_ table: Table, into manifest: inout Manifest, target: BackupTarget, capture: WriteCapture)
    async throws
  {
    var chunker = RowChunker(meanBytes: context.stores.chunkBytes)
    var uploads: [(bytes: Int, chunk: Pending<Manifest.Chunk>)] = []
    var chunks: [Manifest.Chunk] = []
    var cursor: ReadCursor?
    repeat {
      try capture.check()
      guard let page = try await context.tables.read(table, .all, after: cursor, maxRows: Self.pageRows) else { return }
      cursor = page.hasMore ? page.end(isReversed: false) : nil
      var complete = chunker.add(page.partitions)
      if cursor == nil, let rest = chunker.finish() { complete.append(rest) }
      for chunk in complete {
        manifest.rowBytes += Int64(chunk.bytes.count)
        let limit = Self.maxUploads * context.stores.chunkBytes - chunk.bytes.count
        while !uploads.isEmpty, uploads.reduce(0, { $0 + $1.bytes }) > limit {
          chunks.append(try await uploads.removeFirst().chunk.result().get())
        }
        let upload = context.world.spawner.begin {
          Manifest.Chunk(name: try await target.putChunk(chunk.bytes), tokens: chunk.tokens)
        }
        uploads.append((chunk.bytes.count, upload))
      }
      // The share of the token range that has been read.
      if let cursor { progress.advance(to: Int(cursor.key.token >> 48) + 1 << 15, of: 1 << 16) }
      try await progress.count(bytes: complete.reduce(0) { $0 + $1.bytes.count })
    } while cursor != nil
    for upload in uploads { chunks.append(try await upload.chunk.result().get()) }
    manifest.tables[table.incarnation] = chunks
    manifest.rows += chunker.rows
  }
}
