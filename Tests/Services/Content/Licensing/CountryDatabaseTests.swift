// Both kinds of database: Debian's, which Tools/setup installs, and one in MaxMind's format that is written here.

import Glibc
import Testing

@testable import Licensing

/// The format's values that the file needs (MaxMind DB file format specification 2.0).
private enum Value {
  case text(String)
  /// Type 5 has 16 bits, 6 has 32, 9 has 64.
  case number(type: UInt8, UInt8)
  case map([(String, Value)])
  case list

  var bytes: [UInt8] {
    switch self {
    case .text(let text): [2 << 5 | UInt8(text.utf8.count)] + text.utf8
    // Types beyond 7 have a byte of their own.
    case .number(let type, let value): (type > 7 ? [1, type - 7] : [type << 5 | 1]) + [value]
    case .map(let members):
      [7 << 5 | UInt8(members.count)] + members.flatMap { Value.text($0.0).bytes + $0.1.bytes }
    case .list: [0, 4]
    }
  }

  /// All IPv4 addresses whose first bit is zero are in this country, the others in none.
  static func database(country: String) -> [UInt8] {
    let metadata = Value.map([
      ("binary_format_major_version", .number(type: 5, 2)), ("binary_format_minor_version", .number(type: 5, 0)),
      ("build_epoch", .number(type: 9, 1)), ("database_type", .text("Test")), ("description", .map([])),
      ("ip_version", .number(type: 5, 4)), ("languages", .list), ("node_count", .number(type: 6, 1)),
      ("record_size", .number(type: 5, 24)),
    ])
    // One node: its left side leads to the first value, its right side nowhere.
    let tree: [UInt8] = [0, 0, 1 + 16, 0, 0, 1] + Array(repeating: 0, count: 16)
    let data = Value.map([("country", .map([("iso_code", .text(country))]))])
    return tree + data.bytes + [0xAB, 0xCD, 0xEF] + Array("MaxMind.com".utf8) + metadata.bytes
  }
}

/// Opens a database of these bytes; the file is gone then, and the mapping stays.
private func database(_ bytes: [UInt8]) throws -> CountryDatabase? {
  var path = Array("/tmp/marquee-countries-XXXXXX".utf8CString)
  let file = try #require(fdopen(mkstemp(&path), "w"))
  fwrite(bytes, 1, bytes.count, file)
  fclose(file)
  defer { unlink(path) }
  return CountryDatabase(path: String(decoding: path.dropLast().map(UInt8.init), as: UTF8.self))
}

@Suite struct CountryDatabaseTests {
  @Test func debiansDatabase() throws {
    let database = try #require(CountryDatabase(path: CountryDatabase.usual))
    #expect(database.country(of: "81.2.69.142") == "GB" && database.country(of: "8.8.8.8") == "US")
    #expect(database.country(of: "2001:4860:4860::8888") == "US")
    for address in ["127.0.0.1", "10.0.0.1", "::1", "nowhere", ""] {
      #expect(database.country(of: address) == nil, "\(address)")
    }
  }

  @Test func aDatabaseInMaxMindsFormat() throws {
    let database = try #require(try database(Value.database(country: "IE")))
    #expect(database.country(of: "10.0.0.1") == "IE" && database.country(of: "200.0.0.1") == nil)
    #expect(database.country(of: "nowhere") == nil && database.country(of: "::1") == nil)
  }

  @Test func oldOrMissingDataIsReported() throws {
    let dated = try #require(try database(Value.database(country: "IE")))
    #expect(CountryDatabase.problem(with: dated, nowSeconds: 30 * 86_400) == nil)
    #expect(CountryDatabase.problem(with: dated, nowSeconds: 400 * 86_400 + 1)?.contains("400 days old") == true)
    let debian = CountryDatabase(path: CountryDatabase.usual)
    #expect(CountryDatabase.problem(with: debian, nowSeconds: 0)?.contains("December 2019") == true)
    #expect(CountryDatabase.problem(with: nil, nowSeconds: 0)?.contains("no country database") == true)
  }

  @Test func whatIsNone() throws {
    #expect(try database(Array("no database".utf8)) == nil)
    #expect(CountryDatabase(path: "/nowhere/GeoIP.mmdb") == nil)
  }
}
