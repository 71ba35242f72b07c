// Keeps the URLs of a renewed stream working after their own pass has expired, for players that cannot rewrite them.
//
// An expiry is looked up in the background once half of its time has passed. So a running player never waits for it,
// and has time in hand when an outage begins. A player that does rewrite its URLs causes no lookups.

import Base
import Media
import Web
import World

/// Loop-bound.
final class URLExpiries {
  /// Seconds since 1970.
  private struct Expiry {
    var endsAt: Int64 = 0
    var nextLookupAt: Int64 = 0
    /// When a lookup last succeeded.
    var confirmedAt: Int64 = 0
    var didLastLookupFail = false
  }

  /// About 8 MiB. An evicted stream is looked up again.
  private static let maxStreams = 65_536

  private let authority: any StreamAuthority
  private let world: World
  private let lookups: SharedWork<UUID, Void>
  private var expiries = BoundedCache<UUID, Expiry>(capacity: maxStreams)
  /// Refusals are not cached, because a player that renews after one retries at once.
  private var rates = RequestRates(perSecond: 1)

  init(authority: any StreamAuthority, world: World) {
    self.authority = authority
    self.world = world
    lookups = SharedWork(spawner: world.spawner)
  }

  func knownEnd(of stream: UUID, passEndsAt: Int64) -> Int64 {
    let now = authority.nowSeconds
    let isFresh = KnownStreams.isFresh(passEndsAt: passEndsAt, nowSeconds: now, passSeconds: authority.passSeconds)
    if isFresh || stream == MediaAddresses.fillPlayback { return passEndsAt }
    let margin = authority.passSeconds / 2
    var expiry = expiries.get(stream) ?? Expiry()
    let end = max(passEndsAt, expiry.endsAt)
    if now + margin >= end, now < end, now >= expiry.nextLookupAt {
      expiry.nextLookupAt = now + max(1, margin / 5)
      expiries.set(stream, expiry)
      world.spawner.spawn { await self.lookUp(stream) }
    }
    return end
  }

  /// - Returns: when the URL expires.
  /// - Throws: 403, which ends a native player's playback; or 503 if the stream may have been renewed.
  func admit(_ stream: UUID, passEndsAt: Int64) async throws(Problem) -> Int64 {
    var end = knownEnd(of: stream, passEndsAt: passEndsAt)
    if authority.honours(end) { return end }
    if stream != MediaAddresses.fillPlayback { await lookUp(stream) }
    end = knownEnd(of: stream, passEndsAt: passEndsAt)
    if authority.honours(end) { return end }
    if let expiry = expiries.get(stream), expiry.didLastLookupFail, expiry.confirmedAt < end {
      throw StreamMeters.unavailable
    }
    throw MediaAddresses.Refusal.expired.problem
  }

  /// A failure leaves the known expiry as it is.
  private func lookUp(_ stream: UUID) async {
    try? await lookups.value(for: stream) { [self] in
      guard rates.take(stream.description, now: world.clock.now) else { return }
      let allowance = try? await authority.check(StreamCheck(streamID: stream))
      var expiry = expiries.get(stream) ?? Expiry()
      expiry.didLastLookupFail = allowance == nil
      if let allowance {
        expiry.endsAt = max(expiry.endsAt, allowance.endsAt)
        expiry.confirmedAt = authority.nowSeconds
      }
      expiries.set(stream, expiry)
    }
  }
}
