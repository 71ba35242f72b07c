// Why a request about an account is refused.

import Access
import Web

enum AccountFailure: ProblemConvertible, Equatable {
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
  case noAccount
  case noMailServer
  case tooManyEmails

  var problem: Problem {
    switch self {
    case .notLetIn: Problem(403, "password", "Sign-in failed", "The email address or the password is wrong.")
    case .wrongPassword: Problem(403, "password", "The password is wrong", pointer: "/password")
    case .addressTaken:
      Problem(
        409, "email", "The account already exists", "Sign in with this email address, or reset the password.",
        pointer: "/email")
    case .signedOut: .signedOut
    case .noSecret:
      Problem(
        503, "no-secret", "Sign-in is unavailable",
        "This node has no token secret. An operator must set token_secret_file.")
    case .tooManyProfiles:
      Problem(409, "profiles", "Too many profiles", "The limit is \(Profiles.maxProfiles). Remove one first.")
    case .badCode: Problem(403, "code", "The code is invalid or has expired", "Request a new email.")
    case .noAccount: Problem(404, "no-account", "No account has this email address")
    case .noMailServer: Problem(404, "no-post", "Email is not configured", "An operator must set mail.url.")
    case .tooManyEmails: Problem(429, "email-limit", "This address has been sent too many emails", "Try again later.")
    case .noProfile: Problem(404, "no-profile", "This account has no such profile")
    case .noPIN: Problem(404, "no-pin", "The profile has no PIN", "It does not need to be unlocked.")
    case .wrongPIN: Problem(403, "wrong-pin", "The PIN is wrong", pointer: "/pin")
    case .locked:
      Problem(
        403, "pin", "The profile is locked", "Remove its PIN first. That requires the account password.")
    case .notAnAdult:
      Problem(
        403, "password", "The account password is required",
        "It is missing or wrong. It is required to change a PIN or a locked profile, to raise a maturity level, and to"
          + " delete a profile if the account has a kids or teen profile, or a PIN.",
        pointer: "/password")
    case .noSession:
      Problem(404, "no-session", "No such device is signed in", "List the signed-in devices with GET /api/v1/sessions.")
    case .lastProfile: Problem(409, "profiles", "The last profile cannot be removed", "Add another profile first.")
    }
  }
}

extension LoginRefusal: ProblemConvertible {
  public var problem: Problem {
    switch self {
    case .full: .busy("Too many passwords are being checked.")
    case .paused(let left):
      Problem(
        429, "password-pause", "Too many wrong passwords",
        "Wait before trying this account again from your IP address.",
        retryAfterSeconds: Int(left.components.seconds) + 1)
    }
  }
}
