// PINs of profiles. The frame refuses a locked profile to whoever has not opened it (`Authorization.profile`); here it
// is locked and opened. A device has one such profile open at a time, and its session remembers which.
//
// A PIN keeps children out, and nobody who can read the store: of four digits the hash tells in less than an hour.

import Access
import AccountRecords
import Base
import Query
import Web

extension AccountService {
  /// - Parameter pin: nil: none from now on.
  private func lock(_ profileID: UUID, with pin: String?, _ request: WebRequest) async throws {
    let userID = try request.account.userID
    try await checkAdult(request)
    guard try await profiles(of: userID).contains(where: { $0.id == profileID }) else { throw AccountFailure.noProfile }
    guard let pin else {
      try await strong.settle(ProfileTable.deleteLockIfExists(of: profileID, userID: userID))
      return
    }
    let lockID = store.newID()
    let hash = try await hashed(pin, from: request.place)
    try await strong.settle(ProfileTable.setLock(of: profileID, userID: userID, lockID: lockID, hashedPIN: hash))
  }

  /// Opens a profile on the device that asks.
  /// - Returns: an access token that says so.
  private func unlock(_ profileID: UUID, with pin: String, _ request: WebRequest) async throws -> String {
    guard let tokens else { throw AccountFailure.noSecret }
    let account = try request.account
    let read = ProfileTable.lock(of: profileID, userID: account.userID)
    guard let lock = try await available.acting(for: .user(account.userID)).read(read) else {
      throw AccountFailure.noPIN
    }
    let lockID = lock.id
    guard try await isRight(pin, of: [UInt8]("\(profileID)".utf8), from: request.place, lock.hashedPIN) else {
      throw AccountFailure.wrongPIN
    }
    return try await open(lockID, on: account, tokens)
  }

  /// Has a device's session remember which locked profile is open there.
  /// - Parameter lockID: nil: none from now on.
  /// - Returns: an access token that says so.
  private func open(_ lockID: UUID?, on account: Account, _ tokens: SessionTokens) async throws -> String {
    if let sessionID = account.sessionID {
      try await store.change(account.userID) { record in
        guard var signIn = record.signIns.first(where: { $0.id == sessionID }) else { throw AccountFailure.signedOut }
        if signIn.lockID == lockID { return ((), []) }
        signIn.lockID = lockID
        return ((), [AccountStore.put(signIn, of: account.userID)])
      }
    }
    return tokens.access(account.userID, account.sessionID, lockID: lockID, nowSeconds: clock.wallSeconds)
  }

  var lockRoutes: [Route] {
    [
      Route(
        .put, "/api/v1/profiles/{profile_id:uuid}/pin", access: .account, operation: "lockProfile",
        summary: "Sets or removes a profile's PIN. Devices that unlocked it with an earlier PIN must unlock it again.",
        body: .json([
          RouteField("pin", .string, isRequired: false, "4 to 8 digits, or null to remove the PIN."),
          RouteField("password", .string, "The account password."),
        ]),
        answers: [
          (204, "The PIN was set or removed."), (400, "The request is malformed."), (403, "The password is wrong."),
          (404, "The account has no such profile."), (429, "Too many wrong passwords. See Retry-After."),
          Self.noQuorum,
        ]
      ) { request in
        try await self.lock(try request.id("profile_id"), with: try request.json.optional("pin")?.pin(), request)
        return WebResponse(204)
      },
      Route(
        .post, "/api/v1/profiles/{profile_id:uuid}/unlock", access: .account, operation: "unlockProfile",
        summary: "Unlocks a profile on this device, until the device unlocks another one.",
        body: .json([RouteField("pin", .string)]),
        answers: [
          (200, "An access token that unlocks the profile. Refreshed tokens also unlock it."),
          (400, "The request is malformed."),
          (403, "The PIN is wrong."), (404, "The profile has no PIN or does not belong to this account."),
          (429, "Too many wrong PINs. See Retry-After."), Self.noQuorum,
        ], result: .json(SignedIn.accessFields)
      ) { request in
        let token = try await self.unlock(try request.id("profile_id"), with: try request.json["pin"].pin(), request)
        return WebResponse(json: .object(SignedIn.access(token)))
      },
      Route(
        .delete, "/api/v1/profiles/{profile_id:uuid}/unlock", access: .account, operation: "closeProfile",
        summary: "Locks the profile that is unlocked on this device, for example before a child uses the device.",
        answers: [
          (200, "An access token that unlocks no profile. Earlier tokens expire within minutes."), Self.noQuorum,
        ],
        result: .json(SignedIn.accessFields)
      ) { request in
        guard let tokens = self.tokens else { throw AccountFailure.noSecret }
        let token = try await self.open(nil, on: request.account, tokens)
        return WebResponse(json: .object(SignedIn.access(token)))
      },
    ]
  }
}

extension RequestValue {
  fileprivate func pin() throws(Problem) -> String {
    let text = (try? text()) ?? ""
    guard (4...8).contains(text.utf8.count), text.utf8.allSatisfy({ (0x30...0x39).contains($0) }) else {
      throw refused("Expected a string of 4 to 8 digits, such as \"0417\".")
    }
    return text
  }
}
