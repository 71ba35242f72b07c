// Why a step of signing in by code is refused.

import Web

enum DeviceCodeFailure: ProblemConvertible {
  case pending
  case slowDown
  case denied
  case expired
  case badDeviceCode
  case badUserCode
  case noSession
  case rateLimited(seconds: Int)

  var problem: Problem {
    switch self {
    case .pending: Problem(400, "authorization-pending", "The code is not approved yet", "Keep polling.")
    case .slowDown: Problem(400, "slow-down", "The device polls too often", "Add 5 seconds to the interval.")
    case .denied: Problem(400, "access-denied", "The sign-in was denied, or its approval was revoked")
    case .expired: Problem(400, "expired-token", "The code has expired", "Request a new code.")
    case .badDeviceCode: Problem(400, "invalid-grant", "The device code is wrong or was used", "Request a new code.")
    case .badUserCode:
      Problem(404, "user-code", "The code is wrong, has expired or was used", "Check the code that the device shows.")
    case .noSession:
      Problem(403, "signed-out", "Only a signed-in device can answer a code", "This token has no session. Sign in.")
    case .rateLimited(let seconds):
      Problem(429, "code-rate", "Too many codes", "Try again in \(seconds) seconds.", retryAfterSeconds: seconds)
    }
  }
}
