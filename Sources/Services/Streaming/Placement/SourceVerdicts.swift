// What every node knows of the sources' health as others see it. `SourceJudge` decides it. Times are seconds since
// 1970.

import Base

public struct SourceVerdicts: Equatable, Sendable {
  public struct Probe: Equatable, Sendable {
    public var hasEverPassed = false
    /// Why the latest ones have failed.
    public var failure: String?
  }

  public struct Departure: Equatable, Sendable {
    public let since: Int64
    public var until: Int64
    /// Per second: the median of the complaints.
    let kilobits: Int
  }

  public struct Damage: Equatable, Sendable {
    public var until: Int64
    /// The first one to report it.
    let account: UInt64
    /// Whether another has too.
    public let isConfirmed: Bool
  }

  /// By an edge's name and URL.
  public var probes: [String: Probe] = [:]
  public var left: [SourceInNetwork: Departure] = [:]
  /// By URL.
  public var damaged: [String: Damage] = [:]

  public init() {}

  public var leftByAnyNetwork: Set<String> { Set(left.keys.map(\.source)) }

  public func hasLeft(_ source: String, in network: String) -> Bool {
    !left.isEmpty && left[SourceInNetwork(source, network: network)] != nil
  }
}

extension SourceVerdicts: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.list(probes.sorted { $0.key < $1.key }) { writer, entry in
      writer.lengthPrefixed(entry.key)
      writer.flag(entry.value.hasEverPassed)
      writer.lengthPrefixed(entry.value.failure ?? "")
    }
    writer.list(left.sorted { $0.key < $1.key }) { writer, entry in
      entry.key.encode(to: &writer)
      writer.seconds(entry.value.since)
      writer.seconds(entry.value.until)
      writer.count(entry.value.kilobits)
    }
    writer.list(damaged.sorted { $0.key < $1.key }) { writer, entry in
      writer.lengthPrefixed(entry.key)
      writer.seconds(entry.value.until)
      writer.uint64(entry.value.account)
      writer.flag(entry.value.isConfirmed)
    }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    for _ in 0..<(try reader.count(max: reader.remaining)) {
      let target = try reader.lengthPrefixedString()
      let hasEverPassed = try reader.flag()
      let failure = try reader.lengthPrefixedString()
      probes[target] = Probe(hasEverPassed: hasEverPassed, failure: failure.isEmpty ? nil : failure)
    }
    for _ in 0..<(try reader.count(max: reader.remaining)) {
      let subject = try SourceInNetwork(from: &reader)
      left[subject] = Departure(since: try reader.seconds(), until: try reader.seconds(), kilobits: try reader.number())
    }
    for _ in 0..<(try reader.count(max: reader.remaining)) {
      let url = try reader.lengthPrefixedString()
      damaged[url] = Damage(until: try reader.seconds(), account: try reader.uint64(), isConfirmed: try reader.flag())
    }
  }
}
