// What a node does about an external store besides running statements: it checks the cluster, says what is wrong with
// it, and keeps the services' tables there as this release needs them.

import Base
import ExternalStore
import Frames
import Metadata
import Query
import Sessions
import Web
import World

/// Loop-bound.
final class ExternalStoreService: SchemaKeeper {
  /// A change of it calls for a review.
  private struct State: Equatable {
    var upheavals: UInt64
    var areUp: [Bool]
    var isReadOnly: Bool
  }

  /// While nothing is wrong, and nothing has changed.
  private static let reviewInterval = Duration.seconds(60)
  private static let roundInterval = Duration.seconds(2)

  let runner: ExternalRunner
  let session: Session
  private(set) var findings: [ServiceFinding] = []
  private(set) var standing = SchemaStanding.incomplete
  private unowned let node: Node
  private let settings: Configuration.ExternalStore
  private let schema: ExternalSchema
  private var reviewedState: State?
  private var nextReview = Instant.never
  /// What the last review has found missing; nil if it could not tell.
  private var missing: SchemaUpgrade?
  private var hasCompared = false
  private var wasComplete = false
  private var isRefreshing = false
  private var isApplying = false
  private var paxosVariant: String?

  /// - Parameter secretLine: reads a password file.
  init(node: Node, tables: [ServiceTable], secretLine: @escaping (_ path: String) throws -> String) {
    self.node = node
    let settings = node.configuration.externalStore
    self.settings = settings
    let options = ExternalCluster.Options(
      contactPoints: settings.endpoints, localDatacenter: settings.localDatacenter, security: settings.security
    ) {
      guard !settings.user.isEmpty else { return nil }
      return PlainCredentials(name: settings.user, password: Array(try secretLine(settings.passwordFile).utf8))
    }
    runner = ExternalRunner(cluster: ExternalCluster(options, world: node.world, log: node.log))
    runner.isReadOnly = settings.isReadOnly
    session = Session(runner: runner, principal: .service("node"))
    schema = ExternalSchema(session: session, cluster: runner.cluster, tables: tables)
  }

  private var cluster: ExternalCluster { runner.cluster }

  private var state: State {
    State(upheavals: cluster.upheavals, areUp: cluster.nodes.map(\.isUp), isReadOnly: runner.isReadOnly)
  }

  var routes: [Route] {
    [NodeRoutes.upgradeSchema { [unowned self] () async throws(QueryFailure) in try await apply() }]
  }

  var independentJobs: [BackgroundJob] {
    [BackgroundJob("upgrade_schema", every: Self.roundInterval) { [weak self] _ in try await self?.round() }]
  }

  var gauges: [ServiceGauge] {
    let help = "Nodes of the external store's local datacenter, by whether they answer this node."
    let up = cluster.nodes.count(where: \.isUp)
    return [
      ServiceGauge("external_store_nodes", help, up, label: ("state", "up")),
      ServiceGauge("external_store_nodes", help, cluster.nodes.count - up, label: ("state", "down")),
      ServiceGauge("external_store_requests_total", "Statements run on the external store.", runner.counters.requests),
      ServiceGauge(
        "external_store_retries_total", "Times a statement was sent to another of its nodes.", runner.counters.retries),
    ]
  }

  /// As of the last review.
  var report: StoreReport {
    let nodes = cluster.nodes.map {
      StoreReport.Member(address: "\($0.endpoint)", isUp: $0.isUp, version: $0.version.isEmpty ? nil : $0.version)
    }
    let problems = findings.map { StoreReport.Finding(text: $0.text, remedy: $0.remedy, isFailure: $0.isFailure) }
    return StoreReport(
      isExternal: true, datacenter: cluster.localDatacenter, paxosVariant: paxosVariant, nodes: nodes,
      findings: problems)
  }

  func missingSchema() async throws(QueryFailure) -> SchemaUpgrade { try await schema.plan() }

  func tableNames() async throws(QueryFailure) -> Set<String> { Set(try await schema.columnTypes().keys) }

  var isStoreWhole: Bool { !runner.isReadOnly && cluster.failure == nil && cluster.nodes.allSatisfy(\.isUp) }

  func start() { node.world.spawner.spawn { await self.refresh() } }

  /// Another node may just have applied the schema. Callers share one comparison.
  func refresh() async {
    guard !isRefreshing else {
      while isRefreshing, (try? await node.world.spawner.sleep(.milliseconds(20))) != nil {}
      return
    }
    isRefreshing = true
    defer { isRefreshing = false }
    await awaitConnections()
    let found = try? await schema.plan()
    guard !Task.isCancelled else { return }
    missing = missing ?? found
    note(missing: found)
  }

  private func awaitConnections() async {
    while cluster.isStarting, (try? await node.world.spawner.sleep(.milliseconds(50))) != nil {}
  }

  /// - Parameter missing: nil if the schema cannot be read. A node that starts then serves what it can.
  private func note(missing: SchemaUpgrade?) {
    defer { hasCompared = true }
    guard let missing else {
      if !hasCompared { standing = .complete }
      return
    }
    wasComplete = !missing.createsKeyspace && (wasComplete || missing.statements.isEmpty)
    if missing.createsKeyspace {
      standing = .absent
    } else {
      standing = wasComplete ? .complete : .incomplete
    }
  }

  /// Checks the cluster now, and logs what is new.
  func review() async {
    await awaitConnections()
    reviewedState = state
    nextReview = node.world.clock.now + Self.reviewInterval
    var review = ExternalReview(runner: runner, session: session, settings: settings)
    await review.run(schema)
    if node.metadata.snapshot.schema.keyspaces[ServiceTable.mainKeyspace] != nil { review.noteEmbeddedCopy() }
    for finding in review.findings where !findings.contains(where: { $0.text == finding.text }) {
      let facts: KeyValuePairs = ["why": finding.text, "remedy": finding.remedy]
      if finding.isFailure {
        node.log.error("the external store cannot be used", facts)
      } else {
        node.log.warning("the external store needs attention", facts)
      }
    }
    if findings.contains(where: \.isFailure), !review.findings.contains(where: \.isFailure) {
      node.log.info("the external store can be used")
    }
    findings = review.findings
    missing = review.missing
    note(missing: missing)
    paxosVariant = review.paxosVariant
    runner.lacksReplication = review.lacksReplication
  }

  private func round() async throws {
    let hasFailure = findings.contains(where: \.isFailure)
    guard hasFailure || reviewedState != state || node.world.clock.now >= nextReview else { return }
    let before = missing
    await review()
    // A schema that is still changing may be in the middle of a `cqlsh -f`. Creating a keyspace is left to operators.
    guard let missing, missing == before, missing.addsOnlyTablesAndColumns, !runner.isReadOnly, !isApplying,
      node.isResponsibleForSchema
    else { return }
    let done = try await apply()
    for statement in done.statements {
      node.log.info("the services' schema was incomplete", ["ran": String(statement.prefix { $0 != "(" })])
    }
  }

  private func apply() async throws(QueryFailure) -> SchemaUpgrade {
    while isApplying, (try? await node.world.spawner.sleep(.milliseconds(200))) != nil {}
    isApplying = true
    defer { isApplying = false }
    let result: Result<SchemaUpgrade, QueryFailure>
    do { result = .success(try await schema.apply()) } catch { result = .failure(error) }
    await review()
    return try result.get()
  }
}

extension StoreNode {
  var isUp: Bool { state == .ready && !isSuspect }
}
