// Whose read comes next, and which results are built at all: so that no client takes the node's time from the others,
// nor its memory by asking for what it does not fetch.
//
// Most reads are small and begin at once. What this node reads within one turn of its loop is bounded, though; over
// that a read waits for the next turns, in which clients come one after the other, and those that ask for large results
// after all others. A large result also needs room, out of one budget for the whole node, from its first portion until
// its client has fetched it. While there is none, what was read of it is let go, and is read anew once there is: what
// waits takes next to no memory. Who waits for too long is told OVERLOADED; whose connection has ended waits no more.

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
}

/// Loop-bound.
public final class ReadTurns {
  public struct Limits: Sendable {
    /// Large results on the whole node: being built, or waiting to be fetched.
    public var maxResultBytes = 96 << 20
    /// Who has more to fetch gets no further large result.
    public var maxUnsentBytes = 8 << 20
    /// What this node's replica reads for clients in one turn of the loop.
    var maxTurnBytes = 2 << 20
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
    /// Room that is needed first; 0 for none.
    var bytes: Int
    var deadline: Instant
    var go: (Result<Room?, QueryFailure>) -> Void
  }

  /// Room for one result, given back with the last reference to it.
  final class Room {
    private let turns: ReadTurns
    private let receiver: (any ResultReceiver)?
    private var bytes: Int

    fileprivate init(_ turns: ReadTurns, _ receiver: (any ResultReceiver)?, bytes: Int) {
      self.turns = turns
      self.receiver = receiver
      self.bytes = bytes
      turns.reservedBytes += bytes
    }

    deinit {
      turns.reservedBytes -= bytes
      if let receiver { turns.holders[ObjectIdentifier(receiver)] = receiver }
      turns.hasRoom()
    }

    /// - Returns: false where there is not so much; then it is as before.
    func holds(_ wanted: Int) -> Bool {
      if wanted <= bytes { return true }
      guard turns.hasRoom(for: wanted - bytes, beside: bytes) else { return false }
      turns.reservedBytes += wanted - bytes
      bytes = wanted
      return true
    }
  }

  private let limits: Limits
  private let clock: any Clock
  private let timers: any Timers
  /// What the reads of this turn came to, as far as they were done here.
  public var localReads = ReadWork()
  /// Reads of clients that have asked for nothing large, as far as is known.
  private var small = FairQueue<ObjectIdentifier, Waiting>()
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

  /// Whether a read may begin without waiting.
  func isOpen(isLarge: Bool) -> Bool {
    localReads.bytes < limits.maxTurnBytes && small.isEmpty && (!isLarge || large.isEmpty)
  }

  /// The loop's turn is over: the next may read as much again.
  public func endTurn() { localReads.bytes = 0 }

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

  /// - Parameters:
  ///   - bytes: room that is needed first; 0 for none.
  ///   - go: called once, in a later turn, with that room, or with why the read is not to be.
  func wait(
    _ receiver: (any ResultReceiver)?, for bytes: Int, isLarge: Bool,
    _ go: @escaping (Result<Room?, QueryFailure>) -> Void
  ) {
    let waiting = Waiting(receiver: receiver, bytes: bytes, deadline: clock.now + limits.maxWait, go: go)
    let client = ObjectIdentifier(receiver ?? self)
    if isLarge || large.count(of: client) > 0 || holders[client] != nil {
      large.append(waiting, of: client)
    } else {
      small.append(waiting, of: client)
    }
    arm(after: bytes == 0 ? .zero : Self.lookInterval)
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
    // Who waited has this share whatever newcomers have read.
    endTurn()
    endThoseOver()
    while localReads.bytes < limits.maxTurnBytes, let next = small.takeNext() { next.go(.success(nil)) }
    // One at least: however many small reads there are, large results are built too.
    repeat {
      var room: Room?
      let next = large.takeNext { waiting in
        if waiting.bytes > 0 { room = self.room(of: waiting.bytes, for: waiting.receiver) }
        return waiting.bytes == 0 || room != nil
      }
      guard let next else { break }
      next.go(.success(room))
    } while localReads.bytes < limits.maxTurnBytes
    if !small.isEmpty || !isOpen(isLarge: false) { arm(after: .zero) }
    if !large.isEmpty { arm(after: Self.lookInterval) }
  }

  private func endThoseOver() {
    let gone = QueryFailure.request(.overloaded("The client has disconnected"))
    let isGone = { (waiting: Waiting) in waiting.receiver?.isGone ?? false }
    for over in small.takeAll(where: isGone) + large.takeAll(where: isGone) { over.go(.failure(gone)) }
    let now = clock.now
    let late = large.takeAll { $0.bytes > 0 && now >= $0.deadline }
    for over in late {
      let text =
        "Too many large results are waiting for clients to read them; retry, use another node, or request less data"
      over.go(.failure(.request(.overloaded(text))))
    }
  }
}
