// Finds the published titles of some kind, a page at a time.

import Base
import Media
import Sessions
import Titles
import Web

public struct VideoIDPage: APIObject, Sendable {
  public static let blank = Self()
  public var videoIDs: [String] = []
  public var nextAfter: String?

  public mutating func list(_ field: inout APIFields) {
    field("video_ids", &videoIDs, "Films and episodes. It may be empty although more follow.")
    field("next_after", &nextAfter, "If present, more titles may follow. Pass it as after.")
  }
}

/// Loop-bound.
struct TitleScan {
  static let pageTitles = 100
  static let after = RouteField("after", .string, isRequired: false, "The last response's next_after.")

  let context: EncodingContext
  let matches: (EncodeRow) async throws -> Bool

  func page(for request: WebRequest) async throws -> VideoIDPage {
    let last = try request.query.optional("after")?.text()
    if let problem = last.flatMap({ VideoID.problem(with: $0) }) { throw Problem.badRequest(problem) }
    return try await page(after: last)
  }

  /// - Parameter last: the previous page's `nextAfter`.
  func page(after last: String?) async throws -> VideoIDPage {
    let rows = try await context.session.read(EncodeTable.page(.trailer, after: last, limit: Self.pageTitles))
    var page = VideoIDPage()
    for row in rows where try !context.shelf.isDeleted(row.videoID) {
      if try await matches(row) { page.videoIDs.append(try row.videoID) }
    }
    if rows.count == Self.pageTitles { page.nextAfter = try rows.last?.videoID }
    return page
  }
}

extension TitleScan {
  static func withoutAVC1(_ context: EncodingContext) -> TitleScan {
    TitleScan(context: context) { row in
      guard let top = try row.variants.first else { return false }
      if let codec = top["codec_string"]?.string { return !codec.hasPrefix("avc1") }
      // Older rows do not say. If the MPD cannot be read either, the title's job will report that.
      guard let mpd = PublishedFile(name: try row.dashPath ?? "") else { return false }
      return (try? await context.files.text(mpd))?.contains(#"codecs="avc1"#) != true
    }
  }

  static func encrypted(_ context: EncodingContext, onlyWithoutTiers: Bool) -> TitleScan {
    TitleScan(context: context) { row in
      guard let keySet = TitleKeySet(of: try row.videoID, variants: try row.variants) else { return false }
      return !(onlyWithoutTiers && keySet.hasTiers)
    }
  }
}
