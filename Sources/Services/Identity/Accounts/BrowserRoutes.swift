// How our own pages come in. Their refresh token stands in a cookie that no script reads, and that is sent to these
// routes alone; all it gets is an access token. So no other route can be forged from another site: each wants that
// token in a header.

import Base
import Web

private struct DevicePoll: APIObject {
  static var blank: Self { Self() }
  var code = ""

  mutating func list(_ field: inout APIFields) { field("device_code", &code) }
}

struct BrowserRoutes {
  private static let path = "/api/v1/browser"
  private static let cookie = BrowserCookie(name: "marquee_session", path: path)

  let registration: Registration
  let sessions: Sessions
  let byCode: DeviceSignIn

  var routes: [Route] {
    [
      signInRoute("accounts", "browserSignUp", like: "/api/v1/accounts", .request(SignUpRequest.self)) { request in
        try await registration.signUp(SignUpRequest(request: request.json), request.ids, from: request.place)
      },
      signInRoute("sessions", "browserSignIn", like: "/api/v1/sessions", .request(SignInRequest.self)) { request in
        try await registration.signIn(SignInRequest(request: request.json), request.ids, from: request.place)
      },
      cookieRoute("refresh", "browserRefresh", like: "/api/v1/sessions/refresh", .freeForm, priority: .streaming) {
        try await sessions.refresh(Self.cookie.value(in: $0), isRotated: false)
      },
      Route(
        .post, Self.path + "/device-codes", access: .open, operation: "browserAuthorizeDevice",
        summary: "Like POST /api/v1/oauth/device_authorization, but for Marquee's own web pages.",
        body: .request(Device.self),
        answers: [
          (200, "The codes."), (403, "The request is cross-origin."), (429, "Too many codes. See Retry-After."),
        ], result: .response(DeviceAuthorization.self)
      ) { request in
        try request.checkOrigin(signInPath: "/api/v1/oauth/device_authorization")
        let code = try await byCode.begin(Device(request: request.json), from: request.place)
        return WebResponse(DeviceAuthorization(code, origin: request.arrival.origin))
      },
      signInRoute("device-sessions", "browserSignInByCode", like: "/api/v1/oauth/token", .request(DevicePoll.self)) {
        try await byCode.poll(DevicePoll(request: $0.json).code, $0.ids, from: $0.place)
      },
      Route(
        .delete, Self.path + "/sessions", access: .open, operation: "browserSignOut",
        summary: "Signs out the browser session that the cookie identifies.",
        answers: [(204, "The browser is signed out."), (403, "The request is cross-origin.")]
      ) { request in
        try request.checkOrigin()
        try await sessions.signOut(refreshToken: Self.cookie.value(in: request))
        var response = WebResponse(204)
        Self.cookie.clear(in: &response, to: request)
        return response
      },
    ]
  }

  private func signInRoute(
    _ name: String, _ operation: String, like other: String, _ body: RouteBody,
    _ signIn: @escaping (WebRequest) async throws -> SignedIn
  ) -> Route {
    cookieRoute(name, operation, like: other, body) { request in
      let signedIn = try await signIn(request)
      // The session of a replaced cookie would keep its downloads, although the browser can no longer use it.
      if let replaced = sessions.tokens?.read(Self.cookie.value(in: request), nowSeconds: sessions.clock.wallSeconds),
        replaced.sessionID != signedIn.session.sessionID
      {
        try? await sessions.signOut(replaced.sessionID, of: replaced.userID)
      }
      return signedIn
    }
  }

  private func cookieRoute(
    _ name: String, _ operation: String, like other: String, _ body: RouteBody, priority: Priority = .starting,
    _ enter: @escaping (WebRequest) async throws -> SignedIn
  ) -> Route {
    Route(
      .post, "\(Self.path)/\(name)", access: .open, priority: priority, operation: operation,
      summary: "Like POST \(other), but for Marquee's own web pages: the refresh token is kept in a cookie.",
      body: body,
      answers: [
        (200, "The browser is signed in."), (403, "Authentication failed, or the request is cross-origin."),
        (409, "The email address already has an account."),
      ], result: .response(SessionAccess.self)
    ) { request in
      try request.checkOrigin()
      let entered = try await enter(request)
      var response = WebResponse(entered.session)
      Self.cookie.set(entered.refreshToken, seconds: SessionTokens.refreshSeconds, in: &response, to: request)
      return response
    }
  }
}
