// One attempt at a task, on the worker: fetch the clip, look at it, encode it, package it, copy it, publish it.
//
// Everything stands in a directory of the attempt's own until it is whole; a published file's name is its
// content's SHA-256, so an attempt that runs twice, or on two nodes, writes the same names. Only the last step
// changes anything that anybody sees.

import Base
import Crypto
import Media
import MediaStore
import Query
import World

/// Where an attempt's node keeps its files, below the disk's root.
public struct EncodingPaths: Hashable, Sendable {
  /// Clips that came in, by upload id.
  public var uploads: String
  /// Published files, by content name.
  public var media: String
  /// Work in progress, a directory an attempt; emptied at the start.
  public var work: String

  public init(uploads: String = "uploads", media: String = "media", work: String = "work") {
    self.uploads = uploads
    self.media = media
    self.work = work
  }
}

/// An attempt under way. Loop-bound.
final class Attempt {
  /// Bytes read and hashed at once.
  private static let pieceBytes = 256 << 10

  let job: JobRecord
  let assignment: Assignment
  let service: EncodingService
  private(set) var state = TaskState.probing
  private(set) var percent = 0
  /// What an editor is told of it.
  var remarks: [Remark] = []
  private var child: (any ChildProcess)?
  private var isCancelled = false
  private var lacksRoom = false

  var world: World { service.world }
  var directory: String { "\(service.paths.work)/\(assignment.attemptID)" }

  /// As logs name it.
  var names: KeyValuePairs<String, String> {
    ["task": assignment.task.description, "attempt": assignment.attemptID.description]
  }

  init(_ job: JobRecord, _ assignment: Assignment, service: EncodingService) {
    self.job = job
    self.assignment = assignment
    self.service = service
  }

  /// Ends it as soon as may be: its tool is killed, nothing is published.
  func cancel() {
    isCancelled = true
    child?.kill()
  }

  /// Makes it fail where the disk has nothing left but the store's reserve.
  func mindDisk() async {
    guard let space = try? await world.disk.space(), space.spareBytes < 0 else { return }
    lacksRoom = true
    child?.kill()
  }

  /// Runs it to its end, and removes what it left in work.
  /// - Returns: the published title; nil if the attempt was cancelled.
  func run() async throws(MediaFailure) -> Publication? {
    let result: Result<Publication, MediaFailure>
    do throws(MediaFailure) { result = .success(try await steps()) } catch { result = .failure(error) }
    try? await world.disk.remove(directory)
    if case .failure = result, isCancelled { return nil }
    return try result.get()
  }

  /// Unwinds a cancelled attempt. `run` keeps the failure to itself.
  func goOn() throws(MediaFailure) {
    if isCancelled { throw MediaFailure(.workerDied) }
    if lacksRoom { throw MediaFailure.noRoom }
  }

  private func steps() async throws(MediaFailure) -> Publication {
    try await disk { () throws(DiskFailure) in try await self.world.disk.makeDirectories(self.directory) }
    try await step(.probing, 0)
    let input = try await fetchInput()
    let plan = try EncodePlan(try await survey(input, try await probe(input)), service.settings)
    remarks = plan.remarks
    try await step(.encoding, 1)
    try await encode(plan, input)
    try await step(.packaging, 90)
    let (title, files) = try await package(plan, input)
    try await inspect(plan)
    let thumbnails = await publishThumbnails(plan, title)
    try await step(.copying, 96)
    try await keep(thumbnails + files)
    let holders = try await service.copies.spread(thumbnails + files)
    try await step(.copying, 99)
    var publication = publication(plan, title, files, holders)
    publication.trickPlayPath = thumbnails.last?.name
    let length = publication.durationMilliseconds
    publication.chapters = .array(plan.source.chapters.compactMap { $0.json(withinMilliseconds: length) })
    publication.quality = .object([
      "verdict": .string(Verdict(remarks).rawValue), "remarks": .array(remarks.map(\.json)),
    ])
    return publication
  }

