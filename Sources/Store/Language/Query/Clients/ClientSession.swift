// What the engine knows of one CQL connection after its login: who it is, its service level and its open requests.

import Access
import Base
import Data
import Metadata
import World

/// One open request of a client. It holds no reference, because it is copied with every statement's options.
public struct RequestOrigin {
  let workload: Workload
  /// The client's entry in `ClientTotals`.
  let totalsIndex: Int32
  fileprivate let slot: Int32
  let hasTimeout: Bool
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
  private struct Slot {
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
  private var slots: [Slot] = []
  private var firstFree: Int?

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
      return origin(slot: slots.count - 1)
    }
    firstFree = slots[slot].nextFree
    slots[slot].began = now
    return origin(slot: slot)
  }

  private func origin(slot: Int) -> RequestOrigin {
    RequestOrigin(workload: workload, totalsIndex: Int32(totalsIndex), slot: Int32(slot), hasTimeout: timeout != nil)
  }

  /// Names the request's statement in `system_views.queries`.
  func name(_ request: RequestOrigin, _ text: String) { slots[Int(request.slot)].text = text }

  /// Call it once, when the request is answered.
  public func end(_ request: RequestOrigin) {
    slots[Int(request.slot)].text = nil
    slots[Int(request.slot)].nextFree = firstFree
    firstFree = Int(request.slot)
  }

  public func runningStatements(at now: Instant) -> [RunningStatement] {
    slots.enumerated().compactMap { index, slot in
      slot.text.map {
        RunningStatement(session: self, slot: index, text: $0, microseconds: now.microseconds(since: slot.began))
      }
    }
  }
}
