// Titles that are kept on devices, to be watched without a network. A download is a licence for a title on one device
// that ends by itself; the device asks again before. The limit is looked at and the download added in one change of the
// account, as for streams, and those of a device go when it is signed out.

import AccountRecords
import Base
import Sessions
import World

/// The part of `Downloads` that playback uses, and that its tests replace.
public protocol DownloadSlots {
  func keep(_ download: Download, of userID: UUID, limit: Int) async throws -> Download
  func find(_ id: UUID, of userID: UUID, sessionID: UUID?) async throws -> Download
  func end(_ id: UUID, of userID: UUID) async throws
}

/// Loop-bound.
public final class Downloads: DownloadSlots {
  static let lifetimeMilliseconds: Int64 = 30 * 86_400_000
  /// So long the addresses of a download are good, also when it was given back.
  private static let addressMilliseconds: Int64 = 86_400_000

  private let store: AccountStore
  private let clock: any Clock

  public init(store: AccountStore, clock: any Clock) {
    self.store = store
    self.clock = clock
  }

  private func isLive(_ download: Download) -> Bool {
    download.expiresMilliseconds + AccountStore.skewMilliseconds > clock.wallMilliseconds
  }

  /// Lets a device keep a title for 30 days from now. Where it has the title already that download goes on.
  /// - Parameter limit: how many an account may have.
  /// - Returns: the download as it stands.
  /// - Throws: `DownloadRefusal`; `StreamRefusal.signedOut`; `request` where no quorum answers.
  public func keep(_ download: Download, of userID: UUID, limit: Int) async throws -> Download {
    guard limit > 0 else { throw DownloadRefusal.notInPlan }
    let until = clock.wallMilliseconds + Self.lifetimeMilliseconds
    return try await store.change(userID) { record in
      try record.check(download.sessionID)
      let known = record.downloads.first { $0.videoID == download.videoID && $0.isSameDevice(as: download) }
      if let known, known.expiresMilliseconds >= until { return (known, []) }
      let others = record.downloads.filter { isLive($0) && $0.id != known?.id }
      guard others.count < limit else { throw DownloadRefusal.full(others) }
      let returned = record.returnedUntil.filter { $0.value > clock.wallMilliseconds }
      if known == nil, others.count + returned.count >= 2 * limit, let first = returned.values.min() {
        throw DownloadRefusal.tooMany(waitMilliseconds: first - clock.wallMilliseconds)
      }
      var next = download
      next.id = known?.id ?? download.id
      next.expiresMilliseconds = until
      let gone = record.downloads.filter { !others.contains($0) && $0.id != next.id }
      let over = record.returnedUntil.keys.filter { returned[$0] == nil }.sorted { "\($0)" < "\($1)" }
      return (
        next,
        gone.map { AccountStore.remove($0, of: userID) } + over.map { AccountStore.remove(returned: $0, of: userID) }
          + [AccountStore.put(next, of: userID)]
      )
    }
  }

  /// What the device that asks keeps by this id, also where its time has run out.
  /// - Throws: as `keep`.
  public func find(_ id: UUID, of userID: UUID, sessionID: UUID?) async throws -> Download {
    let record = try await store.read(userID)
    try record.check(sessionID)
    // Else one place would do for a title on all devices.
    guard let download = record.downloads.first(where: { $0.id == id && $0.sessionID == sessionID }) else {
      throw DownloadRefusal.gone
    }
    return download
  }

  /// Gives one back, whichever device of the account keeps it.
  public func end(_ id: UUID, of userID: UUID) async throws {
    try await store.change(userID) { record in
      guard let download = record.downloads.first(where: { $0.id == id }) else { return ((), []) }
      let until = download.expiresMilliseconds - Self.lifetimeMilliseconds + Self.addressMilliseconds
      let rest = until > clock.wallMilliseconds ? [AccountStore.put(returned: id, until: until, of: userID)] : []
      return ((), [AccountStore.remove(download, of: userID)] + rest)
    }
  }

  public func kept(_ userID: UUID) async throws(QueryFailure) -> [Download] {
    try await store.read(userID).downloads.filter(isLive)
  }
}
