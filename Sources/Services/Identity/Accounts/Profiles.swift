// Who of an account's people is watching. They are read as long as one replica answers. Changes have one order, so that
// none brings back a profile that is gone, and many who add one do not add too many; they need a quorum.

import Access
import AccountRecords
import Base
import Query
import Web

/// One of an account's people, as clients see it.
struct ProfileDetails {
  static let levels = ["kids", "teen", "adult"]

  var name: String
  var avatar: String?
  /// Nil where it was not said.
  var level: String?
  var language: String?

  init(_ json: RequestValue) throws(Problem) {
    name = try json["name"].text(maxBytes: 64)
    avatar = try json.optional("avatar_url")?.text(maxBytes: 1024)
    level = try json.optional("maturity_level")?.oneOf(Self.levels)
    language = try json.optional("language")?.text(maxBytes: 35)
  }

  init(name: String) { self.name = name }

  fileprivate init(_ row: ProfileRow) throws(QueryFailure) {
    name = try row.name ?? ""
    avatar = try row.avatarURL
    level = try row.maturityLevel
    language = try row.language
  }

  /// How much it may watch: who has no level is an adult.
  fileprivate var rank: Int { level.flatMap(Self.levels.firstIndex) ?? Self.levels.count - 1 }

  fileprivate var stored: ProfileTable.Details {
    .init(name: name, avatarURL: avatar, maturityLevel: level, language: language)
  }

  static let fields = [
    RouteField("name", .string), RouteField("avatar_url", .string, isRequired: false),
    RouteField(
      "maturity_level", .oneOf(levels), isRequired: false,
      "Limits what the profile may watch. Default: adult for a new profile, unchanged for an existing one."),
    RouteField("language", .string, isRequired: false, "BCP 47 language tag, such as en or pt-BR."),
  ]
}

/// A profile as it stands.
struct KnownProfile {
  var id: UUID
  var details: ProfileDetails
  /// Nil: it has no PIN.
  var lockID: UUID?
  var isLocked: Bool { lockID != nil }

  var json: JSON {
    var members = [JSON.Member("profile_id", .string("\(id)")), JSON.Member("name", .string(details.name))]
    let others = [
      ("avatar_url", details.avatar), ("maturity_level", details.level), ("language", details.language),
    ]
    for (name, value) in others { if let value { members.append(JSON.Member(name, .string(value))) } }
    return .object(members + [JSON.Member("is_locked", .bool(isLocked))])
  }

  fileprivate static let fields =
    [RouteField("profile_id", .string, format: "uuid")] + ProfileDetails.fields
    + [RouteField("is_locked", .boolean, "Whether the profile has a PIN.")]
}

extension AccountService {
  static let maxProfiles = 5
  private static let passwordField = RouteField(
    "password", .string, isRequired: false,
    "The account password. Required to change a locked profile or to allow a higher maturity level.")
  private static let needsPassword = (403, "The account password is required, and is missing or wrong.")

  func profiles(of userID: UUID) async throws(QueryFailure) -> [KnownProfile] {
    let (rows, locks) = try await available.acting(for: .user(userID)).read(
      ProfileTable.profiles(of: userID), ProfileTable.lockIDs(of: userID))
    return try rows.map { row throws(QueryFailure) in
      KnownProfile(id: try row.id, details: try ProfileDetails(row), lockID: locks[try row.id])
    }
  }

  /// Whoever knows the account's password is an adult.
  /// - Throws: `notAnAdult`
  func checkAdult(_ request: WebRequest) async throws {
    let password = try request.json.optional("password")?.text(maxBytes: Credentials.maxPasswordBytes)
    guard let password, try await isRight(password, of: request.account.userID, from: request.place) else {
      throw AccountFailure.notAnAdult
    }
  }

