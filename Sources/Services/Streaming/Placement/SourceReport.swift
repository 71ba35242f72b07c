// What a probe or a player has found out about a source of media: an edge, or the CDN.

import Base

/// A source, as the viewers of one network reach it.
public struct SourceInNetwork: Hashable, Comparable, Sendable {
  public let source: String
  /// About one provider's share of a region: a /16 of IPv4 or a /32 of IPv6, in CIDR notation.
  public let network: String

  public init(_ source: String, network: String) {
    self.source = source
    self.network = network
  }

  public static func network(of client: String) -> String {
    guard let bytes = InternetAddress.bytes(client) else { return "" }
    if bytes.count == 4 { return "\(bytes[0]).\(bytes[1]).0.0/16" }
    return "\(Hex.encode(Array(bytes[0..<2]))):\(Hex.encode(Array(bytes[2..<4])))::/32"
  }

  public static func < (a: Self, b: Self) -> Bool { (a.source, a.network) < (b.source, b.network) }
}

public struct SourceReport: Hashable, Sendable {
  public enum Kind: UInt8, Sendable {
    /// Another source was at least twice as fast on the same line, or this one did not answer.
    case slow
    /// A viewer has no complaint.
    case content
    /// A source that was left has kept up with a trial.
    case recovered
    /// `text` is the URL of a segment whose bytes differ from the nodes'.
    case damaged
    /// `text` is the cause of a failure, or empty. `subject.source` is the edge's name and URL.
    case probed
  }

  public let kind: Kind
  public let subject: SourceInNetwork
  /// A keyed digest of the account.
  public var account: UInt64 = 0
  /// Per second.
  public var kilobits = 0
  public var text = ""
  /// How many content viewers it was sampled from.
  public var viewers = 1

  public init(_ kind: Kind, of subject: SourceInNetwork, by account: UInt64 = 0, kilobits: Int = 0, text: String = "") {
    self.kind = kind
    self.subject = subject
    self.account = account
    self.kilobits = kilobits
    self.text = text
  }
}

extension SourceInNetwork: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(source)
    writer.lengthPrefixed(network)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    source = try reader.lengthPrefixedString()
    network = try reader.lengthPrefixedString()
  }
}

extension SourceReport: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.uint8(kind.rawValue)
    subject.encode(to: &writer)
    writer.uint64(account)
    writer.count(kilobits)
    writer.lengthPrefixed(text)
    writer.count(viewers)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    kind = Kind(rawValue: UInt8(try reader.count(max: Int(Kind.probed.rawValue)))) ?? .content
    subject = try SourceInNetwork(from: &reader)
    account = try reader.uint64()
    kilobits = try reader.number()
    text = try reader.lengthPrefixedString()
    viewers = try reader.number()
  }
}
