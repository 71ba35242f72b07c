// Who has an account, and who is signed in. All of it is strong data (Cluster/docs/design.md, "Strong and available
// data"): without a quorum it refuses. Profiles, which are available data: Profiles.swift.

import Access
import AccountRecords
import Base
import Crypto
import Query
import Slots
import Web
import World

/// Why somebody is not let in.
enum AccountFailure: Error, Equatable {
  /// The address or the password is wrong; which, nobody is told.
  case notLetIn
  case addressTaken
  /// The refresh token is none, has expired, or its session was ended.
  case signedOut
  case noProfile
  case noPIN
  case wrongPIN
  /// The profile has a PIN.
  case locked
  case wrongPassword
  /// The account's password, which this needs, is missing or wrong.
  case notAnAdult
  /// No device is signed in by this session.
  case noSession
  case lastProfile
  /// This node has no token secret.
  case noSecret
  case tooManyProfiles
  /// A letter's code that is none, has expired, or was used.
  case badCode
}

/// Loop-bound.
public final class AccountService {
  /// An account's devices; who signs in on one more signs out where it was longest.
  private static let maxSignIns = 30
  /// A device that did not get its new tokens may ask once more for so long.
  private static let refreshAgainMilliseconds: Int64 = 60_000
  static let firstProfile = "Me"

  let store: AccountStore
  let streams: Streams
  let downloads: Downloads
  /// For what must always answer.
  let available: AvailableSession
  let strong: StrongSession
  private let checker: PasswordChecker
  let tokens: SessionTokens?
  let bearerTokens: BearerTokens?
  /// Nil: no letters are written.
  let post: Post?
  let timeUUIDs: TimeUUIDs
  let clock: any Clock
  let logger: Logger
  /// Without one, a new account has the smallest plan.
  let seller: (any PlanSeller)?
  /// All services of the node, which store things about people too.
  let services: () -> [any Service]
  /// Whether users of format 1 are still being made accounts: their email addresses are not reserved yet.
  private let areUsersMigrating: () -> Bool

  public init(
    session: Session, available: AvailableSession, store: AccountStore, streams: Streams, downloads: Downloads,
    world: World,
    bearerTokens: BearerTokens?, passwords: PasswordChecker.Configuration = .init(),
    post: Post?, seller: (any PlanSeller)?, logger: Logger, services: @escaping () -> [any Service],
    areUsersMigrating: @escaping () -> Bool
  ) {
    self.logger = logger
    self.seller = seller
    self.services = services
    self.areUsersMigrating = areUsersMigrating
    strong = StrongSession(session: session)
    self.available = available
    self.store = store
    self.streams = streams
    self.downloads = downloads
    clock = world.clock
    checker = PasswordChecker(world: world, configuration: passwords)
    tokens = bearerTokens.map(SessionTokens.init)
    self.bearerTokens = bearerTokens
    self.post = post
    timeUUIDs = world.timeUUIDs
  }

  public static var settings: [any SettingsGroup.Type] { [EmailSettings.self] }

  public static var tables: [ServiceTable] {
    let available = [UserTable.table, ProfileEpochs.table] + ProfileTable.tables + Post.tables
    return available + AddressTable.tables + AccountStore.tables + SignOutList.tables + StreamLeases.tables
  }

  public var jobs: [BackgroundJob] {
    let signOuts = BackgroundJob("follow_sign_outs", every: SignOutList.interval) { _ in
      try await self.store.signOuts.follow()
    }
    guard let post else { return [signOuts] }
    return [signOuts, emailJob(post)]
  }

  var nowMilliseconds: Int64 { clock.wallMicroseconds / 1000 }

  // MARK: Signing up

  /// Makes an account with one profile, and signs its device in.
  /// - Parameter place: where the client comes from.
  func signUp(_ request: SignUpRequest, _ ids: RequestIDs, from place: String) async throws -> SignedIn {
    if areUsersMigrating() {
      throw Problem(
        503, "busy", "Sign-ups are paused", "Users from an older release are being migrated. Retry shortly.",
        retryAfterSeconds: 5)
    }
    let digest = try await digest(of: request.email)
    let userID = ids.id("account")
    guard [nil, userID].contains(try await owner(of: digest)) else { throw AccountFailure.addressTaken }
    let password = try await hashed(request.password, from: place)
    // Nobody finds the account before the address is its: who dies until then has taken nothing from anybody.
    let device = try await signIn(userID, ids, request.device, password: nil, setting: password)
    guard try await claim(digest, for: userID) else {
      try await signOut(nil, of: userID)
      throw AccountFailure.addressTaken
    }
    try await complete(userID, request.email, country: request.country, name: request.name)
    // It can be asked for again.
    if post != nil { try? await want(.address, for: userID, at: digest) }
    return device
  }

