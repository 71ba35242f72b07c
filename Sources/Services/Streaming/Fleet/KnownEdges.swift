// The registered edges in memory, indexed so that no check-in, change or planning round visits all of them.

import Base
import EdgeAPI
import Placement

struct KnownEdges {
  private(set) var byName: [String: RegisteredEdge] = [:]
  /// The names of their edges, the largest first.
  private(set) var sites: [String: [String]] = [:]
  private(set) var regions: [String: [String]] = [:]
  /// For each region, it changes with everything that a plan depends on.
  private(set) var digests: [String: UInt64] = [:]
  private(set) var namesByURL: [String: String] = [:]

  var isEmpty: Bool { byName.isEmpty }
  var all: [RegisteredEdge] { byName.sorted { $0.key < $1.key }.map(\.value) }

  subscript(name: String) -> RegisteredEdge? { byName[name] }

  /// By name.
  func records(in region: String) -> [EdgeRecord] { (regions[region] ?? []).sorted().compactMap { byName[$0]?.record } }

  /// - Parameter edge: nil removes it.
  mutating func set(_ edge: RegisteredEdge?, named name: String) {
    if let old = byName.removeValue(forKey: name)?.record { unlist(old) }
    guard let edge else { return }
    let record = edge.record
    let siteIndex = position(of: record, in: sites[record.site] ?? [])
    let regionIndex = position(of: record, in: regions[record.region] ?? [])
    sites[record.site, default: []].insert(name, at: siteIndex)
    regions[record.region, default: []].insert(name, at: regionIndex)
    digests[record.region, default: 0] ^= Rendezvous.key(record.planningLine)
    namesByURL[record.url] = name
    byName[name] = edge
  }

  private mutating func unlist(_ record: EdgeRecord) {
    sites[record.site]?.removeAll { $0 == record.name }
    regions[record.region]?.removeAll { $0 == record.name }
    digests[record.region]? ^= Rendezvous.key(record.planningLine)
    if namesByURL[record.url] == record.name { namesByURL[record.url] = nil }
    if sites[record.site]?.isEmpty == true { sites[record.site] = nil }
    guard regions[record.region]?.isEmpty == true else { return }
    regions[record.region] = nil
    digests[record.region] = nil
  }

  private func position(of record: EdgeRecord, in names: [String]) -> Int {
    names.partitionPoint { (-(byName[$0]?.record.capacityBytes ?? 0), $0) < (-record.capacityBytes, record.name) }
  }
}

extension EdgeRecord {
  /// What a plan depends on.
  var planningLine: String { "\(name) \(site) \(region) \(countries) \(capacityBytes)\n" }
}
