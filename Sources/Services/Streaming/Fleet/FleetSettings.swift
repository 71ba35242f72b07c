// The fleet's key of the configuration.

import Web

struct FleetSettings: SettingsGroup {
  var steeringSeconds = 10

  static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        section: "limits", name: "steering_ttl_s", kind: .integer(\.steeringSeconds, 1...300),
        comment: "How many seconds pass before a player asks again which of its edge caches to use.")
    ]
  }
}
