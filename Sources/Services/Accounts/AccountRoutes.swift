// Accounts, sessions and streams over HTTP.

import Access
import Base
import Web

extension AccountFailure: ProblemConvertible {
  var problem: Problem {
    switch self {
    case .notLetIn: Problem(403, "password", "Not let in", "The e-mail address or the password is wrong.")
    case .wrongPassword: Problem(403, "password", "The password is wrong", pointer: "/password")
    case .addressTaken:
      Problem(
        409, "email", "There is an account already", "Sign in with this address, or reset its password.",
        pointer: "/email")
    case .signedOut: .signedOut
    case .noSecret:
      Problem(503, "no-secret", "Nobody can be let in", "This node has no token secret (token_secret_file).")
    case .tooManyProfiles:
      Problem(409, "profiles", "No room for another profile", "An account has at most \(AccountService.maxProfiles).")
    case .badCode: Problem(403, "code", "The code is not good any more", "Have another letter written.")
    case .noProfile: Problem(404, "no-profile", "This account has no such profile")
    case .noPIN: Problem(404, "no-pin", "The profile has no PIN", "It is open to all who use the account.")
    case .wrongPIN: Problem(403, "wrong-pin", "The PIN is wrong", pointer: "/pin")
    case .locked:
      Problem(
        403, "pin", "The profile is locked", "First take its PIN away, for which the account's password is needed.")
    case .notAnAdult:
      Problem(
        403, "password", "The account's password is needed",
        "It is missing or wrong. Without it nobody changes PINs and locked profiles, or lets a profile watch more.",
        pointer: "/password")
    case .noSession:
      Problem(404, "no-session", "No such device is signed in", "GET /api/v1/sessions shows those that are.")
    case .lastProfile: Problem(409, "profiles", "An account keeps a profile", "Add another one before this goes.")
    }
  }
}

extension LoginRefusal: ProblemConvertible {
  public var problem: Problem {
    switch self {
    case .full: .busy("Too many passwords are being checked.")
    case .paused(let left):
      Problem(
        429, "password-pause", "Too many wrong passwords", "Of this address, from where you are.",
        retryAfterSeconds: Int(left.components.seconds) + 1)
    }
  }
}

extension StreamRefusal: ProblemConvertible {
  public var problem: Problem {
    switch self {
    case .full(let streams):
      Problem(
        409, "streams", "Too many devices play at once",
        "The plan has no more streams. End one of these: DELETE /api/v1/streams/ and its stream_id.",
        members: [JSON.Member("streams", .array(streams.map(\.json)))])
    case .ended: Problem(409, "stream-ended", "This stream was ended", "Ask for the title's manifest again.")
    case .planChanged:
      Problem(409, "plan-changed", "The plan is a smaller one now", "Ask for the title's manifest again.")
    case .signedOut: AccountFailure.signedOut.problem
    }
  }
}

extension PlayingStream {
  var json: JSON {
    var members = [JSON.Member("stream_id", .string("\(id)"))]
    if let sessionID { members.append(JSON.Member("session_id", .string("\(sessionID)"))) }
    return .object(members + [JSON.Member("device", .string(device)), JSON.Member("video_id", .string(videoID))])
  }

  static let fields = [
    RouteField("stream_id", .string, format: "uuid"),
    RouteField("session_id", .string, format: "uuid", isRequired: false, "The device's, where it has signed in."),
    RouteField("device", .string, "Its name."), RouteField("video_id", .string),
  ]
}

extension SignIn {
  func json(isThis: Bool) -> JSON {
    var members = [JSON.Member("session_id", .string("\(id)")), JSON.Member("device", .string(device))]
    if let esn { members.append(JSON.Member("esn", .string(esn))) }
    return .object(
      members + [
        JSON.Member("signed_in_at_ms", .integer(createdMilliseconds)),
        JSON.Member("used_at_ms", .integer(usedMilliseconds)), JSON.Member("is_this", .bool(isThis)),
      ])
  }

  static let fields = [
    RouteField("session_id", .string, format: "uuid"), RouteField("device", .string, "Its name."),
    RouteField("esn", .string, isRequired: false, "Its serial number, where it has said one."),
    RouteField("signed_in_at_ms", .integer, format: "int64"), RouteField("used_at_ms", .integer, format: "int64"),
    RouteField("is_this", .boolean, "Whether it is the one that asks."),
  ]
}

extension AccountService: Service {
  static let noQuorum = (503, "Too few nodes are up to say so for sure.")
  static let signInFields =
    [RouteField("email", .string, format: "email"), RouteField("password", .string)] + Device.fields
  static let signUpFields =
    [
      RouteField("email", .string, format: "email"), RouteField("password", .string, "At least 8 characters."),
      RouteField("name", .string, isRequired: false, "The first profile's."),
      RouteField("country", .string, isRequired: false, "Two letters (ISO 3166)."),
    ] + Device.fields

  public var routes: [Route] {
    ways + letterRoutes + sessions + playing + profileRoutes + lockRoutes + downloadRoutes + personRoutes
      + supportRoutes + cookieRoutes
  }

