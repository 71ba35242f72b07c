/// A dictionary key for numbers that this process counts up itself. No client can choose them to collide, so one
/// multiplication replaces the standard library's SipHash.
public struct SerialKey: Hashable, Sendable {
  public let number: UInt64

  @inlinable public init(_ number: UInt64) { self.number = number }

  @inlinable public static func == (a: SerialKey, b: SerialKey) -> Bool { a.number == b.number }

  @inlinable public func _rawHashValue(seed: Int) -> Int {
    Int(truncatingIfNeeded: (number &* 0x9E37_79B9_7F4A_7C15) >> 32) &+ seed
  }
}
