// The canary's key of the configuration.

import Web

public struct CanarySettings: SettingsGroup {
  public var isEnabled = false

  public init() {}

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        name: "canary", kind: .flag(\.isEnabled),
        comment: "If true, the node probes the store and the API once a second. See `marquee canary`.")
    ]
  }
}
