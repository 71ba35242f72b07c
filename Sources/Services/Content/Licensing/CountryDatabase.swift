// In which country an address is: by a database in MaxMind's format, or in the older one of Debian's geoip-database.

import Base
import CCountries

/// Loop-bound. The system keeps in memory what of the file is asked for.
@safe public final class CountryDatabase {
  /// Where Debian has the older ones: of IPv4's addresses, and of IPv6's.
  public static let usual = "/usr/share/GeoIP/GeoIP.dat"
  private static let usualSix = "/usr/share/GeoIP/GeoIPv6.dat"
  private static let maxAgeDays: Int64 = 180
  public static let remedy = "to license titles by territory, set country_database to a current .mmdb file"

  private let database: OpaquePointer

  /// Nil where the file is missing, or no such database.
  public init?(path: String) {
    guard let database = unsafe country_database_open(path, Self.usualSix) else { return nil }
    unsafe self.database = database
  }

  deinit { unsafe country_database_close(database) }

  /// Why the countries of viewers cannot be relied on; nil if the database is current.
  public static func problem(with countries: CountryDatabase?, nowSeconds: Int64) -> String? {
    guard let countries else { return "there is no country database, so only the account's own country is checked" }
    let built = unsafe country_database_built(countries.database)
    guard built >= 0 else {
      return "the country database has the legacy GeoIP format; Debian 12's has data from December 2019"
    }
    let days = (nowSeconds - built) / 86_400
    return days > maxAgeDays ? "the country database is \(days) days old" : nil
  }

  /// By ISO 3166's two letters; nil where nobody knows.
  public func country(of address: String) -> String? {
    var code: [CChar] = [0, 0, 0]
    guard unsafe country_database_find(database, address, &code) else { return nil }
    return String(decoding: code.prefix(2).map(UInt8.init), as: UTF8.self)
  }
}
