// The last task: the tracks are encrypted where that is asked for, named in manifests, and copied to other nodes.

import Base
import Crypto
import KeyServer
import Media
import MediaStore
import Report
import Subtitles
import Titles
import Web
import World

/// Loop-bound.
final class Assembler {
  private let attempt: Attempt
  private let analysis: Analysis
  private let encodes: ChosenEncodes
  private let packager: TrackPackager
  /// What an editor is told.
  private var remarks: [Remark]
  /// Two tracks with the same content are one file.
  private var publishedTracks: [PublishedFile: WrittenTrack] = [:]
  private var job: JobRecord { attempt.job }
  private var context: EncodingContext { attempt.context }
  private var plan: EncodePlan { analysis.plan }
  private var disk: any Disk { attempt.world.disk }

  init(_ attempt: Attempt, _ analysis: Analysis, _ encodes: ChosenEncodes) {
    self.attempt = attempt
    self.analysis = analysis
    self.encodes = encodes
    packager = TrackPackager(attempt: attempt, analysis: analysis) { encodes }
    remarks = analysis.plan.remarks + analysis.remarks(on: encodes.takes)
  }

  func assemble() async throws -> Publication {
    try await disk.makeDirectories(context.paths.media)
    var videos = try await packager.videos()
    var audios: [WrittenTrack] = []
    for number in plan.audio.indices { audios.append(try await packager.audio(number)) }
    attempt.advance(to: job.hasTrackTasks ? 10 : 60)
    remarks += try await audios.flatMap(\.remarks) + OutputAnalyser(packager).videoInspection().remarks
    let images = try await OutputAnalyser(packager).images()
    let thumbnails = try await publishThumbnails(images, of: packager.title(videos, []))
    let encryption = try await encryption(plan.recipe)
    for number in videos.indices {
      videos[number] = try await publish(videos[number], by: Stage(.packaging, number), encryption)
    }
    for number in audios.indices {
      audios[number] = try await publish(audios[number], by: Stage(.audio, number), encryption)
    }
    var title = packager.title(videos, audios)
    title.encryption = encryption
    title.subtitles = try await publishSubtitles()
    var publication = publication(title)
    let manifests = try await manifests(title)
    let (report, documents) = try await publishReport(filmstrip: thumbnails.filmstrip)
    publication.describe(title, plan.recipe, manifests: manifests, report: report, documents: documents)
    publication.trickPlayPath = thumbnails.files.last?.name
    let texts = title.subtitles.compactMap { PublishedFile(name: $0.name) }
    publication.holders = try await spread(
      thumbnails.files + documents + (videos + audios).map(\.file) + texts + manifests)
    if job.hasTrackTasks { sometimes("long title assembled") }
    await handOver(still: images.still)
    return publication
  }

  // MARK: Tracks

  /// Moves a track among the published files; encrypted, if it is to be.
  private func publish(_ clear: WrittenTrack, by stage: Stage, _ encryption: Encryption?) async throws -> WrittenTrack {
    if let known = publishedTracks[clear.file] { return known }
    var written = clear
    var name = try await attempt.results.take(clear.file, by: stage)
    if let encryption {
      let path = try attempt.absolute(attempt.directory)
      let output = "encrypted.mp4"
      let command = encryption.command(
        context.tools, directory: path, clear.track, from: name, digest: clear.file.sha256, to: output)
      try await attempt.run(command, path, for: .packaging)
      try await disk.remove("\(attempt.directory)/\(name)")
      written = try await packager.repack(output) { try $0.packed(asEncrypted: clear.track) }
      name = try await attempt.results.take(written.file, by: stage)
    }
    try await disk.rename("\(attempt.directory)/\(name)", to: context.files.path(written.file))
    publishedTracks[clear.file] = written
    return written
  }

  private func encryption(_ recipe: Recipe) async throws -> Encryption? {
    guard let scheme = recipe.protection else { return nil }
    guard !recipe.licensers.isEmpty else {
      let key = try await attempt.retrying { try await context.keys.key(of: job.videoID) }
      return Encryption(scheme, videoID: job.videoID, key: ContentKey(key))
    }
    guard let server = context.keyServer else { throw MediaFailure(.keyServerFailed, "\(KeyServer.Failure.unknown)") }
    try await attempt.retrying { try await context.keys.noteLicensedKey(of: job.videoID) }
    let key = try await server.key(of: job.videoID, scheme, for: recipe.licensers)
    return Encryption(scheme, videoID: job.videoID, key: key)
  }

  /// Those that were sent beside the source, and those within it that these do not replace.
  private func publishSubtitles() async throws -> [PublishedSubtitles] {
    var published: [PublishedSubtitles] = []
    for track in try await attempt.retrying({ try await context.subtitles.tracks(of: job.videoID) }) {
      guard let text = try await attempt.retrying({ try await context.subtitles.webVTT(track, of: job.videoID) }) else {
        continue
      }
      published.append(try await publish(text, as: track, timecode: plan.source.startTimecodeMilliseconds))
    }
    let replaced = Set(published.map(\.track))
    guard plan.source.subtitles.contains(where: { !replaced.contains($0.track) }) else { return published }
    let embedded = try await SubtitleExtractor(attempt: attempt, plan: plan).subtitles()
    remarks += embedded.findings.remarks
    for (source, found) in zip(plan.source.subtitles, embedded.tracks) where !replaced.contains(source.track) {
      remarks += found.findings.remarks
      guard let file = found.file.value else { continue }
      let path = try await attempt.results.path(of: file, by: Stage(.subtitles))
      let bytes = try await disk.contents(of: path, maxBytes: SubtitleTrack.maxBytes) ?? []
      published.append(PublishedSubtitles(name: try await publish(bytes, file.type).name, track: source.track))
    }
    return published
  }

