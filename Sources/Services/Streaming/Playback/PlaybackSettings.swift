// Playback's keys of the configuration.

import Web

public struct PlaybackSettings: SettingsGroup {
  public var mediaPassSeconds = 600
  public var outageGraceSeconds = 14_400
  public var allowsOutageStarts = false
  public var viewingHistoryDays = 0

  public init() {}

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        section: "limits", name: "media_pass_s", kind: .integer(\.mediaPassSeconds, 5...86_400),
        comment: "How many seconds media URLs stay valid after a stream's last renewal."),
      SettingKey(
        section: "limits", name: "outage_grace_s", kind: .integer(\.outageGraceSeconds, 0...86_400),
        comment: "How many seconds running streams and signed-in devices go on without a quorum. 0 turns that off."),
      SettingKey(
        section: "limits", name: "outage_starts", kind: .flag(\.allowsOutageStarts),
        comment: "Whether new streams may begin during that time, from the last known plan and rights."),
      SettingKey(
        section: "limits", name: "viewing_history_days", kind: .integer(\.viewingHistoryDays, 0...730),
        comment: "Viewing history and resume positions are removed after this many days. 0 keeps them for two years."),
    ]
  }
}