  /// Reads the files back, which gives them their checksums, and puts them into the bucket.
  private func keep(_ files: [PublishedFile]) async throws(MediaFailure) {
    do {
      for file in files {
        try await service.files.mend(file)
        try await service.files.bucket?.put(file, from: service.files.path(file))
      }
    } catch { throw error as? MediaFailure ?? MediaFailure(.diskFailed, "\(error)") }
  }

  private func step(_ next: TaskState, _ percent: Int) async throws(MediaFailure) {
    try goOn()
    state = next
    self.percent = percent
    await service.beat(self)
    try goOn()
  }

  func disk<T>(_ body: () async throws(DiskFailure) -> T) async throws(MediaFailure) -> T {
    do throws(DiskFailure) { return try await body() } catch { throw MediaFailure(.diskFailed, "\(error)") }
  }

  // MARK: the clip

  private var isClipHere: Bool { job.sourceKey == nil && job.uploadNode == service.localHostID }

  /// Where it was uploaded, or a copy in the attempt's directory.
  var clipPath: String {
    isClipHere ? "\(service.paths.uploads)/\(job.uploadID)" : "\(directory)/input"
  }

  func absolute(_ path: String) throws(MediaFailure) -> String {
    do { return try world.disk.absolutePath(path) } catch { throw MediaFailure(.diskFailed, "\(error)") }
  }

  /// - Returns: the clip's absolute path.
  private func fetchInput() async throws(MediaFailure) -> String {
    let input = try absolute(clipPath)
    if !isClipHere { try await service.copies.fetchClip(of: job, to: input) }
    return input
  }

  private func encode(_ plan: EncodePlan, _ input: String) async throws(MediaFailure) {
    let path = try absolute(directory)
    var progress = EncodeProgress()
    try await run(plan.command(service.tools, input: input, directory: path), input, blaming: .unsupported) { line in
      if progress.take(line: line) { self.percent = 1 + progress.percent(of: plan.expectedFrames) * 88 / 100 }
    }
  }

  /// Runs a tool to a good end.
  /// - Parameter code: what it means where the tool's input is at fault.
  /// - Returns: the first thing that it has complained of.
  @discardableResult
  func run(
    _ command: ProcessCommand, _ input: String, blaming code: MediaFailure.Code = .badOutput,
    output: @escaping (String) -> Void = { _ in }
  ) async throws(MediaFailure) -> String? {
    try goOn()
    var errors = ToolErrors(input: input)
    let result: Result<ProcessStatus, ProcessFailure> = await suspend { resume in
      do throws(ProcessFailure) {
        child = try world.processes.spawn(command) { channel, line in
          if channel == .output { output(line) } else { errors.take(line: line) }
        } exited: { status in
          self.child = nil
          resume(.success(status))
        }
      } catch {
        resume(.failure(error))
      }
    }
    try goOn()
    let status = try result.mapError { MediaFailure(.toolMissing, "\($0)") }.get()
    if let failure = errors.failure(status, blaming: code) { throw failure }
    return errors.cause
  }

  // MARK: packaging

