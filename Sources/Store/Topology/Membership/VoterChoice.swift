// Which nodes keep the metadata log: few, so that a change costs little, and as far apart as there are places.

import Base
import Ring

enum VoterChoice {
  /// How many vote: an odd number, of which a minority may be lost.
  static func count(members: Int) -> Int { members >= 5 ? 5 : members >= 3 ? 3 : 1 }

  /// Who is to vote first.
  /// - Parameters:
  ///   - founder: begins the log, and votes.
  ///   - members: who is there.
  static func first(founder: UUID, _ members: [Member]) -> Set<UUID> {
    best([founder], members, count: count(members: members.count))
  }

  /// The next step towards the best voters: one more or one fewer; nil where nothing is to be changed.
  /// - Parameters:
  ///   - voters: who votes now.
  ///   - members: who may vote.
  ///   - count: how many should.
  ///   - leaving: goes, whether somebody takes its place or not.
  ///   - isAway: whether a member does not answer now.
  ///   - isLost: whether a member has been away for so long that another should vote in its place.
  static func next(
    _ voters: Set<UUID>, members: [Member], count: Int, leaving: UUID? = nil, isAway: (UUID) -> Bool = { _ in false },
    isLost: (UUID) -> Bool
  ) -> Set<UUID>? {
    let wanted = best(voters, members.filter { !isLost($0.hostID) }, count: count)
    // A lost voter is removed only when another member can replace it, and before that member is added. Adding to an
    // odd number raises the majority, so that the log would stop if the new voter died too.
    if let new = wanted.subtracting(voters).min() {
      let lost = voters.sorted().first { isLost($0) && isAway($0) }
      if let lost, voters.count > 1, !voters.count.isMultiple(of: 2) { return voters.subtracting([lost]) }
      return voters.union([new])
    }
    if let leaving, voters.count > 1, voters.contains(leaving) {
      // Who is away goes first: who is left must be able to decide.
      return voters.subtracting([voters.subtracting([leaving]).sorted().first(where: isAway) ?? leaving])
    }
    guard voters.count > count else { return nil }
    let surplus = voters.subtracting(wanted).sorted()
    return (surplus.first(where: isLost) ?? surplus.first).map { voters.subtracting([$0]) }
  }

  private static func best(_ voters: Set<UUID>, _ members: [Member], count: Int) -> Set<UUID> {
    var chosen: [Member] = []
    var left = members.sorted { $0.hostID < $1.hostID }
    while chosen.count < count, !left.isEmpty {
      // The datacenter with the fewest, then the rack, then who votes already.
      let cost = { (member: Member) in
        (
          chosen.count { $0.datacenter == member.datacenter },
          chosen.count { $0.datacenter == member.datacenter && $0.rack == member.rack },
          voters.contains(member.hostID) ? 0 : 1
        )
      }
      guard let next = left.indices.min(by: { cost(left[$0]) < cost(left[$1]) }) else { break }
      chosen.append(left.remove(at: next))
    }
    return Set(chosen.map(\.hostID))
  }
}
