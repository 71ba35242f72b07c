// Rights over HTTP: for operators on the admin listener, and for editors on the public one.

import Base
import HTTP
import Titles
import Web

/// The operations at one of the two places where they are served. Commands call the operators'.
public struct LicenceOperations: Sendable {
  public static let operators = Self(listener: .admin, prefix: "", suffix: "", reads: .operations, changes: .operations)
  static let editors = Self(
    listener: .api, prefix: "/api/v1", suffix: "ForEditors", reads: .content, changes: .licensing)

  let listener: RouteListener
  /// Before each path.
  let prefix: String
  /// After each operation's name.
  let suffix: String
  let reads: RouteAccess
  let changes: RouteAccess

  public var show: Operation<NoContent, TitleLicences> {
    operation(
      .get, "", name: "licences", command: "show", "Shows where, when and on which plans a title may be played.",
      [(200, "The title's rights.")])
  }

  public var addWindow: Operation<RightsWindow, AddedWindow> {
    operation(
      .post, "/windows", name: "addWindow", command: "add",
      "Adds a window in which a title may be shown, or a blackout.",
      [(201, "The window was added."), (409, "The title has too many windows.")])
  }

  public var removeWindow: Operation<NoContent, NoContent> {
    operation(
      .delete, "/windows/{window_id:uuid}", name: "removeWindow", command: "remove",
      "Removes a window or a blackout. Removing the last admitting window closes the title everywhere.",
      [(204, "The window was removed."), (400, "window_id is not a UUID."), (404, "The title has no such window.")])
  }

  public var open: Operation<NoContent, NoContent> {
    operation(
      .delete, "/closure", name: "openTitle", command: "open",
      "Opens a closed title in all countries and on all plans. Blackouts and a take-down still apply.",
      [(204, "The title is open."), (404, "No such title."), (409, "The title has licence windows.")])
  }

  public var takeDown: Operation<TakeDownRequest, NoContent> {
    operation(
      .put, "/take-down", name: "takeDown", command: "take-down",
      "Takes a title down. New playback is refused immediately, and active streams end within minutes.",
      [(204, "The title is taken down."), (404, "No such title.")])
  }

  public var restore: Operation<NoContent, NoContent> {
    operation(
      .delete, "/take-down", name: "restore", command: "restore",
      "Reverses a takedown, so that the title's windows apply again.", [(204, "The title is no longer taken down.")])
  }

  private func operation<Input, Output>(
    _ method: HTTPMethod, _ path: String, name: String, command: String, _ summary: String,
    _ answers: [(status: Int, meaning: String)]
  ) -> Operation<Input, Output> {
    Operation(
      method, prefix + "/licences/{video_id}" + path, access: method == .get ? reads : changes, listener: listener,
      name: name + suffix, summary: summary, command: listener == .admin ? ["licence", command] : [], answers: answers)
  }
}

extension LicensingService: Service {
  public var routes: [Route] { [LicenceOperations.operators, .editors].flatMap(routes(of:)) }

  private func routes(of operations: LicenceOperations) -> [Route] {
    [
      operations.show.route { request, _ in
        let rights = try await self.rightsForEditor(of: request.videoID)
        return TitleLicences(
          windows: rights.editorsWindows, isClosed: rights.isClosed, takenDownAt: rights.takeDown?.atMilliseconds,
          takenDownWhy: rights.takeDown?.why)
      },
      operations.addWindow.route { request, given in
        var window = given
        window.id = request.ids.id()
        guard try await self.change(for: request, { try await self.add(window, to: $0) }) else {
          throw Problem(
            409, "windows", "Too many licence windows", "The limit is \(Self.maxWindows) per title. Remove one first.")
        }
        return AddedWindow(id: "\(window.id)", isPublished: try await self.isPublished(request.videoID))
      },
      operations.removeWindow.perform { request, _ in
        guard let id = UUID(request.parameters["window_id"] ?? "") else {
          throw Problem.badRequest("window_id is not a UUID.")
        }
        guard try await self.change(for: request, { try await self.remove(id, of: $0) }) else {
          throw Problem(404, "no-window", "The title has no such window")
        }
      },
      operations.open.perform { request, _ in
        let wasClosed = try await self.rights(of: request.videoID).isClosed
        guard try await self.change(for: request, { try await self.open($0) }) else {
          throw Problem(
            409, "windows", "The title has licence windows",
            "To open it everywhere, first remove them with marquee licence remove.")
        }
        if !wasClosed { try await self.requireKnown(request.videoID) }
      },
      operations.takeDown.perform { request, given in
        try await self.requireKnown(request.videoID)
        try await self.change(for: request) { try await self.takeDown($0, why: given.why) }
      },
      operations.restore.perform { request, _ in
        try await self.change(for: request) { try await self.takeDown($0, why: nil) }
      },
    ]
  }

  /// Publishes the title even if `write` finds nothing to do, because an earlier try may have been cut off.
  private func change<Result>(for request: WebRequest, _ write: (_ videoID: String) async throws -> Result) async throws
    -> Result
  {
    let videoID = try request.videoID
    let result = try await write(videoID)
    try await version.announce([videoID])
    if request.waitsForNodes { await version.waitForNodes() }
    return result
  }

  /// A change to a mistyped ID must not seem to succeed.
  private func requireKnown(_ videoID: String) async throws {
    guard try await isKnown(videoID) else {
      throw Problem(404, "no-title", "No such title", "No title, episode or encode has this video_id.")
    }
  }
}

extension WebRequest {
  fileprivate var videoID: String {
    get throws(Problem) { try RequestValue(.string(parameters["video_id"] ?? "")).identifier() }
  }
}
