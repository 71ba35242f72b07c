// The services' files in a target.

import Archive
import Base
import Web
import World

/// Loop-bound.
final class TargetFiles: FileArchive {
  private static let maxWarnings = 100

  /// Those that were kept or added.
  private(set) var names: Set<String> = []
  private(set) var warnings: [String] = []
  private let context: BackupContext
  private let target: BackupTarget
  private let progress: BackupProgress
  private let known: Set<String>

  /// - Parameter known: files that something in the target refers to already.
  init(_ context: BackupContext, target: BackupTarget, progress: BackupProgress, known: Set<String> = []) {
    self.context = context
    self.target = target
    self.progress = progress
    self.known = known
  }

  /// Takes a lock for the progress when it first needs one.
  func addAll() async throws {
    guard context.hasServiceTables else { return }
    progress.begin("Copying media")
    warnings = []
    for service in context.host.services { try await service.backUp(filesTo: self) }
  }

  func includes(_ name: String) -> Bool { known.contains(name) || names.contains(name) }

  func keep(_ name: String) async throws -> Bool {
    if progress.lock == nil { progress.lock = try await context.lock(.shared, of: target, progress) }
    try await progress.count(bytes: 0)
    guard try await target.has(file: name) else { return false }
    names.insert(name)
    return true
  }

  func add(_ name: String, from file: any DiskFile) async throws {
    try await target.put(file: name, from: file) { try await progress.count(bytes: $0) }
    names.insert(name)
  }

  func warn(_ text: String) { if warnings.count < Self.maxWarnings { warnings.append(text) } }

  func get(_ name: String, to path: String) async throws -> Bool {
    guard try await target.has(file: name) else { return false }
    let disk = context.world.disk
    let temporary = "restored-\(context.world.entropy.uuid())"
    let file = try await disk.open(temporary, .create)
    defer {
      file.close()
      disk.remove(temporary) { _ in }
    }
    try await target.get(file: name) { bytes in
      try await file.append(bytes)
      try await progress.count(bytes: bytes.count)
    }
    try await file.sync()
    try await disk.rename(temporary, to: path)
    return true
  }
}
