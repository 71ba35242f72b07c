// What the tasks of a job make for one another: files under their contents' names, in a directory of the job's on the
// node that made them and on one more, so that a worker's death costs only what it had in hand. Who needs one asks
// around. Each node removes a job's directory when the job is over and cannot be retried.

import Base
import Crypto
import Media
import MediaStore
import Sessions
import World

/// Loop-bound.
final class Pieces {
  /// The largest piece that is read into memory: twelve hours of shots, in four ladders.
  static let maxReadBytes = 64 << 20
  /// For so long the directory stays of a job that cannot be found.
  private static let orphanMicroseconds: Int64 = 86_400_000_000
  /// Earlier failed jobs keep their pieces only while a fifth of the disk is free.
  private static let freeShareToKeep: Int64 = 5

  /// By job, its survey or its analysis. Each of a film's thousand tasks needs one, and it has the time of every frame.
  var lastDecoded = BoundedCache<UUID, (piece: PublishedFile, value: Any)>(capacity: 4)
  private let world: World
  private let others: OtherNodes
  private let copies: Copies
  private let store: JobStore
  private let root: String

  init(world: World, others: OtherNodes, copies: Copies, store: JobStore, root: String) {
    (self.world, self.others, self.copies, self.store, self.root) = (world, others, copies, store, root)
  }

  func directory(of job: UUID) -> String { "\(root)/\(job)" }

  /// Puts pieces that are here onto one more node, if there is one.
  func spread(_ files: [PublishedFile], of job: UUID) async throws(MediaFailure) {
    try await copies.spread(files.map { ("\(directory(of: job))/\($0.name)", .piece("\(job)", $0.name)) }, onto: 2)
  }

  /// Sees that a piece is here and whole.
  /// - Parameters:
  ///   - maker: the host ID of the node to ask first.
  ///   - scratch: a path where it may stand until that is known.
  func fetch(_ file: PublishedFile, of job: UUID, from maker: String?, through scratch: String) async throws {
    let path = "\(directory(of: job))/\(file.name)"
    if try await isWhole(file, at: path) { return }
    let room = max(1, try await world.disk.space().spareBytes)
    let nodes = others.live()
    for node in nodes.filter({ $0.hostID == maker }) + nodes.filter({ $0.hostID != maker }) {
      try await world.disk.remove(scratch)
      _ = try? await others.ask(
        .get, .piece("\(job)", file.name), at: node.httpAddress,
        sink: .file(absolutePath: try world.disk.absolutePath(scratch)), maxBytes: room)
      guard try await isWhole(file, at: scratch) else { continue }
      try await world.disk.makeDirectories(directory(of: job))
      return try await world.disk.rename(scratch, to: path)
    }
    throw MediaFailure(.pieceAway, file.name)
  }

  private func isWhole(_ file: PublishedFile, at path: String) async throws -> Bool {
    guard try await world.disk.status(path) != nil else { return false }
    return try await Fingerprint(of: world.disk.open(path, .read), world).sha256 == file.sha256
  }

  func sweep() async throws {
    // The first encode creates it.
    guard try await world.disk.status(root) != nil else { return }
    var failed: [(id: UUID, deadline: Int64)] = []
    for id in try await world.disk.list(root).compactMap({ UUID($0) }) {
      if let job = try await store.job(id) {
        try await sweep(job)
        if job.isRetryable { failed.append((id, job.retryDeadline)) }
        continue
      }
      let changed = try await world.disk.status(directory(of: id))?.modifiedMicroseconds ?? 0
      if changed < world.clock.wallMicroseconds - Self.orphanMicroseconds {
        try await world.disk.remove(directory(of: id))
      }
    }
    // The last failure may be the full disk itself, so that job keeps its pieces for the retry.
    for job in failed.sorted(by: { $0.deadline < $1.deadline }).dropLast() {
      let space = try await world.disk.space()
      guard space.freeBytes < space.totalBytes / Self.freeShareToKeep else { break }
      try await world.disk.remove(directory(of: job.id))
    }
  }

  private func sweep(_ job: JobRecord) async throws {
    let directory = directory(of: job.id)
    if job.isOver {
      lastDecoded.remove(job.id)
      // The source's copy is the largest file, and can be fetched again.
      let isKept = job.isRetryable && store.nowMilliseconds < job.retryDeadline
      return try await world.disk.remove(isKept ? "\(directory)/\(SourceAccess.copyName)" : directory)
    }
    let readers = job.tasks.filter { $0.state == .done && [.secondPass, .audioSpans].contains($0.stage.kind) }
    guard job.hasTrackTasks, !readers.isEmpty else { return }
    let spent = Set(readers.map { Self.temporaryType(until: $0.stage) })
    for file in try await world.disk.list(directory).compactMap({ PublishedFile(name: $0) })
    where spent.contains(file.type) {
      try await world.disk.remove("\(directory)/\(file.name)")
    }
  }

  /// The ending of a long title's pieces that are deleted once a task is done. A chunk's second pass is the last to
  /// read its trial encodes and its part of a split source, and an audio span's task the only one to read its samples.
  static func temporaryType(until stage: Stage) -> String { (stage.kind == .audioSpans ? "a" : "t") + "\(stage.index)" }
}

/// A file that is written once from front to back, and named by what it then holds. Loop-bound.
final class NamedWriter {
  /// Bytes read and written at once.
  private static let pieceBytes = 256 << 10

  private let file: any DiskFile
  private var hash = SHA256()
  private var buffer: [UInt8] = []
  private(set) var sizeBytes: Int64 = 0

  init(_ path: String, on disk: any Disk) async throws(DiskFailure) {
    try await disk.remove(path)
    file = try await disk.open(path, .create)
  }

  func append(_ bytes: [UInt8]) async throws(DiskFailure) {
    buffer += bytes
    sizeBytes += Int64(bytes.count)
    if buffer.count >= Self.pieceBytes { try await flush() }
  }

  func append(_ range: FileRange, of source: any DiskFile) async throws(DiskFailure) {
    for offset in stride(from: range.offset, to: range.end, by: Self.pieceBytes) {
      let count = min(Self.pieceBytes, Int(range.end - offset))
      let bytes = try await source.read(at: offset, count: count)
      guard bytes.count == count else { throw .tooShort(source.path) }
      try await append(bytes)
    }
  }

  private func flush() async throws(DiskFailure) {
    let bytes = buffer
    buffer = []
    hash.update(bytes)
    try await file.append(bytes)
  }

  /// It is on the disk then, at the path that it was given.
  func finish(type: String) async throws(DiskFailure) -> PublishedFile {
    try await flush()
    try await file.sync()
    file.close()
    var whole = SHA256()
    swap(&whole, &hash)
    return PublishedFile(sha256: Hex.encode(whole.finish()), type: type)
  }
}
