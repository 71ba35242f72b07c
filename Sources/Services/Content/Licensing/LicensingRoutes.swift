// Rights over HTTP: for operators on the admin listener, and for editors on the public one.

import Base
import Titles
import Web

extension LicensingService: Service {
  private static let noQuorum = (503, "Too few nodes are up for a quorum.")

  /// One of the two places where the routes are served.
  private struct Mount {
    static let operators = Mount(listener: .admin, prefix: "", suffix: "", reading: .operations, changing: .operations)
    static let editors = Mount(
      listener: .api, prefix: "/api/v1", suffix: "ForEditors", reading: .content, changing: .licensing)

    let listener: RouteListener
    /// Before each path.
    let prefix: String
    /// After each operation's name.
    let suffix: String
    let reading: RouteAccess
    let changing: RouteAccess
  }

  public var routes: [Route] { [Mount.operators, .editors].flatMap { windowRoutes($0) + takeDownRoutes($0) } }

  private func windowRoutes(_ mount: Mount) -> [Route] {
    [
      Route(
        .get, mount.prefix + "/licences/{video_id}", access: mount.reading, listener: mount.listener,
        operation: "licences" + mount.suffix,
        summary: "Returns where, when and on which plans a title may be shown.",
        answers: [(200, "The title's rights."), Self.noQuorum], result: .response(TitleLicences.self)
      ) { request in
        let rights = try await self.rights(of: try request.videoID)
        return WebResponse(
          TitleLicences(
            windows: rights.editorsWindows, isClosed: rights.isClosed, takenDownAt: rights.takeDown?.atMilliseconds,
            takenDownWhy: rights.takeDown?.why))
      },
      Route(
        .post, mount.prefix + "/licences/{video_id}/windows", access: mount.changing, listener: mount.listener,
        operation: "addWindow" + mount.suffix,
        summary: "Adds a window in which a title may be shown, or a blackout.",
        body: .request(RightsWindow.self),
        answers: [
          (201, "The window was added."), (400, "The request is malformed."), (409, "The title has too many windows."),
          Self.noQuorum,
        ],
        result: .response(AddedWindow.self)
      ) { request in
        var window = RightsWindow(id: request.ids.id())
        try window.read(request.json)
        guard try await self.add(window, to: try request.videoID) else {
          throw Problem(
            409, "windows", "Too many licence windows", "The limit is \(Self.maxWindows) per title. Remove one first.")
        }
        let isPublished = try await self.isPublished(try request.videoID)
        return WebResponse(AddedWindow(id: "\(window.id)", isPublished: isPublished), status: 201)
      },
      Route(
        .delete, mount.prefix + "/licences/{video_id}/windows/{window_id:uuid}", access: mount.changing,
        listener: mount.listener,
        operation: "removeWindow" + mount.suffix,
        summary: "Removes a window or a blackout. Removing the last admitting window closes the title everywhere.",
        answers: [
          (204, "The window was removed."), (400, "window_id is not a UUID."), (404, "The title has no such window."),
          Self.noQuorum,
        ]
      ) { request in
        guard let id = UUID(request.parameters["window_id"] ?? "") else {
          throw Problem.badRequest("window_id is not a UUID.")
        }
        guard try await self.remove(id, of: try request.videoID) else {
          throw Problem(404, "no-window", "The title has no such window")
        }
        return WebResponse(204)
      },
      Route(
        .delete, mount.prefix + "/licences/{video_id}/closure", access: mount.changing, listener: mount.listener,
        operation: "openTitle" + mount.suffix,
        summary: "Opens a closed title in all countries and on all plans. Blackouts and a take-down still apply.",
        answers: [
          (204, "The title is open."), (404, "No such title."), (409, "The title has licence windows."), Self.noQuorum,
        ]
      ) { request in
        let wasClosed = try await self.rights(of: request.videoID).isClosed
        guard try await self.open(try request.videoID) else {
          throw Problem(
            409, "windows", "The title has licence windows",
            "To open it everywhere, first remove them with marquee licence remove.")
        }
        if !wasClosed { try await self.requireKnown(request.videoID) }
        return WebResponse(204)
      },
    ]
  }

  /// A change to a mistyped ID must not seem to succeed.
  private func requireKnown(_ videoID: String) async throws {
    guard try await isKnown(videoID) else {
      throw Problem(404, "no-title", "No such title", "No title, episode or encode has this video_id.")
    }
  }

  private func takeDownRoutes(_ mount: Mount) -> [Route] {
    [
      Route(
        .put, mount.prefix + "/licences/{video_id}/take-down", access: mount.changing, listener: mount.listener,
        operation: "takeDown" + mount.suffix,
        summary: "Takes a title down. New playback is refused immediately, and active streams end within minutes.",
        body: .request(TakeDownRequest.self),
        answers: [
          (204, "The title is taken down."), (400, "The request is malformed."),
          (404, "No such title."),
          Self.noQuorum,
        ]
      ) { request in
        let why = try TakeDownRequest(request: request.json).why
        try await self.requireKnown(request.videoID)
        try await self.takeDown(try request.videoID, why: why)
        return WebResponse(204)
      },
      Route(
        .delete, mount.prefix + "/licences/{video_id}/take-down", access: mount.changing, listener: mount.listener,
        operation: "restore" + mount.suffix,
        summary: "Reverses a takedown, so that the title's windows apply again.",
        answers: [(204, "The title is no longer taken down."), Self.noQuorum]
      ) { request in
        try await self.takeDown(try request.videoID, why: nil)
        return WebResponse(204)
      },
    ]
  }
}

extension WebRequest {
  fileprivate var videoID: String {
    get throws(Problem) { try RequestValue(.string(parameters["video_id"] ?? "")).identifier() }
  }
}
