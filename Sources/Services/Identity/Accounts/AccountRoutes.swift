// Accounts, sessions and streams over HTTP.

import Access
import AccountRecords
import Base
import Slots
import Web

extension AccountFailure: ProblemConvertible {
  var problem: Problem {
    switch self {
    case .notLetIn: Problem(403, "password", "Sign-in failed", "The email address or the password is wrong.")
    case .wrongPassword: Problem(403, "password", "The password is wrong", pointer: "/password")
    case .addressTaken:
      Problem(
        409, "email", "The account already exists", "Sign in with this email address, or reset the password.",
        pointer: "/email")
    case .signedOut: .signedOut
    case .noSecret:
      Problem(
        503, "no-secret", "Sign-in is unavailable",
        "This node has no token secret. An operator must set token_secret_file.")
    case .tooManyProfiles:
      Problem(409, "profiles", "Too many profiles", "The limit is \(AccountService.maxProfiles). Remove one first.")
    case .badCode: Problem(403, "code", "The code is invalid or has expired", "Request a new email.")
    case .noProfile: Problem(404, "no-profile", "This account has no such profile")
    case .noPIN: Problem(404, "no-pin", "The profile has no PIN", "It does not need to be unlocked.")
    case .wrongPIN: Problem(403, "wrong-pin", "The PIN is wrong", pointer: "/pin")
    case .locked:
      Problem(
        403, "pin", "The profile is locked", "Remove its PIN first. That requires the account password.")
    case .notAnAdult:
      Problem(
        403, "password", "The account password is required",
        "It is missing or wrong. It is required to change a PIN or a locked profile, or to raise a maturity level.",
        pointer: "/password")
    case .noSession:
      Problem(404, "no-session", "No such device is signed in", "List the signed-in devices with GET /api/v1/sessions.")
    case .lastProfile: Problem(409, "profiles", "The last profile cannot be removed", "Add another profile first.")
    }
  }
}

extension LoginRefusal: ProblemConvertible {
  public var problem: Problem {
    switch self {
    case .full: .busy("Too many passwords are being checked.")
    case .paused(let left):
      Problem(
        429, "password-pause", "Too many wrong passwords",
        "Wait before trying this account again from your IP address.",
        retryAfterSeconds: Int(left.components.seconds) + 1)
    }
  }
}

extension AccountService: Service {
  static let noQuorum = (503, "Too few nodes are up for a quorum.")
  static let signInFields =
    [RouteField("email", .string, format: "email"), RouteField("password", .string)] + Device.fields
  static let signUpFields =
    [
      RouteField("email", .string, format: "email"), RouteField("password", .string, "At least 8 characters."),
      RouteField("name", .string, isRequired: false, "Name of the first profile."),
      RouteField("country", .string, isRequired: false, "ISO 3166 country code, such as GB."),
    ] + Device.fields

  public var routes: [Route] {
    ways + letterRoutes + sessions + playing + profileRoutes + lockRoutes + downloadRoutes + personRoutes
      + supportRoutes + cookieRoutes
  }

  public var gauges: [ServiceGauge] {
    let help = "Unrenewed streams that lost their slot while their media URLs were valid, and may still be playing."
    return [ServiceGauge("surplus_streams_total", help, streams.surplus)]
  }

  /// How somebody comes in.
  private var ways: [Route] {
    [
      Route(
        .post, "/api/v1/accounts", access: .open, operation: "signUp",
        summary: "Creates an account with one profile and signs the device in.",
        body: .json(Self.signUpFields),
        answers: [
          (201, "The account was created and the device is signed in."), (400, "The request is malformed."),
          (409, "The email address already has an account."), Self.noQuorum,
        ], result: .json(SignedIn.fields)
      ) { request in
        WebResponse(
          201, json: try await self.signUp(SignUpRequest(request.json), request.ids, from: request.place).json)
      },
      Route(
        .post, "/api/v1/sessions", access: .open, operation: "signIn", summary: "Signs a device in.",
        body: .json(Self.signInFields),
        answers: [
          (201, "The device is signed in."), (400, "The request is malformed."),
          (403, "The email address or the password is wrong."),
          (429, "Too many wrong passwords. See Retry-After."),
          Self.noQuorum,
        ], result: .json(SignedIn.fields)
      ) { request in
        WebResponse(
          201, json: try await self.signIn(SignInRequest(request.json), request.ids, from: request.place).json)
      },
      Route(
        .post, "/api/v1/sessions/refresh", access: .open, importance: .playback, operation: "refreshSession",
        summary:
          "Exchanges a refresh token for new tokens. A used token can be retried for one minute, in case the response"
          + " was lost. Any other reuse signs the device out, because the token may have been stolen.",
        body: .json([RouteField("refresh_token", .string)]),
        answers: [
          (200, "The new tokens."), (400, "The request is malformed."), (403, "The device is no longer signed in."),
          Self.noQuorum,
        ], result: .json(SignedIn.fields)
      ) { request in
        let token = try request.json["refresh_token"].text(maxBytes: 1024)
        return WebResponse(json: try await self.refresh(token).json)
      },
      Route(
        .put, "/api/v1/password", access: .account, operation: "changePassword",
        summary: "Changes the password and signs all other devices out.",
        body: .json([RouteField("password", .string), RouteField("new_password", .string)]),
        answers: [
          (204, "The password was changed."), (400, "The request is malformed."), (403, "The old password is wrong."),
          (429, "Too many wrong passwords. See Retry-After."), Self.noQuorum,
        ]
      ) { request in
        try await self.changePassword(
          try request.json["password"].text(maxBytes: Credentials.maxPasswordBytes),
          to: try request.json["new_password"].newPassword(of: nil), of: request.account, from: request.place)
        return WebResponse(204)
      },
    ]
  }

