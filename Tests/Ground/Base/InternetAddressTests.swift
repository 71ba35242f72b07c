import Testing

@testable import Base

@Suite struct InternetAddressTests {
  @Test(arguments: [
    ("127.0.0.1", true), ("127.8.0.9", true), ("::1", true), ("0:0:0:0:0:0:0:1", true), ("::ffff:127.0.0.1", true),
    ("10.0.0.1", false), ("::2", false), ("1::1", false), ("0.0.0.0", false), ("localhost", false), ("", false),
  ])
  func loopback(text: String, isLoopback: Bool) { #expect(InternetAddress.isLoopback(text) == isLoopback) }

  @Test(arguments: [
    ("0.0.0.0", true), ("::", true), ("0:0::0", true), ("::ffff:0.0.0.0", true), ("0.0.0.1", false), ("::1", false),
    ("0", false), ("", false), ("0.0.0.0\0a", false),
  ])
  func unspecified(text: String, isUnspecified: Bool) {
    #expect(InternetAddress.isUnspecified(text) == isUnspecified)
  }
}
