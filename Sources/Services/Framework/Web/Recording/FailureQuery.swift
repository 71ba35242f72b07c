// Which failed requests an operator asks for.

import Base

public struct FailureQuery: Sendable {
  public static let limits = 1...1000
  public static let defaultLimit = 50

  public var request: UUID?
  public var account: UUID?
  public var limit = defaultLimit

  public init() {}

  /// The 128 bits of an `X-Request-Id`; nil if the text is none.
  public static func requestID(_ text: String) -> UUID? { Hex.decode(text).flatMap { UUID(bytes: $0) } }

  func matches(request: UUID, account: UUID?) -> Bool {
    (self.request == nil || self.request == request) && (self.account == nil || self.account == account)
  }
}

extension FailureQuery: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(request?.bytes ?? [])
    writer.lengthPrefixed(account?.bytes ?? [])
    writer.count(limit)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    request = UUID(bytes: try reader.lengthPrefixed())
    account = UUID(bytes: try reader.lengthPrefixed())
    limit = try reader.count(max: Self.limits.upperBound)
  }
}
