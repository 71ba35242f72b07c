// A network in CIDR notation, such as 192.0.2.0/24 or 2001:db8::/32.

public struct IPPrefix: Hashable, Sendable {
  private let address: [UInt8]
  public let bits: Int

  /// An address without a length is a network of one host. Nil if the text is malformed, or has host bits set.
  public init?(_ text: String) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count <= 2, let address = InternetAddress.bytes(String(parts[0])) else { return nil }
    guard let bits = parts.count == 2 ? UInt8(parts[1]).map(Int.init) : address.count * 8, bits <= address.count * 8
    else { return nil }
    self.address = address
    self.bits = bits
    guard contains(address) else { return nil }
  }

  /// - Parameter other: as `InternetAddress.bytes` gives it.
  public func contains(_ other: [UInt8]) -> Bool {
    other.count == address.count
      && address.indices.allSatisfy { index in
        let mask = ~(UInt8.max >> max(0, bits - 8 * index))
        return other[index] & mask == address[index]
      }
  }
}

extension [IPPrefix] {
  public func contains(host: String) -> Bool {
    guard !isEmpty, let address = InternetAddress.bytes(host) else { return false }
    return contains { $0.contains(address) }
  }
}