  /// - Parameter timecode: the source's start, in milliseconds.
  private func publish(_ text: String, as track: SubtitleTrack, timecode: Int) async throws -> PublishedSubtitles {
    let length = Int(plan.timeline.microseconds(ofFrame: plan.expectedFrames) / 1000)
    let aligned = try await attempt.beside { AlignedSubtitles(text, timecode: timecode, length: length) }
    let name = "subtitles \(track.name)"
    if aligned.shift > 0 || aligned.isGuessed {
      let start = clockText(microseconds: Int64(aligned.shift) * 1000)
      let text = "\(name) were taken to count from \(start)" + (aligned.isGuessed ? "; check their timing" : "")
      remarks.append(Remark(.converted, aligned.isGuessed ? .look : .pass, text))
    }
    if aligned.cuesOutside > 0 {
      let text = "\(name) have \(aligned.cuesOutside) of \(aligned.cueCount) cues outside the title"
      remarks.append(Remark(.drift, .look, text))
    }
    return PublishedSubtitles(name: try await publish(aligned.webVTT, PublishedFile.subtitlesType).name, track: track)
  }

  // MARK: Images

  /// - Returns: the sprite sheets, then their index; or nothing.
  private func publishThumbnails(_ images: TitleImages, of title: PublishedTitle) async throws -> (
    files: [PublishedFile], filmstrip: Filmstrip?
  ) {
    var trickPlay = TrickPlay(title)
    guard images.sheets.count == trickPlay.sheetFiles.count else { return ([], nil) }
    trickPlay.frames = images.frames
    var files: [PublishedFile] = []
    for sheet in images.sheets { files.append(try await publish(sheet, "jpg")) }
    files.append(try await publish(trickPlay.index(sheets: files.map(\.name)), "vtt"))
    return (files, Filmstrip(trickPlay, sheets: images.sheets))
  }

  /// Last of all: what is held, cancelled or outdated changes nothing that viewers see.
  private func handOver(still: [UInt8]) async {
    guard !still.isEmpty, Verdict(remarks) != .hold, (try? await context.store.isOutdated(job)) != true else { return }
    do { try await attempt.retrying { try await context.takeStill(still, job.videoID) } } catch {
      attempt.noteMissing("artwork", error)
    }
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
  private func publishReport(filmstrip: Filmstrip?) async throws -> (Report, [PublishedFile]) {
    let (report, json, page) = try await attempt.beside {
      [job, analysis, cost, remarks, takes = encodes.takes, findings = encodes.findings] in
      var report = analysis.report(takes, findings, of: job, cost: cost, remarks: remarks)
      report.filmstrip = filmstrip
      return (report, report.jsonText, report.html)
    }
    return try await (report, [publish(json, "json"), publish(page, "html")])
  }

  /// The analysis and the search carry their cost in their results. Other tasks have it in their rows.
  private var cost: Cost {
    var cost = encodes.findings.cost
    cost += analysis.cost
    cost += attempt.cost
    let counted: Set<Stage.Kind> = [.analysis, .firstPass, .plan, .secondPass, .assembly]
    for task in job.tasks where !counted.contains(task.stage.kind) {
      cost.seconds[task.stage.kind.isAnalysis ? .analysis : .packaging, default: 0] +=
        Double(task.cpuMilliseconds ?? 0) / 1000
    }
    return cost
  }

  private func publish(_ text: String, _ type: String) async throws -> PublishedFile {
    try await publish([UInt8](text.utf8), type)
  }

  private func publish(_ bytes: [UInt8], _ type: String) async throws -> PublishedFile {
    let file = PublishedFile(sha256: Hex.encode(SHA256.digest(bytes)), type: type)
    // Another attempt may write a file of the same name at the same time.
    try await disk.replace("\(attempt.directory)/outgoing", with: bytes)
    try await disk.rename("\(attempt.directory)/outgoing", to: context.files.path(file))
    return file
  }

  /// Reads the files back, which gives them their checksums, and puts them into the bucket and onto other nodes.
  /// - Returns: the host ids of those that have them.
  private func spread(_ files: [PublishedFile]) async throws -> [String] {
    try await attempt.step(.copying, 97...99)
    for file in files {
      try await context.files.mend(file)
      try await context.files.bucket?.put(file, from: context.files.path(file))
    }
    let holders = try await context.copies.spread(files)
    try await attempt.step(.copying, 99...99)
    return holders
  }

  private func publication(_ title: PublishedTitle) -> Publication {
    let length = title.durationMicroseconds / 1000
    var publication = Publication(
      videoID: job.videoID, title: job.title, jobID: job.id, attemptID: attempt.assignment.attemptID,
      segmentMilliseconds: title.segmentMicroseconds / 1000, durationMilliseconds: length)
    publication.chapters = .array(plan.source.chapters.compactMap { $0.json(withinMilliseconds: length) })
    let findings = remarks.map(QualityReport.Finding.init)
    publication.quality = QualityReport(verdict: Verdict(remarks).rawValue, findings: findings).json
    return publication
  }
}
