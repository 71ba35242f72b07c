// The topology section of the cluster metadata: which nodes hold rows, and which are joining or leaving. A node that
// knows an epoch therefore knows that epoch's replicas.

import Base
import Ring

public struct DataHosts: Hashable, Sendable {
  /// Host ids: who was a member when the first table was made, and who has joined since. Empty while there is no table:
  /// then whoever comes is taken in.
  public var ids: [UUID] = []
  /// The same and those who have joined since, as they were then, with the tokens that they were given. Clusters of the
  /// first release have those alone who have joined since: the others' tokens are drawn (`Member.tokens`).
  public var joined: [Member] = []
  /// Host ids of those who have left, and are not taken in again.
  public var left: [UUID] = []
  private static let maxLeft = 1_000
  /// All nodes that move at the same time share it.
  public var transition: Transition?
  /// Who has an older schema would ask the wrong replicas, and is refused by them.
  public var leastEpoch: UInt32 = 0
  /// The metadata log that goes on, where one was lost with most of who kept it; nil: there was never another.
  public var log: UUID?

  public init(_ ids: [UUID] = []) { self.ids = ids }

  /// When the last table is dropped.
  var withoutTables: DataHosts {
    if transition != nil { return self }
    var hosts = DataHosts()
    hosts.left = left
    return hosts
  }

  /// Whether a metadata log has changed who holds rows: so there is one, whoever keeps it.
  public var haveLog: Bool { transition != nil || leastEpoch > 0 || log != nil }

  /// A member with the tokens that it was given, whatever it says of itself.
  public func placed(_ member: Member) -> Member {
    let places = (transition?.newcomers ?? []) + joined
    guard let place = places.first(where: { $0.hostID == member.hostID }) else { return member }
    var member = member
    member.tokens = place.tokens
    return member
  }

  /// The first table is made, or who holds rows was never written down.
  mutating func begin(_ members: [Member]) {
    guard ids.isEmpty else { return }
    ids = members.map(\.hostID)
    joined = members
  }

  /// Whether a node may have a share of the rows, or fetch one.
  public func admits(_ hostID: UUID) -> Bool {
    if left.contains(hostID) { return false }
    return ids.isEmpty || ids.contains(hostID) || transition?.isJoining(hostID) ?? false
  }

  /// Whether these nodes can be added to the move that is under way.
  public func accepts(_ addition: Transition.Addition) -> Bool {
    transition?.accepts(addition) == true && addition.leaving.allSatisfy(ids.contains)
      && !addition.joining.contains { admits($0.hostID) || left.contains($0.hostID) }
  }