  private func package(_ plan: EncodePlan, _ input: String) async throws(MediaFailure) -> (
    PublishedTitle, [PublishedFile]
  ) {
    try await disk { () throws(DiskFailure) in try await self.world.disk.makeDirectories(self.service.paths.media) }
    var files: [PublishedFile] = []
    var videos: [PublishedVideo] = []
    for (index, rung) in plan.rungs.enumerated() {
      let name = plan.videoFile(index)
      let file = try await scan(name)
      let track = try checked(name) { () throws(MediaFailure) in
        try file.packedVideo(plan, rung: rung)
      }
      let published = try await write(track.pieces, from: name)
      files.append(published)
      videos.append(PublishedVideo(name: published.name, rung: rung, track: track))
    }
    let picture = videos[0].track
    let starts = picture.segments.map(\.startTicks) + [picture.durationTicks]
    var audios: [PublishedAudio] = []
    for (index, sound) in plan.audio.enumerated() {
      let name = plan.audioFile(index)
      let file = try await scan(name)
      let track = try checked(name) { () throws(MediaFailure) in
        try file.packedAudio(sound, starts: starts, timescale: picture.timescale)
      }
      let published = try await write(track.pieces, from: name)
      files.append(published)
      audios.append(PublishedAudio(name: published.name, plan: sound, track: track))
    }
    var title = PublishedTitle(rate: plan.timeline.rate, videos: videos, audios: audios)
    title.subtitles = try await publishSubtitles(plan, input)
    files += title.subtitles.compactMap { PublishedFile(name: $0.name) }
    files += try await manifests(title)
    return (title, files)
  }

  /// Names the encoder's file that a failure is about.
  private func checked<T>(_ name: String, _ body: () throws(MediaFailure) -> T) throws(MediaFailure) -> T {
    do throws(MediaFailure) { return try body() } catch {
      throw MediaFailure(error.code, "\(name): \(error.details)")
    }
  }

  private func scan(_ name: String) async throws(MediaFailure) -> TrackFile {
    let path = "\(directory)/\(name)"
    let file = try await disk { () throws(DiskFailure) in try await self.world.disk.open(path, .read) }
    defer { file.close() }
    var scan = TrackScan(sizeBytes: file.sizeBytes)
    while let wanted = scan.wanted {
      let bytes = try await disk { () throws(DiskFailure) in
        try await file.read(at: wanted.offset, count: Int(wanted.count))
      }
      try checked(name) { () throws(MediaFailure) in try scan.take(bytes) }
    }
    return try checked(name) { () throws(MediaFailure) in try scan.finish() }
  }

  /// Writes a track from its pieces, hashing as it goes, and gives it its content's name.
  private func write(_ pieces: [PackPiece], from name: String) async throws(MediaFailure) -> PublishedFile {
    let source = try await disk { () throws(DiskFailure) in
      try await self.world.disk.open("\(self.directory)/\(name)", .read)
    }
    defer { source.close() }
    let temporary = "\(directory)/\(name).packed"
    let target = try await disk { () throws(DiskFailure) in try await self.world.disk.open(temporary, .create) }
    defer { target.close() }
    var hash = SHA256()
    var buffer: [UInt8] = []
    for piece in pieces {
      switch piece {
      case .bytes(let bytes): buffer += bytes
      case .source(let range):
        var at = range.offset
        while at < range.end {
          let count = Int(min(Int64(Self.pieceBytes), range.end - at))
          let bytes = try await disk { () throws(DiskFailure) in try await source.read(at: at, count: count) }
          guard bytes.count == count else { throw MediaFailure(.badOutput, "\(name) became shorter") }
          buffer += bytes
          at += Int64(count)
          if buffer.count >= Self.pieceBytes { try await flush(&buffer, &hash, target) }
        }
      }
      try goOn()
    }
    try await flush(&buffer, &hash, target)
    try await disk { () throws(DiskFailure) in try await target.sync() }
    let digest = Hex.encode(hash.finish())
    let published = PublishedFile(sha256: digest, type: "mp4")
    let path = "\(service.paths.media)/\(published.name)"
    try await disk { () throws(DiskFailure) in try await self.world.disk.rename(temporary, to: path) }
    return published
  }

  private func flush(
    _ buffer: inout [UInt8], _ hash: inout SHA256, _ file: any DiskFile
  ) async throws(MediaFailure) {
    guard !buffer.isEmpty else { return }
    let bytes = buffer
    buffer.removeAll(keepingCapacity: true)
    hash.update(bytes)
    try await disk { () throws(DiskFailure) in try await file.append(bytes) }
  }

