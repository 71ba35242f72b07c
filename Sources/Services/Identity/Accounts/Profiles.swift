// Who of an account's people is watching. They are read as long as one replica answers. Changes have one order, so that
// none brings back a profile that is gone, and many who add one do not add too many; they need a quorum.

import AccountRecords
import Base
import Branding
import Sessions
import Viewers
import Web
import World

struct ProfileDetails: APIObject {
  private static let levels = ["kids", "teen", "adult"]
  static var blank: Self { Self() }
  var name = ""
  var avatar: String?
  var level: String?
  var language: String?

  mutating func list(_ field: inout APIFields) {
    field("name", &name) { try $0.text(maxBytes: 64) }
    field("avatar_url", &avatar) { try $0.text(maxBytes: 1024) }
    field(
      "maturity_level", &level,
      "Limits what the profile may watch. Default: adult for a new profile, unchanged for an existing one.",
      kind: .oneOf(Self.levels)
    ) { try $0.oneOf(Self.levels) }
    field("language", &language, "BCP 47 language tag, such as en or pt-BR.") { try $0.text(maxBytes: 35) }
  }
}

extension ProfileDetails {
  fileprivate init(_ row: ProfileRow) throws(QueryFailure) {
    name = try row.name ?? ""
    avatar = try row.avatarURL
    level = try row.maturityLevel
    language = try row.language
  }

  /// How much it may watch: who has no level is an adult.
  var rank: Int { level.flatMap(Self.levels.firstIndex) ?? Self.levels.count - 1 }

  var isForChild: Bool { rank < Self.levels.count - 1 }

  var stored: ProfileTable.Details {
    .init(name: name, avatarURL: avatar, maturityLevel: level, language: language)
  }
}

struct KnownProfile: APIListItem {
  static let listName = "profiles"
  static let schemaName = "Profile"
  static var blank: Self { Self() }
  var id = UUID.blank
  var details = ProfileDetails()
  var lockID: UUID?
  var menuLanguage: String?
  var isLocked: Bool { lockID != nil }

  mutating func list(_ field: inout APIFields) {
    field("profile_id", &id)
    details.list(&field)
    var isLocked = isLocked
    field("is_locked", &isLocked, "Whether the profile has a PIN.")
    field(
      "menu_language", &menuLanguage,
      "The service's language that is nearest to the profile's, or else to the account's. Absent if neither has one.")
  }
}

private struct ProfileRequest: APIObject {
  static var blank: Self { Self() }
  var details = ProfileDetails()
  var password = DeferredText()

  mutating func list(_ field: inout APIFields) {
    details.list(&field)
    field(
      "password", &password,
      "The account password. Required to change a locked profile or to allow a higher maturity level.",
      presence: .defaulted)
  }
}

private struct ProfileRemoval: APIObject {
  static var blank: Self { Self() }
  var password = DeferredText()

  mutating func list(_ field: inout APIFields) {
    field(
      "password", &password, "The account password. Required if the account has a kids or teen profile, or a PIN.",
      presence: .defaulted)
  }
}

private struct NewProfile: APIObject {
  static var blank: Self { Self() }
  var id = UUID.blank

  mutating func list(_ field: inout APIFields) { field("profile_id", &id) }
}

/// Loop-bound.
struct Profiles {
  static let maxProfiles = 5
  private static let needsPassword = (403, "The account password is required, and is missing or wrong.")

  let store: AccountStore
  let available: AvailableSession
  let strong: StrongSession
  let passwords: Passwords
  let clock: any Clock
  let spawner: Spawner
  let brand: Brand
  let services: () -> [any Service]

  func all(of userID: UUID) async throws(QueryFailure) -> [KnownProfile] {
    let (rows, locks) = try await available.acting(for: .user(userID)).read(
      ProfileTable.profiles(of: userID), ProfileTable.lockIDs(of: userID))
    return try rows.map { row throws(QueryFailure) in
      KnownProfile(id: try row.id, details: try ProfileDetails(row), lockID: locks[try row.id])
    }
  }

  private func listed(of userID: UUID) async throws -> [KnownProfile] {
    var profiles = try await all(of: userID)
    var fallback: String?
    if profiles.contains(where: { $0.details.language == nil }) {
      fallback = try await available.acting(for: .user(userID)).read(AccountDetails.language(of: userID))
    }
    for index in profiles.indices {
      profiles[index].menuLanguage = (profiles[index].details.language ?? fallback).map {
        brand.translator(for: $0).language
      }
    }
    return profiles
  }

  /// Adds a profile as a client asks. A child does not get out of its own by it: only an adult adds one that may watch
  /// more than those that are open already.
  /// - Returns: its id.
  private func add(_ request: WebRequest) async throws -> UUID {
    let form = try ProfileRequest(request: request.json)
    let userID = try request.account.userID
    let known = try await all(of: userID)
    let open = known.filter { !$0.isLocked }.map(\.details.rank).max() ?? 0
    if !known.isEmpty, form.details.rank > open { try await passwords.checkAdult(form.password, request) }
    let id = request.ids.id()
    try await add(form.details, id, to: userID)
    return id
  }

