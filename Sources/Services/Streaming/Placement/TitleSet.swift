// The titles that an edge holds, as one bit for each title of a list that the edges of its region share.

public struct TitleSet: Sendable, ExpressibleByArrayLiteral {
  /// Each title's `Rendezvous.key`, in ascending order.
  private let keys: [UInt64]
  public let bits: [UInt8]

  /// - Parameter keys: in ascending order.
  public init(bits: [UInt8], of keys: [UInt64]) {
    self.keys = keys
    self.bits = bits
  }

  /// - Parameter keys: in ascending order.
  public init(_ members: some Sequence<UInt64>, of keys: [UInt64]) {
    var bits = [UInt8](repeating: 0, count: (keys.count + 7) / 8)
    for member in members {
      if let index = Self.index(of: member, in: keys) { bits[index / 8] |= 1 << (index % 8) }
    }
    self.init(bits: bits, of: keys)
  }

  /// With a list of its own.
  public init(_ members: some Sequence<UInt64>) {
    let keys = members.sorted()
    self.init(bits: [UInt8](repeating: .max, count: (keys.count + 7) / 8), of: keys)
  }

  public init(arrayLiteral members: UInt64...) { self.init(members) }

  public func contains(_ key: UInt64) -> Bool {
    guard let index = Self.index(of: key, in: keys), index / 8 < bits.count else { return false }
    return bits[index / 8] & (1 << (index % 8)) != 0
  }

  private static func index(of key: UInt64, in keys: [UInt64]) -> Int? {
    let index = keys.partitionPoint { $0 < key }
    return index < keys.count && keys[index] == key ? index : nil
  }
}
