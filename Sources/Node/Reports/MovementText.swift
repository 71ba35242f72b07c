// What moves between the nodes, in words: which step is under way, and whom it waits for.

import Base
import Membership
import Metadata
import Ring

struct MovementText {
  private let transition: Transition
  private let snapshot: ClusterSnapshot

  init(_ transition: Transition, in snapshot: ClusterSnapshot) {
    self.transition = transition
    self.snapshot = snapshot
  }

  /// `127.0.0.4 is joining; step 3 of 4: streaming data`.
  var step: String {
    let step =
      switch transition.step {
      case .learning: "announcing the change"
      case .writing: "sending writes to the new replicas as well"
      case .filling: "streaming data"
      case .reading: "switching reads to the new replicas"
      }
    return "\(event); step \(transition.step.rawValue + 1) of 4: \(step)"
  }

  /// `127.0.0.4 is joining; waiting for 127.0.0.2, which is not responding`.
  func waiting(for member: AwaitedMember) -> String {
    let reason =
      switch member.reason {
      case .away: "is not responding"
      case .unaware: "has not seen this step yet"
      case .fetching: "is still streaming data"
      case .handingOver: "still has hints or media to hand off"
      }
    if movers == [member.hostID] { return "\(event); it \(reason)" }
    return "\(event); waiting for \(address(member.hostID)), which \(reason)"
  }

  /// Who comes; else who goes. None where a keyspace's copies move.
  private var movers: [UUID] { transition.joining.isEmpty ? transition.leaving : transition.joining.map(\.hostID) }

  private var event: String {
    if let respread = transition.respread { return "replicas of keyspace \(respread.keyspace) are moving" }
    let names = movers.map(address).sorted().joined(separator: ", ")
    let verb = movers.count == 1 ? "is" : "are"
    if transition.joining.isEmpty {
      if transition.isLost { return "\(names) \(verb) being removed" }
      return "\(names) \(verb) leaving"
    }
    guard let old = transition.leaving.first else { return "\(names) \(verb) joining" }
    return names == address(old) ? "\(names) is being rebuilt" : "\(names) is replacing \(address(old))"
  }

  private func address(_ hostID: UUID) -> String {
    let newcomer = transition.joining.first { $0.hostID == hostID }
    return (newcomer ?? snapshot.member(hostID))?.address ?? "\(hostID)"
  }
}
