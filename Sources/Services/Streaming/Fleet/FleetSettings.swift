// The fleet's key of the configuration.

import Web

struct FleetSettings: SettingsGroup {
  var steeringSeconds = 10

  var steadySteeringSeconds: Int { min(300, 3 * steeringSeconds) }

  static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        section: "limits", name: "steering_ttl_s", kind: .integer(\.steeringSeconds, 1...300),
        comment: "How many seconds pass before a player asks again which of its edge caches to use."
          + " It is tripled, up to 300, while they are all healthy and below 70% load.")
    ]
  }
}
