// The entry point of the unit tests. Without this file SwiftPM searches for XCTest cases, of which there are none, and
// indexes every module to do so.

import Testing

@main struct UnitTests {
  static func main() async { await Testing.__swiftPMEntryPoint() as Never }
}