  /// The next epoch's; nil where there is nothing to do.
  /// - Parameter members: all who are members now, with the tokens that they are to have.
  func applying(_ change: HostsChange, epoch: UInt32, members: [Member]) throws(SchemaConflict) -> DataHosts? {
    var next = self
    switch change {
    case .join(let member):
      if admits(member.hostID) { return nil }
      return try beginning(Transition(joining: [member], since: epoch + 1), members)
    case .replace(let name, let member):
      if admits(member.hostID) { return nil }
      guard let old = UUID(name) else { throw SchemaConflict(.memberMissing) }
      return try beginning(Transition(joining: [member], leaving: [old], isLost: true, since: epoch + 1), members)
    // The leader turns a machine's arrivals into one `admit`.
    case .arrive: return nil
    case .admit(let newcomers, let dead):
      if newcomers.allSatisfy({ admits($0.hostID) }) { return nil }
      if newcomers.contains(where: { admits($0.hostID) }) { throw SchemaConflict(.membersMove) }
      let asked = Transition(joining: newcomers, leaving: dead, isLost: !dead.isEmpty, since: epoch + 1)
      return try beginning(asked, members)
    case .extend(let addition, let since):
      guard transition?.since == since, accepts(addition) else { throw SchemaConflict(.membersMove) }
      next.transition?.addition = addition
      next.transition?.addition?.since = epoch + 1
      return next
    case .leave(let hostIDs, let isLost):
      var leaving = transition?.isLost == isLost ? transition?.leaving ?? [] : []
      if let addition = transition?.addition, addition.isLost == isLost { leaving += addition.leaving }
      if hostIDs.allSatisfy({ left.contains($0) || leaving.contains($0) }) { return nil }
      if let transition, hostIDs.contains(where: transition.isJoining), transition.step != .reading {
        return try applying(.giveUp(since: transition.since(forNewcomers: hostIDs)), epoch: epoch, members: members)
      }
      return try beginning(Transition(leaving: hostIDs, isLost: isLost, since: epoch + 1), members)
    case .abandon(let hostIDs):
      return try applying(.leave(hostIDs, isLost: true), epoch: epoch, members: members)
    case .ready(let hostID, let since):
      guard transition?.since == since, !(transition?.ready.contains(hostID) ?? true) else { return nil }
      next.transition?.ready.append(hostID)
      return next
    case .proceed(let since):
      guard let transition, transition.latest == since else { return nil }
      if transition.isToBeSettled {
        next.leastEpoch = transition.since
        next.transition?.settled = epoch + 1
        return next
      }
      next.transition = transition.next(since: epoch + 1)
      if next.transition == nil { next.end(transition) }
      return next
    case .giveUp(let since) where transition?.addition?.since == since:
      next.transition?.addition = nil
      return next
    case .giveUp(let since):
      guard let transition, transition.since == since, transition.step != .reading else { return nil }
      // Nobody would ask again for a keyspace's copies.
      next.transition = transition.respread.map { Transition($0, since: epoch + 1) }
      return next
    }
  }

  /// - Parameter members: all who are members now, with the tokens that they are to have.
  func beginning(_ asked: Transition, _ members: [Member] = []) throws(SchemaConflict) -> DataHosts {
    var next = self
    next.transition = asked
    if let transition {
      if let both = transition.joined(by: asked) {
        next.transition = both
      } else if transition.isLost || transition.step == .reading || !asked.isLost {
        // Who takes a lost one's place comes first: others may be waiting for its rows, and ask again.
        throw SchemaConflict(.membersMove)
      }
    }
    if asked.joining.contains(where: { left.contains($0.hostID) }) { throw SchemaConflict(.memberGone) }
    // Without tables whoever is there was a member until now.
    next.begin(members)
    guard asked.leaving.allSatisfy(next.ids.contains) else { throw SchemaConflict(.memberMissing) }
    return next
  }

  /// The topology after a keyspace with tables gets another placement: new replicas are filled before they are read.
  /// - Parameter after: nil if the keyspace is dropped.
  func respreading(
    _ keyspace: String, from before: Placement, to after: Placement?, since epoch: UInt32
  ) throws(SchemaConflict) -> DataHosts {
    guard before != after else { return self }
    if let transition, let respread = transition.respread, respread.keyspace == keyspace,
      after == nil || after == respread.before && transition.step != .reading
    {
      // The keyspace is dropped, or the change under way is taken back.
      var next = self
      next.transition = nil
      return next
    }
    guard after != nil else { return self }
    return try beginning(Transition(Transition.Respread(keyspace: keyspace, before: before), since: epoch))
  }

  /// The unfinished replication change that the next topology drops because another transition goes first.
  func respread(cancelledBy next: DataHosts) -> Transition.Respread? {
    guard let transition, transition.step != .reading, next.transition?.respread == nil else { return nil }
    return transition.respread
  }

  private mutating func end(_ transition: Transition) {
    ids += transition.joining.map(\.hostID)
    joined += transition.joining
    ids.removeAll(where: transition.leaving.contains)
    joined.removeAll { transition.leaving.contains($0.hostID) }
    left = Array((left + transition.leaving).suffix(Self.maxLeft))
  }
}

