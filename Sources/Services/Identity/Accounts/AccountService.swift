// Assembles the parts of the account service. Accounts and sessions are strong data, so their routes need a quorum.
// Profiles are read as long as one replica answers.

import AccountRecords
import Base
import Crypto
import Query
import Slots
import Viewers
import Web
import World

/// Loop-bound.
public final class AccountService: Service {
  public let routes: [Route]
  let registration: Registration
  private let outbox: EmailOutbox
  private let personalData: PersonalData
  private let userMigration: UserMigration
  private let signOuts: SignOutList
  private let streams: Streams

  /// - Parameter services: all services of the node, for export and erasure.
  public init(
    strong: StrongSession, available: AvailableSession, store: AccountStore, streams: Streams, downloads: Downloads,
    world: World, bearerTokens: BearerTokens?, passwords: Passwords, post: Post?, seller: (any PlanSeller)?,
    logger: Logger, services: @escaping () -> [any Service], areUsersMigrating: @escaping () -> Bool,
    featureLevel: @escaping () -> FeatureLevel
  ) {
    let clock = world.clock
    let addresses = EmailDirectory(strong: strong, entropy: world.entropy)
    let sessions = Sessions(store: store, tokens: bearerTokens.map(SessionTokens.init), clock: clock)
    let codes = EmailCodes(store: store, bearerTokens: bearerTokens, clock: clock)
    let profiles = Profiles(
      store: store, available: available, strong: strong, passwords: passwords, clock: clock, services: services)
    outbox = EmailOutbox(
      available: available, codes: codes, timeUUIDs: world.timeUUIDs, clock: clock, logger: logger, post: post)
    registration = Registration(
      store: store, available: available, addresses: addresses, passwords: passwords, sessions: sessions,
      profiles: profiles, outbox: outbox, clock: clock, entropy: world.entropy, plan: seller == nil ? .basic : nil,
      areUsersMigrating: areUsersMigrating)
    personalData = PersonalData(
      store: store, available: available, addresses: addresses, profiles: profiles, clock: clock, services: services)
    userMigration = UserMigration(store: store, addresses: addresses, profiles: profiles, logger: logger)
    signOuts = store.signOuts
    self.streams = streams

    let session = SessionRoutes(registration: registration, sessions: sessions, passwords: passwords)
    let email = EmailRoutes(store: store, addresses: addresses, passwords: passwords, codes: codes, outbox: outbox)
    let slots = SlotRoutes(streams: streams, downloads: downloads)
    let locks = ProfileLocks(
      available: available, strong: strong, profiles: profiles, passwords: passwords, sessions: sessions,
      entropy: world.entropy)
    let account = AccountRoutes(
      available: available, passwords: passwords, personalData: personalData, seller: seller, logger: logger)
    let support = SupportRoutes(
      strong: strong, addresses: addresses, sessions: sessions, streams: streams, downloads: downloads,
      personalData: personalData, seller: seller)
    let byCode = DeviceSignIn(
      table: DeviceCodeTable(strong: strong, entropy: world.entropy), sessions: sessions, clock: clock,
      featureLevel: featureLevel)
    let browser = BrowserRoutes(registration: registration, sessions: sessions, byCode: byCode)
    routes = [
      session.signInRoutes, email.routes, session.deviceRoutes, slots.streamRoutes, profiles.routes, locks.routes,
      slots.downloadRoutes, account.routes, support.routes, browser.routes,
      OAuthRoutes(signIn: byCode, sessions: sessions).routes, ApprovalRoutes(signIn: byCode).routes,
    ].flatMap(\.self)
  }

  public static var settings: [any SettingsGroup.Type] { [EmailSettings.self] }

  public static var tables: [ServiceTable] {
    let available = [UserTable.table, ProfileEpochs.table] + ProfileTable.tables + EmailOutbox.tables
    let signingIn = EmailDirectory.tables + [DeviceCodeTable.table]
    return available + signingIn + AccountStore.tables + SignOutList.tables + StreamLeases.tables
  }

  public var jobs: [BackgroundJob] {
    let follow = BackgroundJob("follow_sign_outs", every: SignOutList.interval) { _ in try await self.signOuts.follow()
    }
    return [follow, outbox.job].compactMap(\.self)
  }

  public var gauges: [ServiceGauge] {
    let help = "Unrenewed streams that lost their slot while their media URLs were valid, and may still be playing."
    return [ServiceGauge("surplus_streams_total", help, streams.surplus)]
  }

  public func finish(_ restore: Restore) async throws { try await outbox.dropEmails(queuedAt: restore) }
  public func eraseAgain(account userID: UUID) async throws { try await personalData.erase(userID) }
  public func migrate(_ migration: Format1Migration) async throws { try await userMigration.run(migration) }
}
