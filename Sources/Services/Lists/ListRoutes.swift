// Lists and thumbs over HTTP.

import Base
import Titles
import Web

extension ListService: Service {
  private static let pageTitles = 100
  private static let done = [(204, "It is so, however often it is asked.")] + Profile.refusals
  private static let full = (409, "The profile has as many as it may.")
  private static let thumbField = RouteField("thumb", .oneOf(Thumb.allCases.map(\.rawValue)))

  public var routes: [Route] { listRoutes + ratingRoutes }

  private var listRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/my-list", access: .profile, lookup: .withAccount, importance: .browsing, operation: "myList",
        summary: "The titles that a profile has put aside and is shown now.", query: [Profile.field, Cursors.field],
        answers: [(200, "The newest first, each once.")] + Profile.refusals,
        result: Self.page(with: RouteField("added_at_ms", .integer, format: "int64"))
      ) { request in
        let list = try await self.marks(request.profile.id).list
        return try self.page(list.map { ($0.videoID, JSON.Member("added_at_ms", .integer($0.addedAt))) }, request)
      },
      Route(
        .put, "/api/v1/my-list/{video_id}", access: .profile, lookup: .withAccount, operation: "addToMyList",
        summary: "Puts a title at the front of the list.", query: [Profile.field], answers: Self.done + [Self.full]
      ) { request in
        try await self.add(self.title(of: request), to: request.profile.id)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/my-list/{video_id}", access: .profile, lookup: .withAccount, operation: "removeFromMyList",
        summary: "Takes a title off the list.", query: [Profile.field], answers: Self.done
      ) { request in
        try await self.remove(self.markedTitle(of: request), from: request.profile.id)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/continue-watching/{video_id}", access: .profile, lookup: .withAccount,
        operation: "removeFromContinueWatching", summary: "Takes a title out of the row until it is played again.",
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
        summary: "The titles that a profile has rated and is shown now.", query: [Profile.field, Cursors.field],
        answers: [(200, "In the order of their ids.")] + Profile.refusals, result: Self.page(with: Self.thumbField)
      ) { request in
        let thumbs = try await self.marks(request.profile.id).thumbs.sorted { $0.key < $1.key }
        return try self.page(thumbs.map { ($0, JSON.Member("thumb", .string($1.rawValue))) }, request)
      },
      Route(
        .put, "/api/v1/ratings/{video_id}", access: .profile, lookup: .withAccount, operation: "rate",
        summary: "Up brings more like it; down keeps the title out of what is recommended.",
        body: .json([Profile.field, Self.thumbField]), answers: Self.done + [Self.full]
      ) { request in
        let thumb = Thumb(rawValue: try request.json["thumb"].oneOf(Thumb.allCases.map(\.rawValue)))
        try await self.rate(self.title(of: request), thumb, for: request.profile.id)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/ratings/{video_id}", access: .profile, lookup: .withAccount, operation: "removeRating",
        summary: "Takes a thumb back.", query: [Profile.field], answers: Self.done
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
