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
  public var latest: UInt32 { settled ?? since }

  /// Where a keyspace's copies were, if they are to be others.
  public func former(of keyspace: String) -> Placement? {
    respread.flatMap { $0.keyspace == keyspace ? $0.before : nil }
  }

  public func isJoining(_ hostID: UUID) -> Bool { joining.contains { $0.hostID == hostID } }

  /// Whether others have to be refused before the next step: those that would write past who gains a range, and those
  /// that would read from who gives one up.
  public var isToBeSettled: Bool { settled == nil && (step == .writing || step == .reading) }

  /// The next step; nil behind the last.
  public func next(since: UInt32) -> Transition? {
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

extension Transition {
  static let maxHosts = 10_000

  public func encode(to writer: inout ByteWriter) {
    writer.count(joining.count)
    for member in joining { member.encode(to: &writer) }
    writer.count(leaving.count)
    for host in leaving { writer.uuid(host) }
    writer.flag(isLost)
    writer.flag(respread != nil)
    if let respread {
      writer.lengthPrefixed(respread.keyspace)
      respread.before.encode(to: &writer)
    }
    writer.uint8(step.rawValue)
    writer.uint32(since)
    writer.uint32(settled ?? 0)
    writer.count(ready.count)
    for host in ready { writer.uuid(host) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    var joining: [Member] = []
    for _ in 0..<(try reader.count(max: Self.maxHosts)) { joining.append(try Member(from: &reader)) }
    var leaving: [UUID] = []
    for _ in 0..<(try reader.count(max: Self.maxHosts)) { leaving.append(try reader.uuid()) }
    let isLost = try reader.flag()
    var respread: Respread?
    if try reader.flag() {
      respread = Respread(keyspace: try reader.lengthPrefixedString(), before: try Placement(from: &reader))
    }
    guard let step = Step(rawValue: try reader.uint8()) else { throw .badValue("topology change step") }
    self.init(joining: joining, leaving: leaving, isLost: isLost, since: try reader.uint32())
    self.respread = respread
    self.step = step
    let settled = try reader.uint32()
    self.settled = settled == 0 ? nil : settled
    for _ in 0..<(try reader.count(max: Self.maxHosts)) { ready.append(try reader.uuid()) }
  }
}
