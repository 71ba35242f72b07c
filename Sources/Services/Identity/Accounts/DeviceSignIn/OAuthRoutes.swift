// The endpoints of RFC 8628 for apps. They take forms and answer with OAuth's errors, as client libraries expect.
// All clients are public, and none is registered.

import Web

private struct AuthorizationForm: APIObject {
  static var blank: Self { Self() }
  var clientID: String?
  var device = Device()

  mutating func list(_ field: inout APIFields) {
    field("client_id", &clientID, "Any name of at most 64 bytes. It is the default for device.") { try $0.deviceName() }
    device.list(&field)
  }

  mutating func validate(_ request: RequestValue) throws(Problem) {
    if let clientID, request.optional("device") == nil { device.name = clientID }
  }
}

private struct TokenForm: APIObject {
  static let deviceGrant = "urn:ietf:params:oauth:grant-type:device_code"
  static let refreshGrant = "refresh_token"
  static var blank: Self { Self() }
  var grant = ""
  var deviceCode: String?
  var refreshToken: String?

  mutating func list(_ field: inout APIFields) {
    field("grant_type", &grant, kind: .oneOf([Self.deviceGrant, Self.refreshGrant]))
    field("device_code", &deviceCode, "Required for the device code grant.")
    field("refresh_token", &refreshToken, "Required for the refresh token grant.") { try $0.text(maxBytes: 1024) }
  }
}

/// RFC 6749, section 5.2.
private struct OAuthError: APIObject {
  static var blank: Self { Self() }
  /// By the names of problems.
  private static let codes = [
    "request": "invalid_request", "grant-type": "unsupported_grant_type", "invalid-grant": "invalid_grant",
    "signed-out": "invalid_grant", "authorization-pending": "authorization_pending", "slow-down": "slow_down",
    "code-rate": "slow_down", "access-denied": "access_denied", "expired-token": "expired_token",
  ]
  var code = ""
  var text = ""

  mutating func list(_ field: inout APIFields) {
    field("error", &code, kind: .oneOf(Set(Self.codes.values).sorted()))
    field("error_description", &text)
  }

  /// Nil for a failure of the server, which stays a problem document.
  static func response(for problem: Problem) -> WebResponse? {
    guard let code = codes[problem.name] else { return nil }
    let text = problem.pointer.map { "\($0.dropFirst()): \(problem.detail)" } ?? problem.text
    var response = WebResponse(Self(code: code, text: text), status: problem.status == 429 ? 429 : 400)
    if let seconds = problem.retryAfterSeconds { response.head.add("Retry-After", String(seconds)) }
    return response
  }
}

struct OAuthRoutes {
  let signIn: DeviceSignIn
  let sessions: Sessions

  var routes: [Route] {
    [
      Route(
        .post, "/api/v1/oauth/device_authorization", access: .open, operation: "authorizeDevice",
        summary: "Starts signing a device in by code (RFC 8628).", body: .form(of: AuthorizationForm.self),
        answers: [(200, "The codes."), (400, "The request is malformed."), (429, "Too many codes. See Retry-After.")],
        result: .response(DeviceAuthorization.self), failure: .response(OAuthError.self),
        handler: withOAuthErrors { request in
          let code = try await signIn.begin(request.form(AuthorizationForm.self).device, from: request.place)
          return WebResponse(DeviceAuthorization(code, origin: request.arrival.origin))
        }
      ).forViewers(),
      Route(
        .post, "/api/v1/oauth/token", access: .open, priority: .streaming, operation: "oauthToken",
        summary: "Exchanges an approved device code, or a refresh token, for tokens.", body: .form(of: TokenForm.self),
        answers: [
          (200, "The device is signed in."), (400, "The code is not approved yet, or the request is refused."),
          (429, "Too many wrong codes. See Retry-After."),
        ], result: .response(SignedIn.self), failure: .response(OAuthError.self),
        handler: withOAuthErrors { request in
          var response = WebResponse(try await tokens(for: request))
          response.head.add("Pragma", "no-cache")
          return response
        }
      ).forViewers(),
    ]
  }

  private func tokens(for request: WebRequest) async throws -> SignedIn {
    let form = try await request.form(TokenForm.self)
    switch form.grant {
    case TokenForm.deviceGrant:
      guard let code = form.deviceCode else { throw Problem.badRequest("device_code is missing.") }
      return try await signIn.poll(code, request.ids, from: request.place)
    case TokenForm.refreshGrant:
      guard let token = form.refreshToken else { throw Problem.badRequest("refresh_token is missing.") }
      return try await sessions.refresh(token)
    default:
      throw Problem(
        400, "grant-type", "Unsupported grant type", "Use \(TokenForm.deviceGrant) or \(TokenForm.refreshGrant).")
    }
  }

  private func withOAuthErrors(_ handler: @escaping Route.Handler) -> Route.Handler {
    { request in
      do {
        return try await handler(request)
      } catch {
        guard let response = OAuthError.response(for: Problem(error)) else { throw error }
        return response
      }
    }
  }
}
