// A staff member's second factor. Each attempt changes it, and counts only once that change is stored. So a code works
// once, and wrong codes are counted, on all nodes together.

import Base
import Crypto

struct TOTPState: Equatable {
  static let recoveryCodeCount = 10
  private static let freeFailures: Int64 = 5
  private static let maxPauseSeconds: Int64 = 3600

  /// Offered to the member, who has not yet confirmed it with a code.
  var pendingSecret: [UInt8] = []
  private var secret: [UInt8] = []
  private var lastUsedStep: Int64 = 0
  private var recoveryDigests: [String] = []
  private var failures: Int64 = 0
  /// Seconds since 1970. No code is looked at before then.
  private(set) var pausedUntil: Int64 = 0

  init() {}

  var isEnrolled: Bool { !secret.isEmpty }

  /// Uses up an app's code or a recovery code.
  mutating func redeem(_ code: String, nowSeconds: Int64) -> Bool {
    if let step = Self.step(of: code, secret, nowSeconds: nowSeconds), step > lastUsedStep {
      lastUsedStep = step
    } else if let index = recoveryDigests.firstIndex(of: Self.digest(code)) {
      recoveryDigests.remove(at: index)
    } else {
      noteFailure(nowSeconds: nowSeconds)
      return false
    }
    failures = 0
    return true
  }

  /// Replaces the secret and the recovery codes, if the code is one of the pending secret.
  mutating func confirm(_ code: String, recoveryCodes: [String], nowSeconds: Int64) -> Bool {
    guard let step = Self.step(of: code, pendingSecret, nowSeconds: nowSeconds) else {
      noteFailure(nowSeconds: nowSeconds)
      return false
    }
    secret = pendingSecret
    pendingSecret = []
    lastUsedStep = step
    recoveryDigests = recoveryCodes.map(Self.digest)
    failures = 0
    return true
  }

  private mutating func noteFailure(nowSeconds: Int64) {
    failures += 1
    guard failures >= Self.freeFailures else { return }
    pausedUntil = nowSeconds + min(Self.maxPauseSeconds, TOTP.stepSeconds << min(failures - Self.freeFailures, 16))
  }

  /// The phone's clock may be one step ahead or behind.
  private static func step(of code: String, _ secret: [UInt8], nowSeconds: Int64) -> Int64? {
    guard !secret.isEmpty else { return nil }
    let now = nowSeconds / TOTP.stepSeconds
    return (now - 1...now + 1).last {
      equalInConstantTime(normalized(code), Array(TOTP.code(secret: secret, step: $0).utf8))
    }
  }

  /// A recovery code has 80 random bits, so it needs no slow hash.
  private static func digest(_ code: String) -> String { Hex.encode(SHA256.digest(normalized(code))) }

  private static func normalized(_ code: String) -> [UInt8] {
    Array(code.uppercased().filter { !$0.isWhitespace && $0 != "-" }.utf8)
  }
}

extension TOTPState {
  /// As it is stored.
  var text: String {
    JSON.object([
      "secret": .string(Base64URL.encode(secret)), "pending_secret": .string(Base64URL.encode(pendingSecret)),
      "last_used_step": .integer(lastUsedStep), "recovery_digests": .array(recoveryDigests.map(JSON.string)),
      "failures": .integer(failures), "paused_until": .integer(pausedUntil),
    ]).text
  }

  init(text: String) throws {
    let json = try JSON(parsing: text)
    func bytes(_ name: String) throws -> [UInt8] {
      guard let bytes = json[name]?.string.flatMap({ Base64URL.decode($0.utf8) }) else {
        throw DecodeError.badValue("TOTP secret")
      }
      return bytes
    }
    secret = try bytes("secret")
    pendingSecret = try bytes("pending_secret")
    lastUsedStep = json["last_used_step"]?.integer ?? 0
    recoveryDigests = json["recovery_digests"]?.array?.compactMap(\.string) ?? []
    failures = json["failures"]?.integer ?? 0
    pausedUntil = json["paused_until"]?.integer ?? 0
  }
}
