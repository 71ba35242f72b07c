// A copy on the node's disk of the requests that wait for the store, so that they outlast the process. Each is a line
// of JSON. The file is not synced, and no request waits for it.

import Base
import Titles
import Web
import World

/// Loop-bound.
final class AttemptSpool {
  private static let directory = "attempts"

  private let world: World
  private var file: (any DiskFile)?
  private var unwritten: [UInt8] = []
  private var isReplacing = false
  private var isWriting = false

  init(world: World) { self.world = world }

  /// Leaves out a line that was cut short.
  func read(maxFileBytes: Int) async throws(DiskFailure) -> [AttemptRow] {
    var rows: [AttemptRow] = []
    for path in try await paths() {
      let file = try await world.disk.open(path, .read)
      let bytes = try await file.read(at: 0, count: min(Int(file.sizeBytes), maxFileBytes))
      rows += bytes.split(separator: UInt8(ascii: "\n")).compactMap(AttemptRow.init(line:))
    }
    return rows
  }

  func append(_ rows: [AttemptRow]) {
    unwritten += rows.flatMap(\.line)
    guard !isWriting else { return }
    isWriting = true
    world.spawner.spawn {
      // Without a disk the rows are still in memory.
      while self.isReplacing || !self.unwritten.isEmpty { try? await self.write() }
      self.isWriting = false
    }
  }

  func replace(with rows: [AttemptRow]) {
    (unwritten, isReplacing) = ([], true)
    append(rows)
  }

  private func write() async throws(DiskFailure) {
    let (bytes, removesOthers) = (unwritten, isReplacing)
    (unwritten, isReplacing) = ([], false)
    if removesOthers { file = nil }
    if file == nil, !bytes.isEmpty {
      try await world.disk.makeDirectories(Self.directory)
      file = try await world.disk.open("\(Self.directory)/\(world.clock.wallMicroseconds)", .write)
    }
    try await file?.append(bytes)
    guard removesOthers else { return }
    for path in try await paths() where path != file?.path { try await world.disk.remove(path) }
  }

  private func paths() async throws(DiskFailure) -> [String] {
    try await world.disk.makeDirectories(Self.directory)
    return try await world.disk.list(Self.directory).map { "\(Self.directory)/\($0)" }
  }
}

extension AttemptRow {
  fileprivate var line: [UInt8] {
    let json = JSON.present([
      "attempt_id": .string(attemptID.description), "playback_id": .string(playbackID.description),
      "kind": .string(kind.rawValue), "account": account.map { .integer(Int64($0)) },
      "is_reporting": isReporting.map(JSON.bool), "slice": .array(slice.values.map(JSON.string)),
      "origin": origin?.json,
    ])
    return Array((json.text + "\n").utf8)
  }

  fileprivate init?(line: ArraySlice<UInt8>) {
    guard let json = try? JSON(parsing: Array(line)), let attemptID = UUID(json["attempt_id"]?.string ?? ""),
      let playbackID = UUID(json["playback_id"]?.string ?? ""), let kind = Kind(rawValue: json["kind"]?.string ?? "")
    else { return nil }
    self.init(attemptID: attemptID, playbackID: playbackID, kind: kind)
    account = json["account"]?.integer.map { Int($0) }
    isReporting = json["is_reporting"]?.bool
    origin = json["origin"].map(PlayOrigin.init(response:))
    for (dimension, value) in zip(AttemptDimension.allCases, json["slice"]?.array ?? []) {
      slice[dimension] = value.string ?? ""
    }
  }
}
