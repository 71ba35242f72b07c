// A person's right to see what is known of him, and to have it deleted. Each service says and deletes its own.

import Access
import AccountRecords
import Base
import Query
import Web

extension AccountService {
  /// - Parameter milliseconds: of what there is much of only what is older.
  func export(_ account: Account, before milliseconds: Int64) async throws -> JSON {
    let userID = account.userID
    var person = try await person(userID)
    let record = try await store.read(userID)
    let profiles = try await profiles(of: userID)
    // What is behind a PIN is told to whoever has opened it.
    let locked = profiles.filter { $0.isLocked && !($0.lockID == account.lockID) }.map(\.id)
    person.profileIDs.removeAll(where: locked.contains)
    var members: [JSON.Member] = []
    if let user = try await available.acting(for: .user(userID)).read(UserTable.user(userID)) {
      members =
        JSON.present([
          "email": try user.email.map(JSON.string), "subscription": try user.subscription.map(JSON.string),
          "country": try user.country.map(JSON.string),
          "created_at_ms": try user.createdAtMilliseconds.map(JSON.integer),
        ]).members ?? []
    }
    members += [
      JSON.Member("is_address_confirmed", .bool(record.isConfirmed)), JSON.Member("user_id", .string("\(userID)")),
      JSON.Member("profiles", .array(profiles.map(\.json))),
      JSON.Member("locked_profiles", .array(locked.map { .string("\($0)") })),
      JSON.Member("sessions", .array(record.signIns.map { $0.shown(to: account).json })),
      JSON.Member("streams", .array(record.streams.map(\.json))),
      JSON.Member("downloads", .array(record.downloads.map(\.json))),
    ]
    for service in services() { members += try await service.data(about: person, before: milliseconds) }
    return .object(members)
  }

  /// Deletes an account and all that is known of its people. Its address is free again. Whoever is refused midway, or
  /// hears nothing, asks again: the password lets him in until all else is done.
  func erase(_ userID: UUID) async throws {
    let session = available.acting(for: .user(userID))
    let text = try await session.read(UserTable.user(userID))?.email
    let digest = if let email = text.flatMap(EmailAddress.init) { Hex.encode(try await digest(of: email)) } else { "" }
    let address = try await store.change(userID) { record -> (String, [SimpleStatement]) in
      if let known = record.leaving { return (known, []) }
      return (digest, [AccountStore.leave(userID, address: digest)])
    }
    let person = try await person(userID)
    for id in person.profileIDs { try await clearAway(profile: id) }
    for service in services() { try await service.forget(account: userID) }
    // The replicas see to it that the last of them leaves their files, too (`Store.erase`).
    let ofAccount = ProfileTable.deleteAll(of: userID) + [UserTable.delete(userID)]
    _ = try await session.execute(ofAccount, timestampMicroseconds: Person.endMicroseconds(clock))
    if let address = Hex.decode(address), !address.isEmpty {
      try await strong.settle(AddressTable.release(address, of: userID))
    }
    try await store.change(userID) { record in
      if record.password == nil, record.signIns.isEmpty, record.profiles.isEmpty { return ((), []) }
      let rows =
        record.signIns.flatMap { AccountStore.remove($0, record, of: userID) }
        + record.streams.filter { $0.sessionID == nil }.map { AccountStore.remove($0, of: userID) }
        + record.downloads.filter { $0.sessionID == nil }.map { AccountStore.remove($0, of: userID) }
        + record.profiles.map { AccountStore.remove(profile: $0, of: userID) }
        + record.returnedUntil.keys.map { AccountStore.remove(returned: $0, of: userID) }
      return ((), [AccountStore.removePassword(of: userID)] + rows)
    }
  }

  public func eraseAgain(account userID: UUID) async throws { try await erase(userID) }

