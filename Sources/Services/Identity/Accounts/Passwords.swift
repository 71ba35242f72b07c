// Hashes, checks and changes passwords. Customers, PINs and staff share one checker, so that one limit bounds the work.

import Access
import AccountRecords
import Base
import Sessions
import Web
import World

/// Loop-bound.
public struct Passwords {
  private let store: AccountStore
  private let checker: PasswordChecker
  private let clock: any Clock

  public init(store: AccountStore, world: World, configuration: PasswordChecker.Configuration = .init()) {
    self.store = store
    clock = world.clock
    checker = PasswordChecker(world: world, configuration: configuration)
  }

  private var isAbandoned: () -> Bool {
    { [context = RequestContext.current, clock] in context?.isAbandoned(now: clock.now) ?? false }
  }

  func hashed(_ password: String, from place: String) async throws -> String {
    let typed = TypedPassword(password)
    let normal = try await hash(typed.normal, salt: nil, from: place)
    if typed.bytes == typed.normal { return normal.text }
    return try await hash(typed.bytes, salt: normal.asSalt, from: place).text
  }

  private func hash(_ password: [UInt8], salt: [UInt8]?, from place: String) async throws -> StoredPassword {
    let result: Result<StoredPassword, LoginRefusal> = await suspend { resume in
      checker.hash(password, salt: salt, from: place, isAbandoned: isAbandoned, completion: resume)
    }
    return try result.get()
  }

  func isRight(_ password: String, of name: [UInt8], from place: String, _ stored: String?) async throws -> Bool {
    let stored = try stored.map { text throws(CredentialsFailure) in try StoredPassword(text) }
    let typed = TypedPassword(password)
    let result: Result<Bool, LoginRefusal> = await suspend { resume in
      checker.check(
        typed.bytes, or: typed.alternatives, of: Hex.encode(name), from: place, against: stored?.inSalt ?? stored,
        isAbandoned: isAbandoned, completion: resume)
    }
    return try result.get()
  }

  func isRight(_ password: String, of userID: UUID, from place: String) async throws -> Bool {
    try await isRight(password, of: [UInt8]("\(userID)".utf8), from: place, try await store.read(userID).password)
  }

  /// A viewer who knows the account's password counts as an adult.
  func checkAdult(_ password: DeferredText, _ request: WebRequest) async throws {
    guard let text = try password.ifPresent?.password(),
      try await isRight(text, of: request.account.userID, from: request.place)
    else { throw AccountFailure.notAnAdult }
  }

  /// Also signs all other devices out.
  func change(_ old: String, to new: String, of account: Account, from place: String) async throws {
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
  ///   - stored: the current hash. If it has changed meanwhile, the request is refused.
  ///   - sessionID: the only session that stays signed in.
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
}
