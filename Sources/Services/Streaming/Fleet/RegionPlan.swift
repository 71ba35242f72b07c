// What all nodes need to know of one region's plan. The edges' lists of files are documents of their own, whose
// versions are only here. So a region's new plan takes effect at once for all its edges.

import Base
import EdgeAPI
import Placement

struct RegionPlan: ByteCodable, Sendable {
  struct Edge: Sendable {
    let planVersion: String
    let titles: TitleSet
  }

  /// Its sites. `fleetDigest` is the region's in `KnownEdges.digests`.
  var summary = PlanSummary.blank
  /// The version of the order that it answers.
  var order = ""
  /// The list that the edges' `titles` refer to.
  let titleKeys: [UInt64]
  /// By name.
  var edges: [String: Edge] = [:]

  init(titleKeys: [UInt64]) { self.titleKeys = titleKeys }

  /// - Parameter members: the site's edges, in the order of its shares.
  mutating func add(_ site: RegionForecast.SitePlan, of members: [EdgeRecord]) {
    summary.sites.append(site.summary)
    for (edge, share) in zip(members, site.shares) {
      edges[edge.name] = Edge(planVersion: EdgeList.version(of: share.files), titles: share.titles)
    }
  }

  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(summary.json.text)
    writer.lengthPrefixed(order)
    writer.list(titleKeys) { $0.uint64($1) }
    writer.list(edges.sorted { $0.key < $1.key }) { writer, edge in
      writer.lengthPrefixed(edge.key)
      writer.lengthPrefixed(edge.value.planVersion)
      writer.lengthPrefixed(edge.value.titles.bits)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    let text = try reader.lengthPrefixed()
    guard let json = try? JSON(parsing: text) else { throw .badValue("plan summary") }
    summary = PlanSummary(response: json)
    order = try reader.lengthPrefixedString()
    titleKeys = try reader.list { reader throws(DecodeError) in try reader.uint64() }
    for _ in 0..<(try reader.count(max: reader.remaining)) {
      let name = try reader.lengthPrefixedString()
      edges[name] = Edge(
        planVersion: try reader.lengthPrefixedString(),
        titles: TitleSet(bits: try reader.lengthPrefixed(), of: titleKeys))
    }
  }
}
