// The home page's key of the configuration.

import Web

public struct HomeSettings: SettingsGroup {
  public var cacheBytes = 128 << 20

  public init() {}

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        section: "memory", name: "home_cache_mib", kind: .mebibytes(\.cacheBytes, 1...1 << 20),
        comment: "The cache of profiles' home pages; auto is 128, or a smaller share of host.memory_mib.")
    ]
  }
}
