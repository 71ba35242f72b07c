// Encodes as editors see them, with URLs that play without a stream slot.

import Base
import Media
import Sessions
import Titles
import Web

extension PlaybackService {
  public static let listVideos = Operation<NoContent, APIList<EncodedTitle>>(
    .get, "/api/v1/videos", access: .content, name: "videos", summary: "Lists published titles, 100 per page.",
    query: [RouteField("after", .string, isRequired: false, "The last video_id of the previous page.")],
    answers: [(200, "The titles, each with its manifests.")], priority: .browsing)
  public static let showEncoding = Operation<NoContent, TitleEncoding>(
    .get, "/api/v1/videos/{video_id}/encoding", access: .content, name: "encoding",
    summary: "Returns a published title's encoding profile, renditions and tracks.",
    answers: [
      (200, "The encoding metadata."), (404, "No such title."), (503, "All nodes that store the title are down."),
    ])
}

/// Loop-bound.
struct EditorsEncodes {
  /// Published titles a page.
  private static let pageTitles = 100

  let session: AvailableSession
  let signer: MediaSigner
  let origins: MediaOrigins
  /// By job ID, an encode that QC has held.
  let heldEncode: (UUID) async throws -> (any PublishedEncode)?

  var routes: [Route] {
    [
      PlaybackService.listVideos.route { request, _ in
        try await encodedTitles(after: request.query.optional("after")?.text(), reached: request.arrival)
      },
      PlaybackService.showEncoding.route { request, _ in
        try await encoding(request.parameters["video_id"] ?? "", reached: request.arrival)
      },
      heldEncodingRoute,
    ]
  }

  /// A page of the published titles, in token order.
  /// - Parameter last: the video ID at which the previous page ended.
  func encodedTitles(after last: String?, reached: Arrival) async throws -> APIList<EncodedTitle> {
    let rows = try await session.read(EncodeTable.page(.listing, after: last, limit: Self.pageTitles))
    let names = try await session.read(rows.map { TitleTable.name(of: try $0.videoID) })
    let preview = Preview(pass: signer.passForEditors())
    return APIList(
      try zip(rows, names).map { row, name in
        var title = EncodedTitle.blank
        title.videoID = try row.videoID
        title.title = name ?? ""
        title.durationMilliseconds = try row.durationMilliseconds ?? 0
        if let origin = try? origins.best(try row.holders, reached) {
          title.manifests = try preview.manifests(of: row, at: origin)
        }
        return title
      })
  }

  /// With URLs on a live holder.
  func encoding(_ videoID: String, reached: Arrival) async throws -> TitleEncoding {
    guard let row = try await session.read(EncodeTable.read(.details, of: videoID)) else {
      throw WatchRefusal.noVideo
    }
    return try encoding(of: EncodeDetails(row, videoID: videoID), reached: reached)
  }

  private var heldEncodingRoute: Route {
    Route(
      .get, "/api/v1/encodes/{job_id:uuid}/held", access: .content, operation: "heldEncoding",
      summary: "Returns the renditions and tracks of an encode that QC has held, so that an editor can watch it.",
      answers: [
        (200, "The encoding metadata."), (400, "job_id is not a UUID."), (404, "No such job, or it is not held."),
        (503, "All nodes that store the encode are down."),
      ], result: .response(TitleEncoding.self)
    ) { WebResponse(try await self.encoding(heldBy: $0.parameter("job_id").uuid(), reached: $0.arrival)) }
  }

  private func encoding(heldBy jobID: UUID, reached: Arrival) async throws -> TitleEncoding {
    guard let held = try await heldEncode(jobID) else {
      throw Problem.notFound("The job is not held, or its encode is over 30 days old.")
    }
    return try encoding(of: EncodeDetails(held), reached: reached)
  }

  private func encoding(of encode: EncodeDetails, reached: Arrival) throws -> TitleEncoding {
    let origin = try origins.best(encode.holders, reached)
    let preview = Preview(pass: signer.passForEditors())
    var encoding = encode.shown
    encoding.manifests = ManifestURLs(
      dash: preview.address(encode.paths.dash, at: origin), hls: preview.address(encode.paths.hls, at: origin))
    encoding.variants = encode.variants.map { APIVerbatim(preview.addressed($0, at: origin)) }
    let drm = try DRM(encode.variants, of: encoding.videoID, for: [])
    let access = drm?.access(hls: encode.paths.hls, hasAudio: !encoding.audioTracks.isEmpty, maxLines: nil) {
      preview.address($0, at: origin)
    }
    encoding.drm = access?.json
    encoding.report = preview.report(encode.report, at: origin)
    return encoding
  }
}

/// A published or a held encode, before its files have URLs.
private struct EncodeDetails {
  var shown = TitleEncoding.blank
  let paths: ManifestURLs
  let variants: [JSON]
  let report: JSON?
  let holders: [String]

  init(_ row: EncodeRow, videoID: String) throws(QueryFailure) {
    paths = ManifestURLs(dash: try row.dashPath ?? "", hls: try row.hlsPath ?? "")
    variants = try row.variants
    report = try row.report
    holders = try row.holders
    shown.videoID = videoID
    shown.jobID = try row.jobID
    shown.profile = try row.profile ?? ""
    shown.audioTracks = try row.audioTracks
    shown.subtitleTracks = try row.subtitleTracks
    shown.chapters = .array(try row.chapters.ofSource)
    shown.quality = try row.quality.map { APIVerbatim($0) }
  }

  init(_ held: any PublishedEncode) {
    paths = ManifestURLs(dash: held.dashPath, hls: held.hlsPath)
    variants = held.variants.array ?? []
    report = held.report
    holders = held.holders
    shown.videoID = held.videoID
    shown.jobID = held.jobID
    shown.profile = held.profile
    shown.audioTracks = held.audioTracks.array ?? []
    shown.subtitleTracks = held.subtitleTracks.array ?? []
    shown.chapters = held.chapters
    shown.quality = APIVerbatim(held.quality)
  }
}

/// Addresses for who makes titles, and looks at them without a stream.
private struct Preview {
  let pass: MediaSigner.Pass

  func address(_ file: String, at origin: String) -> String { origin + pass.path(of: file) }

  /// Nil for a title of an older release.
  func report(_ stored: JSON?, at origin: String) -> TitleEncoding.Report? {
    guard let page = stored?["page"]?.string, let shots = stored?["shots"]?.string else { return nil }
    var report = TitleEncoding.Report.blank
    report.summary = stored?["summary"]?.string ?? ""
    report.pageURL = address(page, at: origin)
    report.shotsURL = address(shots, at: origin)
    return report
  }

  func manifests(of encode: EncodeRow, at origin: String) throws(QueryFailure) -> ManifestURLs {
    ManifestURLs(
      dash: address(try encode.dashPath ?? "", at: origin), hls: address(try encode.hlsPath ?? "", at: origin))
  }

  /// A variant with its manifest's path made a URL.
  func addressed(_ variant: JSON, at origin: String) -> JSON {
    guard case .object(var members) = variant else { return variant }
    let beginning = MediaPath.published("").text
    for (index, member) in members.enumerated() where member.key == "manifest_url" {
      guard let path = member.value.string, path.hasPrefix(beginning) else { continue }
      members[index].value = .string(address(String(path.dropFirst(beginning.count)), at: origin))
    }
    return .object(members)
  }
}
