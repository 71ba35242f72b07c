// Lists the titles without an `avc1` ladder, and creates the jobs that convert them.

import Base
import Media
import Sessions
import Titles
import Web

/// Loop-bound.
public struct ConversionRoutes {
  let context: EncodingContext
  let manager: JobManager

  public static let list = Operation<NoContent, VideoIDPage>(
    .get, "/api/v1/unconverted-videos", access: .content, name: "unconvertedVideos",
    summary: "Lists the published titles that have no avc1 ladder. Each page checks up to 100 titles.",
    query: [TitleScan.after],
    answers: [(200, "A page.")], priority: .browsing)
  public static let convert = Operation<NoContent, EncodeJob>(
    .post, "/api/v1/videos/{video_id}/conversion", access: .content, name: "convertVideo",
    summary: "Creates an encode job that makes an avc1 ladder from a title's published video. Safe to repeat.",
    answers: [
      (202, "The new job, or the one that is already converting the title."),
      (204, "The title already has an avc1 ladder."), (400, "The video ID is invalid."),
      (404, "The title has no published encode."), (409, "The title was deleted."),
      (503, "Too few nodes are up, or no node has fit tools."),
    ])

  var routes: [Route] {
    [
      Self.list.route { request, _ in try await TitleScan.withoutAVC1(context).page(for: request) },
      Self.convert.rawRoute {
        try await job($0.ids.time, converting: TrackRoutes.videoID(in: $0))?.accepted ?? WebResponse(204)
      },
    ]
  }

  /// Nil if there is nothing to convert.
  func job(_ id: UUID, converting videoID: String) async throws -> JobRecord? {
    guard let row = try await context.session.read(EncodeTable.read(.details, of: videoID)) else {
      throw Problem.noEncode
    }
    guard try await TitleScan.withoutAVC1(context).matches(row) else { return nil }
    let open = try await context.store.allOpenJobs(isExact: false)
    if let job = open?.first(where: { $0.videoID == videoID && $0.recipe.isConversion }) { return job }
    var recipe = manager.defaultRecipe
    // Published segments fit into a new rendition only if the encoder's settings are the same.
    if let id = try row.jobID, let original = try await context.store.job(id) { recipe.preset = original.recipe.preset }
    recipe.isConversion = true
    recipe.isQuickFirst = false
    recipe.codecs = [.h264]
    recipe.encrypt(with: TitleKeySet(of: videoID, variants: try row.variants))
    return try await manager.createJob(
      id, videoID: videoID, title: nil, uploadID: id, source: StoredSource(location: .published), recipe: recipe)
  }
}
