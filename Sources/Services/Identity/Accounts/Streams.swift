// How many may watch at once. A stream is a lease that its player renews; the limit is looked at and the stream added
// in one change of the account, so that of many who race no more than it are let in, on whatever node they ask.
//
// A lease ends by the clock, and nodes' clocks differ: others' are held to be there a while longer. Heartbeats
// extend it outside the account (StreamLeases.swift).

import Base
import Query
import Web
import World

/// What plays on a device.
public struct PlayingStream: Equatable, Sendable, OnDevice {
  /// The manifest's `playback_session_id`.
  public var id: UUID
  /// Nil for a token that no sign-in has made.
  public var sessionID: UUID?
  /// Its name, by which the account's people know it.
  public var device: String
  public var videoID: String
  /// The one that its manifest was cut to.
  public var plan: Plan?
  /// Since 1970; whoever lets it begin says it.
  var heldUntilMilliseconds: Int64 = 0

  public init(id: UUID, sessionID: UUID?, device: String, videoID: String) {
    self.id = id
    self.sessionID = sessionID
    self.device = device
    self.videoID = videoID
  }

  /// Whether the account's plan is no smaller than the one that it began with.
  fileprivate func isCovered(by current: Plan?) -> Bool {
    guard let current, let plan else { return true }
    return current.rank >= plan.rank
  }
}

/// Why there is no stream, or none any more.
public enum StreamRefusal: Error, Equatable, Sendable {
  /// As many play as the plan has.
  case full([PlayingStream])
  /// It was ended, or its time has run out and another has its place.
  case ended
  /// The account has a smaller plan by now.
  case planChanged
  /// The session that asks was ended.
  case signedOut
}

/// Loop-bound.
public final class Streams {
  /// A player renews each 20 s; who does not is gone within a minute.
  public static let leaseMilliseconds: Int64 = 45_000
  /// A playback keeps the pictures of the plan that it began with, so it ends some day.
  private static let maxPlaybackMilliseconds: Int64 = 24 * 3_600_000

  private let store: AccountStore
  let leases: StreamLeases
  private let clock: any Clock
  private let passSeconds: Int64
  /// Streams that fell silent and lost their place while their addresses were still good. Their players have crashed,
  /// or are cut off and play on beyond the limit: no node can tell which.
  private(set) var surplus = 0

  /// - Parameter passSeconds: how long a stream's addresses outlast its last renewal.
  public init(store: AccountStore, leases: StreamLeases, clock: any Clock, passSeconds: Int64 = 600) {
    self.leases = leases
    self.passSeconds = passSeconds
    self.store = store
    self.clock = clock
  }

  private var nowMilliseconds: Int64 { clock.wallMicroseconds / 1000 }

  /// Sorts streams by whether they hold their slots. The silent ones come with the real ends of their leases.
  private func sort(
    _ streams: [PlayingStream]
  ) async throws(QueryFailure) -> (live: [PlayingStream], silent: [PlayingStream]) {
    // Taken before the leases are read, so that every extension that was in time is seen.
    let limit = nowMilliseconds - AccountStore.skewMilliseconds
    var live: [PlayingStream] = []
    var silent: [PlayingStream] = []
    for var stream in streams {
      if stream.heldUntilMilliseconds <= limit, let extended = try await leases.heldUntilMilliseconds(of: stream.id) {
        stream.heldUntilMilliseconds = max(stream.heldUntilMilliseconds, extended)
      }
      if stream.heldUntilMilliseconds > limit { live.append(stream) } else { silent.append(stream) }
    }
    return (live, silent)
  }

  private func canFetch(_ stream: PlayingStream) -> Bool {
    stream.heldUntilMilliseconds - Self.leaseMilliseconds + passSeconds * 1000 > nowMilliseconds
  }

  /// Lets a device play.
  /// - Parameter limit: how many may at once.
  /// - Throws: `StreamRefusal`; `request` where no quorum answers.
  public func begin(_ stream: PlayingStream, of userID: UUID, limit: Int) async throws {
    var displaced = 0
    try await store.change(userID) { record in
      try record.check(stream.sessionID)
      if record.streams.contains(where: { $0.id == stream.id }) { return ((), []) }
      // A device plays one thing at a time: the next takes the place of the last.
      let (others, silent) = try await sort(record.streams.filter { !$0.isSameDevice(as: stream) })
      guard others.count < limit else { throw StreamRefusal.full(others) }
      var next = stream
      next.heldUntilMilliseconds = nowMilliseconds + Self.leaseMilliseconds
      let gone = silent + record.streams.filter { $0.isSameDevice(as: stream) }
      displaced = silent.count(where: canFetch)
      return ((), gone.map { AccountStore.remove($0, of: userID) } + [AccountStore.put(next, of: userID)])
    }
    surplus += displaced
  }

  /// Keeps a stream for longer.
  /// - Parameters:
  ///   - plan: the account's now; nil where plans are not sold.
  ///   - lease: the token of the last renewal.
  /// - Throws: as `begin`.
  func renew(
    _ id: UUID, of userID: UUID, sessionID: UUID?, on plan: Plan?, lease: String? = nil
  ) async throws -> PlayingStream {
    if let began = TimeUUIDs.milliseconds(of: id), began + Self.maxPlaybackMilliseconds < nowMilliseconds {
      throw StreamRefusal.ended
    }
    let until = nowMilliseconds + Self.leaseMilliseconds
    // Whatever is in doubt is decided below, which also names the reason for a refusal.
    if let lease, var stream = try await store.committedStream(id, of: userID), stream.sessionID == sessionID,
      stream.isCovered(by: plan),
      try await leases.extend(
        id, token: lease, until: until, keptSeconds: passSeconds + 2 * Self.leaseMilliseconds / 1000)
    {
      sometimes("stream renewed without consensus")
      stream.heldUntilMilliseconds = until
      return stream
    }
    return try await store.change(userID) { record in
      try record.check(sessionID)
      // One place is not for two devices.
      guard var stream = record.streams.first(where: { $0.id == id && $0.sessionID == sessionID }) else {
        throw StreamRefusal.ended
      }
      guard stream.isCovered(by: plan) else { throw StreamRefusal.planChanged }
      if stream.heldUntilMilliseconds >= until { return (stream, []) }
      stream.heldUntilMilliseconds = until
      return (stream, [AccountStore.put(stream, of: userID)])
    }
  }

  /// Ends a stream, whichever device of the account plays it.
  func end(_ id: UUID, of userID: UUID) async throws {
    try await store.change(userID) { record in
      ((), record.streams.filter { $0.id == id }.map { AccountStore.remove($0, of: userID) })
    }
  }

  func playing(_ userID: UUID) async throws(QueryFailure) -> [PlayingStream] {
    try await sort(store.read(userID).streams).live
  }
}
