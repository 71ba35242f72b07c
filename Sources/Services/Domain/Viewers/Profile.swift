// Whom a request is for. All that its route wants to know of a profile is read in one round trip.

import Base
import Sessions
import Web
import World

/// A profile of the account that asks. Only `ProfileReader` makes one, so a function that takes a `Profile` cannot be
/// given another account's.
public struct Profile: AuthorizedProfile, Equatable {
  public static let field = RouteField("profile_id", .string, format: "uuid", "The viewer's profile.")
  /// What each route that names a profile may answer.
  public static let refusals = [
    (403, "The profile is locked."), (404, "The account has no such profile, or the resource is not available to it."),
    (503, "Too few nodes are up, or the catalogue is still loading."),
  ]

  public let userID: UUID
  public let id: UUID
  /// As the store has it; nil where it was never set.
  public let maturityLevel: String?
  /// Nil unless it has a PIN.
  public internal(set) var lockID: UUID?
  /// Its own, or else its account's (BCP 47). Texts go by `WebRequest.language`.
  public internal(set) var language: String?
  /// This and the next three are read from the lookup `withAccount` on.
  /// Good for what is offered; what is granted goes by a serial read.
  public internal(set) var plan = Plan.basic
  /// False if `plan` is only the default.
  public internal(set) var hasPlan = false
  /// The account's (ISO 3166).
  public internal(set) var country: String?
  /// False for a node's canary, which has no row in `users`.
  public internal(set) var isCustomer = true
  /// See `ProfileEpochs`; read where the lookup is `withEpoch`.
  public internal(set) var epoch = ProfileEpoch()
}

extension UUID {
  /// What a session has in place of this lock's ID once the profile has locked again. It admits only players' reports,
  /// so that a film goes on. Locks' IDs are of version 4, and this is the same ID with version 15.
  public var asRestingLock: UUID { UUID(high: high | 0xF000, low: low) }
}

extension WebRequest {
  /// The viewer's profile, on routes whose access is `profile`.
  public var profile: Profile {
    get throws(Problem) {
      guard let profile = authorizedProfile as? Profile else {
        throw .inside("The route is not declared as a profile route.")
      }
      return profile
    }
  }

  /// The language of the texts in an answer: the profile's, else the account's, else the client's first wish.
  public var language: String? { (authorizedProfile as? Profile)?.language ?? head.languageWishes.first }
}

/// Loop-bound.
public final class ProfileReader: ProfileAuthorizer {
  /// Shorter than a deletion hides what is on its way (`Person.endMicroseconds`).
  private static let maxAge = Duration.seconds(300)

  private static let maxLanguageAge = Duration.seconds(30)

  private let session: AvailableSession
  private var accountLanguages = BoundedCache<UUID, (language: String?, until: Instant)>(capacity: 65_536)
  private var remembered = BoundedCache<UUID, (profile: Profile, by: Account, until: Instant)>(capacity: 65_536)

  public init(session: AvailableSession) { self.session = session }

  /// The profile if it is this account's, and has no PIN or is opened.
  /// - Throws: 404 for other accounts' profiles as for those that are not there, so that ids cannot be tried out; 403
  ///   for one that is locked; what the store throws.
  public func profile(_ id: UUID, of account: Account, _ lookup: ProfileLookup, now: Instant) async throws
    -> any AuthorizedProfile
  {
    guard lookup == .remembered else {
      do { return try await read(id, of: account, lookup, now: now) } catch let failure as QueryFailure
        where lookup == .withEpoch && failure.saysReplicasAreDown
      {
        // The epoch has other replicas than the account, and a home page can be made without it.
        return try await read(id, of: account, .withAccount, now: now)
      }
    }
    if let known = remembered.get(id), known.by == account, now < known.until { return known.profile }
    let profile = try await read(id, of: account, lookup, now: now)
    remembered.set(id, (profile, account, now + Self.maxAge))
    return profile
  }

  private func read(_ id: UUID, of account: Account, _ lookup: ProfileLookup, now: Instant) async throws -> Profile {
    let preferences = ProfileTable.preferences(of: id, userID: account.userID)
    let lock = ProfileTable.lockID(of: id, userID: account.userID)
    let terms = lookup == .alone || lookup == .withLanguage ? nil : UserTable.terms(of: account.userID)
    let epoch = lookup == .withEpoch ? ProfileEpochs.epoch(of: id) : nil
    var reads = [preferences.statement, lock.statement]
    if let terms { reads.append(terms.statement) }
    if let epoch { reads.append(epoch.statement) }
    let known = accountLanguages.get(account.userID).flatMap { now < $0.until ? $0 : nil }
    let language =
      known != nil || lookup == .alone || lookup == .remembered ? nil : AccountDetails.language(of: account.userID)
    if let language { reads.append(language.statement) }
    let found = try await session.acting(for: .user(account.userID)).execute(reads)
    guard let row = try preferences.decode(found[0]) else {
      throw Problem(404, "no-profile", "This account has no such profile")
    }
    let lockID = try lock.decode(found[1])
    if let lockID, lockID != account.lockID,
      lookup != .remembered || lockID.asRestingLock != account.lockID
    {
      throw Problem(
        403, "pin", "The profile is locked",
        "Send its PIN to POST /api/v1/profiles/\(id)/unlock and use the access token that is returned.")
    }
    var profile = Profile(userID: account.userID, id: id, maturityLevel: try row.maturityLevel)
    profile.lockID = lockID
    guard lookup != .alone else { return profile }
    let accountLanguage = try language.map { try $0.decode(found[reads.count - 1]) } ?? known?.language
    if language != nil { accountLanguages.set(account.userID, (accountLanguage, now + Self.maxLanguageAge)) }
    profile.language = try row.language ?? accountLanguage
    guard let terms else { return profile }
    let user = try terms.decode(found[2])
    profile.isCustomer = user != nil
    profile.plan = Plan(stored: try user?.subscription)
    profile.hasPlan = try user?.subscription != nil
    profile.country = try user?.country
    if let epoch { profile.epoch = try epoch.decode(found[3]) }
    return profile
  }
}
