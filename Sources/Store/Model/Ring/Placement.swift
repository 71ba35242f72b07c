// Where a keyspace's copies go, as Cassandra's SimpleStrategy and NetworkTopologyStrategy have it.

import Base

public enum Placement: Hashable, Sendable {
  /// On the next members around the ring, wherever they stand.
  case simple(Int)
  /// In each datacenter so many, on different racks where there are enough.
  case networkTopology([String: Int])

  /// Replicas in all.
  public var factor: Int {
    switch self {
    case .simple(let factor): factor
    case .networkTopology(let factors): factors.values.reduce(0, +)
    }
  }

  /// The datacenters that it names.
  var datacenters: Set<String> {
    guard case .networkTopology(let factors) = self else { return [] }
    return Set(factors.filter { $0.value > 0 }.keys)
  }
}

extension Placement {
  private static let maxDatacenters = 1_000
  public static let maxFactor = 1_000_000

  func encode(to writer: inout ByteWriter) {
    switch self {
    case .simple(let factor):
      writer.uint8(1)
      writer.count(factor)
    case .networkTopology(let factors):
      writer.uint8(2)
      writer.dictionary(factors) { $0.count($1) }
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    switch try reader.uint8() {
    case 1: self = .simple(try reader.count(max: Self.maxFactor))
    case 2: self = .networkTopology(try reader.factors(max: Self.maxDatacenters))
    default: throw .badValue("placement")
    }
  }
}

extension ByteReader {
  /// Replication factors, by name.
  public mutating func factors(max: Int) throws(DecodeError) -> [String: Int] {
    try dictionary(max: max) { (reader: inout ByteReader) throws(DecodeError) in
      try reader.count(max: Placement.maxFactor)
    }
  }
}
