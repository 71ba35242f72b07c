// A viewer's consent and reminders over HTTP.

import AccountRecords
import Base
import Sessions
import Titles
import Viewers
import Web

private struct NewsState: APIObject {
  static var blank: Self { Self() }
  var isOffered = false
  var wantsNews = false
  var needsConfirmation = false

  mutating func list(_ field: inout APIFields) {
    field("is_offered", &isOffered, "False if this service sends no news.")
    field("wants_news", &wantsNews)
    field("needs_confirmation", &needsConfirmation, "True while news waits for the email address to be confirmed.")
  }
}

private struct NewsChoice: APIObject {
  static var blank: Self { Self() }
  var wantsNews = false

  mutating func list(_ field: inout APIFields) { field("wants_news", &wantsNews) }
}

private struct Reminders: APIObject {
  static var blank: Self { Self() }
  var videoIDs: [String] = []

  mutating func list(_ field: inout APIFields) { field("video_ids", &videoIDs) }
}

/// Loop-bound.
struct NewsRoutes {
  private static let maxReminders = 200
  private static let path = "/api/v1/account/news"
  private static let unavailable = (409, "This service sends no news.")

  let consents: Consents
  let shelf: Shelf
  /// Why no news can be sent, if so.
  let obstacle: () -> Problem?

  private var session: AvailableSession { consents.session }

  var routes: [Route] { consentRoutes + reminderRoutes }

  private var consentRoutes: [Route] {
    [
      Route(
        .get, Self.path, access: .account, operation: "news", summary: "Says whether the account gets news by email.",
        answers: [(200, "Its choice.")], result: .response(NewsState.self)
      ) { WebResponse(try await state(of: $0.account.userID)) },
      Route(
        .put, Self.path, access: .account, operation: "setNews",
        summary: "Gives or withdraws the consent to news by email. Call it only on the viewer's own choice.",
        body: .request(NewsChoice.self), answers: [(200, "The choice is recorded."), Self.unavailable],
        result: .response(NewsState.self)
      ) { request in
        let userID = try request.account.userID
        if try NewsChoice(request: request.json).wantsNews {
          if let problem = obstacle() { throw problem }
          try await consents.give(by: userID)
        } else {
          try await consents.withdraw(by: userID, from: .app)
        }
        return WebResponse(try await state(of: userID))
      },
    ]
  }

  private var reminderRoutes: [Route] {
    let done = [(204, "Done. The request is idempotent.")] + Profile.refusals
    return [
      Route(
        .get, "/api/v1/reminders", access: .profile, lookup: .withAccount, priority: .browsing, operation: "reminders",
        summary: "Lists the coming titles that a profile wants to be reminded of.", query: [Profile.field],
        answers: [(200, "The titles.")] + Profile.refusals, result: .response(Reminders.self)
      ) { WebResponse(Reminders(videoIDs: try await reminders($0))) },
      Route(
        .put, "/api/v1/reminders/{video_id}", access: .profile, lookup: .withAccount, operation: "addReminder",
        summary: "Asks for an email when a coming title can be played. It is sent only with the consent to news.",
        query: [Profile.field],
        answers: done + [(409, "It can be played already, the profile has too many, or no news is sent.")]
      ) { request in
        try await addReminder(request)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/reminders/{video_id}", access: .profile, lookup: .withAccount, operation: "removeReminder",
        summary: "Removes a reminder.", query: [Profile.field], answers: done
      ) { request in
        let profile = try request.profile
        let topic = Topic.reminder(of: try request.parameter("video_id").identifier(maxBytes: Title.maxIDBytes))
        try await consents.follows.remove([Follow(profileID: profile.id, topic: topic)], of: profile.userID)
        return WebResponse(204)
      },
    ]
  }

  private func state(of userID: UUID) async throws -> NewsState {
    var state = NewsState(isOffered: obstacle() == nil)
    state.wantsNews = try await session.read(NewsConsent.givenAt(by: userID)) != nil
    if state.wantsNews {
      state.needsConfirmation = try await !session.strong.read(AccountStore.isEmailConfirmed(userID))
    }
    return state
  }

  /// Those whose titles the profile is shown, and cannot play yet.
  private func reminders(_ request: WebRequest) async throws -> [String] {
    guard shelf.isWhole else { throw Shelf.notReady }
    let profile = try request.profile
    let viewer = try shelf.viewer(of: request)
    let admits = shelf.filter(for: viewer)
    return try await session.read(Follows.all(of: profile.userID)).compactMap { follow in
      guard follow.profileID == profile.id, case .reminder(let id) = follow.topic, let number = shelf.number(of: id)
      else { return nil }
      return admits(number) && !shelf.isAvailable(number, to: viewer) ? id : nil
    }
  }

  private func addReminder(_ request: WebRequest) async throws {
    if let problem = obstacle() { throw problem }
    let profile = try request.profile
    let viewer = try shelf.viewer(of: request)
    let id = try request.parameter("video_id").identifier(maxBytes: Title.maxIDBytes)
    let others = try await reminders(request).filter { $0 != id }
    guard let number = shelf.number(of: id), shelf.filter(for: viewer)(number) else { throw Shelf.noTitle }
    guard !shelf.isAvailable(number, to: viewer) else {
      throw Problem(409, "already-available", "The title can be played already", "Play it, or add it to My List.")
    }
    guard others.count < Self.maxReminders else {
      throw Problem(409, "reminders-full", "Too many reminders", "The limit is \(Self.maxReminders). Remove one first.")
    }
    try await consents.follows.add([Follow(profileID: profile.id, topic: .reminder(of: id))], of: profile.userID)
    try await Releases(session: session).put(Release(videoID: id, atMilliseconds: 0), in: .awaited)
  }
}
