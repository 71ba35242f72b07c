import Testing
import World

@testable import Loop

@Suite struct ProxyHeaderTests {
  private let signature = Array("\r\n\r\n\0\r\nQUIT\n".utf8)

  @Test func bothVersionsNameTheClientHoweverTheyAreCut() {
    let version4: [UInt8] = [0x21, 0x11, 0, 15, 192, 0, 2, 1, 10, 0, 0, 1, 1, 0, 1, 187, 4, 0, 0]
    let mapped: [UInt8] = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 255, 255, 192, 0, 2, 1]
    let version6: [[UInt8]] = [signature, [0x21, 0x21, 0, 36], mapped, mapped, [1, 0, 1, 187]]
    for header in [
      Array("PROXY TCP4 192.0.2.1 10.0.0.1 256 443\r\n".utf8), signature + version4, Array(version6.joined()),
    ] {
      let expected = ProxyHeader.complete(client: Endpoint("192.0.2.1", 256), lengthBytes: header.count)
      #expect(ProxyHeader.parse(header + "GET /\r\n".utf8) == expected)
      #expect(header.indices.allSatisfy { ProxyHeader.parse(Array(header[..<$0])) == .incomplete })
    }
    #expect(ProxyHeader.parse(signature + [0x20, 0, 0, 0]) == .complete(client: nil, lengthBytes: 16))
    #expect(ProxyHeader.parse(Array("PROXY UNKNOWN\r\n".utf8)) == .complete(client: nil, lengthBytes: 15))
  }

  @Test func anythingElseIsRefused() {
    for text in [
      "GET /", "\n", "PROXY \n", "PROXY \r\n", "PROXY TCP4 a b 1 2\r\n", "PROXY " + String(repeating: "1", count: 101),
    ] {
      #expect(ProxyHeader.parse(Array(text.utf8)) == .invalid)
    }
    for rest: [UInt8] in [[0x31, 0x11, 0, 0], [0x21, 0x11, 0, 1, 0], [0x21, 0x11, 255, 255]] {
      #expect(ProxyHeader.parse(signature + rest) == .invalid)
    }
  }
}
