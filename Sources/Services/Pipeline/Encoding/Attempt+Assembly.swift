// The last task: the chosen takes are joined without another encode, the sound is made, all is looked at, encrypted
// where that is asked for, named in manifests, and copied.

import Base
import Crypto
import KeyServer
import Media
import MediaStore
import Report
import Titles
import Web
import World

extension Attempt {
  /// A track's file in the attempt's directory.
  private struct Written {
    var name: String
    var track: PackedTrack
    var file: PublishedFile
  }

  func assemble(_ findings: Findings, _ analysis: Analysis) async throws -> Publication {
    guard analysis.isCovered(by: findings) else { throw MediaFailure(.badOutput, "a shot was not encoded") }
    let (plan, chosen) = (analysis.plan, try await beside { analysis.chosen(findings) })
    remarks = plan.remarks + analysis.remarks(on: chosen)
    try await world.disk.makeDirectories(context.paths.media)
    var pictures: [Written] = []
    for (number, takes) in chosen.enumerated() {
      pictures.append(try await join(takes, of: findings, as: plan.videoFile(number)))
    }
    let sounds = try await sounds(plan, beside: pictures[0].track)
    advance(to: 60)
    try await inspect(plan)
    let pictured = await publishThumbnails(plan, title(plan, pictures, sounds))
    let encryption = try await encryption(plan.recipe)
    var tracks: [Written] = []
    for track in pictures + sounds { tracks.append(try await publish(track, encryption)) }
    var title = title(plan, Array(tracks.prefix(pictures.count)), Array(tracks.dropFirst(pictures.count)))
    (title.encryption, title.subtitles) = (encryption, try await publishSubtitles(plan, try await clip()))
    var publication = publication(plan, title)
    let manifests = try await manifests(title)
    let (report, documents) = try await publishReport(chosen, findings, analysis, filmstrip: pictured.filmstrip)
    publication.describe(title, plan.recipe, manifests: manifests, report: report, documents: documents)
    publication.trickPlayPath = pictured.files.last?.name
    let texts = title.subtitles.compactMap { PublishedFile(name: $0.name) }
    publication.holders = try await spread(pictured.files + documents + tracks.map(\.file) + texts + manifests)
    await handOver(still: pictured.still)
    return publication
  }

  private func title(_ plan: EncodePlan, _ pictures: [Written], _ sounds: [Written]) -> PublishedTitle {
    PublishedTitle(
      rate: plan.timeline.rate,
      videos: zip(pictures, plan.renditions).map { PublishedVideo(name: $0.file.name, $1, track: $0.track) },
      audios: zip(sounds, plan.audio).map { PublishedAudio(name: $0.file.name, plan: $1, track: $0.track) })
  }

  private func inspect(_ plan: EncodePlan) async throws {
    var inspection = Inspection(plan)
    for (command, input) in inspection.commands(context.tools, directory: try absolute(directory)) {
      try await run(command, input, for: .packaging) { inspection.take(line: $0) }
    }
    remarks += inspection.remarks()
  }

  // MARK: Tracks

  private func join(_ takes: [Take], of findings: Findings, as name: String) async throws -> Written {
    var paths: [String] = []
    var shots: [TrackFile] = []
    for take in takes {
      paths.append(try await path(of: findings.packs[take.pack]))
      let pack = try await world.disk.open(paths[shots.count], .read)
      defer { pack.close() }
      shots.append(try await scan(take.range, of: pack))
    }
    return try await write(try TrackFile.joined(shots), as: name) { (paths[$0], takes[$0].range.offset) }
  }

  private func sounds(_ plan: EncodePlan, beside picture: PackedTrack) async throws -> [Written] {
    guard !plan.audio.isEmpty else { return [] }
    let input = try await clip()
    var gains: [Double] = []
    for (number, track) in plan.audio.enumerated() {
      var loudness = Loudness()
      if !track.isCopied {
        let command = plan.loudnessCommand(context.tools, input: input, track: number)
        try await run(command, input, for: .packaging, blaming: .unsupported) { loudness.take(line: $0) }
      }
      let (gain, remark) = loudness.gain(toLUFS: plan.recipe.loudnessLUFS, for: track)
      gains.append(gain)
      if let remark { remarks.append(remark) }
    }
    let command = plan.soundCommand(context.tools, input: input, directory: try absolute(directory), gains: gains)
    try await run(command, input, for: .packaging, blaming: .unsupported)
    let starts = picture.segments.map(\.startTicks) + [picture.durationTicks]
    var written: [Written] = []
    for (number, track) in plan.audio.enumerated() {
      let name = plan.audioFile(number)
      written.append(
        try await repack(name, as: name) { try $0.packedAudio(track, starts: starts, timescale: picture.timescale) })
    }
    return written
  }

  /// Moves a track among the published files; encrypted, if it is to be.
  private func publish(_ clear: Written, _ encryption: Encryption?) async throws -> Written {
    var written = clear
    if let encryption {
      let (path, output) = (try absolute(directory), "encrypted.mp4")
      let command = encryption.command(
        context.tools, directory: path, clear.track, from: clear.name, digest: clear.file.sha256, to: output)
      try await run(command, path, for: .packaging)
      written = try await repack(output, as: clear.name) { try $0.packed(asEncrypted: clear.track) }
    }
    try await world.disk.rename("\(directory)/\(written.name)", to: context.files.path(written.file))
    return written
  }

