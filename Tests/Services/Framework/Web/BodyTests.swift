// A request's body, collected from pieces as small as a client likes.

import HTTP
import Testing

@testable import Web

@Suite struct BodyTests {
  /// Bytes that came one by one are moved a few times, when there is no more room for them, and not with each that
  /// comes: a body that moves stands elsewhere.
  @Test func collectingCopiesLittle() throws {
    var bytes: [UInt8] = []
    var copiedBytes = 0
    var place: UInt?
    let count = 20_000
    for index in 0..<count {
      try RequestBody.add([UInt8(truncatingIfNeeded: index)], to: &bytes, maxBytes: count)
      let now = bytes.withUnsafeBufferPointer { UInt(bitPattern: $0.baseAddress) }
      if now != place { copiedBytes += bytes.count }
      place = now
    }
    #expect(copiedBytes < 4 * count)
    #expect(bytes.indices.allSatisfy { bytes[$0] == UInt8(truncatingIfNeeded: $0) })
    #expect(throws: HTTPRefusal.self) { try RequestBody.add([0], to: &bytes, maxBytes: count) }
  }
}
