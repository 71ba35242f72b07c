// How our own pages come in. Their refresh token stands in a cookie that no script reads, and that is sent to these
// routes alone; all it gets is an access token. So no other route can be forged from another site: each wants that
// token in a header.

import Base
import Web

extension AccountService {
  private static let path = "/api/v1/browser"
  private static let cookie = BrowserCookie(name: "marquee_session", path: path)
  private static let pageFields = SignedIn.fields.filter { $0.name != "refresh_token" }

  var cookieRoutes: [Route] {
    [
      cookieRoute("accounts", "browserSignUp", like: "/api/v1/accounts", Self.signUpFields) { request in
        try await self.signUp(SignUpRequest(request.json), request.ids, from: request.place)
      },
      cookieRoute("sessions", "browserSignIn", like: "/api/v1/sessions", Self.signInFields) { request in
        try await self.signIn(SignInRequest(request.json), request.ids, from: request.place)
      },
      cookieRoute("refresh", "browserRefresh", like: "/api/v1/sessions/refresh", []) { request in
        try await self.refresh(Self.cookie.value(in: request), isRotated: false)
      },
      Route(
        .delete, Self.path + "/sessions", access: .open, operation: "browserSignOut",
        summary: "Signs out the browser session that the cookie identifies.",
        answers: [(204, "The browser is signed out."), (403, "The request is cross-origin."), Self.noQuorum]
      ) { request in
        try request.checkOrigin()
        if let shown = self.tokens?.read(Self.cookie.value(in: request), nowSeconds: self.clock.wallSeconds) {
          try await self.signOut(shown.sessionID, of: shown.userID)
        }
        var response = WebResponse(204)
        Self.cookie.clear(in: &response, to: request)
        return response
      },
    ]
  }

  private func cookieRoute(
    _ name: String, _ operation: String, like other: String, _ fields: [RouteField],
    _ enter: @escaping (WebRequest) async throws -> SignedIn
  ) -> Route {
    Route(
      .post, "\(Self.path)/\(name)", access: .open, importance: fields.isEmpty ? .playback : .account,
      operation: operation,
      summary: "Like POST \(other), but for Marquee's own web pages: the refresh token is kept in a cookie.",
      body: .json(fields),
      answers: [
        (200, "The browser is signed in."), (400, "The request is malformed."),
        (403, "Authentication failed, or the request is cross-origin."),
        (409, "The email address already has an account."), Self.noQuorum,
      ], result: .json(Self.pageFields)
    ) { request in
      try request.checkOrigin()
      let entered = try await enter(request)
      var response = WebResponse(json: .object(entered.json.members?.filter { $0.key != "refresh_token" } ?? []))
      Self.cookie.set(entered.refreshToken, seconds: SessionTokens.refreshSeconds, in: &response, to: request)
      return response
    }
  }
}
