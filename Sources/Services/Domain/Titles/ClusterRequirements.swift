// How work on titles is refused during an upgrade or an outage.

import Base
import Sessions
import Web

extension FeatureGate {
  /// - Parameter action: begins a sentence, such as "A watched mark".
  public func require(for action: String, at current: FeatureLevel, pointer: String? = nil) throws(Problem) {
    guard !current.allows(self) else { return }
    let detail = level.refusal(of: action, at: current) + "."
    throw Problem(409, "feature-level", "The cluster's upgrade is not finished", detail, pointer: pointer)
  }
}

extension RequestContext {
  /// For work that would lose for good what one replica lacks.
  /// - Throws: if any statement of this request or round has had no quorum.
  public static func requireQuorum() throws(Problem) {
    if hasLackedQuorum { throw .busy("Too few replicas are up for a quorum.") }
  }
}
