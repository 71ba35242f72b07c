// Addresses of the Internet: their bytes, their text, and what can be said of one without asking anybody.

import Glibc

/// Text forms of IPv4 and IPv6 addresses (RFC 4291, section 2.2).
public enum InternetAddress {
  /// Stands for a client whose proxy gave no readable address.
  public static let unknown = "unknown"

  /// 4 or 16 bytes; nil for what is no address.
  public static func bytes(_ text: String) -> [UInt8]? {
    let isV6 = text.utf8.contains(UInt8(ascii: ":"))
    var bytes = [UInt8](repeating: 0, count: isV6 ? 16 : 4)
    guard !text.utf8.contains(0), unsafe inet_pton(isV6 ? AF_INET6 : AF_INET, text, &bytes) == 1 else { return nil }
    // An IPv4 address in IPv6's clothes is one of IPv4, as Java has it.
    let mapped = [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF]
    return bytes.starts(with: mapped) ? Array(bytes.suffix(4)) : bytes
  }

  /// Where a client comes from: with IPv6 its network, whose owner has 2^64 addresses.
  public static func place(ofHost host: String) -> String {
    guard let bytes = bytes(host), bytes.count == 16 else { return host }
    return text(Array(bytes.prefix(8)))
  }

  /// IPv6 as eight groups without leading zeros, as Java shows it; `inet_ntop` would shorten it.
  public static func text(_ bytes: [UInt8]) -> String {
    if bytes.count == 4 { return bytes.map { String($0) }.joined(separator: ".") }
    let groups = stride(from: 0, to: bytes.count - 1, by: 2).map { at -> String in
      let group = Int(bytes[at]) << 8 | Int(bytes[at + 1])
      return String(group, radix: 16)
    }
    return groups.joined(separator: ":")
  }

  /// Whether it is a DNS name. A last label of digits makes it a mistyped address instead.
  public static func isHostName(_ text: String) -> Bool {
    let labels = text.split(separator: ".", omittingEmptySubsequences: false)
    return text.utf8.count <= 253 && labels.last?.allSatisfy(\.isNumber) == false
      && labels.allSatisfy { label in
        (1...63).contains(label.utf8.count) && label.first != "-"
          && label.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0)) }
      }
  }

  /// Whether it is a name or an address by which another machine could be reached.
  public static func isHost(_ text: String) -> Bool { bytes(text) == nil ? isHostName(text) : !isUnspecified(text) }

  /// Whether two addresses, or two names, differ at most in spelling.
  public static func areSame(_ first: String, _ second: String) -> Bool {
    if first.utf8.contains(UInt8(ascii: ":")), let address = bytes(first) { return address == bytes(second) }
    return first.utf8.elementsEqual(second.utf8) { $0 | 0x20 == $1 | 0x20 }
  }

  /// Whether it means every address of a machine: good to listen at, and none that anybody could reach.
  public static func isUnspecified(_ text: String) -> Bool { bytes(text)?.allSatisfy { $0 == 0 } ?? false }

  /// Whether only this machine reaches it.
  public static func isLoopback(_ text: String) -> Bool {
    guard let bytes = bytes(text) else { return false }
    return bytes.count == 4 ? bytes[0] == 127 : bytes == [UInt8](repeating: 0, count: 15) + [1]
  }
}
