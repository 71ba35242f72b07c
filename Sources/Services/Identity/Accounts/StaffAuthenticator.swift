// Checks a staff member's password and one-time code, and enrols authenticator apps. Enrolling takes the password and
// no token, because a member who is required to enrol cannot get a token.

import Base
import Crypto
import HTTP
import Sessions
import Web
import World

extension StaffService {
  private static let refusals = [(403, "Authentication failed."), (429, "Too many wrong passwords or codes.")]

  /// Both listeners have this operation and the next.
  public static func enrol(on listener: RouteListener) -> Operation<StaffCredentials, TOTPSecret> {
    Operation(
      .post, "/api/v1/staff/totp", access: .open, listener: listener,
      name: listener == .admin ? "enrolStaffTOTP" : "enrolEditorTOTP",
      summary: "Makes a TOTP secret for a member of staff. A member who has one already must give a code.",
      command: ["staff", "enrol"], answers: [(200, "The secret. It is not used until it is confirmed.")] + refusals)
  }

  public static func confirm(on listener: RouteListener) -> Operation<StaffCredentials, RecoveryCodes> {
    Operation(
      .post, "/api/v1/staff/totp/confirmation", access: .open, listener: listener,
      name: listener == .admin ? "confirmStaffTOTP" : "confirmEditorTOTP",
      summary: "Confirms the new secret with one of its codes, and ends the member's sessions.",
      command: ["staff", "confirm"],
      answers: [(200, "Each sign-in now needs a code."), (409, "There is no new secret.")] + refusals)
  }
}

/// Loop-bound.
struct StaffAuthenticator {
  static let maxNameBytes = 64

  let passwords: Passwords
  let directory: StaffDirectory
  let entropy: any Entropy
  let clock: any Clock
  let logger: Logger

  func signIn(_ request: WebRequest) async throws -> StaffMember {
    let (member, code) = try await checkPassword(request)
    if member.totp.isEnrolled {
      try await attempt(code, by: member) { $0.redeem($1, nowSeconds: clock.wallSeconds) }
    } else if directory.requiresTOTP {
      throw Problem(
        403, "totp-required", "Staff must use an authenticator app",
        "Set one up on the sign-in page, or with marquee staff enrol \(member.name).")
    }
    return member
  }

  private func checkPassword(_ request: WebRequest) async throws -> (member: StaffMember, code: DeferredText) {
    let given = try StaffCredentials(request: request.json)
    let subject = Array((Bearer.staffPrefix + given.name).utf8)
    let member = try await directory.member(given.name)
    let isRight = try await passwords.isRight(given.password, of: subject, from: request.place, member?.password)
    guard isRight, let member else {
      throw Problem(403, "password", "Sign-in failed", "The name or the password is wrong.")
    }
    return (member, given.code)
  }

  /// - Parameter version: the member's new one if the code is right, which ends their sessions.
  private func attempt(
    _ code: DeferredText, by member: StaffMember, version: UUID? = nil,
    _ check: (inout TOTPState, _ code: String) -> Bool
  ) async throws {
    guard let code = try code.ifPresent?.text(maxBytes: 64), !code.isEmpty else {
      throw Problem(
        403, "totp-code", "A code is needed", "Enter the code from your authenticator app, or a recovery code.",
        pointer: "/code")
    }
    let pause = Int(member.totp.pausedUntil - clock.wallSeconds)
    guard pause <= 0 else {
      throw Problem(
        429, "totp-pause", "Too many wrong codes", "Try again in \(pause) seconds.", retryAfterSeconds: pause)
    }
    var state = member.totp
    let isRight = check(&state, code)
    try await directory.setTOTP(state, of: member, version: isRight ? version : nil)
    guard isRight else {
      throw Problem(
        403, "totp-code", "The code is wrong or was already used", "Wait for the app's next code.", pointer: "/code")
    }
  }

  private func enrol(_ request: WebRequest) async throws -> TOTPSecret {
    let (member, code) = try await checkPassword(request)
    RequestContext.current?.staffName = member.name
    let secret = entropy.bytes(TOTP.secretBytes)
    if member.totp.isEnrolled {
      try await attempt(code, by: member) { state, code in
        guard state.redeem(code, nowSeconds: clock.wallSeconds) else { return false }
        state.pendingSecret = secret
        return true
      }
    } else {
      var state = member.totp
      state.pendingSecret = secret
      try await directory.setTOTP(state, of: member, version: nil)
    }
    let text = TOTP.base32(secret)
    let issuer = Self.issuer(at: request.arrival.origin).percentEncoded
    return TOTPSecret(secret: text, uri: "otpauth://totp/\(issuer):\(member.name)?secret=\(text)&issuer=\(issuer)")
  }

  /// It names the cluster's host, because some apps replace an entry that has the same label. It may have no colon.
  private static func issuer(at origin: String) -> String {
    let authority = String(origin.split(separator: "/").last ?? "")
    return "Marquee at " + (Endpoint(authority)?.host ?? authority).replacing(":", with: "-")
  }

  private func confirm(_ request: WebRequest) async throws -> RecoveryCodes {
    let (member, code) = try await checkPassword(request)
    RequestContext.current?.staffName = member.name
    guard !member.totp.pendingSecret.isEmpty else {
      throw Problem(409, "totp-unstarted", "No enrolment is waiting to be confirmed", "Start one first.")
    }
    let codes = (0..<TOTPState.recoveryCodeCount).map { _ in
      "\(TOTP.base32(entropy.bytes(5)))-\(TOTP.base32(entropy.bytes(5)))"
    }
    try await attempt(code, by: member, version: entropy.uuid()) {
      $0.confirm($1, recoveryCodes: codes, nowSeconds: clock.wallSeconds)
    }
    logger.info(
      "a member of staff enrolled an authenticator app", ["name": member.name, "from": request.host])
    return RecoveryCodes(codes: codes)
  }

  func routes(on listener: RouteListener) -> [Route] {
    [
      StaffService.enrol(on: listener).rawRoute { WebResponse(try await enrol($0)) },
      StaffService.confirm(on: listener).rawRoute { WebResponse(try await confirm($0)) },
    ]
  }
}
