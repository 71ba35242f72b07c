// This node's own standing in the cluster: asks to join when the others' metadata omits it, and reports when it is
// refused or removed.

import Base
import Data
import Metadata
import Ring

/// Loop-bound.
public final class Joiner {
  public enum Event {
    /// This node cannot join now, and will ask again.
    case refused(SchemaOutcome)
    /// Its data directory is new, and a host that holds rows had its address. It does not ask to join.
    case addressTaken(by: UUID)
    /// It has left the cluster.
    case removed
  }

  private let replacedNode: String?
  /// The addresses of the nodes that join together with this one, and its own; empty if it joins alone.
  private let machine: [String]
  private let requester: ChangeRequester
  private let reports: any MemberReports
  private let metadata: Metadata
  private let log: Logger
  /// Nil until the service starts.
  private var report: ((Event) -> Void)?
  /// The others have metadata that omits this node.
  public private(set) var isLeftOut = false
  /// A request to join is under way.
  private var isJoining = false
  /// This node could not store its share.
  private var isUnable = false
  /// Then its data directory is not new, even if all tables have been dropped since.
  private var hasHeldRows = false
  /// The request has been logged.
  private var hasAsked = false

  init(
    replacedNode: String?, machine: [String], requester: ChangeRequester, reports: any MemberReports,
    metadata: Metadata, log: Logger
  ) {
    self.replacedNode = replacedNode
    self.machine = machine
    self.requester = requester
    self.reports = reports
    self.metadata = metadata
    self.log = log
    hasHeldRows = holdsRows
    metadata.observe { [weak self] _ in if let self, !hasHeldRows { hasHeldRows = holdsRows } }
  }

  private var holdsRows: Bool {
    let snapshot = metadata.snapshot
    return snapshot.schema.hasTables && snapshot.topology.ids.contains(snapshot.localHostID)
  }

  func start(reporting report: @escaping (Event) -> Void) { self.report = report }

  /// Whether this node wants to join, and the others have not accepted it yet or have aborted its join.
  public var isKeptOut: Bool {
    let snapshot = metadata.snapshot
    return isLeftOut && !(snapshot.topology.transition?.leaving.contains(snapshot.localHostID) ?? false)
  }

  /// Newer metadata does not list this node.
  func noteOmitted(from cluster: ClusterMetadata) {
    // A node that holds rows and is omitted belongs to another cluster, which continues as it is.
    isLeftOut = !holdsRows
    guard isLeftOut else { return }
    guard let previous = previousOwnerOfAddress(in: cluster.topology) else { return join() }
    // In still newer metadata that host may have left.
    if !hasHeldRows, reports.isNewest(cluster.epoch) { report?(.addressTaken(by: previous)) }
  }

  /// Newer metadata lists this node, as a member or as one that has left.
  func noteListed(hasLeft: Bool) { isLeftOut = hasLeft }

  func noteRemovalStored() { report?(.removed) }

  private func previousOwnerOfAddress(in topology: DataHosts) -> UUID? {
    guard replacedNode == nil else { return nil }
    return topology.ids.first { topology.transition?.isLeaving($0) != true && reports.hadThisAddress($0) }
  }

  /// Asks for a share of the rows. Each epoch that omits this node repeats the request.
  private func join() {
    let snapshot = metadata.snapshot
    guard !isJoining, !isUnable else { return }
    isJoining = true
    if !hasAsked { log.info("requesting to join the cluster", ["tokens": "\(snapshot.local.tokens.count)"]) }
    hasAsked = true
    requester.change(request(of: snapshot.local)) { [self] outcome in
      isJoining = false
      if outcome != .changed { report?(.refused(outcome)) }
    }
  }

  private func request(of local: Member) -> HostsChange {
    guard !machine.isEmpty else { return replacedNode.map { .replace($0, by: local) } ?? .join(local) }
    let replaced = replacedNode?.split(separator: ",").map(String.init) ?? []
    return .arrive(Arrival(local, machine: machine, replaced: replaced))
  }

  /// Aborts this node's join while it cannot store anything, since writes would fail with it.
  public func giveUpJoining() {
    let snapshot = metadata.snapshot
    guard let transition = snapshot.topology.transition, transition.step != .reading,
      transition.isJoining(snapshot.localHostID)
    else { return }
    isUnable = true
    requester.change(.giveUp(since: transition.since(forNewcomers: [snapshot.localHostID])))
  }

  public func storesAgain() {
    guard isUnable else { return }
    isUnable = false
    if isLeftOut { join() }
  }
}
