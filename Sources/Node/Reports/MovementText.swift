// What moves between the nodes, in words: which step is under way, and whom it waits for.

import Base
import Membership
import Metadata
import Ring

struct MovementText {
  private let transition: Transition
  private let members: [UUID: Member]

  init(_ transition: Transition, in snapshot: ClusterSnapshot) {
    self.transition = transition
    members = Dictionary((transition.joining + snapshot.members).map { ($0.hostID, $0) }) { first, _ in first }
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

  /// A sentence for each node, or one for many that have the same reason.
  func waits(for members: [AwaitedMember]) -> [String] {
    Dictionary(grouping: members, by: \.reason).flatMap { reason, members -> [String] in
      guard members.count > NodeNames.maxListed else { return members.map(waiting) }
      return ["\(event); waiting for \(names(members.map(\.hostID))), which \(Self.words(reason).many)"]
    }.sorted()
  }

  private static func words(_ reason: AwaitedMember.Reason) -> (one: String, many: String) {
    switch reason {
    case .away: ("is not responding", "are not responding")
    case .unaware: ("has not seen this step yet", "have not seen this step yet")
    case .fetching: ("is still streaming data", "are still streaming data")
    case .handingOver: ("still has hints or media to hand off", "still have hints or media to hand off")
    }
  }

  /// `127.0.0.4 is joining; waiting for 127.0.0.2, which is not responding`.
  func waiting(for member: AwaitedMember) -> String {
    let reason = Self.words(member.reason).one
    if movers == [member.hostID] { return "\(event); it \(reason)" }
    return "\(event); waiting for \(names([member.hostID])), which \(reason)"
  }

  /// Who comes; else who goes. None where a keyspace's copies move.
  private var movers: [UUID] { transition.joining.isEmpty ? transition.leaving : transition.joining.map(\.hostID) }

  private var event: String {
    if let respread = transition.respread { return "replicas of keyspace \(respread.keyspace) are moving" }
    let subject = names(movers)
    let verb = movers.count == 1 ? "is" : "are"
    if transition.joining.isEmpty {
      if transition.isLost { return "\(subject) \(verb) being removed" }
      return "\(subject) \(verb) leaving"
    }
    if transition.leaving.isEmpty { return "\(subject) \(verb) joining" }
    let old = names(transition.leaving)
    if transition.resumes != nil {
      return "\(subject) \(verb) joining, and \(old) \(transition.leaving.count == 1 ? "is" : "are") being removed"
    }
    return subject == old ? "\(subject) \(verb) being rebuilt" : "\(subject) \(verb) replacing \(old)"
  }

  private func names(_ hostIDs: [UUID]) -> String {
    NodeNames(hostIDs, address: { members[$0]?.address ?? "\($0)" }, rack: { members[$0]?.rack ?? "?" }).text
  }
}
