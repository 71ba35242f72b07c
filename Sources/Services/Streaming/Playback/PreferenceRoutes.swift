// Lets a viewer read and change the profile's playback preferences.

import Base
import Viewers
import Web

private struct PreferenceChange: APIObject {
  static var blank: Self { Self() }
  var preferences = Preferences()

  mutating func list(_ field: inout APIFields) {
    field.profileID()
    preferences.list(&field)
  }
}

/// Loop-bound.
struct PreferenceRoutes {
  private static let path = "/api/v1/preferences"

  let store: PreferenceStore

  var routes: [Route] {
    [
      Route(
        .get, Self.path, access: .profile, operation: "preferences",
        summary: "Returns the playback preferences that a profile has set.", query: [Profile.field],
        answers: [(200, "The preferences.")] + Profile.refusals, result: .response(Preferences.self)
      ) { request in
        let profile = try request.profile
        return WebResponse(try await store.read(profile.id, inAccount: profile.userID))
      },
      Route(
        .put, Self.path, access: .profile, operation: "changePreferences",
        summary: "Changes the playback preferences that the request names, and keeps the others.",
        body: .request(PreferenceChange.self),
        answers: [(204, "The preferences were saved.")] + Profile.refusals
      ) { request in
        try await store.apply(PreferenceChange(request: request.json).preferences, to: request.profile)
        return WebResponse(204)
      },
    ]
  }
}
