// What clients send to come in, and what they get.

import Access
import Base
import Web

/// What a device that signs in says of itself.
struct Device {
  /// By which the account's people know it.
  var name: String
  /// Its serial number.
  var esn: String?

  init(_ json: RequestValue) throws(Problem) {
    name = try json.optional("device")?.deviceName() ?? "a device"
    esn = try json.optional("esn")?.text(maxBytes: 128)
  }

  static let fields = [
    RouteField("device", .string, isRequired: false, "The device name, shown in the list of devices."),
    RouteField(
      "esn", .string, isRequired: false,
      "The device's serial number, at most 128 bytes. Signing in again with the same one replaces its old session."),
  ]
}

/// `POST /api/v1/accounts`.
struct SignUpRequest {
  var email: EmailAddress
  var password: String
  /// The first profile's.
  var name: String
  /// ISO 3166's two letters.
  var country: String?
  var device: Device

  init(_ json: RequestValue) throws(Problem) {
    email = try json["email"].email()
    password = try json["password"].newPassword(of: email)
    name = try json.optional("name")?.text() ?? AccountService.firstProfile
    country = try json.optional("country")?.country()
    device = try Device(json)
  }
}

/// `POST /api/v1/sessions`.
struct SignInRequest {
  var email: EmailAddress
  var password: String
  var device: Device

  init(_ json: RequestValue) throws(Problem) {
    email = try json["email"].email()
    password = try json["password"].text(maxBytes: Credentials.maxPasswordBytes)
    device = try Device(json)
  }
}

/// A device's way in: what it shows with each request, and what it gets the next pair for.
struct SignedIn {
  var userID: UUID
  var sessionID: UUID
  var accessToken: String
  var refreshToken: String

  var json: JSON {
    .object(
      [JSON.Member("user_id", .string("\(userID)")), JSON.Member("session_id", .string("\(sessionID)"))]
        + Self.access(accessToken) + [JSON.Member("refresh_token", .string(refreshToken))])
  }

  /// As OAuth 2.0 answers tokens (RFC 6749, section 5.1).
  static func access(_ token: String) -> [JSON.Member] {
    [
      JSON.Member("access_token", .string(token)), JSON.Member("token_type", "Bearer"),
      JSON.Member("expires_in", .integer(SessionTokens.accessSeconds)),
    ]
  }

  static let accessFields = [
    RouteField("access_token", .string, "Send it in the Authorization: Bearer header."),
    RouteField("token_type", .string),
    RouteField("expires_in", .integer, "Lifetime of the access token, in seconds."),
  ]
  static let fields =
    [RouteField("user_id", .string, format: "uuid"), RouteField("session_id", .string, format: "uuid")] + accessFields
    + [RouteField("refresh_token", .string, "Exchange it for new tokens at POST /api/v1/sessions/refresh.")]
}

extension RequestValue {
  func email() throws(Problem) -> EmailAddress {
    guard let email = json.string.flatMap(EmailAddress.init) else {
      throw refused("Expected an email address such as ada@example.org, with only ASCII characters before the @.")
    }
    return email
  }

  func newPassword(of email: EmailAddress?) throws(Problem) -> String {
    let password = try text(maxBytes: Credentials.maxPasswordBytes)
    let problem = Credentials.problem(withPassword: TypedPassword(password).normal, of: email?.text ?? "")
    if let problem { throw refused("\(problem).") }
    return password
  }

  func deviceName() throws(Problem) -> String { try text(maxBytes: 64) }
}
