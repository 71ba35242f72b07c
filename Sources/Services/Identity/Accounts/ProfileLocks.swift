// PINs of profiles. The frame refuses a locked profile to whoever has not opened it (`Authorization.profile`); here it
// is locked and opened. A device has one such profile open at a time, and its session remembers which.
//
// A PIN keeps children out, and nobody who can read the store: of four digits the hash tells in less than an hour.

import Base
import Sessions
import Viewers
import Web
import World

private struct PINChange: APIObject {
  static var blank: Self { Self() }
  var pin: String?
  var password = DeferredText()

  mutating func list(_ field: inout APIFields) {
    field("pin", &pin, "4 to 8 digits, or null to remove the PIN.") { try $0.pin() }
    field("password", &password, "The account password.")
  }
}

private struct UnlockRequest: APIObject {
  static var blank: Self { Self() }
  var pin = ""

  mutating func list(_ field: inout APIFields) { field("pin", &pin) { try $0.pin() } }
}

/// Loop-bound.
struct ProfileLocks {
  let available: AvailableSession
  let strong: StrongSession
  let profiles: Profiles
  let passwords: Passwords
  let sessions: Sessions
  let entropy: any Entropy

  private func lock(_ profileID: UUID, _ request: WebRequest) async throws {
    let change = try PINChange(request: request.json)
    let userID = try request.account.userID
    try await passwords.checkAdult(change.password, request)
    guard try await profiles.all(of: userID).contains(where: { $0.id == profileID }) else {
      throw AccountFailure.noProfile
    }
    guard let pin = change.pin else {
      try await strong.settle(ProfileTable.deleteLockIfExists(of: profileID, userID: userID))
      return
    }
    let lockID = entropy.uuid()
    let hash = try await passwords.hashed(pin, from: request.place)
    try await strong.settle(ProfileTable.setLock(of: profileID, userID: userID, lockID: lockID, hashedPIN: hash))
  }

  /// Opens a profile on the device that asks.
  /// - Returns: an access token that says so.
  private func unlock(_ profileID: UUID, _ request: WebRequest) async throws -> AccessToken {
    let pin = try UnlockRequest(request: request.json).pin
    guard sessions.tokens != nil else { throw AccountFailure.noSecret }
    let account = try request.account
    let read = ProfileTable.lock(of: profileID, userID: account.userID)
    guard let lock = try await available.acting(for: .user(account.userID)).read(read) else {
      throw AccountFailure.noPIN
    }
    guard try await passwords.isRight(pin, of: [UInt8]("\(profileID)".utf8), from: request.place, lock.hashedPIN) else {
      throw AccountFailure.wrongPIN
    }
    return try await sessions.setUnlocked(lock.id, on: account)
  }

  var routes: [Route] {
    [
      Route(
        .put, "/api/v1/profiles/{profile_id:uuid}/pin", access: .account, operation: "lockProfile",
        summary: "Sets or removes a profile's PIN. Devices that unlocked it with an earlier PIN must unlock it again.",
        body: .request(PINChange.self),
        answers: [
          (204, "The PIN was set or removed."), (403, "The password is wrong."),
          (404, "The account has no such profile."), (429, "Too many wrong passwords. See Retry-After."),
        ]
      ) { request in
        try await lock(try request.id("profile_id"), request)
        return WebResponse(204)
      },
      Route(
        .post, "/api/v1/profiles/{profile_id:uuid}/unlock", access: .account, operation: "unlockProfile",
        summary: "Unlocks a profile on this device, until it unlocks another one or plays nothing for a while.",
        body: .request(UnlockRequest.self),
        answers: [
          (200, "An access token that unlocks the profile. Refreshed tokens also unlock it."),
          (403, "The PIN is wrong."), (404, "The profile has no PIN or does not belong to this account."),
          (429, "Too many wrong PINs. See Retry-After."),
        ], result: .response(AccessToken.self)
      ) { WebResponse(try await unlock($0.id("profile_id"), $0)) },
      Route(
        .delete, "/api/v1/profiles/{profile_id:uuid}/unlock", access: .account, operation: "closeProfile",
        summary: "Locks the profile that is unlocked on this device, for example before a child uses the device.",
        query: [
          RouteField("keep_playing", .boolean, isRequired: false, "Whether a running film may still send its reports.")
        ],
        answers: [(200, "An access token that unlocks no profile. Earlier tokens expire within minutes.")],
        result: .response(AccessToken.self)
      ) { request in
        let keepsPlaying = try request.query.optional("keep_playing")?.boolean() == true
        let lockID = keepsPlaying ? try request.account.lockID?.asRestingLock : nil
        return WebResponse(try await sessions.setUnlocked(lockID, on: request.account))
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