  public var gauges: [ServiceGauge] {
    let help = "Silent streams that lost their place while their addresses were good: they may play beyond the limit."
    return [ServiceGauge("surplus_streams_total", help, streams.surplus)]
  }

  /// How somebody comes in.
  private var ways: [Route] {
    [
      Route(
        .post, "/api/v1/accounts", access: .open, operation: "signUp",
        summary: "Makes an account with one profile, and signs the device in.",
        body: .json(Self.signUpFields),
        answers: [
          (201, "The account is there, and the device signed in."), (400, "The request is malformed."),
          (409, "The address has an account."), Self.noQuorum,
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
          (403, "The address or the password is wrong."),
          (429, "Too many passwords were wrong; Retry-After says when."),
          Self.noQuorum,
        ], result: .json(SignedIn.fields)
      ) { request in
        WebResponse(
          201, json: try await self.signIn(SignInRequest(request.json), request.ids, from: request.place).json)
      },
      Route(
        .post, "/api/v1/sessions/refresh", access: .open, importance: .playback, operation: "refreshSession",
        summary:
          "The next tokens of a device. A token may come again for a minute, as after a lost answer; one that comes"
          + " later, when the next was used, signs the device out: it may be a thief's.",
        body: .json([RouteField("refresh_token", .string)]),
        answers: [
          (200, "The next tokens."), (400, "The request is malformed."), (403, "The device is not signed in any more."),
          Self.noQuorum,
        ], result: .json(SignedIn.fields)
      ) { request in
        let token = try request.json["refresh_token"].text(maxBytes: 1024)
        return WebResponse(json: try await self.refresh(token).json)
      },
      Route(
        .put, "/api/v1/password", access: .account, operation: "changePassword",
        summary: "Sets another password, and signs all other devices out.",
        body: .json([RouteField("password", .string), RouteField("new_password", .string)]),
        answers: [
          (204, "It is set."), (400, "The request is malformed."), (403, "The old password is wrong."),
          (429, "Too many passwords were wrong; Retry-After says when."), Self.noQuorum,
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
        .get, "/api/v1/sessions", access: .account, operation: "sessions", summary: "The devices that are signed in.",
        answers: [(200, "The newest use first."), Self.noQuorum],
        result: .json([RouteField("sessions", .array(of: .object(SignIn.fields)))])
      ) { request in
        let account = try request.account
        let found = try await self.signIns(account.userID)
        return WebResponse(
          json: .object(["sessions": .array(found.map { $0.json(isThis: $0.id == account.sessionID) })]))
      },
      Route(
        .delete, "/api/v1/sessions", access: .account, operation: "signOutEverywhere",
        summary: "Signs all devices out.",
        answers: [(204, "None is signed in any more."), Self.noQuorum]
      ) { request in
        try await self.signOut(nil, of: request.account.userID)
        return WebResponse(204)
      },
      Route(
        .put, "/api/v1/sessions/{session_id:uuid}", access: .account, operation: "nameDevice",
        summary: "Gives a device another name.", body: .json([RouteField("device", .string, "At most 64 bytes.")]),
        answers: [
          (204, "It has the name."), (400, "The request is malformed."), (404, "No such device is signed in."),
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
        answers: [(204, "It is not signed in any more."), (400, "No session's id."), Self.noQuorum]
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
        summary: "What plays now, and on which device.",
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
          "Keeps a stream's place, and its addresses good; a player asks each 20 seconds. stream_id is the manifest's"
          + " playback_session_id.",
        answers: [
          (200, "It goes on."), (400, "No stream's id."),
          (403, "The device is not signed in any more, or the title was taken down."),
          (402, "The account has no plan any more."),
          (409, "It was ended, another has its place, or the plan is smaller."), Self.noQuorum,
        ],
        result: .json([
          RouteField("held_until_ms", .integer, format: "int64"),
          RouteField("media_pass", .string, "In addresses from now on in the place of what stands behind /media/."),
          RouteField("is_plan_larger", .boolean, isRequired: false, "A new manifest may have larger pictures."),
        ])
      ) { request in
        let account = try request.account
        let plan = self.arePlansSold ? try await Payer(account.userID, self.strong, isSold: true).plan : nil
        let stream = try await self.streams.renew(
          try request.id("stream_id"), of: account.userID, sessionID: account.sessionID, on: plan)
        return WebResponse(
          json: .present([
            "is_plan_larger": plan?.rank ?? 0 > stream.plan?.rank ?? .max ? true : nil,
            "held_until_ms": .integer(stream.heldUntilMilliseconds),
            "media_pass": .string(try await self.mediaPass(stream)),
          ]))
      },
      Route(
        .delete, "/api/v1/streams/{stream_id:uuid}", access: .account, operation: "endStream",
        summary: "Ends a stream, on whatever device it plays: another may begin at once.",
        answers: [(204, "It has no place any more."), (400, "No stream's id."), Self.noQuorum]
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
    guard let id = UUID(parameters[name] ?? "") else { throw .badRequest("\(name) is no UUID.") }
    return id
  }
}
