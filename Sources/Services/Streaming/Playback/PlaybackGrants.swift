// Gathers the store's facts for a `WatchDecision`. The shelf only suggests which episode to read them for, so the
// number of reads does not depend on the number of episodes.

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
  }

  /// An episode's rows, while they are being read.
  private struct EpisodeReads {
    let id: String
    let entry: Pending<Title?>
    let rights: Pending<TitleRights>
    let encode: Pending<EncodeRow?>
  }

  /// The store may refuse episodes that were edited within the last seconds.
  private static let maxEpisodesTried = 4

  let session: AvailableSession
  let shelf: Shelf
  let titles: any TitleSource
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
    // At a premiere, all nodes read the same title's rows.
    let shared = session.sharing(maxAge: .zero)
    func beginReadingBookmark(of id: String) -> Pending<ViewingRow?> {
      world.spawner.begin { try await session.read(ViewingTable.bookmark(of: id, profileID: profile.id)) }
    }
    let likelyID = shelf.series(of: request.videoID) ?? request.videoID
    var bookmark = beginReadingBookmark(of: likelyID)
    let isLikelyFilm = shelf[likelyID]?.card?.title.isSeries != true
    let likelyEncode = isLikelyFilm ? beginReadingEncode(of: request.videoID, shared) : nil
    let namedID = likelyID == request.videoID ? request.episodeID : request.videoID
    var likely = namedID.flatMap { shelf.series(of: $0) == likelyID ? beginReadingEpisode($0, shared) : nil }
    let payer = world.spawner.begin {
      try await Payer(profile.userID, session.strong, seller: seller, withholdsPlans: withholdsPlans, world: world)
    }
    var rights = beginReadingRights(of: likelyID, shared)
    let preferred = world.spawner.begin { try await preferences.read(profile.id, inAccount: profile.userID) }

    // An encode without a catalogue entry is a film without a rating.
    let title = try await titles.title(holding: request.videoID) ?? Title(id: request.videoID, title: "")
    if title.id != likelyID {
      rights = beginReadingRights(of: title.id, shared)
      bookmark = beginReadingBookmark(of: title.id)
    }
    let isFilm = title.episodes.isEmpty
    let encode = isFilm ? try await (likelyEncode ?? beginReadingEncode(of: title.id, shared)).result().get() : nil
    // A title that nobody may play is refused as such, even to an account without a plan or a quorum.
    var restrictions = Restrictions(title)
    _ = try WatchDecision(restrictions, hasVideo: !isFilm || encode != nil, for: nil, at: now).permit()

    let row = try await bookmark.result().get()
    let progress = isFilm ? nil : try await positions.progress(in: title, of: profile.id, bookmark: row)
    if likely == nil, let progress, let episode = likelyEpisode(of: title, request, progress) {
      likely = beginReadingEpisode(episode.id, shared)
    }
    let account = try await payer.result().get()
    restrictions.rights = try await rights.result().get()
    let viewer = shelf.viewer(
      profile, plan: account.entitlement.limits.tier, country: account.country, address: client.address,
      billingCountry: account.billingCountry)
    let terms = Terms(
      title: title, restrictions: restrictions, viewer: viewer, payer: account,
      preferences: try? await preferred.result().get())
    guard let progress else {
      let feature = Feature(title: title, resumeMilliseconds: try row?.bookmark.resumeMilliseconds ?? 0)
      return try grant(feature, .whole, encode, terms)
    }
    let named = try title.episode(named: request.videoID, request.episodeID)
    return try await grantEpisode(named, terms, progress, likely: likely, shared)
  }

  /// Judged without the viewer, whose plan is still being read.
  private func likelyEpisode(of series: Title, _ request: ManifestRequest, _ progress: SeriesProgress) -> Title.Episode?
  {
    if let named = try? series.episode(named: request.videoID, request.episodeID) { return named }
    let order = ViewingOrder(of: series, shelf) { refusal(ofEpisode: $0, Restrictions(series), to: nil, at: now) }
    return order.start(with: progress) ?? series.firstEpisode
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
    _ named: Title.Episode?, _ terms: Terms, _ progress: SeriesProgress, likely: EpisodeReads?,
    _ session: AvailableSession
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
      let reads = likely.flatMap { $0.id == episode.id ? $0 : nil } ?? beginReadingEpisode(episode.id, session)
      let own = try await Restrictions(reads.entry.result().get(), rights: reads.rights.result().get())
      var feature = Feature(
        title: series, episode: episode, resumeMilliseconds: progress[episode.id].resumeMilliseconds)
      if shelf.isWhole {
        feature.next = order.resumption(afterFinishing: episode, regular: progress.latestRegular(in: series))?.episode
      }
      let encode = try await reads.encode.result().get()
      do { return try grant(feature, .episode(own), encode, terms) } catch let why as WatchRefusal { refusal = why }
      refused[episode.id] = refusal
      candidate = named == nil ? order.start(with: progress) : nil
    }
    throw refusal
  }

  private func grant(_ feature: Feature, _ part: WatchDecision.Part, _ encode: EncodeRow?, _ terms: Terms) throws
    -> PlaybackGrant
  {
    let permit = try WatchDecision(terms.restrictions, part, for: terms.viewer, at: now).permit()
    guard let encode, let dash = try encode.dashPath, let hls = try encode.hlsPath else { throw WatchRefusal.noVideo }
    return PlaybackGrant(
      feature: feature, permit: permit, viewer: terms.viewer, plan: terms.payer.entitlement,
      planEndMilliseconds: terms.payer.planEndMilliseconds, encode: encode, dashPath: dash, hlsPath: hls,
      preferences: terms.preferences)
  }

  private func beginReadingEpisode(_ id: String, _ session: AvailableSession) -> EpisodeReads {
    EpisodeReads(
      id: id, entry: world.spawner.begin { try await titles.entry(id) }, rights: beginReadingRights(of: id, session),
      encode: beginReadingEncode(of: id, session))
  }

  private func beginReadingRights(of videoID: String, _ session: AvailableSession) -> Pending<TitleRights> {
    world.spawner.begin { try await session.strong.read(LicenceTable.rights(of: videoID)) }
  }

  private func beginReadingEncode(of videoID: String, _ session: AvailableSession) -> Pending<EncodeRow?> {
    world.spawner.begin { try await session.read(EncodeTable.read(.playback, of: videoID)) }
  }
}
