// Makes an episode's fingerprint from its published files, so that no master is needed, and stores it.

import Base
import Intros
import Media
import MediaStore
import Sessions
import Titles
import Web
import World

/// Loop-bound.
struct Fingerprinter {
  struct Encode {
    let jobID: UUID
    let fingerprint: EpisodeFingerprint
  }

  /// The upper limit keeps a fingerprint below 1 MB.
  private static let durationsMilliseconds: ClosedRange<Int64> = 30_000...10_800_000

  let context: EncodingContext
  let threads: ThreadBudget
  private var world: World { context.world }

  /// Nil if the video has no encode or no audio, or is too short or too long.
  func encode(of videoID: String) async throws -> Encode? {
    guard let row = try await context.session.read(EncodeTable.read(.markers, of: videoID)), let jobID = try row.jobID,
      Self.durationsMilliseconds.contains(try row.durationMilliseconds ?? 0)
    else { return nil }
    if let stored = try await context.detections.fingerprint(of: videoID, encode: jobID),
      let fingerprint = try await world.workers.run({ Self.decode(stored) })
    {
      return Encode(jobID: jobID, fingerprint: fingerprint)
    }
    // An encode that has replaced this one has its own entry in the queue.
    guard let current = try await CurrentTitle(videoID, context), try current.row.jobID == jobID,
      let fingerprint = try await measure(current)
    else { return nil }
    let bytes = try await world.workers.run { Self.bytes(of: fingerprint) }
    try await context.detections.put(fingerprint: bytes, of: videoID, encode: jobID)
    return Encode(jobID: jobID, fingerprint: fingerprint)
  }

  private func measure(_ current: CurrentTitle) async throws -> EpisodeFingerprint? {
    let audios = current.title.audios
    guard let audio = audios.first(where: \.plan.isDefault) ?? audios.first, let track = PublishedFile(name: audio.name)
    else { return nil }
    try await context.files.mend(track)
    let directory = "\(context.paths.work)/\(world.entropy.uuid())"
    defer { world.disk.remove(directory) { _ in } }
    try await world.disk.makeDirectories(directory)
    try await run(
      FingerprintCommand.command(
        context.tools, track: world.disk.absolutePath(context.files.path(track)), key: audioKey(of: current),
        powersPerSecond: EpisodeFingerprint.levelsPerSecond, directory: world.disk.absolutePath(directory)))
    let hashes = try await contents(of: "\(directory)/\(FingerprintCommand.hashesFile)")
    let powers = try await contents(of: "\(directory)/\(FingerprintCommand.powersFile)")
    let report = try await report(of: current)
    return try await world.workers.run {
      EpisodeFingerprint(rawHashes: hashes, rawPowers: powers, cuts: Self.cuts(inReport: report))
    }
  }

  private func run(_ command: ProcessCommand) async throws {
    await threads.take()
    defer { threads.giveBack() }
    let outcome = try await world.processes.run(command, maxOutputBytes: 1024)
    guard outcome.status.isSuccess else {
      let cause = outcome.error.split(separator: "\n").first ?? "\(outcome.status)"
      throw MediaFailure(.toolMissing, "ffmpeg made no fingerprint: \(cause). \(ToolCheck.remedy)")
    }
  }

  private func contents(of path: String) async throws -> [UInt8] {
    try await world.disk.contents(of: path, maxBytes: FingerprintCommand.maxFileBytes) ?? []
  }

  private func audioKey(of current: CurrentTitle) async throws -> [UInt8]? {
    guard let keySet = current.keySet else { return nil }
    return try await context.encryption(with: keySet, stored: try await context.keys.make(keySet))[.audio].key.bytes
  }

  /// Empty if there is none, or it is too large.
  private func report(of current: CurrentTitle) async throws -> [UInt8] {
    guard let file = PublishedFile(name: try current.row.report?["shots"]?.string ?? "") else { return [] }
    try await context.files.mend(file)
    return try await world.disk.contents(of: context.files.path(file), maxBytes: Int(FileStore.maxTextBytes)) ?? []
  }

  /// A quick encode's shots are equal parts that were never analysed, and have no complexity.
  private static func cuts(inReport bytes: [UInt8]) -> [Int] {
    guard let report = try? JSON(parsing: bytes), let rate = report["frame_rate"]?.number, rate > 0,
      let shots = report["shots"]?.array, shots.contains(where: { ($0["spatial"]?.number ?? 0) > 0 })
    else { return [] }
    let encoded = shots.compactMap { shot -> EncodedShot? in
      guard let first = shot["first_frame"]?.number, let count = shot["frames"]?.number, count > 0 else { return nil }
      return EncodedShot(frames: Int(first)..<Int(first + count), continues: shot["continues"]?.bool)
    }
    return EncodedShot.cuts(of: encoded).map { Int(Double($0) * 1000 / rate) }
  }

  private static func bytes(of fingerprint: EpisodeFingerprint) -> [UInt8] {
    var writer = ByteWriter()
    writer.list(fingerprint.hashes) { $0.uint32($1) }
    writer.lengthPrefixed(fingerprint.levels)
    writer.list(fingerprint.cuts) { $0.count($1) }
    return writer.bytes
  }

  private static func decode(_ bytes: [UInt8]) -> EpisodeFingerprint? {
    try? bytes.withReader { reader throws(DecodeError) in
      let hashes = try reader.list { reader throws(DecodeError) in try reader.uint32() }
      let levels = try reader.lengthPrefixed()
      let cuts = try reader.list { reader throws(DecodeError) in try reader.number() }
      return EpisodeFingerprint(hashes: hashes, levels: levels, cuts: cuts)
    }
  }
}
