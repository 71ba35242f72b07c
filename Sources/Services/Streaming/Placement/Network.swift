// A client network as a dictionary key, so that steering finds a client's edges without visiting the others.

import Base

struct Network: Hashable {
  private let high: UInt64
  private let low: UInt64
  private let addressBytes: Int
  let bits: Int

  /// The network of this length that contains an address.
  /// - Parameter address: as `InternetAddress.bytes` gives it.
  init(_ address: [UInt8], bits: Int) {
    func word(from start: Int) -> UInt64 {
      let value = (start..<start + 8).reduce(UInt64(0)) { $0 << 8 | UInt64($1 < address.count ? address[$1] : 0) }
      return value & ~(UInt64.max >> max(0, bits - 8 * start))
    }
    high = word(from: 0)
    low = word(from: 8)
    addressBytes = address.count
    self.bits = bits
  }

  /// Nil unless `IPPrefix` accepts the text.
  init?(_ text: String) {
    guard let prefix = IPPrefix(text), let address = InternetAddress.bytes(String(text.prefix { $0 != "/" })) else {
      return nil
    }
    self.init(address, bits: prefix.bits)
  }

  /// The same on every node, unlike `hashValue`.
  var key: UInt64 { Rendezvous.key("\(high) \(low)") }
}
