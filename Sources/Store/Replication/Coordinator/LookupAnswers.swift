// The replicas' answers to one index lookup, so that no replica is asked twice however many steps the lookup takes.

import Base
import Data
import Peers

/// Loop-bound.
final class LookupAnswers {
  typealias Outcome = Result<IndexMatches, PeerFailure>

  private let request: LookupRequest
  private let coordinator: RequestCoordinator
  private var outcomes: [UUID: Outcome] = [:]
  /// For each host that has not answered yet, the latest step's completion.
  private var waiting: [UUID: (Outcome) -> Void] = [:]

  init(_ request: LookupRequest, _ coordinator: RequestCoordinator) {
    self.request = request
    self.coordinator = coordinator
  }

  /// - Returns: the host's answer if it is known, in which case `completion` is not called.
  func ask(_ host: UUID, completion: @escaping (Outcome) -> Void) -> Outcome? {
    if let outcome = outcomes[host] { return outcome }
    guard waiting.updateValue(completion, forKey: host) == nil else { return nil }
    request.trace?.record("Sending index lookup to \(coordinator.topology.address(of: host))")
    coordinator.lookups?.lookUp(request.lookup, at: host) { [self] outcome in
      coordinator.note(request.trace, "Index lookup", outcome, from: host)
      outcomes[host] = outcome
      waiting.removeValue(forKey: host)?(outcome)
    }
    return nil
  }
}