/// A step of who holds rows.
public enum HostsChange: Equatable, Sendable {
  /// A node that has no share of the rows wants one.
  case join(Member)
  /// The same, in the place of a dead one: its host id, or its address, for which the log's leader puts the id.
  case replace(String, by: Member)
  /// A node asks to join with the others of its machine.
  case arrive(Arrival)
  /// These nodes join in one move, in which these dead ones leave.
  case admit([Member], replacing: [UUID])
  /// Adds nodes to the move whose streaming began with this epoch. Only the leader proposes it.
  case extend(Transition.Addition, since: UInt32)
  /// All of these or none.
  /// - Parameter isLost: they are dead, and others say so.
  case leave([UUID], isLost: Bool)
  /// All of these are lost for good: they leave though fewer copies than wanted are left.
  case abandon([UUID])
  /// A host has done its part of the step that began with this epoch.
  case ready(UUID, since: UInt32)
  /// What began with this epoch is over (`Transition.latest`).
  case proceed(since: UInt32)
  /// What is under way cannot be ended now: a keyspace's copies begin anew, and nodes ask again.
  case giveUp(since: UInt32)
}

extension DataHosts {
  static let maxHosts = 10_000

  /// The oldest version of the base record that can hold this topology, so that older releases can read it.
  var recordVersion: UInt8 {
    if log != nil { return 5 }
    return self == DataHosts(ids) ? 3 : 4
  }

  /// - Parameter version: the base record's; before 4 nobody could join or leave.
  func encode(to writer: inout ByteWriter, version: UInt8) {
    writer.list(ids)
    guard version >= 4 else { return }
    writer.list(joined)
    writer.list(left)
    writer.optional(transition)
    writer.uint32(leastEpoch)
    if version >= 5, let log { writer.uuid(log) }
  }

  init(from reader: inout ByteReader, version: UInt8) throws(DecodeError) {
    ids = try reader.list(max: Self.maxHosts)
    guard version >= 4 else { return }
    joined = try reader.list(max: Self.maxHosts)
    left = try reader.list(max: Self.maxHosts)
    transition = try reader.optional()
    leastEpoch = try reader.uint32()
    if version >= 5 { log = try reader.uuid() }
  }
}

extension HostsChange {
  func encode(to writer: inout ByteWriter) {
    switch self {
    case .join(let member):
      writer.uint8(1)
      member.encode(to: &writer)
    case .replace(let name, let member):
      writer.uint8(2)
      writer.lengthPrefixed(name)
      member.encode(to: &writer)
    case .leave(let hostIDs, let isLost):
      writer.uint8(3)
      writer.list(hostIDs)
      writer.flag(isLost)
    case .ready(let hostID, let since):
      writer.uint8(4)
      writer.uuid(hostID)
      writer.uint32(since)
    case .proceed(let since):
      writer.uint8(5)
      writer.uint32(since)
    case .giveUp(let since):
      writer.uint8(6)
      writer.uint32(since)
    case .abandon(let hostIDs):
      writer.uint8(7)
      writer.list(hostIDs)
    case .arrive(let arrival):
      writer.uint8(8)
      arrival.encode(to: &writer)
    case .admit(let newcomers, let dead):
      writer.uint8(9)
      writer.list(newcomers)
      writer.list(dead)
    case .extend(let addition, let since):
      writer.uint8(10)
      addition.encodeNodes(to: &writer)
      writer.uint32(since)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    let most = DataHosts.maxHosts
    switch try reader.uint8() {
    case 1: self = .join(try Member(from: &reader))
    case 2: self = .replace(try reader.lengthPrefixedString(), by: try Member(from: &reader))
    case 3: self = .leave(try reader.list(max: most), isLost: try reader.flag())
    case 4: self = .ready(try reader.uuid(), since: try reader.uint32())
    case 5: self = .proceed(since: try reader.uint32())
    case 6: self = .giveUp(since: try reader.uint32())
    case 7: self = .abandon(try reader.list(max: most))
    case 8: self = .arrive(try Arrival(from: &reader))
    case 9: self = .admit(try reader.list(max: most), replacing: try reader.list(max: most))
    case 10: self = .extend(try Transition.Addition(nodesFrom: &reader), since: try reader.uint32())
    default: throw .badValue("topology change")
    }
  }
}