  private func change(_ id: UUID, _ request: WebRequest) async throws {
    let form = try ProfileRequest(request: request.json)
    var profile = form.details
    let userID = try request.account.userID
    guard let known = try await all(of: userID).first(where: { $0.id == id }) else {
      throw AccountFailure.noProfile
    }
    profile.level = profile.level ?? known.details.level
    if known.isLocked || profile.rank > known.details.rank { try await passwords.checkAdult(form.password, request) }
    guard try await strong.settle(ProfileTable.updateIfExists(id, userID: userID, profile.stored)) else {
      throw AccountFailure.noProfile
    }
  }

  func add(_ profile: ProfileDetails, _ id: UUID, to userID: UUID) async throws {
    var profile = profile
    profile.level = profile.level ?? "adult"
    try await store.change(userID) { record in
      if record.profiles.contains(id) { return ((), []) }
      guard record.profiles.count < Self.maxProfiles else { throw AccountFailure.tooManyProfiles }
      return ((), [AccountStore.add(profile: id, to: userID)])
    }
    try await available.acting(for: .user(userID)).write(ProfileTable.insert(id, userID: userID, profile.stored))
  }

  private func remove(_ id: UUID, _ request: WebRequest) async throws {
    let form = try ProfileRemoval(request: request.json)
    let userID = try request.account.userID
    let known = try await all(of: userID)
    guard known.contains(where: { $0.id != id }) else { throw AccountFailure.lastProfile }
    guard !known.contains(where: { $0.id == id && $0.isLocked }) else { throw AccountFailure.locked }
    if known.contains(where: { $0.isLocked || $0.details.isForChild }) {
      try await passwords.checkAdult(form.password, request)
    }
    // One that was inserted by CQL is not in the record.
    if known.contains(where: { $0.id == id }), try await !store.readCommitted(userID).profiles.contains(id) {
      try await store.change(userID) { _ in ((), [AccountStore.add(profile: id, to: userID)]) }
    }
    try await strong.settle(ProfileTable.deleteIfExists(id, userID: userID))
    // The record has it until all is done, for who asks again. Any other id may be a stranger's.
    if !known.contains(where: { $0.id == id }), try await !store.read(userID).profiles.contains(id) { return }
    try await forget(id, of: userID)
  }

  /// Deletes all but the profile's own row.
  func forget(_ id: UUID, of userID: UUID) async throws {
    try await clearAway(profile: id, inAccount: userID)
    try await store.change(userID) { record in
      guard record.profiles.contains(id) else { return ((), []) }
      let kept = record.downloads.filter { $0.profileID == id }.map { AccountStore.remove($0, of: userID) }
      return ((), [AccountStore.remove(profile: id, of: userID)] + kept)
    }
  }

  /// Deletes what the services keep about a profile. They work side by side, so their writes share packets and syncs.
  /// - Parameter userID: nil if the whole account is being erased.
  func clearAway(profile id: UUID, inAccount userID: UUID? = nil) async throws {
    var steps: [() async throws -> Void] = [
      {
        _ = try await available.execute(
          [ProfileEpochs.delete(id)], timestampMicroseconds: Person.endMicroseconds(clock))
      }
    ]
    for service in services() {
      steps.append { try await service.forget(profile: id) }
      if let userID { steps.append { try await service.forget(profile: id, inAccount: userID) } }
    }
    _ = try await spawner.map(steps, atOnce: PersonalData.maxServicesAtOnce) { try await $0() }
  }

  var routes: [Route] {
    [
      Route(
        .get, "/api/v1/profiles", access: .user, operation: "profiles", summary: "Lists the account's profiles.",
        answers: [(200, "The profiles."), (503, "No replica responded.")], result: .response(APIList<KnownProfile>.self)
      ) { request in
        let profiles = try await OutagePolicy.acceptingOneReplica { try await listed(of: request.account.userID) }
        if profiles.value.isEmpty, !profiles.hadQuorum {
          throw Problem(
            503, "unavailable", "Too few replicas", "This account has not reached the last one. Retry shortly.",
            retryAfterSeconds: 1)
        }
        return WebResponse(APIList(profiles.value))
      },
      Route(
        .post, "/api/v1/profiles", access: .account, operation: "addProfile", summary: "Adds a profile.",
        body: .request(ProfileRequest.self),
        answers: [(201, "The profile was created."), Self.needsPassword, (409, "The account has too many profiles.")],
        result: .response(NewProfile.self)
      ) { WebResponse(NewProfile(id: try await add($0)), status: 201) },
      Route(
        .put, "/api/v1/profiles/{profile_id:uuid}", access: .account, operation: "changeProfile",
        summary: "Changes a profile.", body: .request(ProfileRequest.self),
        answers: [(204, "The profile was changed."), Self.needsPassword, (404, "The account has no such profile.")]
      ) { request in
        try await change(try request.id("profile_id"), request)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/profiles/{profile_id:uuid}", access: .account, operation: "removeProfile",
        summary: "Removes a profile.", body: .request(ProfileRemoval.self),
        answers: [
          (204, "The profile was removed."),
          (403, "The account password is missing or wrong, or the profile's own PIN must be removed first."),
          (409, "The last profile cannot be removed."), (429, "Too many wrong passwords. See Retry-After."),
        ]
      ) { request in
        try await remove(try request.id("profile_id"), request)
        return WebResponse(204)
      },
    ]
  }
}
