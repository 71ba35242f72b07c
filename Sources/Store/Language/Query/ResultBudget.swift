// Bounds the memory of large results, so that no client takes it by asking for what it does not fetch.
//
// A large result needs room in one budget for the whole node, from its first portion until its client has fetched it.
// While there is none, what was read is dropped and read again later, so a waiting query holds almost no memory.
// A query that waits too long gets OVERLOADED.

import Base
import Data
import Sessions
import World

/// Who a result is for.
public protocol ResultReceiver: AnyObject {
  /// Nobody is there to fetch it any more.
  var isGone: Bool { get }
  /// Bytes of results that are made and not fetched.
  var unsentBytes: Int { get }
  var session: ClientSession? { get }
}

/// Loop-bound.
public final class ResultBudget {
  public struct Limits: Sendable {
    /// Large results on the whole node: being built, or waiting to be fetched.
    public var maxResultBytes = 96 << 20
    /// Who has more to fetch gets no further large result.
    public var maxUnsentBytes = 8 << 20
    /// For a large result to wait for room.
    var maxWait: Duration = .seconds(10)

    public init() {}
  }

  /// A result of more bytes is large.
  static let largeBytes = 64 << 10
  /// Large results that one client may wait for.
  private static let maxWaitingOfOne = 8
  /// What may wait for one client whatever waits for the others.
  private static let grantedBytes = 256 << 10
  /// The room of a result that is being built grows by so much.
  static let stepBytes = 4 << 20
  /// Between looks whether there is room, where nobody says so.
  private static let lookInterval = Duration.milliseconds(50)

  private struct Waiting {
    var receiver: (any ResultReceiver)?
    var bytes: Int
    var deadline: Instant
    var go: (Result<Room, QueryFailure>) -> Void
  }

  /// Room for one result, given back with the last reference to it.
  final class Room {
    private let budget: ResultBudget
    private let receiver: (any ResultReceiver)?
    private var bytes: Int

    fileprivate init(_ budget: ResultBudget, _ receiver: (any ResultReceiver)?, bytes: Int) {
      self.budget = budget
      self.receiver = receiver
      self.bytes = bytes
      budget.reservedBytes += bytes
    }

    deinit {
      budget.reservedBytes -= bytes
      if let receiver { budget.holders[ObjectIdentifier(receiver)] = receiver }
      budget.hasRoom()
    }

    /// - Returns: false where there is not so much; then it is as before.
    func holds(_ wanted: Int) -> Bool {
      if wanted <= bytes { return true }
      guard budget.hasRoom(for: wanted - bytes, beside: bytes) else { return false }
      budget.reservedBytes += wanted - bytes
      bytes = wanted
      return true
    }
  }

  private let limits: Limits
  private let clock: any Clock
  private let timers: any Timers
  private var large = FairQueue<ObjectIdentifier, Waiting>()
  private var reservedBytes = 0
  /// Who may have much to fetch.
  private var holders: [ObjectIdentifier: any ResultReceiver] = [:]
  private var timer: TimerToken?
  private var timerDue = Instant.never

  public init(clock: any Clock, timers: any Timers, limits: Limits = .init()) {
    self.clock = clock
    self.timers = timers
    self.limits = limits
  }

  // MARK: Room

  private var freeBytes: Int {
    for (id, holder) in holders where holder.unsentBytes <= Self.largeBytes { holders[id] = nil }
    return limits.maxResultBytes - reservedBytes - holders.values.reduce(0) { $0 + $1.unsentBytes }
  }

  /// A result that is larger than all the room there is may have it to itself.
  private func hasRoom(for more: Int, beside own: Int) -> Bool {
    let free = freeBytes
    return free >= more || free + own == limits.maxResultBytes
  }

  /// Nil where there is none now.
  func room(of bytes: Int, for receiver: (any ResultReceiver)?) -> Room? {
    guard receiver?.unsentBytes ?? 0 <= limits.maxUnsentBytes, hasRoom(for: bytes, beside: 0) else { return nil }
    return Room(self, receiver, bytes: bytes)
  }

  /// Whether the node takes more requests of a client that has so much to fetch.
  public func admits(_ receiver: any ResultReceiver, unsentBytes: Int) -> Bool {
    if !large.isEmpty, large.count(of: ObjectIdentifier(receiver)) >= Self.maxWaitingOfOne { return false }
    // From so much on streams tell when they are drained.
    guard unsentBytes > Self.grantedBytes else { return true }
    holders[ObjectIdentifier(receiver)] = receiver
    return freeBytes > 0
  }

  /// Somebody has fetched much, or has gone.
  public func hasRoom() { if !large.isEmpty { arm(after: .zero) } }

  // MARK: Waiting

  /// - Parameter go: called once, in a later turn, with the room or with the reason why there is none.
  func wait(_ receiver: (any ResultReceiver)?, for bytes: Int, _ go: @escaping (Result<Room, QueryFailure>) -> Void) {
    let entry = Waiting(receiver: receiver, bytes: bytes, deadline: clock.now + limits.maxWait, go: go)
    large.append(entry, of: ObjectIdentifier(receiver ?? self))
    arm(after: Self.lookInterval)
  }

  private func arm(after delay: Duration) {
    let due = clock.now + delay
    guard due < timerDue else { return }
    if let timer { timers.cancel(timer) }
    timerDue = due
    timer = timers.schedule(after: delay) { [weak self] in self?.turn() }
  }

  private func turn() {
    timer = nil
    timerDue = .never
    endThoseOver()
    while true {
      var room: Room?
      let next = large.takeNext { waiting in
        room = self.room(of: waiting.bytes, for: waiting.receiver)
        return room != nil
      }
      guard let next, let room else { break }
      next.go(.success(room))
    }
    if !large.isEmpty { arm(after: Self.lookInterval) }
  }

  private func endThoseOver() {
    let gone = QueryFailure.request(.overloaded("The client has disconnected"))
    let isGone = { (waiting: Waiting) in waiting.receiver?.isGone ?? false }
    for over in large.takeAll(where: isGone) { over.go(.failure(gone)) }
    let now = clock.now
    let late = large.takeAll { now >= $0.deadline }
    for over in late {
      let text =
        "Too many large results are waiting for clients to read them; retry, use another node, or request less data"
      over.go(.failure(.request(.overloaded(text))))
    }
  }
}
