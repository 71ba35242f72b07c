// A line of base backups and write logs that belong together, like a timeline of PostgreSQL. A cluster that has gone
// back in time begins a new one. An object's name ends with its history. One without is in the first.

import Base

public struct History: Hashable, Comparable, Sendable, CustomStringConvertible {
  public static let first = History(number: 0)
  private static let randomBits: UInt64 = 16

  /// The second in which it began, and random bits.
  private let number: UInt64

  private init(number: UInt64) { self.number = number }

  public init(after earlier: History, nowSeconds: Int64, random: UInt16) {
    number =
      max(UInt64(max(0, nowSeconds)), (earlier.number >> Self.randomBits) + 1) << Self.randomBits | UInt64(random)
  }

  public init?(_ text: some StringProtocol) {
    guard let number = UInt64(text, radix: 16), number < 1 << 56 else { return nil }
    self.number = number
  }

  public static func < (a: History, b: History) -> Bool { a.number < b.number }

  public var description: String { String(number, radix: 16) }
  var suffix: String { self == .first ? "" : "-\(self)" }
}

extension History: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.uint64(number) }
  public init(from reader: inout ByteReader) throws(DecodeError) { number = try reader.uint64() }
}
