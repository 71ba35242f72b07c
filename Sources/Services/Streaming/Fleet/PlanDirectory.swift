// A node's copy of what the planners have published: each edge's plan version and titles, and the summaries.

import Base
import EdgeAPI
import Placement
import Sessions
import Web
import World

/// Loop-bound.
final class PlanDirectory {
  private(set) var versions = DocumentVersions()
  /// Nil before the first one.
  private(set) var order: (version: String, summary: PlanSummary)?
  /// Called when the titles of edges may have changed.
  var onChange: () -> Void = {}
  private var regions: [String: (version: String, plan: RegionPlan)] = [:]
  /// The last one whose documents have all been read.
  private var announcement: Int64?
  private let turns = Turns<Int>()
  private let documents: Documents

  init(documents: Documents) { self.documents = documents }

  func plan(of region: String) -> RegionPlan? { regions[region]?.plan }

  /// Empty before its first plan.
  func planVersion(of edge: EdgeRecord) -> String { plan(of: edge.region)?.edges[edge.name]?.planVersion ?? "" }

  func titles(of edge: EdgeRecord) -> TitleSet { plan(of: edge.region)?.edges[edge.name]?.titles ?? [] }

  /// Nil before the first plan. It answers a request only once all these regions do.
  func summary(of names: [String]) -> PlanSummary? {
    let parts = names.compactMap { regions[$0]?.plan.summary }
    guard var whole = parts.max(by: { $0.madeAtMilliseconds < $1.madeAtMilliseconds }) else { return nil }
    whole.requestMilliseconds = parts.count < names.count ? 0 : parts.map(\.requestMilliseconds).min() ?? 0
    whole.fleetDigest = EdgeList.version(of: Array(parts.map(\.fleetDigest).joined(separator: " ").utf8))
    whole.sites = parts.flatMap(\.sites).sorted { $0.name < $1.name }
    return whole
  }

  /// Reads the latest announcement, and the documents only if that has changed.
  func follow() async throws {
    let latest = try await documents.announcement(maxAge: .milliseconds(500))
    guard latest != announcement else { return }
    guard try await refresh() else { throw Problem.busy("The latest plan for the edges could not be read yet.") }
    announcement = latest
  }

  /// Reads the versions of all documents, and those that have changed. Only the versions need a quorum, since a
  /// document is checked against its version.
  /// - Returns: false if something could not be read.
  @discardableResult
  func refresh() async throws -> Bool {
    await turns.wait(for: 0)
    defer { turns.end(0) }
    let latest = try await Documents(session: documents.session.needingQuorum).versions()
    var isComplete = true
    var hasChanged = false
    defer { if hasChanged { onChange() } }
    for (region, version) in latest.named(after: DocumentName.region) where regions[region]?.version != version {
      let plan: RegionPlan? = try await documents.read(.region(region), in: latest)
      if let plan { regions[region] = (version, plan) } else { isComplete = false }
      hasChanged = true
    }
    regions = regions.filter { !latest[.region($0.key)].isEmpty }
    if order?.version != latest[.order] {
      let bytes = try await documents.read(.order, version: latest[.order])
      order = try bytes.map { (latest[.order], PlanSummary(response: try JSON(parsing: $0))) }
    }
    versions = latest
    return isComplete && (order?.version ?? "") == latest[.order]
  }
}
