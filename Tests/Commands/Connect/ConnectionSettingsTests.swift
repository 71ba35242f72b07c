// From flags, variables and a context to an endpoint.

import Testing
import World

@testable import CLI
@testable import Connect

private func settings(flag: String? = nil, variable: String? = nil, context: SavedContext? = nil) throws
  -> ConnectionSettings
{
  let words = flag.map { ["--node", $0] } ?? []
  let arguments = try Arguments.parse(words, positions: [], options: OptionRule.connection)
  return ConnectionSettings(
    arguments, flags: { [$0.flag] }, variable: { $0 == "MARQUEE_NODE" ? variable : nil }, context: context)
}

/// Those of the HTTP API, the admin listener and CQL.
private func ports(_ settings: ConnectionSettings) throws -> [UInt16] {
  try NodeListener.allCases.map { try settings.connection(to: $0).endpoint.port }
}

@Suite struct ConnectionSettingsTests {
  @Test func eachListenerHasItsDefaultPort() throws {
    #expect(try ports(settings()) == [8080, 10_000, 9042])
    #expect(try ports(settings(flag: "https://node1.example/")) == [8443, 10_000, 9042])
  }

  @Test func aPortInAFlagIsUsedAsGiven() throws {
    #expect(try ports(settings(flag: "10.0.0.1:8080")) == [8080, 8080, 8080])
  }

  @Test func aSharedPortAppliesToOneListener() throws {
    #expect(try ports(settings(variable: "10.0.0.1:80")) == [80, 10_000, 9042])
    #expect(try ports(settings(variable: "10.0.0.1:10000")) == [8080, 10_000, 9042])
    let context = SavedContext(name: "a", values: [.node: "[::1]:80", .adminPort: "81", .cqlPort: "82"])
    #expect(try ports(settings(context: context)) == [80, 81, 82])
    #expect(try settings(context: context).connection(to: .admin).url("/ring") == "http://[::1]:81/ring")
  }

  @Test(arguments: ["", "a b", "a:0", "a:70000", "https://", "https://a/b", "user@a", "ftp://a", "a\u{1B}"])
  func aMalformedNodeIsRefused(text: String) {
    #expect(throws: UsageFailure.self) { try NodeAddress(text, origin: "--node") }
  }
}
