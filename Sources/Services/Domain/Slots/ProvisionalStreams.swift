// Which streams may play without a quorum, by what one replica knows. `OutageGrace` decides when that is asked.

import AccountRecords
import Base
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
public struct ProvisionalStreams {
  /// Takes the place of a lease for a stream that has no slot in its account.
  static let unconfirmedLease = "unconfirmed"

  let store: AccountStore
  let leases: StreamLeases
  let session: StrongSession
  let seller: (any PlanSeller)?
  let takeDowns: TakeDowns
  /// Nil unless the operator allows them.
  let starts: OutageStarts?
  let clock: any Clock
  let turns = Turns<UUID>()

  /// - Returns: false if the replica does not confirm the device's session.
  /// - Throws: `StreamRefusal`, or if the title is known to be taken down.
  public func begin(_ start: OutageStart, limit: Int) async throws -> Bool {
    await turns.wait(for: start.userID)
    defer { turns.end(start.userID) }
    let record = try await store.lastKnown(start.userID)
    guard let starts, record.signIns.contains(where: { $0.id == start.stream.sessionID }) else { return false }
    try await takeDowns.checkLastKnown(start.stream.videoID)
    let all = await streams(in: record, of: start.userID)
    if all.contains(where: { start.stream.isLate(after: $0, by: clock) }) { throw StreamRefusal.superseded }
    let others = try await live(among: all.filter { !$0.isSameDevice(as: start.stream) })
    guard others.count < limit else { throw StreamRefusal.full(others) }
    var start = start
    start.stream.heldUntilMilliseconds = clock.wallMilliseconds + StreamLeases.milliseconds
    try await starts.add(start)
    return true
  }

  /// - Returns: nil unless the stream may go on.
  /// - Throws: if its title is known to be taken down, or its plan to be gone or smaller.
  func stream(_ id: UUID, of userID: UUID) async throws -> (stream: PlayingStream, hasSlot: Bool)? {
    let record = try await store.lastKnown(userID)
    let all = await streams(in: record, of: userID)
    guard !PlayingStream.isTooOld(id, by: clock), let stream = all.first(where: { $0.id == id }) else { return nil }
    // A paused stream stays in the account after a later one has taken its slot, and so does any without a quorum.
    let limit = stream.plan?.limits.maxStreams ?? 1
    if stream.budget != nil, all.count(where: { $0.heldUntilMilliseconds > stream.heldUntilMilliseconds }) >= limit {
      return nil
    }
    if all != record.streams, all.count > limit, try await live(among: all.filter { $0.id != id }).count >= limit {
      return nil
    }
    try await takeDowns.checkLastKnown(stream.videoID)
    let cell = seller == nil ? nil : try await PlanCell(userID, session, reading: .lastKnown, seller: seller)
    guard try await stream.compared(with: cell) != .smaller else { throw StreamRefusal.planChanged }
    return (stream, record.streams.contains(stream))
  }

  /// Whether a stream that its account lacks may have begun without a quorum. It only chooses between two refusals.
  func isUnconfirmed(_ id: UUID, of userID: UUID, lease: String?) async -> Bool {
    if let start = (try? await starts?.newest(of: userID))?.first(where: { $0.stream.id == id }) {
      return !start.isEnded
    }
    guard lease == nil else { return lease == Self.unconfirmedLease }
    // Its first heartbeat may come before the record does, from a node that is cut off.
    let age = clock.wallMilliseconds - (TimeUUIDs.milliseconds(of: id) ?? 0)
    return starts != nil && age < StreamLeases.milliseconds
  }

  /// Each device's newest.
  private func streams(in record: AccountRecord, of userID: UUID) async -> [PlayingStream] {
    var all = record.streams
    var devices: Set<UUID?> = []
    for start in (try? await starts?.newest(of: userID)) ?? [] where devices.insert(start.stream.sessionID).inserted {
      var stream = start.stream
      guard !start.isChecked, !start.isEnded, let signIn = record.signIns.first(where: { $0.id == stream.sessionID }),
        !all.contains(where: { $0.isSameDevice(as: stream) && $0.heldUntilMilliseconds >= stream.heldUntilMilliseconds }
        )
      else { continue }
      stream.device = signIn.device
      all = all.filter { !$0.isSameDevice(as: stream) } + [stream]
    }
    return all
  }

  private func live(among streams: [PlayingStream]) async throws -> [PlayingStream] {
    var live: [PlayingStream] = []
    for stream in streams {
      let end = try await leases.lastKnownEnd(of: stream) + AccountStore.skewMilliseconds
      // Nothing extends the lease of a metered stream now, so it counts while it could play.
      if end > clock.wallMilliseconds || stream.canResume(atMilliseconds: clock.wallMilliseconds) {
        live.append(stream)
      }
    }
    return live
  }
}
