// Licensing's key of the configuration.

import Web

public struct LicensingSettings: SettingsGroup {
  /// Empty for the system's, if it has one.
  public var countryDatabase = ""

  public init() {}

  public static var keys: [SettingKey<Self>] {
    [
      SettingKey(
        name: "country_database", kind: .file(\.countryDatabase),
        comment:
          "A MaxMind database (.mmdb) that maps IP addresses to countries, for titles licensed by territory. If"
          + " empty, Debian's geoip-database is used if it is installed. In Debian 12, its data is from December 2019."
      )
    ]
  }
}
