// That nobody is left behind while members change: who has to know of a step (`Transition.Step`) knew it before the
// next one began. Else it would write past who gains a range.

import Base
import Data
import Metadata
import Ring

/// A node's way from one schema to a newer one, within one life.
struct SchemaPassage: Core {
  let old: ClusterMetadata
  let new: ClusterMetadata
  let hostID: UUID
  /// As the node knows them.
  let members: [Member]

  func checkInvariants() throws(BrokenInvariant) {
    // Who has to know of the first step and the last, and for how long, the log's leader alone can say.
    guard let next = new.topology.transition, next.step == .filling || next.step == .reading else { return }
    let hosts = TransitionHosts(next, members: members, schema: new.schema)
    guard hosts.touched.union(hosts.gaining).contains(hostID) else { return }
    let known = old.topology.transition
    let isNext =
      switch known?.step {
      case nil, .learning: false
      case .writing: next.step == .filling && known?.settled != nil
      case .filling, .reading: true
      }
    try mustHold(isNext, "\(hostID) comes to \(next) from \(known.map { "\($0)" } ?? "none")")
  }
}