  /// Writes what else belongs to an account; at its first sign-in where whoever signed up did not get so far.
  private func complete(_ userID: UUID, _ email: EmailAddress, country: String?, name: String) async throws {
    let session = available.acting(for: .user(userID))
    let known = try await session.read(UserTable.user(userID))
    // Who is being erased does not come back by a device that was signing in meanwhile.
    guard known == nil, try await store.read(userID).leaving == nil else { return }
    // Made of the account's: whoever comes so far again finds it there.
    let profileID = UUID(random: userID.low, userID.high)
    try await add(ProfileDetails(name: name), profileID, to: userID)
    let plan: Plan? = seller == nil ? .basic : nil
    try await session.write(
      UserTable.insert(userID, email: email.text, plan: plan, country: country, atMilliseconds: nowMilliseconds))
  }

  /// - Returns: whether the address is this account's now.
  func claim(_ digest: [UInt8], for userID: UUID) async throws(QueryFailure) -> Bool {
    let insert = AddressTable.claim(digest, for: userID)
    if case .applied = try await strong.change(insert.text, insert.values) { return true }
    // It was refused, or nobody could say: the account's id in it tells whose it is.
    return try await owner(of: digest) == userID
  }

  // MARK: Addresses

  func owner(of digest: [UInt8]) async throws(QueryFailure) -> UUID? {
    try await strong.read(AddressTable.owner(of: digest))
  }

  func digest(of email: EmailAddress) async throws(QueryFailure) -> [UInt8] {
    hmacSHA256(key: try await addressKey(), [UInt8](email.text.utf8))
  }

  /// Whoever needs it first makes it. It is read each time: an operator may have taken the tables away.
  private func addressKey() async throws(QueryFailure) -> [UInt8] {
    var secret = try await strong.read(AddressTable.key)
    if secret == nil {
      let insert = AddressTable.insertKeyIfMissing("\(store.newID())\(store.newID())")
      _ = try await strong.change(insert.text, insert.values)
      secret = try await strong.read(AddressTable.key)
    }
    guard let secret else {
      throw .request(.overloaded("the key for hashing email addresses could not be read"))
    }
    return [UInt8](secret.utf8)
  }

  // MARK: Signing in

  func signIn(_ request: SignInRequest, _ ids: RequestIDs, from place: String) async throws -> SignedIn {
    let digest = try await digest(of: request.email)
    // Whoever is nobody's costs as much, so that nobody learns whose address is known.
    let userID = try await owner(of: digest) ?? store.newID()
    let password = try await store.read(userID).password
    guard try await isRight(request.password, of: digest, from: place, password) else { throw AccountFailure.notLetIn }
    let device = try await signIn(userID, ids, request.device, password: password)
    try await complete(userID, request.email, country: nil, name: Self.firstProfile)
    return device
  }

  /// - Parameters:
  ///   - password: the account's, as it was when the client's was found right.
  ///   - next: the first one of an account that is made.
  private func signIn(
    _ userID: UUID, _ ids: RequestIDs, _ device: Device, password: String?, setting next: String? = nil
  ) async throws -> SignedIn {
    guard let tokens else { throw AccountFailure.noSecret }
    let signIn = SignIn(
      id: ids.id("session"), device: device.name, esn: device.esn, createdMilliseconds: nowMilliseconds)
    try await store.change(userID) { record in
      if record.signIns.contains(where: { $0.id == signIn.id }) { return ((), []) }
      guard record.password == password else { throw AccountFailure.notLetIn }
      let setting = next.map { [AccountStore.set(password: $0, of: userID)] } ?? []
      return ((), Self.makeRoom(for: signIn, record, of: userID) + setting + [AccountStore.put(signIn, of: userID)])
    }
    return signedIn(tokens, signIn, userID)
  }

  /// A device that was here goes on with what it keeps; else there may be one too many.
  private static func makeRoom(
    for signIn: SignIn, _ record: AccountRecord, of userID: UUID
  ) -> [SimpleStatement] {
    let before = record.signIns.first { $0.esn != nil && $0.esn == signIn.esn }
    let others = record.signIns.filter { $0.id != before?.id }.sorted { $0.usedMilliseconds > $1.usedMilliseconds }
    let ended = [before].compactMap(\.self) + others.dropFirst(maxSignIns - 1)
    let kept = record.downloads.filter { $0.sessionID != nil && $0.sessionID == before?.id }
    var rest = record
    rest.downloads.removeAll(where: kept.contains)
    return ended.flatMap { AccountStore.remove($0, rest, of: userID) }
      + kept.map { download in
        var download = download
        download.sessionID = signIn.id
        return AccountStore.put(download, of: userID)
      }
  }

  private func signedIn(_ tokens: SessionTokens, _ signIn: SignIn, _ userID: UUID) -> SignedIn {
    let now = clock.wallSeconds
    return SignedIn(
      userID: userID, sessionID: signIn.id,
      accessToken: tokens.access(userID, signIn.id, lockID: signIn.lockID, nowSeconds: now),
      refreshToken: tokens.refresh(.init(userID: userID, sessionID: signIn.id, turn: signIn.turn), nowSeconds: now))
  }

