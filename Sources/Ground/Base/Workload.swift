/// Names the scheduler's queue for a piece of work. A read carries it to its replicas.
public struct Workload: Hashable, Sendable {
  /// Each kind has a queue of its own, so that a point read never waits behind the scans of its class.
  public enum Kind: UInt8, Sendable {
    case point
    /// A step of a range read, an index search or a long partition.
    case scan
    /// An HTTP request whose handler has not started.
    case request
    case handshake
  }

  public static let maxShares = 1000
  /// CQL clients without a service level.
  @inlinable public static var outside: Workload { Workload(.outside) }
  /// Reads that a node makes for no single request.
  @inlinable public static var unspecified: Workload { Workload(.browsing) }

  /// A hash of the service level's name; 0 for none.
  public var serviceLevel: UInt32
  /// The service level's weight among the others of its class.
  public var shares: UInt16
  public var priority: Priority
  public var kind: Kind

  public init(_ priority: Priority, _ kind: Kind = .point) {
    serviceLevel = 0
    shares = UInt16(Self.maxShares)
    self.priority = priority
    self.kind = kind
  }

  public init(serviceLevel name: String, shares: Int) {
    self.init(.outside)
    // FNV-1a, because all nodes must agree.
    serviceLevel = name.utf8.reduce(2_166_136_261) { ($0 ^ UInt32($1)) &* 16_777_619 }
    self.shares = UInt16(min(max(1, shares), Self.maxShares))
  }
}

extension Workload: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    let low = UInt64(shares) << 16 | UInt64(priority.rawValue) << 8 | UInt64(kind.rawValue)
    writer.uint64(UInt64(serviceLevel) << 32 | low)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let bits = try reader.uint64()
    let shares = UInt16(truncatingIfNeeded: bits >> 16)
    guard shares > 0, let priority = Priority(rawValue: UInt8(truncatingIfNeeded: bits >> 8)),
      let kind = Kind(rawValue: UInt8(truncatingIfNeeded: bits))
    else { throw .badValue("workload") }
    self.init(priority, kind)
    serviceLevel = UInt32(truncatingIfNeeded: bits >> 32)
    self.shares = shares
  }
}
