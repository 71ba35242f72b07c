// The replicas' answers to one index lookup, so that no replica is asked twice however many steps the lookup takes.

import Base
import Data
import Peers
import Ring

/// Loop-bound.
final class LookupAnswers {
  typealias Outcome = Result<IndexMatches, PeerFailure>

  private let request: LookupRequest
  private let coordinator: RequestCoordinator
  private var outcomes: [UUID: Outcome] = [:]
  /// For each host that has not answered yet, the latest step's completion.
  private var waiting: [UUID: (Outcome) -> Void] = [:]
  /// For a probe, the positions that each host has.
  private var positions: [UUID: [ClusteringRange]] = [:]

  init(_ request: LookupRequest, _ map: ReplicaMap, _ coordinator: RequestCoordinator) {
    self.request = request
    self.coordinator = coordinator
    guard request.isProbe else { return }
    var byMember = [[ClusteringRange]](repeating: [], count: map.members.count)
    for range in request.lookup.positions {
      for member in map.replicas(of: IndexKey.token(at: range.start[...]) ?? .min) { byMember[member].append(range) }
    }
    positions = Dictionary(zip(map.members.map(\.hostID), byMember)) { first, _ in first }
  }

  /// - Returns: the host's answer if it is known, in which case `completion` is not called.
  func ask(_ host: UUID, completion: @escaping (Outcome) -> Void) -> Outcome? {
    if let outcome = outcomes[host] { return outcome }
    var lookup = request.lookup
    if request.isProbe { lookup.positions = positions[host] ?? [] }
    guard !lookup.positions.isEmpty else { return .success(IndexMatches()) }
    guard waiting.updateValue(completion, forKey: host) == nil else { return nil }
    request.trace?.record("Sending index lookup to \(coordinator.topology.address(of: host))")
    coordinator.lookups?.lookUp(lookup, at: host) { [self] outcome in
      coordinator.note(request.trace, "Index lookup", outcome, from: host)
      if case .success(let matches) = outcome {
        request.trace?.record(
          "Index entries read: \(matches.entriesRead); candidates: \(matches.entries.count)", source: host)
      }
      outcomes[host] = outcome
      waiting.removeValue(forKey: host)?(outcome)
    }
    return nil
  }
}