  /// Deletes what the services keep about a profile.
  func clearAway(profile id: UUID) async throws {
    for service in services() { try await service.forget(profile: id) }
    _ = try await available.execute(
      [ProfileEpochs.delete(id)],
      timestampMicroseconds: Person.endMicroseconds(clock))
  }

  private func person(_ userID: UUID) async throws -> Person {
    let shown = try await available.acting(for: .user(userID)).read(ProfileTable.profiles(of: userID)).map { try $0.id }
    let known = try await store.read(userID).profiles
    return Person(userID: userID, profileIDs: shown + known.filter { !shown.contains($0) })
  }

  private func summary(of userID: UUID) async throws -> JSON {
    let user = try await available.acting(for: .user(userID)).read(UserTable.user(userID))
    let email = try user?.email
    let country = try user?.country
    let stored = try user?.subscription
    let plan = stored == nil && seller != nil ? nil : Plan(stored: stored)
    return .present([
      "email": email.map(JSON.string), "country": country.map(JSON.string), "plan": plan.map { .string($0.rawValue) },
      "max_streams": plan.map { .integer(Int64($0.maxStreams)) },
      "max_lines": plan.map { .integer(Int64($0.maxLines)) },
      RouteField.hasSeller.name: seller == nil ? nil : true,
    ])
  }

  var personRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/account", access: .account, operation: "ownAccount",
        summary: "Returns the account's email address and plan.",
        answers: [(200, "The account."), Self.noQuorum],
        result: .json([
          RouteField("email", .string, isRequired: false), RouteField("country", .string, isRequired: false),
          RouteField("plan", .oneOf(Plan.names), isRequired: false, "Absent until the account subscribes."),
          RouteField("max_streams", .integer, isRequired: false),
          RouteField("max_lines", .integer, isRequired: false, "Highest video resolution, in lines."),
          .hasSeller,
        ])
      ) { request in WebResponse(json: try await self.summary(of: request.account.userID)) },
      Route(
        .put, "/api/v1/account/country", access: .account, operation: "setCountry",
        summary: "Sets the account's country. A title must be licensed both there and at the viewer's IP address.",
        body: .json([RouteField("country", .string, "ISO 3166 country code, such as GB.")]),
        answers: [(204, "The country was set."), (400, "There is no such country."), Self.noQuorum]
      ) { request in
        let userID = try request.account.userID
        let update = UserTable.set(country: try request.json["country"].country(), of: userID)
        try await self.available.acting(for: .user(userID)).write(update)
        return WebResponse(204)
      },
      Route(
        .get, "/api/v1/account/data", access: .account, operation: "personalData",
        summary: "Exports all personal data of the account and its profiles.",
        query: [
          RouteField(
            "before_ms", .integer, format: "int64", isRequired: false,
            "Returns viewing history older than this time. Use continues_before_ms of the previous response.")
        ],
        answers: [(200, "One field for each kind of data."), (400, "before_ms is not an integer."), Self.noQuorum],
        result: .json([])
      ) { request in
        let before = try request.query.optional("before_ms")?.integer(in: .min ... .max) ?? .max
        return WebResponse(json: try await self.export(request.account, before: before))
      },
      Route(
        .post, "/api/v1/account/erasure", access: .account, operation: "eraseAccount",
        summary: "Permanently deletes the account and all its personal data.",
        body: .json([RouteField("password", .string)]),
        answers: [
          (204, "The account was deleted."), (400, "The request is malformed."), (403, "The password is wrong."),
          (429, "Too many wrong passwords. See Retry-After."), Self.noQuorum,
        ]
      ) { request in
        let userID = try request.account.userID
        let password = try request.json["password"].text(maxBytes: Credentials.maxPasswordBytes)
        guard try await self.isRight(password, of: userID, from: request.place) else {
          throw AccountFailure.wrongPassword
        }
        try await self.erase(userID)
        self.logger.info("an account was erased", ["account": "\(userID)"])
        return WebResponse(204)
      },
    ]
  }
}
