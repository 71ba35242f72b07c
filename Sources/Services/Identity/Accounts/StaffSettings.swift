// The configuration of staff sign-ins.

import Web

public struct StaffSettings: SettingsGroup {
  var requiresTOTP = false

  public init() {}

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        name: "require_staff_totp", kind: .flag(\.requiresTOTP),
        comment: "If true, staff must enrol an authenticator app before they can sign in. Set it on every node.")
    ]
  }
}
