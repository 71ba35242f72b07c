// Deletes the backups that have expired, and then every object that no other backup needs. What refers to an object
// goes before the object, so a prune that is cut short leaves only garbage.

import Base

/// Loop-bound.
public final class Pruning {
  private static let temporaryFileSeconds: Int64 = 86_400

  public private(set) var removedBases: [BaseName] = []
  private(set) var keptBases: [BaseName] = []
  public private(set) var removedObjects = 0
  private let target: BackupTarget
  private let lock: TargetLock
  private let isDryRun: Bool

  /// - Parameter lock: an exclusive one, unless it is a dry run.
  public init(_ target: BackupTarget, under lock: TargetLock, isDryRun: Bool) {
    self.target = target
    self.lock = lock
    self.isDryRun = isDryRun
  }

  /// Keeps the newest backup, and all that it takes to restore the seconds from `cutoffSeconds` on.
  public func run(cutoffSeconds: Int64) async throws {
    let bases = try await target.bases()
    let hasLog = try await target.store.list("log").contains {
      Int64(seconds: $0) ?? 0 > cutoffSeconds - LogObject.periodSeconds
    }
    let expired = bases.count { $0.seconds < cutoffSeconds }
    removedBases = Array(bases.prefix(max(0, hasLog || expired == bases.count ? expired - 1 : expired)))
    keptBases = Array(bases.dropFirst(removedBases.count))
    let oldest = keptBases.first ?? BaseName(seconds: max(0, cutoffSeconds), beganSeconds: cutoffSeconds, random: [])
    let publications = try await target.publications(around: oldest)
    let needed = try await neededObjects(publications: publications.later)
    for key in removedBases.map(\.key) + publications.earlier { try await remove(key) }
    try await sweep("media", keeping: needed.files)
    try await sweep("data", keeping: needed.chunks)
    try await removePeriods(of: "log", seconds: LogObject.periodSeconds, before: oldest.firstLogSeconds)
    try await removePeriods(of: "erasures", seconds: Erasure.periodSeconds, before: oldest.firstErasureSeconds)
    let stale = (target.world.clock.wallSeconds - Self.temporaryFileSeconds).padded
    for name in try await target.store.list(FolderStore.temporaryFolder) where name < stale {
      try await remove("\(FolderStore.temporaryFolder)/\(name)")
    }
  }

  /// Nothing is deleted if any list of them cannot be read.
  private func neededObjects(publications: [String]) async throws -> (files: Set<String>, chunks: Set<String>) {
    var files: Set<String> = []
    var chunks: Set<String> = []
    for base in keptBases {
      try await lock.keep()
      let manifest = try await target.manifest(of: base)
      files.formUnion(manifest.files)
      chunks.formUnion(manifest.chunkNames)
    }
    for key in publications { files.formUnion(try await target.names(in: key)) }
    for file in files.sorted() {
      try await lock.keep()
      if try await target.has(file: file) { chunks.formUnion(try await target.chunks(ofFile: file)) }
    }
    return (files, chunks)
  }

  private func sweep(_ folder: String, keeping needed: Set<String>) async throws {
    for shard in try await target.store.list(folder) where shard.count == 2 {
      try await lock.keep()
      for name in try await target.store.list("\(folder)/\(shard)") where !needed.contains(name) {
        sometimes("a backup's object pruned")
        try await remove("\(folder)/\(shard)/\(name)")
      }
    }
  }

  private func removePeriods(of folder: String, seconds: Int64, before limit: Int64) async throws {
    for period in try await target.store.list(folder) {
      guard let first = Int64(seconds: period), first + seconds <= limit else { continue }
      for name in try await target.store.list("\(folder)/\(period)") { try await remove("\(folder)/\(period)/\(name)") }
      if !isDryRun { try? await target.store.remove("\(folder)/\(period)") }
    }
  }

  private func remove(_ key: String) async throws {
    try await lock.keep()
    if !isDryRun { try await target.store.remove(key) }
    removedObjects += 1
  }
}
