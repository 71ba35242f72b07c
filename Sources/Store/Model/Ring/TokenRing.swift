// Who holds what: members' tokens on the ring, and the replicas of each range between two tokens.

import Base

public final class TokenRing: Sendable {
  public let members: [Member]
  /// Every token with its owner (an index into `members`), in order.
  private let tokens: [(token: Token, owner: Int)]
  private let transition: Transition?

  /// - Parameter transition: who of the members is on its way, to the ring or from it.
  public init(members: [Member], transition: Transition? = nil) {
    self.members = members.sorted { $0.hostID < $1.hostID }
    self.transition = transition
    var tokens: [(token: Token, owner: Int)] = []
    for (index, member) in self.members.enumerated() {
      for token in member.tokens { tokens.append((token, index)) }
    }
    // Two members with one token (a chance of one in 2^57): the lower host id owns it.
    self.tokens = tokens.sorted { ($0.token, $0.owner) < ($1.token, $1.owner) }
  }

  /// - Parameter former: the placement of before, while a keyspace's copies go elsewhere.
  public func replicaMap(_ placement: Placement, former: Placement? = nil) -> ReplicaMap {
    let former = former ?? placement
    let datacenters = placement.datacenters.union(former.datacenters).union(members.map(\.datacenter)).sorted()
    // Who takes a dead member's place has the same tokens: each ends one range all the same.
    let ends = tokens.indices.filter { $0 == 0 || tokens[$0].token != tokens[$0 - 1].token }
    let side = { [self] (placement: Placement, absent: Set<Int>) in
      Handover.Side(
        replicas: replicas(from: ends, placement, without: absent),
        factors: Factors(placement, datacenters: datacenters))
    }
    let newcomers = indices(of: transition?.newcomers.map(\.hostID))
    let leavers = indices(of: transition?.leaving)
    let announced = indices(of: transition?.addition?.joining.map(\.hostID))
    let after = side(placement, leavers.union(announced))
    var now = after
    var handover: Handover?
    if let transition {
      let before = side(former, newcomers)
      if transition.step != .reading { now = before }
      if before != after {
        handover = Handover(before, after, transition.step, lost: transition.isLost ? leavers : [])
      }
    }
    return ReplicaMap(
      members: members, factors: now.factors, tokens: ends.map { tokens[$0].token }, replicas: now.replicas,
      handover: handover)
  }

  private func indices(of hostIDs: [UUID]?) -> Set<Int> {
    guard let wanted = hostIDs.map(Set.init) else { return [] }
    return Set(members.indices.filter { wanted.contains(members[$0].hostID) })
  }

  /// - Parameter absent: members that are passed over.
  private func replicas(from starts: [Int], _ placement: Placement, without absent: Set<Int>) -> [[Int]] {
    switch placement {
    case .simple(let factor):
      return starts.map { start in
        var chosen: [Int] = []
        for step in tokens.indices {
          if chosen.count >= factor { break }
          let owner = tokens[(start + step) % tokens.count].owner
          if !chosen.contains(owner), !absent.contains(owner) { chosen.append(owner) }
        }
        return chosen
      }
    case .networkTopology(let factors):
      let walk = RackAwareWalk(members: members, owners: tokens.map(\.owner), factors: factors, absent: absent)
      return starts.map(walk.replicas)
    }
  }
}

/// The replicas of every range for one placement; made once for each ring and placement.
public final class ReplicaMap: Sendable {
  public let members: [Member]
  let factors: Factors
  /// For each member the index of its datacenter.
  public let datacenterOf: [Int]
  private let tokens: [Token]
  private let replicas: [[Int]]
  /// While the ring changes.
  public let handover: Handover?

  init(members: [Member], factors: Factors, tokens: [Token], replicas: [[Int]], handover: Handover? = nil) {
    self.members = members
    self.factors = factors
    datacenterOf = members.map { factors.datacenters.firstIndex(of: $0.datacenter) ?? 0 }
    self.tokens = tokens
    self.replicas = replicas
    self.handover = handover
  }