  /// The next tokens for a device. One that comes again although the next was used is somebody else's by now: then the
  /// session ends for both.
  /// - Parameter isRotated: false: the token stays good, for a browser, which may lose an answer and come back next
  ///   week.
  func refresh(_ token: String, isRotated: Bool = true) async throws -> SignedIn {
    guard let tokens else { throw AccountFailure.noSecret }
    guard let shown = tokens.read(token, nowSeconds: clock.wallSeconds) else { throw AccountFailure.signedOut }
    let now = nowMilliseconds
    let signIn = try await store.change(shown.userID) { record -> (SignIn?, [SimpleStatement]) in
      guard var signIn = record.signIns.first(where: { $0.id == shown.sessionID }) else { return (nil, []) }
      if shown.turn == signIn.turn - 1, now < signIn.usedMilliseconds + Self.refreshAgainMilliseconds {
        return (signIn, [])
      }
      guard shown.turn == signIn.turn else {
        return (nil, AccountStore.remove(signIn, record, of: shown.userID))
      }
      if isRotated { signIn.turn += 1 }
      signIn.usedMilliseconds = now
      return (signIn, [AccountStore.put(signIn, of: shown.userID)])
    }
    guard let signIn else { throw AccountFailure.signedOut }
    return signedIn(tokens, signIn, shown.userID)
  }

  // MARK: Passwords

  func hashed(_ password: String, from place: String) async throws -> String {
    let typed = TypedPassword(password)
    let normal = try await hash(typed.normal, salt: nil, from: place)
    if typed.bytes == typed.normal { return normal.text }
    return try await hash(typed.bytes, salt: normal.asSalt, from: place).text
  }

  private func hash(_ password: [UInt8], salt: [UInt8]?, from place: String) async throws -> StoredPassword {
    let result: Result<StoredPassword, LoginRefusal> = await suspend { resume in
      checker.hash(password, salt: salt, from: place, completion: resume)
    }
    return try result.get()
  }

  func isRight(_ password: String, of name: [UInt8], from place: String, _ stored: String?) async throws -> Bool {
    let stored = try stored.map { text throws(CredentialsFailure) in try StoredPassword(text) }
    let typed = TypedPassword(password)
    let result: Result<Bool, LoginRefusal> = await suspend { resume in
      checker.check(
        typed.bytes, or: typed.alternatives, of: Hex.encode(name), from: place, against: stored?.inSalt ?? stored,
        completion: resume)
    }
    return try result.get()
  }

  /// Whether it is the password of somebody who is signed in.
  func isRight(_ password: String, of userID: UUID, from place: String) async throws -> Bool {
    try await isRight(password, of: [UInt8]("\(userID)".utf8), from: place, try await store.read(userID).password)
  }

  /// Sets another password, and signs out everywhere else.
  func changePassword(_ old: String, to new: String, of account: Account, from place: String) async throws {
    let userID = account.userID
    let record = try await store.read(userID)
    let stored = record.password
    // A user of format 1 has no password, and is known by a token that an operator made.
    if !record.awaitsFirstPassword {
      guard try await isRight(old, of: [UInt8]("\(userID)".utf8), from: place, stored) else {
        throw AccountFailure.wrongPassword
      }
    }
    try await set(new, in: stored, of: userID, keeping: account.sessionID, from: place)
  }

  /// - Parameters:
  ///   - stored: what is there; if it is another by then, nothing changes.
  ///   - sessionID: who stays signed in; nil: nobody.
  func set(
    _ password: String, in stored: String?, of userID: UUID, keeping sessionID: UUID?, from place: String
  ) async throws {
    let next = try await hashed(password, from: place)
    try await store.change(userID) { record in
      if record.password == next { return ((), []) }
      guard record.password == stored, stored != nil || record.awaitsFirstPassword else {
        throw AccountFailure.notLetIn
      }
      let others = record.signIns.filter { $0.id != sessionID }
      return (
        (),
        [AccountStore.set(password: next, of: userID)]
          + others.flatMap { AccountStore.remove($0, record, of: userID) }
      )
    }
  }

  // MARK: Who is signed in

  func signIns(_ userID: UUID) async throws(QueryFailure) -> [SignIn] {
    try await store.read(userID).signIns.sorted { $0.usedMilliseconds > $1.usedMilliseconds }
  }

  /// Gives a device another name.
  func rename(_ sessionID: UUID, to name: String, of userID: UUID) async throws {
    try await store.change(userID) { record in
      guard var signIn = record.signIns.first(where: { $0.id == sessionID }) else { throw AccountFailure.noSession }
      if signIn.device == name { return ((), []) }
      signIn.device = name
      return ((), [AccountStore.put(signIn, of: userID)])
    }
  }

  /// - Parameter sessionID: nil: all.
  func signOut(_ sessionID: UUID?, of userID: UUID) async throws {
    try await store.change(userID) { record in
      let ended = record.signIns.filter { sessionID == nil || $0.id == sessionID }
      return ((), ended.flatMap { AccountStore.remove($0, record, of: userID) })
    }
  }
}
