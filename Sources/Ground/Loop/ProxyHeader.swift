// The header of HAProxy's PROXY protocol, versions 1 (text) and 2 (binary), by which a TCP proxy names its client.

import Base
import World

enum ProxyHeader: Equatable {
  case incomplete
  case invalid
  /// Without a client for the proxy's own health checks, and for protocols other than TCP.
  case complete(client: Endpoint?, lengthBytes: Int)

  private static let maxTextBytes = 107
  private static let maxBinaryBytes = 4096
  private static let fixedBinaryBytes = 16
  private static let textStart = Array("PROXY ".utf8)
  private static let binaryStart = Array("\r\n\r\n\0\r\nQUIT\n".utf8)

  /// - Parameter bytes: all that the connection has sent so far.
  static func parse(_ bytes: [UInt8]) -> ProxyHeader {
    if zip(bytes, textStart).allSatisfy(==) { return text(bytes) }
    return zip(bytes, binaryStart).allSatisfy(==) ? binary(bytes) : .invalid
  }

  private static func text(_ bytes: [UInt8]) -> ProxyHeader {
    guard let end = bytes.prefix(maxTextBytes).firstIndex(of: UInt8(ascii: "\n")) else {
      return bytes.count < maxTextBytes ? .incomplete : .invalid
    }
    let words = bytes[..<(end - 1)].split(separator: UInt8(ascii: " ")).map { String(decoding: $0, as: UTF8.self) }
    guard bytes[end - 1] == UInt8(ascii: "\r"), words.count > 1 else { return .invalid }
    if words[1] == "UNKNOWN" { return .complete(client: nil, lengthBytes: end + 1) }
    guard words.count == 6, ["TCP4", "TCP6"].contains(words[1]), let address = InternetAddress.bytes(words[2]),
      let port = UInt16(words[4])
    else { return .invalid }
    return .complete(client: Endpoint(InternetAddress.text(address), port), lengthBytes: end + 1)
  }

  private static func binary(_ bytes: [UInt8]) -> ProxyHeader {
    func number(at index: Int) -> UInt16 { UInt16(bytes[index]) << 8 | UInt16(bytes[index + 1]) }
    guard bytes.count >= fixedBinaryBytes else { return .incomplete }
    let length = fixedBinaryBytes + Int(number(at: 14))
    let isLocal = bytes[12] == 0x20
    guard isLocal || bytes[12] == 0x21, length <= maxBinaryBytes else { return .invalid }
    guard bytes.count >= length else { return .incomplete }
    let addressBytesByFamily: [UInt8: Int] = [0x11: 4, 0x21: 16]
    guard !isLocal, let size = addressBytesByFamily[bytes[13]] else {
      return .complete(client: nil, lengthBytes: length)
    }
    let portsStart = fixedBinaryBytes + 2 * size
    // Reading the text back unwraps an IPv4 address that a dual-stack proxy has mapped into IPv6.
    guard length >= portsStart + 4,
      let address = InternetAddress.bytes(InternetAddress.text(Array(bytes[fixedBinaryBytes...].prefix(size))))
    else { return .invalid }
    return .complete(client: Endpoint(InternetAddress.text(address), number(at: portsStart)), lengthBytes: length)
  }
}
