// How the ring changes while it holds data, as the metadata log has it: nodes come, or some go, or one takes the place
// of another, or a keyspace's copies go elsewhere. It happens step by step, so that whoever knows a step and whoever
// knows only the one before never miss one another's writes.

import Base

public struct Transition: Hashable, Sendable {
  public enum Step: UInt8, Sendable {
    /// Who gains ranges gets the schema: until then it would refuse what is written.
    case learning = 0
    /// What is written into a range goes besides to who will have it.
    case writing = 1
    /// All do so; who gains ranges fetches what was written before.
    case filling = 2
    /// They have everything, and are read; who gives ranges up gets their writes still.
    case reading = 3
  }

  /// A keyspace whose copies are to be others; where they were.
  public struct Respread: Hashable, Sendable {
    public var keyspace: String
    public var before: Placement

    public init(keyspace: String, before: Placement) {
      self.keyspace = keyspace
      self.before = before
    }
  }

  /// Nodes that are to be added to a move that is streaming. They do not affect placement until `next`.
  public struct Addition: Hashable, Sendable {
    public var joining: [Member]
    public var leaving: [UUID]
    public var isLost: Bool
    /// The epoch that announced it.
    public var since: UInt32 = 0

    public init(joining: [Member] = [], leaving: [UUID] = [], isLost: Bool = false) {
      self.joining = joining
      self.leaving = leaving
      self.isLost = isLost
    }
  }

  /// A move ends when all its nodes are done, so only the removal of dead nodes makes it larger than this.
  public static let maxMovers = 256

  /// Who comes.
  public private(set) var joining: [Member]
  /// Who goes.
  public private(set) var leaving: [UUID]
  /// Who goes is dead: neither its rows nor its word are waited for.
  public let isLost: Bool
  public private(set) var respread: Respread?
  public internal(set) var step = Step.learning
  /// The epoch with which the step began.
  public private(set) var since: UInt32
  /// The epoch from which on whoever does not know the step is refused.
  public var settled: UInt32?
  /// Who has said in this step that it has what it gains, or has handed over what it owed.
  public var ready: [UUID] = []
  public var addition: Addition?
  /// The epoch of the streaming step that the last addition interrupted. No write has skipped a new replica since then.
  public private(set) var resumes: UInt32?

  public init(joining: [Member] = [], leaving: [UUID] = [], isLost: Bool = false, since: UInt32) {
    self.joining = joining
    self.leaving = leaving
    self.isLost = isLost
    self.since = since
  }

  public init(_ respread: Respread, since: UInt32) {
    self.init(since: since)
    self.respread = respread
  }

  /// What everybody who matters must know before it goes on.
  public var latest: UInt32 { addition?.since ?? settled ?? since }

  /// The joining nodes, with those of the addition.
  public var newcomers: [Member] { joining + (addition?.joining ?? []) }

  /// Where a keyspace's copies were, if they are to be others.
  public func former(of keyspace: String) -> Placement? {
    respread.flatMap { $0.keyspace == keyspace ? $0.before : nil }
  }

  public func isJoining(_ hostID: UUID) -> Bool { newcomers.contains { $0.hostID == hostID } }

  public func isLeaving(_ hostID: UUID) -> Bool {
    leaving.contains(hostID) || addition?.leaving.contains(hostID) == true
  }

  /// The epoch that names the part to abort if these newcomers cannot join: the addition, or else the whole move.
  public func since(forNewcomers hostIDs: [UUID]) -> UInt32 {
    guard let addition, !joining.contains(where: { hostIDs.contains($0.hostID) }) else { return since }
    return addition.since
  }

  /// Joins go with joins and departures with departures. Neither may delay the removal of a dead node, but that can be
  /// added to a join or to another removal.
  public func accepts(_ other: Addition) -> Bool {
    guard step == .filling, addition == nil, respread == nil, !other.leaving.contains(where: leaving.contains) else {
      return false
    }
    if other.isLost { return isLost || leaving.isEmpty }
    let movers = joining.count + leaving.count + other.joining.count + other.leaving.count
    return !isLost && joining.isEmpty == other.joining.isEmpty && movers <= Self.maxMovers
  }

