// Decodes the finished tracks as a viewer will get them: for QC, for the seek bar's thumbnails, and for a still.

import Base
import Media
import World

struct QCFindings: Sendable {
  var remarks: [Remark] = []
}

extension QCFindings: ByteCodable {
  func encode(to writer: inout ByteWriter) { writer.list(remarks) { $1.encode(to: &$0) } }

  init(from reader: inout ByteReader) throws(DecodeError) {
    remarks = try reader.list { reader throws(DecodeError) in try Remark(from: &reader) }
  }
}

/// JPEG files. Each is empty if it could not be made.
struct TitleImages: Sendable {
  static let maxBytes = 16 << 20

  /// The frame that each thumbnail shows.
  var frames: [Int] = []
  var sheets: [PublishedFile] = []
  var still: [UInt8] = []
}

extension TitleImages: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.list(frames) { $0.count($1) }
    writer.list(sheets) { $1.encode(to: &$0) }
    writer.lengthPrefixed(still)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    frames = try reader.list { reader throws(DecodeError) in try reader.number() }
    sheets = try reader.list { reader throws(DecodeError) in try PublishedFile(from: &reader) }
    still = try reader.lengthPrefixed()
  }
}

/// Loop-bound.
struct OutputAnalyser {
  private let packager: TrackPackager
  private var attempt: Attempt { packager.attempt }
  private var tools: MediaTools { attempt.context.tools }

  init(_ packager: TrackPackager) { self.packager = packager }

  func videoInspection() async throws -> QCFindings {
    try await attempt.results.value(of: Stage(.qc)) {
      let video = Inspection(packager.plan)
      return QCFindings(remarks: try await run(video, on: try await path(ofRendition: video.rendition)))
    }
  }

  /// E-AC-3 has the same audio as the AAC beside it.
  func inspect(_ file: PublishedFile, ofAudioTrack number: Int) async throws -> [Remark] {
    guard packager.plan.audio[number].isAAC else { return [] }
    let path = try attempt.absolute(try await attempt.results.path(of: file))
    return try await run(Inspection(packager.plan, audioTrack: number), on: path)
  }

  private func run(_ inspection: Inspection, on input: String) async throws -> [Remark] {
    var inspection = inspection
    try await attempt.run(inspection.command(tools, input: input), input, for: .packaging) { inspection.take(line: $0) }
    return inspection.remarks()
  }

  /// A title plays without them, so hours of encoding are not given up where a tool fails on them.
  func images() async throws -> TitleImages {
    try await attempt.results.value(of: Stage(.thumbnails)) {
      let layout = TrickPlay(packager.title(try await packager.videos(), []))
      let small = try await path(ofRendition: layout.rung)
      let top = try await path(ofRendition: 0)
      var images = TitleImages()
      do { try await make(&images, layout, small: small, top: top) } catch {
        attempt.noteMissing(images.sheets.isEmpty ? "thumbnails" : "artwork", error)
      }
      return images
    }
  }

  private func make(_ images: inout TitleImages, _ layout: TrickPlay, small: String, top: String) async throws {
    let directory = try attempt.absolute(attempt.directory)
    var frames = ThumbnailChoice(layout)
    try await attempt.run(frames.command(tools, input: small), small, for: .packaging) { frames.take(line: $0) }
    let trickPlay = try await attempt.beside { [frames] in frames.chosen }
    var choice = StillChoice(trickPlay)
    try await attempt.run(trickPlay.sheetsCommand(tools, input: small, directory: directory), small, for: .packaging) {
      choice.take(line: $0)
    }
    var sheets: [PublishedFile] = []
    for name in trickPlay.sheetFiles { sheets.append(try await attempt.results.add(image(name), type: "jpg")) }
    images = TitleImages(frames: trickPlay.frames, sheets: sheets)
    guard let command = choice.command(tools, input: top, directory: directory) else { return }
    try await attempt.run(command, top, for: .packaging)
    images.still = try await image(StillChoice.file)
  }

  private func path(ofRendition number: Int) async throws -> String {
    let file = try await packager.video(number).file
    return try attempt.absolute(try await attempt.results.path(of: file, by: Stage(.packaging, number)))
  }

  private func image(_ name: String) async throws -> [UInt8] {
    let bytes = try await attempt.contents(of: name, maxBytes: TitleImages.maxBytes)
    guard let bytes else { throw MediaFailure(.badOutput, "\(name) is too large") }
    return bytes
  }
}

extension Attempt {
  func noteMissing(_ images: String, _ error: any Error) {
    context.logger.warning(
      "could not generate images for a title", ["video": job.videoID, "which": images, "reason": "\(error)"])
  }
}
