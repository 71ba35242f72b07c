// Whether a download that was granted is still allowed, and until when.
//
// It is judged in the account's country, not at the device's IP address, so a journey ends none. The shelf only raises
// a suspicion. A download ends once a quorum of the store has confirmed it, and a failed read ends none.

import AccountRecords
import Base
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
public struct DownloadRules {
  /// An account that has a plan.
  private struct Owner {
    let payer: Payer
    /// By profile ID.
    let levels: [UUID: Maturity]
  }

  private static let allCountries = Countries.codes.sorted()

  private let session: StrongSession
  private let shelf: Shelf
  private let titles: any TitleSource
  private let takeDowns: TakeDowns
  private let seller: (any PlanSeller)?
  private let withholdsPlans: Bool
  private let world: World

  public init(
    session: StrongSession, shelf: Shelf, titles: any TitleSource, takeDowns: TakeDowns, seller: (any PlanSeller)?,
    withholdsPlans: Bool = false, world: World
  ) {
    self.session = session
    self.shelf = shelf
    self.titles = titles
    self.takeDowns = takeDowns
    self.seller = seller
    self.withholdsPlans = withholdsPlans
    self.world = world
  }

  /// Those of an account's downloads that are still allowed. Each expires no later than its licence and the plan. If
  /// the plan has too few slots for them, the newest stay.
  /// - Parameter trustsShelf: false reads each title from the store, for a refusal that the shelf may not know yet.
  func allowed(_ downloads: [Download], of userID: UUID, trustsShelf: Bool = true) async throws -> [Download] {
    guard !downloads.isEmpty, let owner = try await owner(userID) else { return [] }
    var allowed: [Download] = []
    for var download in downloads {
      guard let expiry = try await expiry(of: download, owner, trustsShelf: trustsShelf) else { continue }
      download.expiresMilliseconds = expiry
      allowed.append(download)
    }
    let surplus = max(0, allowed.count - owner.payer.entitlement.limits.maxDownloads)
    let oldest = allowed.map(\.id).sorted {
      (TimeUUIDs.milliseconds(of: $0) ?? 0) < (TimeUUIDs.milliseconds(of: $1) ?? 0)
    }
    return allowed.filter { !oldest.prefix(surplus).contains($0.id) }
  }

  /// Nil without a plan.
  private func owner(_ userID: UUID) async throws -> Owner? {
    let payer: Payer
    do {
      payer = try await Payer(userID, session, seller: seller, withholdsPlans: withholdsPlans, world: world)
    } catch let refusal as Problem where refusal.status == 402 {
      return nil
    }
    var levels: [UUID: Maturity] = [:]
    for profile in try await session.acting(for: .user(userID)).readCommitted(ProfileTable.profiles(of: userID)) {
      levels[try profile.id] = Maturity(level: try profile.maturityLevel)
    }
    return Owner(payer: payer, levels: levels)
  }

  /// Nil if it is forbidden.
  private func expiry(of download: Download, _ owner: Owner, trustsShelf: Bool) async throws -> Int64? {
    let id = download.videoID
    do { try await takeDowns.check(id) } catch LicenceRefusal.takenDown { return nil }
    // The shelf takes an ID without an entry for a film, but it may be an episode that has left its series.
    let isShelved = shelf.isWhole && shelf[id].map { $0.card != nil || $0.isEpisode } == true
    if trustsShelf, isShelved, let end = expiry(of: download, owner, by: { shelf.decision(on: id, for: $0) }) {
      return end
    }
    let stored = try? await OutagePolicy.acceptingOneReplica { try await storedDecision(on: id) }
    guard let stored, stored.hadQuorum else {
      return min(download.expiresMilliseconds, owner.payer.planEndMilliseconds)
    }
    return expiry(of: download, owner, by: stored.value)
  }

  private func expiry(of download: Download, _ owner: Owner, by decide: (Viewer) -> WatchDecision) -> Int64? {
    let payer = owner.payer
    let limit = min(download.expiresMilliseconds, payer.planEndMilliseconds)
    // A profile's deletion removes its downloads by itself.
    let maturity = owner.levels[download.profileID] ?? .adult
    func permit(in country: String) -> WatchPermit? {
      try? decide(Viewer(plan: payer.entitlement.limits.tier, countries: [country], maturity: maturity)).permit()
    }
    if let country = payer.country { return permit(in: country)?.end(atLatest: limit) }
    // An account without a country may be at home anywhere.
    return Self.allCountries.contains { permit(in: $0) != nil } ? limit : nil
  }

  private func storedDecision(on id: String) async throws -> (Viewer) -> WatchDecision {
    let title = try await titles.title(holding: id) ?? Title(id: id, title: "")
    let restrictions = Restrictions(title, rights: try await session.read(LicenceTable.rights(of: title.id)))
    var part = WatchDecision.Part.whole
    if title.id != id {
      let entry = try await titles.entry(id)
      part = .episode(Restrictions(entry, rights: try await session.read(LicenceTable.rights(of: id))))
    }
    let hasVideo = try await session.readCommitted(EncodeTable.read(.length, of: id)) != nil
    let now = world.clock.wallMilliseconds
    return { [part] in WatchDecision(restrictions, part, hasVideo: hasVideo, for: $0, at: now) }
  }
}