  /// One move for both, which sends writes to all their new replicas.
  public func adding(_ other: Addition, since: UInt32) -> Transition {
    var both = Transition(
      joining: joining + other.joining, leaving: leaving + other.leaving, isLost: isLost || other.isLost, since: since)
    both.step = .writing
    both.resumes = self.since
    return both
  }

  /// Whether others have to be refused before the next step: those that would write past who gains a range, and those
  /// that would read from who gives one up.
  public var isToBeSettled: Bool { settled == nil && (step == .writing || step == .reading) }

  /// The next step; nil behind the last.
  public func next(since: UInt32) -> Transition? {
    if let addition { return adding(addition, since: since) }
    guard let step = Step(rawValue: step.rawValue + 1) else { return nil }
    var next = self
    next.step = step
    next.since = since
    next.settled = nil
    next.ready = []
    return next
  }

  /// This one and another that goes the same way with it; nil where it must wait. Nodes that come together fetch only
  /// what they will keep.
  public func joined(by other: Transition) -> Transition? {
    guard step == .learning, !isLost, !other.isLost, respread == nil, other.respread == nil,
      joining.isEmpty == other.joining.isEmpty
    else { return nil }
    // Two who ask at once are given the same tokens: one of them asks again.
    let taken = Set(joining.flatMap(\.tokens))
    guard other.joining.allSatisfy({ taken.isDisjoint(with: $0.tokens) }) else { return nil }
    var both = self
    both.joining += other.joining
    both.leaving += other.leaving
    both.since = other.since
    return both
  }
}

extension Transition: ByteCodable {
  static let maxHosts = 10_000
  /// Set in the step's byte if `resumes` and `addition` follow.
  private static let extendedFlag: UInt8 = 0x80

  public func encode(to writer: inout ByteWriter) {
    Addition(joining: joining, leaving: leaving, isLost: isLost).encodeNodes(to: &writer)
    writer.flag(respread != nil)
    if let respread {
      writer.lengthPrefixed(respread.keyspace)
      respread.before.encode(to: &writer)
    }
    let isExtended = resumes != nil || addition != nil
    writer.uint8(step.rawValue | (isExtended ? Self.extendedFlag : 0))
    writer.uint32(since)
    writer.uint32(settled ?? 0)
    writer.list(ready)
    guard isExtended else { return }
    writer.uint32(resumes ?? 0)
    writer.flag(addition != nil)
    guard let addition else { return }
    addition.encodeNodes(to: &writer)
    writer.uint32(addition.since)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    let nodes = try Addition(nodesFrom: &reader)
    var respread: Respread?
    if try reader.flag() {
      respread = Respread(keyspace: try reader.lengthPrefixedString(), before: try Placement(from: &reader))
    }
    let stepByte = try reader.uint8()
    guard let step = Step(rawValue: stepByte & ~Self.extendedFlag) else { throw .badValue("topology change step") }
    self.init(joining: nodes.joining, leaving: nodes.leaving, isLost: nodes.isLost, since: try reader.uint32())
    self.respread = respread
    self.step = step
    let settled = try reader.uint32()
    self.settled = settled == 0 ? nil : settled
    ready = try reader.list(max: Self.maxHosts)
    guard stepByte & Self.extendedFlag != 0 else { return }
    let resumes = try reader.uint32()
    self.resumes = resumes == 0 ? nil : resumes
    guard try reader.flag() else { return }
    addition = try Addition(nodesFrom: &reader)
    addition?.since = try reader.uint32()
  }
}

extension Transition.Addition {
  public func encodeNodes(to writer: inout ByteWriter) {
    writer.list(joining)
    writer.list(leaving)
    writer.flag(isLost)
  }

  public init(nodesFrom reader: inout ByteReader) throws(DecodeError) {
    self.init()
    joining = try reader.list(max: Transition.maxHosts)
    leaving = try reader.list(max: Transition.maxHosts)
    isLost = try reader.flag()
  }
}