  /// How many replicas the keyspace asks for; there are fewer where the cluster has fewer members.
  public var factor: Int { factors.total }

  /// By name: those of the members, and those that the placement names.
  public var datacenters: [String] { factors.datacenters }

  /// Indices into `members` of the replicas of a token, the owner first.
  public func replicas(of token: Token) -> [Int] { tokens.isEmpty ? [] : replicas[place(of: token)] }

  /// Who gets the writes of a token while the ring changes.
  public func writers(of token: Token) -> [Writer] {
    guard !tokens.isEmpty else { return [] }
    let range = place(of: token)
    return handover?.writers(range, replicas: replicas[range]) ?? replicas[range].map { Writer(member: $0) }
  }

  /// The ranges that a member now has to read from all their replicas.
  /// - Parameter isHeld: those of which it is a replica already, or the others.
  public func fetchedRanges(of member: Int, isHeld: Bool) -> [TokenRange] {
    guard let handover else { return [] }
    return ranges { handover.isFetched($0, by: member) && replicas[$0].contains(member) == isHeld }
  }

  /// The ranges of which a member has no copy. Neighbours are merged, so their number does not grow with the ring.
  public func foreignRanges(of member: Int) -> [TokenRange] {
    var merged: [TokenRange] = []
    for range in ranges(where: { !replicas[$0].contains(member) }) {
      if let before = merged.last, before.last + 1 == range.first {
        merged[merged.count - 1].last = range.last
      } else {
        merged.append(range)
      }
    }
    return merged
  }

  /// The ranges that a member is written to: as a replica beside others that are not lost, as the only one, and as one
  /// that is none yet.
  public func ranges(of member: Int) -> (shared: [TokenRange], sole: [TokenRange], gained: [TokenRange]) {
    let hasOthers = { [self] (range: Int) in
      replicas[range].contains { $0 != member && handover?.lost.contains($0) != true }
    }
    return (
      ranges { replicas[$0].contains(member) && hasOthers($0) },
      ranges { replicas[$0].contains(member) && !hasOthers($0) },
      ranges { !replicas[$0].contains(member) && writers(of: tokens[$0]).contains { $0.member == member } }
    )
  }

  private func ranges(where isWanted: (Int) -> Bool) -> [TokenRange] {
    var ranges: [TokenRange] = []
    var first = Token.min
    for (index, token) in tokens.enumerated() where token >= first {
      if isWanted(index) { ranges.append(TokenRange(first: first, last: token)) }
      if token == .max { return ranges }
      first = token + 1
    }
    // Behind the last token the ring begins again.
    if !tokens.isEmpty, isWanted(0) { ranges.append(TokenRange(first: first, last: .max)) }
    return ranges
  }

  /// Index of the range in which a token lies.
  private func place(of token: Token) -> Int {
    // The range of a ring's token ends with it: the first token that is not less.
    var low = 0
    var high = tokens.count
    while low < high {
      let middle = (low + high) / 2
      if tokens[middle] < token { low = middle + 1 } else { high = middle }
    }
    return low == tokens.count ? 0 : low
  }

  /// The parts of `range`, in order, each with its replicas; neighbours with the same set of replicas are one part.
  public func parts(of range: TokenRange) -> [(range: TokenRange, replicas: [Int])] {
    guard !tokens.isEmpty else { return [] }
    var parts: [(range: TokenRange, replicas: [Int])] = []
    var first = range.first
    while true {
      let next = tokens[place(of: first)]
      let end = next >= first ? next : .max
      let last = min(end, range.last)
      let owners = replicas(of: first)
      if let before = parts.last, before.replicas.count == owners.count, before.replicas.allSatisfy(owners.contains) {
        parts[parts.count - 1].range.last = last
      } else {
        parts.append((TokenRange(first: first, last: last), owners))
      }
      if last >= range.last { return parts }
      first = last + 1
    }
  }
}