  /// Adds a profile as a client asks. A child does not get out of its own by it: only an adult adds one that may watch
  /// more than those that are open already.
  /// - Returns: its id.
  private func add(_ request: WebRequest) async throws -> UUID {
    let profile = try ProfileDetails(request.json)
    let userID = try request.account.userID
    let known = try await profiles(of: userID)
    let open = known.filter { !$0.isLocked }.map(\.details.rank).max() ?? 0
    if !known.isEmpty, profile.rank > open { try await checkAdult(request) }
    let id = request.ids.id()
    try await add(profile, id, to: userID)
    return id
  }

  private func change(_ id: UUID, _ request: WebRequest) async throws {
    var profile = try ProfileDetails(request.json)
    let userID = try request.account.userID
    guard let known = try await profiles(of: userID).first(where: { $0.id == id }) else {
      throw AccountFailure.noProfile
    }
    profile.level = profile.level ?? known.details.level
    if known.isLocked || profile.rank > known.details.rank { try await checkAdult(request) }
    try await set(profile, id, of: userID)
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

  private func set(_ profile: ProfileDetails, _ id: UUID, of userID: UUID) async throws {
    guard try await strong.settle(ProfileTable.updateIfExists(id, userID: userID, profile.stored)) else {
      throw AccountFailure.noProfile
    }
  }

  private func remove(_ id: UUID, of userID: UUID) async throws {
    let known = try await profiles(of: userID)
    guard known.contains(where: { $0.id != id }) else { throw AccountFailure.lastProfile }
    guard !known.contains(where: { $0.id == id && $0.isLocked }) else { throw AccountFailure.locked }
    try await strong.settle(ProfileTable.deleteIfExists(id, userID: userID))
    // The record has it until all is done, for who asks again. Any other id may be a stranger's.
    let isOwn = try await store.read(userID).profiles.contains(id) || known.contains { $0.id == id }
    if isOwn { try await clearAway(profile: id) }
    try await store.change(userID) { record in
      guard record.profiles.contains(id) else { return ((), []) }
      let kept = record.downloads.filter { $0.profileID == id }.map { AccountStore.remove($0, of: userID) }
      return ((), [AccountStore.remove(profile: id, of: userID)] + kept)
    }
  }

  var profileRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/profiles", access: .user, operation: "profiles", summary: "Lists the account's profiles.",
        answers: [(200, "The profiles."), (503, "No replica responded.")],
        result: .json([RouteField("profiles", .array(of: .object(KnownProfile.fields)))])
      ) { request in
        WebResponse(
          json: .object(["profiles": .array(try await self.profiles(of: request.account.userID).map(\.json))]))
      },
      Route(
        .post, "/api/v1/profiles", access: .account, operation: "addProfile", summary: "Adds a profile.",
        body: .json(ProfileDetails.fields + [Self.passwordField]),
        answers: [
          (201, "The profile was created."), (400, "The request is malformed."), Self.needsPassword,
          (409, "The account has too many profiles."),
          Self.noQuorum,
        ], result: .json([RouteField("profile_id", .string, format: "uuid")])
      ) { request in
        WebResponse(201, json: .object(["profile_id": .string("\(try await self.add(request))")]))
      },
      Route(
        .put, "/api/v1/profiles/{profile_id:uuid}", access: .account, operation: "changeProfile",
        summary: "Changes a profile.",
        body: .json(ProfileDetails.fields + [Self.passwordField]),
        answers: [
          (204, "The profile was changed."), (400, "The request is malformed."), Self.needsPassword,
          (404, "The account has no such profile."),
          Self.noQuorum,
        ]
      ) { request in
        try await self.change(try request.id("profile_id"), request)
        return WebResponse(204)
      },
      Route(
        .delete, "/api/v1/profiles/{profile_id:uuid}", access: .account, operation: "removeProfile",
        summary: "Removes a profile.",
        answers: [
          (204, "The profile was removed."), (400, "profile_id is not a UUID."),
          (403, "The profile has a PIN. Remove the PIN first."),
          (409, "The last profile cannot be removed."), Self.noQuorum,
        ]
      ) { request in
        try await self.remove(try request.id("profile_id"), of: request.account.userID)
        return WebResponse(204)
      },
    ]
  }
}
