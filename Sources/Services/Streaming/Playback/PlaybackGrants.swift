// Gathers the facts for a `WatchDecision`. The shelf only suggests which episode to get them for, so the number of
// reads does not depend on the number of episodes.

import Base
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
struct PlaybackGrants {
  /// What holds for a film, or for all episodes of a series.
  private struct Terms {
    let title: Title
    let restrictions: Restrictions
    let viewer: Viewer
    let payer: Payer
    let preferences: Preferences?
    let language: String?
  }

  /// An episode's facts, while they are being read.
  private struct LikelyEpisode {
    let episode: Title.Episode
    let facts: Pending<TitleFacts>
  }

  /// The store may refuse episodes that were edited within the last seconds.
  private static let maxEpisodesTried = 4

  let session: AvailableSession
  let shelf: Shelf
  let titles: TitleFactReader
  let bookmarks: Bookmarks
  let positions: EpisodePositions
  let preferences: PreferenceStore
  let seller: (any PlanSeller)?
  let withholdsPlans: Bool
  let world: World

  /// Reads ahead what a film or the likely episode needs. What turns out to belong to another ID is read afterwards.
  /// - Throws: a `WatchRefusal`, or if the account has no plan.
  func grant(_ request: ManifestRequest, to client: PlaybackClient) async throws -> PlaybackGrant {
    let profile = client.profile
    let session = session.acting(for: .user(profile.userID))
    let holder = world.spawner.begin { try await titles.facts(holding: request.videoID) }
    let payer = world.spawner.begin {
      try await Payer(profile.userID, session.strong, seller: seller, withholdsPlans: withholdsPlans, world: world)
    }
    let preferred = world.spawner.begin { try await preferences.read(profile.id, inAccount: profile.userID) }
    let likelyID = shelf.series(of: request.videoID) ?? request.videoID
    var row = try await bookmarks.newest(of: likelyID, profile)
    let likely = try beginReadingLikelyEpisode(of: likelyID, request, bookmark: row)

    // An encode without a catalogue entry is a film without a rating.
    let facts = try await holder.result().get()
    let title = facts.stored.title
    if title.id != likelyID { row = try await bookmarks.newest(of: title.id, profile) }
    let isFilm = title.episodes.isEmpty
    // A title that nobody may play is refused as such, even to an account without a plan or a quorum.
    var restrictions = Restrictions(title)
    _ = try WatchDecision(restrictions, hasVideo: !isFilm || facts.encode != nil, for: nil, at: now).permit()

    // What follows a special depends on all episodes.
    let needed = likely.flatMap { $0.episode.isSpecial ? nil : [$0.episode.id] }
    let progress = isFilm ? nil : try await positions.progress(in: title, of: profile.id, bookmark: row, only: needed)
    let account = try await payer.result().get()
    restrictions.rights = try facts.rights.get()
    let viewer = shelf.viewer(
      profile, plan: account.entitlement.limits.tier, country: account.country, address: client.address,
      billingCountry: account.billingCountry)
    let terms = Terms(
      title: title, restrictions: restrictions, viewer: viewer, payer: account,
      preferences: try? await preferred.result().get(), language: client.language)
    guard let progress else {
      let feature = Feature(title: title, resumeMilliseconds: try row?.bookmark.resumeMilliseconds ?? 0)
      return try grant(feature, .whole, facts.encode, terms)
    }
    let named = try title.episode(named: request.videoID, request.episodeID)
    var granted = try await grantEpisode(named, terms, progress, likely: likely)
    if !progress.covers(granted.feature.playedID) {
      let whole = try await positions.progress(in: title, of: profile.id, bookmark: row)
      granted = try await grantEpisode(named, terms, whole, likely: likely)
    }
    return granted
  }

  /// Judged by the shelf and the bookmark, and without the viewer, whose plan is still being read.
  private func beginReadingLikelyEpisode(of seriesID: String, _ request: ManifestRequest, bookmark: ViewingRow?) throws
    -> LikelyEpisode?
  {
    guard let series = shelf[seriesID]?.card?.title, !series.episodes.isEmpty else { return nil }
    var progress = SeriesProgress()
    progress.bookmark = try bookmark?.bookmark
    let restrictions = Restrictions(series)
    let order = ViewingOrder(of: series, shelf) { refusal(ofEpisode: $0, restrictions, to: nil, at: now) }
    let named = try? series.episode(named: request.videoID, request.episodeID)
    guard let episode = named ?? order.start(with: progress) else { return nil }
    return LikelyEpisode(episode: episode, facts: world.spawner.begin { try await titles.facts(of: episode.id) })
  }

  /// By the shelf.
  private func refusal(ofEpisode id: String, _ series: Restrictions, to viewer: Viewer?, at time: Int64)
    -> WatchRefusal?
  {
    let slot = shelf[id]
    return WatchDecision(
      series, .episode(slot?.restrictions ?? Restrictions()), hasVideo: slot?.isEncoded == true || !shelf.isWhole,
      for: viewer, at: time
    ).refusal
  }

  private var now: Int64 { world.clock.wallMilliseconds }

  /// - Parameter named: nil for the one that Play starts.
  private func grantEpisode(
    _ named: Title.Episode?, _ terms: Terms, _ progress: SeriesProgress, likely: LikelyEpisode?
  ) async throws -> PlaybackGrant {
    let series = terms.title
    let began = now
    _ = try WatchDecision(terms.restrictions, for: terms.viewer, at: began).permit()
    var refused: [String: WatchRefusal] = [:]
    let order = ViewingOrder(of: series, shelf) { id in
      refused[id] ?? self.refusal(ofEpisode: id, terms.restrictions, to: terms.viewer, at: began)
    }
    var candidate = named ?? order.start(with: progress) ?? series.firstEpisode
    var refusal = WatchRefusal.noVideo
    while let episode = candidate, refused.count < Self.maxEpisodesTried {
      let facts =
        if let likely, likely.episode.id == episode.id {
          try await likely.facts.result().get()
        } else {
          try await titles.facts(of: episode.id)
        }
      let own = Restrictions(facts.stored.exists ? facts.stored.title : nil, rights: try facts.rights.get())
      var feature = Feature(
        title: series, episode: episode, resumeMilliseconds: progress[episode.id].resumeMilliseconds)
      if shelf.isWhole {
        let regular = episode.isSpecial ? progress.latestRegular(in: series) : nil
        feature.next = order.resumption(afterFinishing: episode, regular: regular)?.episode
        if feature.next == nil { feature.coming = order.announced(after: episode) }
      }
      do { return try grant(feature, .episode(own), facts.encode, terms) } catch let why as WatchRefusal {
        refusal = why
      }
      refused[episode.id] = refusal
      candidate = named == nil ? order.start(with: progress) : nil
    }
    throw refusal
  }

  private func grant(_ feature: Feature, _ part: WatchDecision.Part, _ encode: PlayableEncode?, _ terms: Terms) throws
    -> PlaybackGrant
  {
    let permit = try WatchDecision(terms.restrictions, part, for: terms.viewer, at: now).permit()
    guard let encode else { throw WatchRefusal.noVideo }
    var named = feature
    named.episode = feature.episode.map { shelf.translated($0, into: terms.language) }
    named.next = feature.next.map { shelf.translated($0, into: terms.language) }
    if let coming = feature.coming { named.coming?.episode = shelf.translated(coming.episode, into: terms.language) }
    return PlaybackGrant(
      feature: named, permit: permit, viewer: terms.viewer, plan: terms.payer.entitlement,
      planEndMilliseconds: terms.payer.planEndMilliseconds, encode: encode, preferences: terms.preferences)
  }
}
