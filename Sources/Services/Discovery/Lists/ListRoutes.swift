// Lists and thumbs over HTTP.

import Base
import Titles
import Web

extension ListService: Service {
  private static let pageTitles = 100
  private static let done = [(204, "Done. The request is idempotent.")] + Profile.refusals
  private static let full = (409, "The profile has too many listed or marked titles.")
  private static let thumbField = RouteField("thumb", .oneOf(Thumb.allCases.map(\.rawValue)))

  public var routes: [Route] { listRoutes + ratingRoutes }

  private var listRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/my-list", access: .profile, lookup: .withAccount, importance: .browsing, operation: "myList",
        summary: "Lists the titles on a profile's My List that are currently available to it.",
        query: [Profile.field, Cursors.field],
        answers: [(200, "The titles, newest first, without duplicates.")] + Profile.refusals,
        result: Self.page(with: RouteField("added_at_ms", .integer, format: "int64"))
      ) { request in
        let list = try await self.marks(request.profile.id).list
        return try self.page(list.map { ($0.videoID, JSON.Member("added_at_ms", .integer($0.addedAt))) }, request)
      },
      Route(
        .put, "/api/v1/my-list/{video_id}", access: .profile, lookup: .withAccount, operation: "addToMyList",
        summary: "Adds a title to the front of My List.", query: [Profile.field], answers: Self.done + [Self.full]
      ) { request in
        try await self.add(self.title(of: request), to: request.profile.id)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/my-list/{video_id}", access: .profile, lookup: .withAccount, operation: "removeFromMyList",
        summary: "Removes a title from My List.", query: [Profile.field], answers: Self.done
      ) { request in
        try await self.remove(self.markedTitle(of: request), from: request.profile.id)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/continue-watching/{video_id}", access: .profile, lookup: .withAccount,
        operation: "removeFromContinueWatching",
        summary: "Hides a title from Continue Watching until it is played again.",
        query: [Profile.field], answers: Self.done + [Self.full]
      ) { request in
        try await self.hide(self.title(of: request), from: request.profile.id)
        return WebResponse(204)
      },
    ]
  }

  private var ratingRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/ratings", access: .profile, lookup: .withAccount, importance: .browsing, operation: "ratings",
        summary: "Lists the titles that a profile has rated and that are currently available to it.",
        query: [Profile.field, Cursors.field],
        answers: [(200, "The titles, sorted by video_id.")] + Profile.refusals, result: Self.page(with: Self.thumbField)
      ) { request in
        let thumbs = try await self.marks(request.profile.id).thumbs.sorted { $0.key < $1.key }
        return try self.page(thumbs.map { ($0, JSON.Member("thumb", .string($1.rawValue))) }, request)
      },
      Route(
        .put, "/api/v1/ratings/{video_id}", access: .profile, lookup: .withAccount, operation: "rate",
        summary: "Rates a title. Thumbs up recommends similar titles; thumbs down excludes it from recommendations.",
        body: .json([Profile.field, Self.thumbField]), answers: Self.done + [Self.full]
      ) { request in
        let thumb = Thumb(rawValue: try request.json["thumb"].oneOf(Thumb.allCases.map(\.rawValue)))
        try await self.rate(self.title(of: request), thumb, for: request.profile.id)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/ratings/{video_id}", access: .profile, lookup: .withAccount, operation: "removeRating",
        summary: "Removes a rating.", query: [Profile.field], answers: Self.done
      ) { request in
        try await self.rate(self.markedTitle(of: request), nil, for: request.profile.id)
        return WebResponse(204)
      },
    ]
  }

  /// As `title(of:)`, or one that is gone from the catalogue and not from the profile's marks.
  private func markedTitle(of request: WebRequest) async throws -> String {
    do { return try await title(of: request) } catch let problem as Problem {
      let (id, marks) = (request.parameters["video_id"] ?? "", try await marks(request.profile.id))
      guard marks.thumbs[id] != nil || marks.list.contains(where: { $0.videoID == id }) else { throw problem }
      return id
    }
  }

  private static func page(with field: RouteField) -> RouteBody {
    .json([RouteField("videos", .array(of: .object(TitleCard.fields + [field]))), Cursors.nextField])
  }

  private func page(_ all: [(id: String, more: JSON.Member)], _ request: WebRequest) throws -> WebResponse {
    guard shelf.isWhole else { throw Shelf.notReady }
    let profile = try request.profile
    let admits = shelf.filter(for: try shelf.viewer(of: request))
    let shown = all.compactMap { id, more in shelf.number(of: id).map { ($0, [more]) } }.filter { admits($0.0) }
    let cursors = Cursors(of: "\(request.head.target.path) \(profile.id)")
    let page = shown.dropFirst(try cursors.offset(request.query)).prefix(Self.pageTitles)
    var writer = ByteWriter()
    writer.append(utf8: "{")
    shelf.write(videos: Array(page), in: profile.language, to: &writer)
    writer.close(with: cursors.next(page.endIndex < shown.count ? "\(page.endIndex)" : nil))
    return WebResponse(200, json: writer.take())
  }
}
