// Sums of events by title, region and device, and by edge cache.

import Base
import Sessions
import Titles

/// Sums of events.
public struct QualitySums: Equatable {
  /// As `playback_quality` and the API call them.
  public enum Figure: String, CaseIterable, Sendable {
    case starts
    case startup = "startup_ms"
    case played = "played_ms"
    case kilobits, rebuffers
    case rebuffered = "rebuffer_ms"
    case switches, errors, stops
  }

  /// Without those that are 0.
  private var sums: [Figure: Int64] = [:]

  public subscript(figure: Figure) -> Int64 {
    get { sums[figure] ?? 0 }
    set { sums[figure] = newValue == 0 ? nil : newValue }
  }

  mutating func add(event row: ResultRow) throws(QueryFailure) {
    let duration: Int64 = try row.optional("duration_ms") ?? 0
    let kind = PlaybackEvent.Kind(rawValue: try row.optional("kind") ?? "")
    switch kind {
    case .start:
      self[.starts] += 1
      self[.startup] &+= duration
    case .rebuffer:
      self[.rebuffers] += 1
      self[.rebuffered] &+= duration
    case .switch: self[.switches] += 1
    case .error: self[.errors] += 1
    case .heartbeat, .stop:
      self[.played] &+= duration
      self[.kilobits] &+= duration &* (try row.optional("bitrate") ?? 0) / 1000
      if kind == .stop { self[.stops] += 1 }
    case nil: break
    }
  }

  mutating func add(_ other: QualitySums) {
    for (figure, sum) in other.sums { self[figure] &+= sum }
  }

  /// Takes the larger value of each figure.
  mutating func raise(to other: QualitySums) { sums.merge(other.sums, uniquingKeysWith: max) }
}

struct EventSums {
  /// The key of a row of sums within its hour.
  enum Group: Hashable, Comparable {
    case audience(videoID: String, region: String, device: String)
    /// `shard` is that of a whole hour's partition, or 64 for all others.
    case edge(videoID: String, edge: String, shard: Int)
  }

  /// Events are only ever added, so of two sums of the same partitions the one with more events is the newer.
  var events: Int64 = 0
  var groups: [Group: QualitySums] = [:]

  var sorted: [(key: Group, value: QualitySums)] { groups.sorted { $0.key < $1.key } }

  mutating func add(_ other: EventSums) {
    events += other.events
    for (group, sums) in other.groups { groups[group, default: QualitySums()].add(sums) }
  }

  /// - Returns: at least one page.
  func pages(ofAbout bytes: Int) -> [[UInt8]] {
    var pages: [[UInt8]] = []
    var writer = ByteWriter()
    for (group, sums) in sorted {
      if writer.count >= bytes { pages.append(writer.take()) }
      group.encode(to: &writer)
      for figure in QualitySums.Figure.allCases { writer.signedVarint(sums[figure]) }
    }
    return pages + [writer.take()]
  }

  mutating func add(page: [UInt8]) throws(DecodeError) {
    try page.withReader { (reader: inout ByteReader) throws(DecodeError) in
      while !reader.isAtEnd {
        let group = try Group(from: &reader)
        var sums = QualitySums()
        for figure in QualitySums.Figure.allCases { sums[figure] = try reader.signedVarint() }
        groups[group, default: QualitySums()].add(sums)
      }
    }
  }
}

extension EventSums.Group: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    switch self {
    case .audience(let videoID, let region, let device):
      writer.flag(false)
      for text in [videoID, region, device] { writer.lengthPrefixed(text) }
    case .edge(let videoID, let edge, let shard):
      writer.flag(true)
      for text in [videoID, edge] { writer.lengthPrefixed(text) }
      writer.count(shard)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    let isEdge = try reader.flag()
    let videoID = try reader.lengthPrefixedString()
    let name = try reader.lengthPrefixedString()
    if isEdge {
      self = .edge(videoID: videoID, edge: name, shard: try reader.count(max: EventPartition.hourShards))
    } else {
      self = .audience(videoID: videoID, region: name, device: try reader.lengthPrefixedString())
    }
  }
}
