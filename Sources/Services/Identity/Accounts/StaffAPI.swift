// The requests and responses that `marquee staff` shares with the staff routes.

import Web

public struct StaffCredentials: APIObject {
  public static var blank: Self { Self(name: "", password: "", code: nil) }
  var name: String
  var password: String
  var code: DeferredText

  public init(name: String, password: String, code: String?) {
    self.name = name
    self.password = password
    self.code = DeferredText(code)
  }

  public mutating func list(_ field: inout APIFields) {
    field("name", &name, option: .omitted) { try $0.identifier(maxBytes: StaffAuthenticator.maxNameBytes) }
    field("password", &password, format: "password", option: .omitted) { try $0.password() }
    field(
      "code", &code, "From the member's authenticator app, or a recovery code.", presence: .defaulted, option: .omitted)
  }
}

public struct StaffToken: APIObject {
  public static var blank: Self { Self() }
  public var accessToken = ""
  var lifetimeSeconds = 0

  public mutating func list(_ field: inout APIFields) {
    field("access_token", &accessToken)
    field("expires_in", &lifetimeSeconds, "Lifetime of the token, in seconds.")
  }
}

public struct StaffChange: APIObject {
  public static var blank: Self { Self() }
  var roles: [String] = []
  var password = ""

  public mutating func list(_ field: inout APIFields) {
    field("roles", &roles, kind: .array(of: .oneOf(StaffRole.names)), option: .position("ROLES")) { value in
      let roles = try value.items().map { try $0.oneOf(StaffRole.names) }
      guard !roles.isEmpty else { throw value.refused("At least one role is needed.") }
      return roles
    }
    field("password", &password, format: "password", option: .omitted) { try $0.newPassword(of: nil) }
  }
}

public struct ListedStaffMember: APIListItem {
  public static let listName = "members"
  public static var blank: Self { Self() }
  public var name = ""
  public var roles: [String] = []
  public var hasTOTP = false

  public mutating func list(_ field: inout APIFields) {
    field("name", &name)
    field("roles", &roles, kind: .array(of: .oneOf(StaffRole.names)))
    field("has_totp", &hasTOTP)
  }
}

public struct TOTPSecret: APIObject {
  public static var blank: Self { Self() }
  public var secret = ""
  public var uri = ""

  public mutating func list(_ field: inout APIFields) {
    field("secret", &secret, "In Base32, to type into an authenticator app.")
    field("uri", &uri, "The same as an otpauth URI.")
  }
}

public struct RecoveryCodes: APIObject {
  public static var blank: Self { Self() }
  public var codes: [String] = []

  public mutating func list(_ field: inout APIFields) {
    field("recovery_codes", &codes, "Each replaces the app's code once. They are not shown again.")
  }
}
