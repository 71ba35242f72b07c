// The folder that an export writes. All of its files get their names only when the last is on disk.
//
//     while it runs                        when it is complete
//     checkpoint.json                      manifest.json, the last to appear
//     unfinished/NAME.partial              data/NAME
//     duckdb.sql.partial                   duckdb.sql

import Archive
import Base
import World

/// Loop-bound. The caller must keep other processes out of the folder.
struct ExportFolder {
  static let dataFolder = "data"
  static let workFolder = "unfinished"
  private static let checkpointName = "checkpoint.json"
  private static let manifestName = "manifest.json"
  private static let scriptName = "duckdb.sql"
  private static let suffix = ".partial"
  private static let maxCheckpointBytes = 16 << 20

  let disk: any Disk

  /// - Returns: nil if no export has begun here.
  /// - Throws: if the folder has a complete export, or anything else.
  func checkpoint() async throws -> ExportManifest? {
    if try await exists(Self.manifestName), try await exists(Self.dataFolder) {
      throw BackupFailure("\(disk.root) already has a complete export: choose a new or empty folder")
    }
    guard try await exists(Self.checkpointName) else { return nil }
    let file = try await disk.open(Self.checkpointName, .read)
    defer { file.close() }
    let bytes = try await file.read(at: 0, count: min(Int(file.sizeBytes), Self.maxCheckpointBytes))
    guard let manifest = (try? JSON(parsing: bytes)).flatMap(ExportManifest.init) else {
      throw BackupFailure(
        "\(disk.root)/\(Self.checkpointName) is damaged or from another program: choose a new or empty folder")
    }
    return manifest
  }

  /// - Parameter names: what the folder contains.
  func checkIsUnused(names: [String]) throws(BackupFailure) {
    guard let name = names.first(where: { $0 != "lost+found" && $0 != Self.checkpointName + Self.suffix }) else {
      return
    }
    throw BackupFailure("\(disk.root) contains \"\(name)\" but no unfinished export: choose a new or empty folder")
  }

  func save(_ manifest: ExportManifest) async throws(DiskFailure) {
    try await write(manifest.json.utf8 + [UInt8(ascii: "\n")], to: Self.checkpointName + Self.suffix)
    try await disk.rename(Self.checkpointName + Self.suffix, to: Self.checkpointName)
  }

  /// Also undoes an interrupted `publish`, since a later erasure may concern its files.
  func prepare(for manifest: ExportManifest, isNew: Bool) async throws(DiskFailure) {
    if isNew { try await save(manifest) }
    try await disk.remove(Self.scriptName)
    if try await exists(Self.dataFolder) { try await disk.rename(Self.dataFolder, to: Self.workFolder) }
    try await disk.makeDirectories(Self.workFolder)
    try await disk.remove("\(Self.workFolder)/\(SortedRun.fileName)")
    let names = Set(try await disk.list(Self.workFolder))
    for name in manifest.files.indices.map(manifest.name(ofFile:)) where names.contains(name) {
      try await disk.rename("\(Self.workFolder)/\(name)", to: workPath(name))
    }
  }

  func workPath(_ name: String) -> String { "\(Self.workFolder)/\(name)\(Self.suffix)" }

  func publish(_ manifest: ExportManifest, script: String) async throws(DiskFailure) {
    try await write(Array(script.utf8), to: Self.scriptName + Self.suffix)
    for name in manifest.files.indices.map(manifest.name(ofFile:)) {
      try await disk.rename(workPath(name), to: "\(Self.workFolder)/\(name)")
    }
    try await disk.rename(Self.workFolder, to: Self.dataFolder)
    try await disk.rename(Self.scriptName + Self.suffix, to: Self.scriptName)
    try await disk.rename(Self.checkpointName, to: Self.manifestName)
  }

  func explain(_ failure: DiskFailure) -> BackupFailure {
    let remedy = "and run the same command again to resume"
    guard case .full(let path) = failure else {
      return BackupFailure("cannot use \(disk.root): \(failure). Check its disk and its permissions, \(remedy)")
    }
    return BackupFailure("the disk is full, so \(disk.root)/\(path) cannot be written: free some space, \(remedy)")
  }

  private func exists(_ path: String) async throws(DiskFailure) -> Bool { try await disk.status(path) != nil }

  private func write(_ bytes: [UInt8], to path: String) async throws(DiskFailure) {
    try await disk.remove(path)
    let file = try await disk.open(path, .create)
    defer { file.close() }
    try await file.append(bytes)
    try await file.sync()
  }
}