  private func encryption(_ recipe: Recipe) async throws -> Encryption? {
    guard let scheme = recipe.protection else { return nil }
    guard !recipe.licensers.isEmpty else {
      let key = try await retrying { try await context.keys.key(of: job.videoID) }
      return Encryption(scheme, videoID: job.videoID, key: ContentKey(key))
    }
    guard let server = context.keyServer else { throw MediaFailure(.keyServerFailed, "\(KeyServer.Failure.unknown)") }
    try await retrying { try await context.keys.noteLicensedKey(of: job.videoID) }
    let key = try await server.key(of: job.videoID, scheme, for: recipe.licensers)
    return Encryption(scheme, videoID: job.videoID, key: key)
  }

  /// Makes a track of a tool's file, which goes.
  private func repack(_ source: String, as name: String, _ pack: (TrackFile) throws -> PackedTrack) async throws
    -> Written
  {
    let path = "\(directory)/unpacked"
    try await world.disk.rename("\(directory)/\(source)", to: path)
    let file = try await world.disk.open(path, .read)
    defer { file.close() }
    let track = try pack(try await scan(FileRange(offset: 0, count: file.sizeBytes), of: file))
    return try await write(track, as: name) { _ in (path, 0) }
  }

  /// - Parameter source: where each of the files begins that its pieces are ranges of.
  private func write(
    _ track: PackedTrack, as name: String, source: (Int) -> (path: String, offset: Int64)
  ) async throws -> Written {
    let writer = try await NamedWriter("\(directory)/\(name)", on: world.disk)
    var open: (any DiskFile)?
    defer { open?.close() }
    for piece in track.pieces {
      try goOn()
      switch piece {
      case .bytes(let bytes): try await writer.append(bytes)
      case .source(let range, let number):
        let (path, offset) = source(number)
        let file = if let open, open.path == path { open } else { try await world.disk.open(path, .read) }
        open = file
        try await writer.append(FileRange(offset: offset + range.offset, count: range.count), of: file)
      }
    }
    return Written(name: name, track: track, file: try await writer.finish(type: "mp4"))
  }

  // MARK: Publishing

  /// The media playlists, the pictures' first; then what names them: the MPD, and last the multivariant playlist.
  private func manifests(_ title: PublishedTitle) async throws -> [PublishedFile] {
    var files: [PublishedFile] = []
    func publish(_ playlists: [String]) async throws -> [String] {
      for text in playlists { files.append(try await self.publish(text, "m3u8")) }
      return files.suffix(playlists.count).map(\.name)
    }
    let playlist = try await title.multivariantPlaylist(
      videoPlaylists: publish(title.videos.map { title.mediaPlaylist(of: $0) }),
      audioPlaylists: publish(title.audios.map { title.mediaPlaylist(of: $0) }),
      subtitlePlaylists: publish(title.subtitles.map { title.mediaPlaylist(of: $0) }),
      keyFramePlaylists: publish(title.keyFrameVideos.map { title.mediaPlaylist(of: $0, isOfKeyFrames: true) }))
    return try await files + [self.publish(title.dashManifest, "mpd"), self.publish(playlist, "m3u8")]
  }

  /// - Returns: with it its JSON and its page.
  private func publishReport(
    _ chosen: [[Take]], _ findings: Findings, _ analysis: Analysis, filmstrip: Filmstrip?
  ) async throws -> (Report, [PublishedFile]) {
    var spent = findings.cost
    spent += analysis.cost
    spent += cost
    let (report, json, page) = try await beside { [job, spent, remarks] in
      var report = analysis.report(chosen, findings, of: job, cost: spent, remarks: remarks)
      report.filmstrip = filmstrip
      return (report, report.json.text, report.html)
    }
    return try await (report, [publish(json, "json"), publish(page, "html")])
  }

  func publish(_ text: String, _ type: String) async throws -> PublishedFile {
    try await publish([UInt8](text.utf8), type)
  }

  func publish(_ bytes: [UInt8], _ type: String) async throws -> PublishedFile {
    let file = PublishedFile(sha256: Hex.encode(SHA256.digest(bytes)), type: type)
    // Another attempt may write a file of the same name at the same time.
    try await world.disk.replace("\(directory)/\(file.name)", with: bytes)
    try await world.disk.rename("\(directory)/\(file.name)", to: context.files.path(file))
    return file
  }

  /// Reads the files back, which gives them their checksums, and puts them into the bucket and onto other nodes.
  /// - Returns: the host ids of those that have them.
  private func spread(_ files: [PublishedFile]) async throws -> [String] {
    try await step(.copying, 97...99)
    for file in files {
      try await context.files.mend(file)
      try await context.files.bucket?.put(file, from: context.files.path(file))
    }
    let holders = try await context.copies.spread(files)
    try await step(.copying, 99...99)
    return holders
  }

  private func publication(_ plan: EncodePlan, _ title: PublishedTitle) -> Publication {
    let length = title.durationMicroseconds / 1000
    var publication = Publication(
      videoID: job.videoID, title: job.title, jobID: job.id, attemptID: assignment.attemptID,
      segmentMilliseconds: title.segmentMicroseconds / 1000, durationMilliseconds: length)
    publication.chapters = .array(plan.source.chapters.compactMap { $0.json(withinMilliseconds: length) })
    let findings = remarks.map(QualityReport.Finding.init)
    publication.quality = QualityReport(verdict: Verdict(remarks).rawValue, findings: findings).json
    return publication
  }
}
