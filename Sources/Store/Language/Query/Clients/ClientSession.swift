// What the engine knows of one CQL connection after its login: who it is, its service level and its open requests.

import Access
import Base
import Data
import Metadata
import World

/// One open request of a client.
public struct RequestOrigin {
  let session: ClientSession
  fileprivate let slot: Int

  /// Names the request's statement in `system_views.queries`.
  func runs(_ text: String) { session.slots[slot].text = text }

  /// Call it once, when the request is answered.
  public func end() {
    session.slots[slot].text = nil
    session.slots[slot].nextFree = session.firstFree
    session.firstFree = slot
  }
}

/// A statement that has not been answered yet.
public struct RunningStatement {
  let session: ClientSession
  let slot: Int
  /// With its literals.
  let text: String
  let microseconds: Int64
}

/// Loop-bound.
public final class ClientSession {
  fileprivate struct Slot {
    var text: String?
    var began: Instant
    var nextFree: Int?
  }

  let principal: Principal
  let peer: Endpoint
  let timers: any Timers
  /// Its entry in `ClientTotals`.
  let totalsIndex: Int
  public private(set) var workload = Workload.outside
  private(set) var timeout: Duration?
  public private(set) var requestCount: Int64 = 0
  private let meter: RequestMeter
  /// Slots are reused, so that a request allocates nothing. The connection's limit on open requests bounds them.
  fileprivate var slots: [Slot] = []
  fileprivate var firstFree: Int?

  public init(_ principal: Principal, at peer: Endpoint, engine: QueryEngine, timers: any Timers) {
    self.principal = principal
    self.peer = peer
    self.timers = timers
    meter = engine.meter
    totalsIndex = engine.meter.connect(ClientIdentity(role: principal.name, address: peer.host))
    adoptServiceLevel(from: engine.metadata.snapshot.cluster)
  }

  /// Call it once, when the connection has ended.
  public func close() { meter.disconnect(totalsIndex) }

  public func adoptServiceLevel(from cluster: ClusterMetadata) {
    workload = .outside
    timeout = nil
    guard case .role(let role) = principal, let level = cluster.serviceLevels.effective(for: role, among: cluster.roles)
    else { return }
    workload = Workload(serviceLevel: level.forShares.name, shares: level.forShares.shares)
    timeout = level.forTimeout.timeoutMilliseconds.map { Duration.milliseconds($0) }
  }

  public func beginRequest(at now: Instant) -> RequestOrigin {
    requestCount += 1
    guard let slot = firstFree else {
      slots.append(Slot(began: now))
      return RequestOrigin(session: self, slot: slots.count - 1)
    }
    firstFree = slots[slot].nextFree
    slots[slot].began = now
    return RequestOrigin(session: self, slot: slot)
  }

  public func runningStatements(at now: Instant) -> [RunningStatement] {
    slots.enumerated().compactMap { index, slot in
      slot.text.map {
        RunningStatement(session: self, slot: index, text: $0, microseconds: now.microseconds(since: slot.began))
      }
    }
  }
}
