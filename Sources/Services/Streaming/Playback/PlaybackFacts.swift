// Everything that decides whether a title may be played, and the decision, which does no I/O.

import Base
import Titles
import Viewers

struct PlaybackFacts {
  var feature: Feature
  /// What editors have said of the episode by itself, which can only be stricter.
  var episodeTitle: Title?
  var encode: EncodeRow?
  /// Serial reads. One that failed refuses the request only if nothing else has refused it before.
  var payer: Result<Payer, any Error>
  /// The title's, then the episode's.
  var rights: [Result<TitleRights, any Error>]
  var maturity: Maturity
  /// The country of the client's IP address.
  var addressCountry: String?
  var nowMilliseconds: Int64

  /// - Throws: the first reason to refuse.
  func decide() throws -> PlaybackGrant {
    guard let encode, let dash = try encode.dashPath, let hls = try encode.hlsPath else {
      throw PlaybackFailure.noTitle
    }
    let payer = try payer.get()
    let plan = payer.entitlement
    let viewer = Viewer(plan: plan.limits.tier, countries: [payer.country, addressCountry], maturity: maturity)
    guard feature.title.suits(viewer) else { throw PlaybackFailure.notForProfile }
    if let episodeTitle {
      if episodeTitle.state == .withdrawn { throw PlaybackFailure.noTitle }
      if episodeTitle.rating != nil, !episodeTitle.suits(viewer) { throw PlaybackFailure.notForProfile }
    }
    for rights in rights {
      if let refusal = try rights.get().refusal(of: viewer, nowMilliseconds: nowMilliseconds) { throw refusal }
    }
    return PlaybackGrant(feature: feature, plan: plan, encode: encode, dashPath: dash, hlsPath: hls)
  }
}

/// What may be played or downloaded, once a slot is claimed.
struct PlaybackGrant {
  let feature: Feature
  let plan: Entitlement
  let encode: EncodeRow
  let dashPath: String
  let hlsPath: String
}
