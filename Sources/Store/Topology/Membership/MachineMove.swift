// One move for the new nodes of whole machines: which dead nodes they replace, and which tokens each gets.

import Base
import Data
import Ring

struct MachineMove: Sendable {
  /// They have their final tokens.
  private(set) var placed: [Member] = []
  /// They replace no node, so their tokens have yet to be chosen.
  private(set) var unplaced: [Member] = []
  private(set) var replaced: [UUID] = []

  var newcomers: [Member] { placed + unplaced }

  /// Pairs each new node with the dead node at its address, or else with the next of those that the operator named, and
  /// gives it that node's tokens. Named nodes that are left over are removed in the same move.
  /// - Parameter arrivals: of one machine.
  init(_ arrivals: [Arrival], members: [Member], isAlive: (UUID) -> Bool) throws(SchemaConflict) {
    guard let first = arrivals.first else { return }
    let addresses = Set(first.machine.map(InternetAddress.canonical))
    let names = Set(arrivals.flatMap(\.replaced).map(InternetAddress.canonical))
    let isOnMachine = { (member: Member) in addresses.contains(InternetAddress.canonical(member.address)) }
    let isNamed = { (member: Member) in
      let rack = member.datacenter == first.member.datacenter ? [member.rack] : []
      return !names.isDisjoint(with: (rack + [member.address, "\(member.hostID)"]).map(InternetAddress.canonical))
    }
    // A member on this machine may only be slow to start, so it is replaced only by a new node at its own address.
    let residents = members.filter(isOnMachine)
    var others = names.isEmpty ? [] : members.filter { isNamed($0) && !isOnMachine($0) }
    others.sort { $0.address < $1.address }
    if !names.isEmpty, others.isEmpty, residents.isEmpty { throw SchemaConflict(.memberMissing) }
    if others.contains(where: { isAlive($0.hostID) }) { throw SchemaConflict(.memberLives) }
    replaced = others.map(\.hostID)
    for var newcomer in arrivals.map(\.member).sorted(by: { $0.address < $1.address }) {
      if let old = residents.first(where: newcomer.hasAddress) {
        // Two nodes cannot answer at one address, so the old one will soon be found down.
        if isAlive(old.hostID) { throw SchemaConflict(.membersMove) }
        guard isNamed(old) else { throw SchemaConflict(.addressTaken, other: "\(old.hostID)") }
        replaced.append(old.hostID)
        newcomer.tokens = old.tokens
      } else if !others.isEmpty {
        newcomer.tokens = others.removeFirst().tokens
      } else {
        unplaced.append(newcomer)
        continue
      }
      placed.append(newcomer)
    }
  }

  /// Whether both claim an address or a dead node.
  func overlaps(_ other: MachineMove) -> Bool {
    replaced.contains(where: other.replaced.contains)
      || newcomers.contains { other.newcomers.contains(where: $0.hasAddress) }
  }

  mutating func add(_ other: MachineMove) {
    placed += other.placed
    unplaced += other.unplaced
    replaced += other.replaced
  }

  /// Chooses the missing tokens, node by node. This takes seconds in a large ring.
  func placing(among members: [Member]) -> MachineMove {
    var move = self
    let staying = members.filter { !replaced.contains($0.hostID) }
    for var newcomer in unplaced {
      newcomer.tokens = TokenRing(members: staying + move.placed).tokens(for: newcomer)
      move.placed.append(newcomer)
    }
    move.unplaced = []
    return move
  }
}

extension InternetAddress {
  /// The same text for all spellings of an address or a host name.
  static func canonical(_ text: String) -> String {
    guard text.contains(":"), let address = bytes(text) else { return text.lowercased() }
    return Hex.encode(address)
  }
}
