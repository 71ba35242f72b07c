// Playback's key of the configuration.

import Web

public struct PlaybackSettings: SettingsGroup {
  public var mediaPassSeconds = 600

  public init() {}

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        section: "limits", name: "media_pass_s", kind: .integer(\.mediaPassSeconds, 5...86_400),
        comment: "How many seconds media URLs stay valid after a stream's last renewal.")
    ]
  }
}
