// The device authorization grant (RFC 8628). A request goes from pending to denied, or to approved and then used. Each
// step is a lightweight transaction, so any node can take it, and only one does.

import AccountRecords
import Base
import Sessions
import Web
import World

/// Loop-bound.
struct DeviceSignIn {
  static let lifetimeSeconds: Int64 = 600
  static let pollSeconds = 5
  private static let maxCollisions = 3

  private let table: DeviceCodeTable
  private let sessions: Sessions
  private let clock: any Clock
  private let newCodes: AttemptLimit
  private let polls: AttemptLimit
  private let badPolls: AttemptLimit
  private let accountGuesses: AttemptLimit
  private let networkGuesses: AttemptLimit

  init(table: DeviceCodeTable, sessions: Sessions, clock: any Clock) {
    self.table = table
    self.sessions = sessions
    self.clock = clock
    newCodes = AttemptLimit(burst: 60, intervalSeconds: 5, clock: clock)
    // With some allowance for network jitter.
    polls = AttemptLimit(burst: 2, intervalSeconds: Self.pollSeconds - 1, clock: clock)
    badPolls = AttemptLimit(burst: 60, intervalSeconds: 5, clock: clock)
    accountGuesses = AttemptLimit(burst: 5, intervalSeconds: 60, clock: clock)
    networkGuesses = AttemptLimit(burst: 20, intervalSeconds: 30, clock: clock)
  }

  // MARK: The device that asks

  func begin(_ device: Device, from place: String) async throws -> DeviceCode {
    guard sessions.tokens != nil else { throw AccountFailure.noSecret }
    try newCodes.charge(place)
    let expiry = clock.wallMilliseconds + Self.lifetimeSeconds * 1000
    let busy = Problem.busy("No free code was found. Retry shortly.")
    return try await retryingConflicts(maxTries: Self.maxCollisions, orThrow: busy) {
      let code = DeviceCode(expiresMilliseconds: expiry, entropy: table.entropy)
      let request = DeviceRequest(
        userCode: code.userCode, digest: code.digest, expiresMilliseconds: expiry, device: device,
        network: .of(place, entropy: table.entropy))
      return try await table.save(request) ? .done(code) : .conflict
    }
  }

  func poll(_ deviceCode: String, _ ids: RequestIDs, from place: String) async throws -> SignedIn {
    // The limit never stops a valid code: that cannot be guessed, and many devices may share an IP address.
    func refusal(_ failure: DeviceCodeFailure) throws -> DeviceCodeFailure {
      try badPolls.charge(place)
      return failure
    }
    guard let code = DeviceCode(deviceCode) else { throw try refusal(.badDeviceCode) }
    guard clock.wallMilliseconds < code.expiresMilliseconds else { throw try refusal(.expired) }
    guard let request = try await table.read(code.userCode), request.digest == code.digest else {
      throw try refusal(.badDeviceCode)
    }
    switch request.state {
    case .pending: throw polls.admits(request.digest) ? DeviceCodeFailure.pending : .slowDown
    case .denied: throw try refusal(.denied)
    case .used: throw try refusal(.badDeviceCode)
    case .approved: return try await redeem(request, ids)
    }
  }

  /// The code is spent first: a crash then costs the viewer a new code, but no code ever opens a second session.
  private func redeem(_ request: DeviceRequest, _ ids: RequestIDs) async throws -> SignedIn {
    var spent = request
    spent.state = .used
    spent.approver = nil
    spent.device = .blank
    guard let approver = request.approver, try await table.save(spent) else { throw DeviceCodeFailure.badDeviceCode }
    return try await sessions.open(approver.userID, ids, request.device) { record in
      guard approver.isCurrent(in: record) else { throw DeviceCodeFailure.denied }
      return []
    }
  }

  // MARK: The device that approves

  func pending(_ typed: String, for account: Account, from place: String) async throws -> DeviceRequest {
    try await find(typed, for: account, from: place) { $0.state == .pending }
  }

  /// A device may repeat its own answer, in case the response was lost.
  func answer(_ typed: String, isApproved: Bool, by account: Account, from place: String) async throws {
    let state: DeviceRequest.State = isApproved ? .approved : .denied
    var request = try await find(typed, for: account, from: place) {
      $0.state == .pending || ($0.state == state && $0.approver?.sessionID == account.sessionID)
    }
    // No sign-out could revoke the approval of a token that an operator has made.
    guard let sessionID = account.sessionID else { throw DeviceCodeFailure.noSession }
    if request.state == state { return }
    let mark = EmailCodes.mark(of: try await sessions.store.read(account.userID).password)
    request.state = state
    request.approver = Approver(userID: account.userID, sessionID: sessionID, passwordMark: mark)
    guard try await table.save(request) else { throw DeviceCodeFailure.badUserCode }
  }

  private func find(
    _ typed: String, for account: Account, from place: String, where isOpen: (DeviceRequest) -> Bool
  ) async throws -> DeviceRequest {
    guard let userCode = UserCode(typed: typed) else { throw DeviceCodeFailure.badUserCode }
    let found = try await accountGuesses.guess(by: "\(account.userID)") {
      try await networkGuesses.guess(by: place) { () -> DeviceRequest? in
        guard let request = try await table.read(userCode), isOpen(request) else { return nil }
        return clock.wallMilliseconds < request.expiresMilliseconds ? request : nil
      }
    }
    guard let found else { throw DeviceCodeFailure.badUserCode }
    return found
  }
}
