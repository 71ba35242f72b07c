// Signing up, in and out over HTTP.

import AccountRecords
import Base
import Web

private struct RefreshRequest: APIObject {
  static var blank: Self { Self() }
  var token = ""

  mutating func list(_ field: inout APIFields) { field("refresh_token", &token) { try $0.text(maxBytes: 1024) } }
}

private struct PasswordChange: APIObject {
  static var blank: Self { Self() }
  var old = ""
  var new = ""

  mutating func list(_ field: inout APIFields) {
    field("password", &old) { try $0.password() }
    field("new_password", &new) { try $0.newPassword(of: nil) }
  }
}

private struct DeviceName: APIObject {
  static var blank: Self { Self() }
  var name = ""

  mutating func list(_ field: inout APIFields) {
    field("device", &name, "At most 64 bytes.") { try $0.deviceName() }
  }
}

struct SessionRoutes {
  let registration: Registration
  let sessions: Sessions
  let passwords: Passwords

  var signInRoutes: [Route] {
    [
      Route(
        .post, "/api/v1/accounts", access: .open, operation: "signUp",
        summary: "Creates an account with one profile and signs the device in.", body: .request(SignUpRequest.self),
        answers: [
          (201, "The account was created and the device is signed in."),
          (409, "The email address already has an account."),
        ], result: .response(SignedIn.self)
      ) { request in
        let form = try SignUpRequest(request: request.json)
        return WebResponse(try await registration.signUp(form, request.ids, from: request.place), status: 201)
      }.forViewers(),
      Route(
        .post, "/api/v1/sessions", access: .open, operation: "signIn", summary: "Signs a device in.",
        body: .request(SignInRequest.self),
        answers: [
          (201, "The device is signed in."), (403, "The email address or the password is wrong."),
          (429, "Too many wrong passwords. See Retry-After."),
        ], result: .response(SignedIn.self)
      ) { request in
        let form = try SignInRequest(request: request.json)
        return WebResponse(try await registration.signIn(form, request.ids, from: request.place), status: 201)
      }.forViewers(),
      Route(
        .post, "/api/v1/sessions/refresh", access: .open, priority: .streaming, operation: "refreshSession",
        summary:
          "Exchanges a refresh token for new tokens. A used token can be retried for one minute, in case the response"
          + " was lost. Any other reuse signs the device out, because the token may have been stolen.",
        body: .request(RefreshRequest.self),
        answers: [(200, "The new tokens."), (403, "The device is no longer signed in.")],
        result: .response(SignedIn.self)
      ) { WebResponse(try await sessions.refresh(RefreshRequest(request: $0.json).token)) }.forViewers(),
      Route(
        .put, "/api/v1/password", access: .account, operation: "changePassword",
        summary: "Changes the password and signs all other devices out.", body: .request(PasswordChange.self),
        answers: [
          (204, "The password was changed."), (403, "The old password is wrong."),
          (429, "Too many wrong passwords. See Retry-After."),
        ]
      ) { request in
        let change = try PasswordChange(request: request.json)
        try await passwords.change(change.old, to: change.new, of: request.account, from: request.place)
        return WebResponse(204)
      },
    ]
  }

  var deviceRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/sessions", access: .account, operation: "sessions", summary: "Lists the signed-in devices.",
        answers: [(200, "The sessions, most recently used first.")], result: .response(APIList<SignIn>.self)
      ) { request in
        let account = try request.account
        return WebResponse(APIList(try await sessions.all(of: account.userID).map { $0.shown(to: account) }))
      },
      Route(
        .delete, "/api/v1/sessions", access: .account, operation: "signOutEverywhere",
        summary: "Signs all devices out.", answers: [(204, "All devices are signed out.")]
      ) { request in
        try await sessions.signOut(nil, of: request.account.userID)
        return WebResponse(204)
      },
      Route(
        .put, "/api/v1/sessions/{session_id:uuid}", access: .account, operation: "nameDevice",
        summary: "Renames a device.", body: .request(DeviceName.self),
        answers: [(204, "The device was renamed."), (404, "No such device is signed in.")]
      ) { request in
        try await sessions.rename(
          try request.id("session_id"), to: try DeviceName(request: request.json).name, of: request.account.userID)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/sessions/{session_id:uuid}", access: .account, operation: "signOut",
        summary: "Signs one device out.",
        answers: [(204, "The device is signed out."), (400, "session_id is not a UUID.")]
      ) { request in
        try await sessions.signOut(try request.id("session_id"), of: request.account.userID)
        return WebResponse(204)
      },
    ]
  }
}