  /// Who is signed in.
  private var sessions: [Route] {
    [
      Route(
        .get, "/api/v1/sessions", access: .account, operation: "sessions", summary: "Lists the signed-in devices.",
        answers: [(200, "The sessions, most recently used first."), Self.noQuorum],
        result: .json([RouteField("sessions", .array(of: .object(SignIn.fields)))])
      ) { request in
        let account = try request.account
        let found = try await self.signIns(account.userID)
        return WebResponse(
          json: .object(["sessions": .array(found.map { $0.shown(to: account).json })]))
      },
      Route(
        .delete, "/api/v1/sessions", access: .account, operation: "signOutEverywhere",
        summary: "Signs all devices out.",
        answers: [(204, "All devices are signed out."), Self.noQuorum]
      ) { request in
        try await self.signOut(nil, of: request.account.userID)
        return WebResponse(204)
      },
      Route(
        .put, "/api/v1/sessions/{session_id:uuid}", access: .account, operation: "nameDevice",
        summary: "Renames a device.", body: .json([RouteField("device", .string, "At most 64 bytes.")]),
        answers: [
          (204, "The device was renamed."), (400, "The request is malformed."), (404, "No such device is signed in."),
          Self.noQuorum,
        ]
      ) { request in
        try await self.rename(
          try request.id("session_id"), to: try request.json["device"].deviceName(), of: request.account.userID)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/sessions/{session_id:uuid}", access: .account, operation: "signOut",
        summary: "Signs one device out.",
        answers: [(204, "The device is signed out."), (400, "session_id is not a UUID."), Self.noQuorum]
      ) { request in
        try await self.signOut(try request.id("session_id"), of: request.account.userID)
        return WebResponse(204)
      },
    ]
  }

  /// What plays.
  private var playing: [Route] {
    [
      Route(
        .get, "/api/v1/streams", access: .account, operation: "streams",
        summary: "Lists the active streams and their devices.",
        answers: [(200, "The streams."), Self.noQuorum],
        result: .json([RouteField("streams", .array(of: .object(PlayingStream.fields)))])
      ) { request in
        let found = try await self.streams.playing(request.account.userID)
        return WebResponse(json: .object(["streams": .array(found.map(\.json))]))
      },
      Route(
        .put, "/api/v1/streams/{stream_id:uuid}", access: .user, whenSignedOut: .signedOut, importance: .playback,
        operation: "renewStream",
        summary:
          "Renews a stream's slot and media URLs, like a heartbeat. stream_id is the manifest's playback_session_id.",
        answers: [(200, "The stream was renewed."), (400, "stream_id is not a UUID.")] + StreamRenewal.refusals,
        result: .json(StreamRenewal.fields)
      ) { request in
        WebResponse(json: try await self.streams.renew(request.id("stream_id"), of: request.account, lease: nil).json)
      },
      Route(
        .delete, "/api/v1/streams/{stream_id:uuid}", access: .account, operation: "endStream",
        summary: "Ends a stream on any of the account's devices and frees its slot immediately.",
        answers: [(204, "The stream has ended."), (400, "stream_id is not a UUID."), Self.noQuorum]
      ) { request in
        try await self.streams.end(try request.id("stream_id"), of: request.account.userID)
        return WebResponse(204)
      },
    ]
  }
}

extension WebRequest {
  /// An id in the path.
  func id(_ name: String) throws(Problem) -> UUID {
    guard let id = UUID(parameters[name] ?? "") else { throw .badRequest("\(name) is not a UUID.") }
    return id
  }
}
