// The last task: the tracks are encrypted where that is asked for, named in manifests, and copied to other nodes.

import Base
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
  private let writer: MediaWriter
  private var job: JobRecord { attempt.job }
  private var context: EncodingContext { attempt.context }
  private var plan: EncodePlan { analysis.plan }
  private var disk: any Disk { attempt.world.disk }

  init(_ attempt: Attempt, _ analysis: Analysis, _ encodes: ChosenEncodes) {
    self.attempt = attempt
    self.analysis = analysis
    self.encodes = encodes
    packager = TrackPackager(attempt: attempt, analysis: analysis) { encodes }
    writer = MediaWriter(context: attempt.context, scratch: attempt.directory)
    remarks = analysis.plan.remarks + analysis.remarks(on: encodes.takes)
  }

  func assemble() async throws -> Publication {
    try await disk.makeDirectories(context.paths.media)
    var videos = try await packager.videos()
    var audios: [WrittenTrack] = []
    for number in plan.audio.indices { audios.append(try await packager.audio(number)) }
    attempt.advance(to: job.hasTrackTasks ? 10 : 60)
    let removed = try await attempt.retrying { try await context.removedTracks(of: job.videoID) }
    let keptAudio = audios.indices.filter { !removed.contains(.audio(plan.audio[$0].source.trackName)) }
    remarks += keptAudio.flatMap { audios[$0].remarks }
    remarks += try await OutputAnalyser(packager).videoInspection().remarks
    let images = try await OutputAnalyser(packager).images()
    let thumbnails = try await publishThumbnails(images, of: packager.title(videos, []))
    let keySet = try await attempt.retrying { try await context.keySet(forEncodeOf: job.videoID, by: plan.recipe) }
    let publisher = TrackPublisher(attempt, try await attempt.encryption(with: keySet))
    let published = analysis.publishedRenditions(encodes.takes)
    for number in published {
      let tier = KeyTier(video: plan.renditions[number].rung.size)
      videos[number] = try await publisher.publish(videos[number], tier: tier, by: Stage(.packaging, number))
    }
    for number in keptAudio {
      audios[number] = try await publisher.publish(audios[number], tier: .audio, by: Stage(.audio, number))
    }
    var title = packager.title(videos, audios)
    title.videos = published.map { title.videos[$0] }
    if let encryption = publisher.encryption { title.keySignals = encryption.signals }
    let uploaded = try await publishUploadedSubtitles()
    let notEmbedded = uploaded.map { TitleTrack.subtitles($0.track) } + removed
    title.subtitles = try await uploaded + publishEmbeddedSubtitles(except: notEmbedded)
    leaveOut(removed, of: &title)
    remarks += try await attempt.retrying { [title] in
      try await NewCut(title, of: attempt)?.findings(keySet: keySet) ?? []
    }
    var publication = publication(title)
    let manifests = try await writer.writeManifests(of: title)
    let (report, documents) = try await publishReport(thumbnails.layout, sheets: images.sheets)
    publication.describe(title, plan, keySet: keySet, manifests: manifests, report: report, documents: documents)
    publication.uploadedSubtitles = uploaded.map(\.track)
    publication.trickPlayPath = thumbnails.files.last?.name
    let texts = title.subtitles.compactMap { PublishedFile(name: $0.name) }
    let tracks = published.map { videos[$0] } + keptAudio.map { audios[$0] }
    publication.holders = try await publisher.spread(
      thumbnails.files + documents + tracks.map(\.file) + texts + manifests.files)
    if job.hasTrackTasks { sometimes("long title assembled") }
    await handOver(still: images.still)
    return publication
  }

  /// Takes the removed audio out, and names each track of the source that is left out.
  private func leaveOut(_ removed: [TitleTrack], of title: inout PublishedTitle) {
    let own =
      plan.audio.map { TitleTrack.audio($0.source.trackName) } + plan.source.subtitles.map { .subtitles($0.track) }
    for track in removed where own.contains(track) {
      if case .audio(let name) = track { title.setAudio(name, to: []) }
      remarks.append(track.removalFinding)
    }
    if title.audios.isEmpty, !plan.audio.isEmpty { remarks.append(.noAudio) }
  }

  // MARK: Subtitles

  private func publishUploadedSubtitles() async throws -> [PublishedSubtitles] {
    var published: [PublishedSubtitles] = []
    for track in try await attempt.retrying({ try await context.subtitles.tracks(of: job.videoID) }) {
      guard let file = try await attempt.retrying({ try await context.subtitles.file(track, of: job.videoID) }) else {
        continue
      }
      published.append(try await publish(file.webVTT, as: track))
    }
    return published
  }

  private func publishEmbeddedSubtitles(except others: [TitleTrack]) async throws -> [PublishedSubtitles] {
    var published: [PublishedSubtitles] = []
    guard plan.source.subtitles.contains(where: { !others.contains(.subtitles($0.track)) }) else { return published }
    let embedded = try await SubtitleExtractor(attempt: attempt, plan: plan).subtitles()
    remarks += embedded.findings.remarks
    for (source, found) in zip(plan.source.subtitles, embedded.tracks) where !others.contains(.subtitles(source.track))
    {
      remarks += found.findings.remarks
      guard let file = found.file.value else { continue }
      let path = try await attempt.results.path(of: file, by: Stage(.subtitles))
      let bytes = try await disk.contents(of: path, maxBytes: SubtitleTrack.maxBytes) ?? []
      published.append(PublishedSubtitles(name: try await writer.write(bytes, file.type).name, track: source.track))
    }
    return published
  }

  private func publish(_ text: String, as track: SubtitleTrack) async throws -> PublishedSubtitles {
    let length = Int(plan.timeline.microseconds(ofFrame: plan.expectedFrames) / 1000)
    let timecode = plan.source.startTimecodeMilliseconds
    let aligned = try await attempt.beside { AlignedSubtitles(text, timecode: timecode, length: length) }
    remarks += aligned.remarks(about: track)
    let file = try await writer.write(aligned.webVTT, PublishedFile.subtitlesType)
    return PublishedSubtitles(name: file.name, track: track)
  }

  // MARK: Images

  /// - Returns: the sprite sheets, then their index; or nothing.
  private func publishThumbnails(_ images: TitleImages, of title: PublishedTitle) async throws -> (
    files: [PublishedFile], layout: TrickPlay?
  ) {
    var trickPlay = TrickPlay(title)
    guard images.sheets.count == trickPlay.sheetFiles.count else { return ([], nil) }
    trickPlay.frames = images.frames
    var files: [PublishedFile] = []
    for sheet in images.sheets { files.append(try await writer.write(jpeg(of: sheet), sheet.type)) }
    files.append(try await writer.write(trickPlay.index(sheets: files.map(\.name)), "vtt"))
    return (files, trickPlay)
  }

  private func jpeg(of sheet: PublishedFile) async throws -> [UInt8] {
    let path = try await attempt.results.path(of: sheet, by: Stage(.thumbnails))
    return try await disk.contents(of: path, maxBytes: TitleImages.maxBytes) ?? []
  }

  /// Last of all: what is held, cancelled or outdated changes nothing that viewers see.
  private func handOver(still: [UInt8]) async {
    guard !still.isEmpty, Verdict(remarks) != .hold, (try? await context.store.isOutdated(job)) != true else { return }
    do { try await attempt.retrying { try await context.takeStill(still, job.videoID) } } catch {
      attempt.noteMissing("artwork", error)
    }
  }

  // MARK: Publishing

  /// - Returns: with it its JSON and its page.
  private func publishReport(_ layout: TrickPlay?, sheets: [PublishedFile]) async throws -> (Report, [PublishedFile]) {
    let grain = try await PilotEncoder(attempt: attempt, analysis: analysis).pilot().grain
    let report = try await attempt.beside {
      [job, analysis, cost, remarks, takes = encodes.takes, findings = encodes.findings] in
      var report = analysis.report(takes, findings, of: job, cost: cost, remarks: remarks)
      report.thumbnails = layout
      report.filmGrain = grain
      return report
    }
    let json = try await writer.write("json") { file in
      for part in try await attempt.beside({ report.jsonParts }) {
        try await file.append(attempt.beside { Array(part().utf8) })
      }
    }
    let page = try await writer.write("html") { page in
      try await page.append(attempt.beside { Array(report.html.utf8) })
      for (number, sheet) in sheets.enumerated() {
        try await page.append(Array(Report.style(ofSheet: number, jpeg: jpeg(of: sheet)).utf8))
      }
    }
    return (report, [json, page])
  }

  /// The analysis and the search carry their cost in their results. Other tasks have it in their rows.
  private var cost: Cost {
    var cost = encodes.findings.cost
    cost += analysis.cost
    cost += attempt.cost
    let counted: Set<Stage.Kind> = [.analysis, .pilot, .firstPass, .plan, .secondPass, .assembly]
    for task in job.tasks where !counted.contains(task.stage.kind) {
      cost.seconds[task.stage.kind.isAnalysis ? .analysis : .packaging, default: 0] +=
        Double(task.cpuMilliseconds ?? 0) / 1000
    }
    return cost
  }

  private func publication(_ title: PublishedTitle) -> Publication {
    let length = title.durationMicroseconds / 1000
    var publication = Publication(
      videoID: job.videoID, title: job.title, jobID: job.id, attemptID: attempt.assignment.attemptID,
      segmentMilliseconds: title.segmentMicroseconds / 1000, durationMilliseconds: length)
    publication.chapters = .array(plan.source.chapters.compactMap { $0.json(withinMilliseconds: length) })
    publication.quality = QualityReport(remarks).json
    return publication
  }
}
