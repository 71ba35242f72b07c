// The results of a job's steps, as one attempt sees them. A step that has a task of its own has left its result as a
// piece. Any other is done by this attempt, once, when it is first needed.

import Base
import Crypto
import Media
import MediaStore
import World

/// Loop-bound.
final class TaskResults {
  private unowned let attempt: Attempt
  private var known: [Stage: Any] = [:]
  /// Files that this attempt has made, which are in its own directory.
  private var made: Set<PublishedFile> = []
  /// Pieces that are known to be here and whole.
  private var fetched: Set<PublishedFile> = []
  private var job: JobRecord { attempt.job }
  private var disk: any Disk { attempt.world.disk }
  private var sharedDirectory: String { attempt.context.pieces.directory(of: job.id) }

  init(_ attempt: Attempt) { self.attempt = attempt }

  func value<Value: ByteCodable & Sendable>(of stage: Stage, orMake make: () async throws -> Value) async throws
    -> Value
  {
    try await value(of: stage, decode: { reader throws(DecodeError) in try Value(from: &reader) }, orMake: make)
  }

  func value<Value: Sendable>(
    of stage: Stage, decode: @escaping @Sendable (inout ByteReader) throws(DecodeError) -> Value,
    orMake make: () async throws -> Value
  ) async throws -> Value {
    if let value = known[stage] as? Value { return value }
    let value: Value
    if let stored = try await stored(stage, decode) { value = stored } else { value = try await make() }
    // A span's result is read once, and a film's would fill the memory.
    if stage.kind != .frameTimes, stage.kind != .shotDetection { known[stage] = value }
    return value
  }

  /// Nil unless the source was described by a task of its own.
  func source() async throws -> SourceDescription? {
    guard job.tasks[0].stage.kind == .source else { return nil }
    return try await value(of: Stage(.source)) { throw MediaFailure(.badOutput, "the first task has no result") }
  }

  /// The sum over all tasks of a kind.
  func findings(of kind: Stage.Kind, shots: Range<Int> = Findings.allShots, withTakes: Bool = true) async throws
    -> Findings
  {
    var all = Findings()
    for index in 0..<job.count(of: kind) {
      let found = try await stored(Stage(kind, index)) { reader throws(DecodeError) in
        try Findings(from: &reader, shots: shots, withTakes: withTakes)
      }
      all += found ?? Findings()
    }
    return all
  }

  /// Nil where no other task has done that step.
  private func stored<Value: Sendable>(
    _ stage: Stage, _ decode: @escaping @Sendable (inout ByteReader) throws(DecodeError) -> Value
  ) async throws -> Value? {
    guard let task = job.task(for: stage), task.id != attempt.assignment.task else { return nil }
    // Its end has reached the scheduler, but not the replica that was asked here.
    guard task.state == .done else { throw MediaFailure(.pieceAway, "task \(task.id.number) is not marked as done") }
    guard let piece = task.result else { return nil }
    let pieces = attempt.context.pieces
    if let last = pieces.lastDecoded.get(job.id), last.piece == piece, let value = last.value as? Value { return value }
    let bytes = try await disk.contents(of: try await path(of: piece, by: stage), maxBytes: Pieces.maxReadBytes) ?? []
    guard let value = try await attempt.beside({ try? bytes.withReader(decode) }) else {
      throw MediaFailure(.badOutput, "the result of task \(task.id.number) cannot be read")
    }
    if stage.kind == .timeline || stage.kind == .analysis { pieces.lastDecoded.set(job.id, (piece, value)) }
    return value
  }

  // MARK: Files

  /// Gives a file in the attempt's directory the name of its content.
  func add(_ name: String, as file: PublishedFile) async throws {
    try await disk.rename("\(attempt.directory)/\(name)", to: "\(attempt.directory)/\(file.name)")
    made.insert(file)
  }

  /// The same for a tool's file, whose content is not known yet.
  func add(_ name: String, type: String) async throws -> PublishedFile {
    let content = try await Fingerprint(of: disk.open("\(attempt.directory)/\(name)", .read), attempt.world)
    let file = PublishedFile(sha256: content.sha256, type: type)
    try await add(name, as: file)
    return file
  }

  func add(_ bytes: [UInt8], type: String) async throws -> PublishedFile {
    let file = PublishedFile(sha256: Hex.encode(SHA256.digest(bytes)), type: type)
    try await disk.replace("\(attempt.directory)/\(file.name)", with: bytes)
    made.insert(file)
    return file
  }

  /// Fetches it if need be.
  /// - Parameter stage: the step that made it, if that is known.
  func path(of file: PublishedFile, by stage: Stage? = nil) async throws -> String {
    if made.contains(file) { return "\(attempt.directory)/\(file.name)" }
    if !fetched.contains(file) {
      let maker = stage.flatMap(job.task)?.attempt?.worker
      try await attempt.fetchInput {
        try await attempt.context.pieces.fetch(file, of: job.id, from: maker, through: "\(attempt.directory)/incoming")
      }
      fetched.insert(file)
    }
    return "\(sharedDirectory)/\(file.name)"
  }

  /// The name of a file in the attempt's directory with this content, which the caller may move away. A piece is
  /// copied, since a later attempt may need it.
  func take(_ file: PublishedFile, by stage: Stage) async throws -> String {
    if made.remove(file) != nil { return file.name }
    let piece = try await disk.open(try await path(of: file, by: stage), .read)
    defer { piece.close() }
    let copy = try await NamedWriter("\(attempt.directory)/\(file.name)", on: disk)
    try await copy.append(FileRange(offset: 0, count: piece.sizeBytes), of: piece)
    guard try await copy.finish(type: file.type) == file else {
      throw MediaFailure(.diskFailed, "\(piece.path) has changed on the disk")
    }
    return file.name
  }

  /// Makes this task's result a piece on two nodes, with the files that it names.
  func handOn(_ bytes: [UInt8], with files: [PublishedFile] = []) async throws -> PublishedFile {
    try attempt.goOn()
    let result = try await add(bytes, type: "result")
    let own = (files + [result]).filter { made.remove($0) != nil }
    try await disk.makeDirectories(sharedDirectory)
    for file in own {
      try await disk.rename("\(attempt.directory)/\(file.name)", to: "\(sharedDirectory)/\(file.name)")
    }
    try await attempt.context.pieces.spread(own, of: job.id)
    return result
  }
}

/// The result of a step that may come to nothing.
struct Attempted<Value: ByteCodable & Sendable>: ByteCodable, Sendable {
  let value: Value?

  init(_ value: Value?) { self.value = value }

  func encode(to writer: inout ByteWriter) {
    writer.flag(value != nil)
    value?.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) { value = try reader.flag() ? Value(from: &reader) : nil }
}