  /// The media playlists, then what names them. The last two are the MPD and the multivariant playlist.
  private func manifests(_ title: PublishedTitle) async throws(MediaFailure) -> [PublishedFile] {
    var files: [PublishedFile] = []
    for video in title.videos {
      files.append(try await publish(video.track.mediaPlaylist(name: video.name), "m3u8"))
    }
    for audio in title.audios {
      files.append(try await publish(audio.track.mediaPlaylist(name: audio.name), "m3u8"))
    }
    let names = files.map(\.name)
    for text in title.subtitles { files.append(try await publish(title.mediaPlaylist(of: text), "m3u8")) }
    let playlist = title.multivariantPlaylist(
      videoPlaylists: Array(names.prefix(title.videos.count)),
      audioPlaylists: Array(names.dropFirst(title.videos.count)),
      subtitlePlaylists: files.dropFirst(names.count).map(\.name))
    files.append(try await publish(title.dashManifest, "mpd"))
    files.append(try await publish(playlist, "m3u8"))
    return files
  }

  func publish(_ text: String, _ type: String) async throws(MediaFailure) -> PublishedFile {
    try await publish([UInt8](text.utf8), type)
  }

  func publish(_ bytes: [UInt8], _ type: String) async throws(MediaFailure) -> PublishedFile {
    let digest = Hex.encode(SHA256.digest(bytes))
    let file = PublishedFile(sha256: digest, type: type)
    let path = "\(service.paths.media)/\(file.name)"
    // Another attempt may write a file of the same name at the same time.
    try await disk { () throws(DiskFailure) in
      try await self.world.disk.replace("\(self.directory)/\(file.name)", with: bytes)
      try await self.world.disk.rename("\(self.directory)/\(file.name)", to: path)
    }
    return file
  }

  private func publication(
    _ plan: EncodePlan, _ title: PublishedTitle, _ files: [PublishedFile], _ holders: [String]
  ) -> Publication {
    let playlists = files.filter { $0.type == "m3u8" }.prefix(title.videos.count)
    let segment = title.segmentMicroseconds / 1000
    let variants = zip(title.videos, playlists).map { video, playlist in
      JSON.object([
        "bitrate": .integer((video.track.averageBitrate + 999) / 1000), "resolution": .string(video.rung.label),
        "codec": "h264", "manifest_url": .string(MediaPath.published(playlist.name).text),
        "segment_duration_ms": .integer(segment),
        "width": .integer(Int64(video.rung.size.width)), "height": .integer(Int64(video.rung.size.height)),
        "peak_bitrate": .integer((video.track.peakBitrate + 999) / 1000),
      ])
    }
    let sounds = title.audios.map { audio in
      JSON.present([
        "language": .string(audio.plan.source.language), "format": .string(audio.plan.format.rawValue),
        "codec": .string(audio.plan.isCopied ? "eac3" : "aac"), "kind": .string(audio.plan.source.kind.rawValue),
        "label": audio.plan.source.label.map(JSON.string), "is_default": audio.plan.isDefault ? true : nil,
        "bitrate": .integer((audio.track.averageBitrate + 999) / 1000),
      ])
    }
    let subtitles = title.subtitles.map(\.track).map {
      JSON.object(["language": .string($0.language), "format": "webvtt", "kind": .string($0.kind.rawValue)])
    }
    return Publication(
      videoID: job.videoID, title: job.title, jobID: job.id, attemptID: assignment.attemptID,
      dashPath: files[files.count - 2].name, hlsPath: files[files.count - 1].name, variants: .array(variants),
      audioTracks: .array(sounds), subtitleTracks: .array(subtitles), segmentMilliseconds: segment,
      durationMilliseconds: title.durationMicroseconds / 1000, holders: holders)
  }
}

extension MediaFailure {
  static let noRoom = MediaFailure(.diskFailed, "the worker's disk has no room left but what is kept for the store")
}
