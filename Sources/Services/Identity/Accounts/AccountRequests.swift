// What clients send to come in, and what they get.

import Access
import Base
import Web

struct Device: APIObject {
  static var blank: Self { Self() }
  var name = "a device"
  var esn: String?

  mutating func list(_ field: inout APIFields) {
    field("device", &name, "The device name, shown in the list of devices.", presence: .defaulted) {
      try $0.deviceName()
    }
    field(
      "esn", &esn,
      "The device's serial number, at most 128 bytes. Signing in again with the same one replaces its old session."
    ) { try $0.text(maxBytes: 128) }
  }
}

struct SignUpRequest: APIObject {
  static var blank: Self { Self() }
  var email = EmailAddress.blank
  var password = ""
  var name = Registration.firstProfile
  var country: String?
  var language: String?
  var accepted: [String: Int64]?
  var device = Device()

  mutating func list(_ field: inout APIFields) {
    field("email", &email)
    field("password", &password, "At least 8 characters.") { [email] in try $0.newPassword(of: email) }
    field("name", &name, "Name of the first profile.", presence: .defaulted)
    field("country", &country, "ISO 3166 country code, such as GB.") { try $0.country() }
    field("language", &language, "For emails, and for profiles without a language: a BCP 47 tag, such as de.") {
      try $0.languageTag()
    }
    field("accepted", &accepted, #"The versions of the legal pages that the viewer accepted, such as {"terms": 3}."#)
    device.list(&field)
  }
}

struct SignInRequest: APIObject {
  static var blank: Self { Self() }
  var email = EmailAddress.blank
  var password = ""
  var device = Device()

  mutating func list(_ field: inout APIFields) {
    field("email", &email)
    field("password", &password) { try $0.password() }
    device.list(&field)
  }
}

/// As in OAuth 2.0 (RFC 6749, section 5.1).
struct AccessToken: APIObject {
  static var blank: Self { Self() }
  var token = ""
  var type = "Bearer"
  var lifetimeSeconds = Int(SessionTokens.accessSeconds)

  mutating func list(_ field: inout APIFields) {
    field("access_token", &token, "Send it in the Authorization: Bearer header.")
    field("token_type", &type)
    field("expires_in", &lifetimeSeconds, "Lifetime of the access token, in seconds.")
  }
}

/// What a browser gets. Its refresh token is in a cookie.
struct SessionAccess: APIObject {
  static var blank: Self { Self() }
  var userID = UUID.blank
  var sessionID = UUID.blank
  var access = AccessToken()

  mutating func list(_ field: inout APIFields) {
    field("user_id", &userID)
    field("session_id", &sessionID)
    access.list(&field)
  }
}

struct SignedIn: APIObject {
  static var blank: Self { Self() }
  var session = SessionAccess()
  var refreshToken = ""

  mutating func list(_ field: inout APIFields) {
    session.list(&field)
    field("refresh_token", &refreshToken, "Exchange it for new tokens at POST /api/v1/sessions/refresh.")
  }
}

/// A string field that its handler validates later, or not at all if it turns out not to be needed.
struct DeferredText: APIValue {
  let value: RequestValue
  var ifPresent: RequestValue? { value.json == .null ? nil : value }

  init(_ text: String? = nil) { value = RequestValue(text.apiJSON) }
  init(request: RequestValue) { value = request }

  static func apiKind(isRequest: Bool) -> RouteField.Kind { .string }
  static func apiValue(_ json: JSON) -> Self? { Self(json.string) }
  var apiJSON: JSON { value.json }
}

extension RequestValue {
  func password() throws(Problem) -> String { try text(maxBytes: Credentials.maxPasswordBytes) }

  func newPassword(of email: EmailAddress?) throws(Problem) -> String {
    let password = try password()
    let problem = Credentials.problem(withPassword: TypedPassword(password).normal, of: email?.text ?? "")
    if let problem { throw refused("\(problem).") }
    return password
  }

  func languageTag() throws(Problem) -> String {
    let tag = try text(maxBytes: 35)
    let parts = tag.split(separator: "-", omittingEmptySubsequences: false)
    let isTag = parts.allSatisfy { !$0.isEmpty && $0.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber) } }
    guard isTag, (2...3).contains(parts[0].count) else {
      throw refused("Expected a language tag, such as de or pt-BR.")
    }
    return tag
  }

  func deviceName() throws(Problem) -> String { try text(maxBytes: 64) }
}

extension WebRequest {
  /// An id in the path.
  func id(_ name: String) throws(Problem) -> UUID {
    guard let id = UUID(parameters[name] ?? "") else { throw .badRequest("\(name) is not a UUID.") }
    return id
  }
}
