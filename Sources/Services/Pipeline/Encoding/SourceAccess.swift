// How an attempt gets at its job's source: in place, from a copy of the bytes that a span needs, or from a whole copy
// that stays on this node from task to task.

import Base
import Media
import World

/// Loop-bound.
final class SourceAccess {
  static let copyName = "clip"
  /// Fetched at once, through memory.
  private static let blockBytes: Int64 = 4 << 20

  private unowned let attempt: Attempt
  private var shared: SourceFolders.Found?
  private var job: JobRecord { attempt.job }
  private var context: EncodingContext { attempt.context }
  private var disk: any Disk { attempt.world.disk }

  init(_ attempt: Attempt) { self.attempt = attempt }

  /// Whether it can be read without a copy.
  private var isHere: Bool { job.source.map { $0.path != nil } ?? (job.uploadNode == context.localHostID) }

  /// Whether it is read from a copy that stays here from task to task, and may have rotted since.
  var hasKeptCopy: Bool { attempt.assignment.task.number > 0 && !isHere }

  /// Nil unless the source is one, and has been found.
  var package: IMFPackage? { shared?.package }

  private var ownCopy: String { "\(attempt.directory)/\(Self.copyName)" }

  /// Where it was uploaded, or its whole copy.
  var path: String {
    if isHere { return "\(context.paths.uploads)/\(job.uploadID)" }
    return hasKeptCopy ? "\(context.pieces.directory(of: job.id))/\(Self.copyName)" : ownCopy
  }

  /// Fetches it if need be.
  /// - Returns: its absolute path.
  func whole() async throws -> String {
    if let found = try await findShared() { return found.file.path }
    if !isHere, try await disk.status(path) == nil {
      try await attempt.fetchInput {
        try await disk.remove(ownCopy)
        try await context.copies.fetchClip(of: job, to: try attempt.absolute(ownCopy))
      }
      if hasKeptCopy { try await keepCopy() }
    }
    guard try await disk.status(path)?.isDirectory == false else { throw MediaFailure(.clipGone) }
    return try attempt.absolute(path)
  }

  func sizeBytes() async throws -> Int64 {
    if let shared { return shared.file.sizeBytes }
    return try await disk.status(path)?.sizeBytes ?? 0
  }

  /// Spares the next task here from fetching it again.
  func keepCopy() async throws {
    guard !isHere else { return }
    let directory = context.pieces.directory(of: job.id)
    try await disk.makeDirectories(directory)
    try await disk.rename(ownCopy, to: "\(directory)/\(Self.copyName)")
  }

  func dropKeptCopy() async throws { if hasKeptCopy { try await disk.remove(path) } }

  // MARK: A part

  /// Runs `body` on a copy of the span alone, where that spares a whole copy. Missing bytes read as zeros, so if a tool
  /// reports any error, or `body` finds fault with its output, `body` runs again on the whole source.
  /// - Parameters:
  ///   - isVerified: whether `body` checks every frame itself, so that errors in other bytes do not matter.
  ///   - body: gets an absolute path.
  func reading<Value>(
    _ span: SourceSpan, isVerified: Bool = false, _ body: (String) async throws -> Value
  ) async throws -> Value {
    guard !isHere, try await disk.status(path) == nil, let description = try await attempt.results.source(),
      let ranges = description.index?.ranges(for: span)
    else { return try await body(try await whole()) }
    let part = "\(attempt.directory)/part"
    try await fetch(ranges, and: description.structure, to: part)
    let complaints = attempt.complaints
    var value: Value?
    do { value = try await body(try attempt.absolute(part)) } catch let failure as MediaFailure
      where failure.blamesInput
    {}
    try await disk.remove(part)
    if let value, isVerified || attempt.complaints == complaints { return value }
    context.logger.info("a part of the source did not decode cleanly; fetching all of it", attempt.names)
    return try await body(try await whole())
  }

  private func fetch(_ ranges: [FileRange], and structure: StructureCopy?, to path: String) async throws {
    guard try await disk.space().spareBytes > ranges.reduce(0, { $0 + $1.count }) else { throw MediaFailure.noRoom }
    let file = try await disk.open(path, .create)
    defer { file.close() }
    try await structure?.write(into: file, attempt)
    for range in ranges {
      for offset in stride(from: range.offset, to: range.end, by: Int(Self.blockBytes)) {
        let block = FileRange(offset: offset, count: min(Self.blockBytes, range.end - offset))
        try await attempt.fetchInput {
          let bytes = try await context.copies.fetch(block, ofSourceOf: job)
          guard bytes.count == block.count else {
            throw MediaFailure(.fetchFailed, "asked for \(block.count) bytes, and got \(bytes.count)")
          }
          try await file.write(bytes, at: offset)
        }
        try attempt.goOn()
      }
    }
  }

  // MARK: The sandbox

  /// The kernel binds a rule to a file and not to its path, so the sandbox gets the folder of a file that may be
  /// replaced. In a shared folder, a link could take the file's place, and the rule would allow its target. Among the
  /// job's pieces, another attempt may put its own copy there, which the rule would not allow.
  func admitting(_ input: String, to command: ProcessCommand) -> ProcessCommand {
    let folders = [shared?.folder, try? attempt.absolute(context.pieces.directory(of: job.id))].compactMap { $0 }
    guard let folder = folders.first(where: { input.utf8.starts(with: "\($0)/".utf8) }) else { return command }
    var command = command
    command.sandbox?.reading.replace([input], with: [folder])
    return command
  }

  // MARK: A shared folder

  /// Does nothing unless `input` is the source in a shared folder.
  func checkUnchanged(_ input: String) async throws(MediaFailure) {
    if shared?.file.path == input { _ = try await findShared() }
  }

  /// Nil unless the source is in a shared folder.
  /// - Throws: if it is gone or has changed. Only this node may lack the mount, so another attempt is worth it.
  private func findShared() async throws(MediaFailure) -> SourceFolders.Found? {
    guard let path = job.source?.path else { return nil }
    do { shared = try await context.sourceFolders.find(path) } catch {
      throw MediaFailure(.fetchFailed, "on \(context.localName), \(path) \(error.reason)")
    }
    guard shared?.file.version == job.source?.version else { throw .sourceChanged(path) }
    return shared
  }
}

extension MediaFailure {
  /// Whether a run failed because of what it read, so that reading the source in another way may help.
  var blamesInput: Bool { [.badOutput, .unreadable, .unsupported, .noVideo].contains(code) }
}
