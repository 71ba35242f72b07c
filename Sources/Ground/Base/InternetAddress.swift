// Addresses of the Internet: their bytes, their text, and what can be said of one without asking anybody.

/// Text forms of IPv4 and IPv6 addresses (RFC 4291, section 2.2).
public enum InternetAddress {
  /// Stands for a client whose proxy gave no readable address.
  public static let unknown = "unknown"

  /// 4 or 16 bytes; nil for what is no address.
  public static func bytes(_ text: String) -> [UInt8]? {
    text.contains(":") ? v6(text) : v4(text)
  }

  private static func v4(_ text: some StringProtocol) -> [UInt8]? {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 4 else { return nil }
    var bytes: [UInt8] = []
    for part in parts {
      guard part.utf8.allSatisfy({ $0 >= 0x30 && $0 <= 0x39 }), let value = UInt8(part) else { return nil }
      bytes.append(value)
    }
    return bytes
  }

  private static func v6(_ text: String) -> [UInt8]? {
    var halves: [[UInt8]] = [[]]
    var groups = text.split(separator: ":", omittingEmptySubsequences: false)[...]
    // `::` at an end leaves two empty groups there, one too many; a lone colon leaves one, which is wrong.
    if groups.first == "" {
      guard groups.dropFirst().first == "" else { return nil }
      groups = groups.dropFirst()
    }
    if groups.last == "" {
      guard groups.dropLast().last == "" else { return nil }
      if groups.count > 1 { groups = groups.dropLast() }
    }
    for (index, group) in groups.enumerated() {
      if group.isEmpty {
        guard halves.count == 1 else { return nil }
        halves.append([])
      } else if index == groups.count - 1, group.contains(".") {
        guard let tail = v4(group) else { return nil }
        halves[halves.count - 1] += tail
      } else {
        guard group.utf8.count <= 4, group.utf8.allSatisfy({ Hex.digit($0) != nil }),
          let value = UInt16(group, radix: 16)
        else { return nil }
        halves[halves.count - 1] += [UInt8(value >> 8), UInt8(value & 0xFF)]
      }
    }
    let known = halves.reduce(0) { $0 + $1.count }
    guard halves.count == 1 ? known == 16 : known < 16 else { return nil }
    let bytes = halves.count == 1 ? halves[0] : halves[0] + [UInt8](repeating: 0, count: 16 - known) + halves[1]
    // An IPv4 address in IPv6's clothes is one of IPv4, as Java has it.
    let mapped = [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF]
    return bytes.starts(with: mapped) ? Array(bytes.suffix(4)) : bytes
  }

  /// Where a client comes from: with IPv6 its network, whose owner has 2^64 addresses.
  public static func place(ofHost host: String) -> String {
    guard let bytes = bytes(host), bytes.count == 16 else { return host }
    return text(Array(bytes.prefix(8)))
  }

  /// IPv6 as eight groups without leading zeros, as Java shows it.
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
