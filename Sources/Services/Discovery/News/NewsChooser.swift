// Decides what an account is told, from its consent, its profiles and the catalogue as they are now. So an episode that
// was postponed or taken down after its followers were queued is in no email.

import AccountRecords
import Base
import Sessions
import Titles
import Viewers
import Web
import World

struct NewsItem {
  let title: Title
  /// In their order. Empty for a reminder.
  var episodes: [Title.Episode] = []

  var videoIDs: [String] { episodes.isEmpty ? [title.id] : episodes.map(\.id) }
}

struct Digest {
  let address: String
  let language: String?
  var items: [NewsItem] = []
  /// The reminders that it fulfils.
  var reminders: [Follow] = []
}

/// Loop-bound.
struct NewsChooser {
  enum Choice {
    case nothing
    case send(Digest)
    /// It has news, but has had an email within a day.
    case wait(untilMilliseconds: Int64)
  }

  /// A follow with something to tell.
  private struct Candidate {
    let follow: Follow
    let item: NewsItem
  }

  let session: AvailableSession
  let shelf: Shelf
  let seller: (any PlanSeller)?
  let withholdsPlans: Bool
  let world: World

  /// - Parameter releases: by video ID.
  func choose(for userID: UUID, among releases: [String: Release]) async throws -> Choice {
    let (consentedAt, follows) = try await session.read(NewsConsent.givenAt(by: userID), Follows.all(of: userID))
    guard let consentedAt else { return .nothing }
    let sent = try await session.read(SentNews.all(of: userID))
    let told = Set(sent.map(\.videoID))
    let candidates = follows.compactMap { follow in
      item(for: follow.topic) { id, isEpisode in
        !told.contains(id) && releases[id].map { !isEpisode || $0.atMilliseconds >= consentedAt } == true
      }.map { Candidate(follow: follow, item: $0) }
    }
    guard !candidates.isEmpty else { return .nothing }
    let earliest = (sent.map(\.atMilliseconds).max() ?? 0) + CivilTime.millisecondsPerDay
    guard world.clock.wallMilliseconds >= earliest else { return .wait(untilMilliseconds: earliest) }
    guard let digest = try await digest(of: candidates, for: userID), !digest.items.isEmpty else { return .nothing }
    return .send(digest)
  }

  private func item(for topic: Topic, isNews: (_ id: String, _ isEpisode: Bool) -> Bool) -> NewsItem? {
    guard let card = topic.titleID.flatMap(shelf.number(of:)).flatMap(shelf.card(ofSlot:)) else { return nil }
    guard case .episodes = topic else { return isNews(card.title.id, false) ? NewsItem(title: card.title) : nil }
    let episodes = card.title.episodes.filter { isNews($0.id, true) }
    return episodes.isEmpty ? nil : NewsItem(title: card.title, episodes: episodes)
  }

  /// Nil if the account has no plan, or no email address that is known to be its owner's.
  private func digest(of candidates: [Candidate], for userID: UUID) async throws -> Digest? {
    let (user, details) = try await session.read(UserTable.user(userID), AccountDetails.of(userID))
    guard let address = try user?.email,
      try await session.strong.readCommitted(AccountStore.isEmailConfirmed(userID)),
      try await session.strong.readCommitted(EmailBounces.read(userID)) == nil, let payer = try await payer(userID)
    else { return nil }
    let (profiles, locks) = try await session.read(ProfileTable.profiles(of: userID), ProfileTable.lockIDs(of: userID))
    var digest = Digest(address: address, language: details.language)
    for candidate in candidates {
      let profileID = candidate.follow.profileID
      guard let profile = try profiles.first(where: { try $0.id == profileID }) else { continue }
      let viewer = Viewer(
        plan: payer.entitlement.limits.tier, countries: [payer.country, payer.billingCountry],
        maturity: Maturity(level: try profile.maturityLevel))
      var item = candidate.item
      if item.episodes.isEmpty {
        guard isPlayable(item.title.id, for: viewer) else { continue }
        digest.reminders.append(candidate.follow)
      } else {
        // The email must not tell others what a profile with a PIN watches.
        guard locks[profileID] == nil else { continue }
        item.episodes = try await unwatched(of: item, by: profileID).filter {
          shelf.decision(on: $0.id, for: viewer).isPlayable
        }
        guard !item.episodes.isEmpty else { continue }
      }
      digest.add(item)
    }
    return digest
  }

  private func payer(_ userID: UUID) async throws -> Payer? {
    do {
      return try await Payer(userID, session.strong, seller: seller, withholdsPlans: withholdsPlans, world: world)
    } catch let problem as Problem where problem.status == 402 {
      return nil
    }
  }

  private func isPlayable(_ titleID: String, for viewer: Viewer) -> Bool {
    shelf.number(of: titleID).map { shelf.filter(for: viewer)($0) && shelf.isAvailable($0, to: viewer) } ?? false
  }

  /// None if the profile has turned the series down, or removed it from its history or from Continue Watching.
  private func unwatched(of item: NewsItem, by profileID: UUID) async throws -> [Title.Episode] {
    let series = item.title
    let (rows, mark) = try await session.read(
      ViewingTable.bookmarks(of: profileID, in: [series.id]), Marks.mark(of: series.id, profileID: profileID))
    guard let row = rows.first, mark.thumb != .down, try row.atMilliseconds > (mark.hiddenAt ?? .min) else { return [] }
    let lastID = try row.bookmark.episodeID
    let passed = Set(series.episodes.reversed().drop { $0.id != lastID }.map(\.id))
    return item.episodes.filter { $0.isSpecial ? $0.id != lastID : !passed.contains($0.id) }
  }
}

extension Digest {
  /// Two profiles may follow one title.
  fileprivate mutating func add(_ item: NewsItem) {
    guard
      let index = items.firstIndex(where: {
        $0.title.id == item.title.id && $0.episodes.isEmpty == item.episodes.isEmpty
      })
    else { return items.append(item) }
    let ids = Set(item.videoIDs + items[index].videoIDs)
    if !item.episodes.isEmpty { items[index].episodes = item.title.episodes.filter { ids.contains($0.id) } }
  }
}
