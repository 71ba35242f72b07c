// Rights over HTTP, for operators: who has changed what stands in the node's log.

import Base
import Titles
import Web

extension LicensingService: Service {
  private static let noQuorum = (503, "Too few nodes are up for a quorum.")

  public var routes: [Route] {
    [
      Route(
        .get, "/licences/{video_id}", access: .operations, listener: .admin, operation: "licences",
        summary: "Returns where, when and on which plans a title may be shown.",
        answers: [(200, "The title's rights."), Self.noQuorum], result: .response(TitleLicences.self)
      ) { request in
        let rights = try await self.rights(of: try request.videoID)
        return WebResponse(
          TitleLicences(
            windows: rights.windows, takenDownAt: rights.takeDown?.atMilliseconds, takenDownWhy: rights.takeDown?.why))
      },
      Route(
        .post, "/licences/{video_id}/windows", access: .operations, listener: .admin, operation: "addWindow",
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
        .delete, "/licences/{video_id}/windows/{window_id:uuid}", access: .operations, listener: .admin,
        operation: "removeWindow", summary: "Removes a window or a blackout.",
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
        .put, "/licences/{video_id}/take-down", access: .operations, listener: .admin, operation: "takeDown",
        summary: "Takes a title down. New playback is refused immediately, and active streams end within minutes.",
        body: .request(TakeDownRequest.self),
        answers: [
          (204, "The title is taken down."), (400, "The request is malformed."),
          (404, "Nothing is published under this id."),
          Self.noQuorum,
        ]
      ) { request in
        let why = try TakeDownRequest(request: request.json).why
        // Whoever mistypes an id must not believe that it is done.
        guard try await self.isPublished(try request.videoID) else {
          throw Problem(404, "no-title", "No such title", "Nothing is published under this video_id.")
        }
        try await self.takeDown(try request.videoID, why: why)
        return WebResponse(204)
      },
      Route(
        .delete, "/licences/{video_id}/take-down", access: .operations, listener: .admin, operation: "restore",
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
