// A device's request to sign in by code.

import AccountRecords
import Base
import Crypto
import World

/// The viewer who answered a request, and their credentials at that moment.
struct Approver: Equatable {
  var userID: UUID
  var sessionID: UUID
  var passwordMark: String

  /// False after a password change, an erasure, or a sign-out of the approving device.
  func isCurrent(in record: AccountRecord) -> Bool {
    record.leaving == nil && EmailCodes.mark(of: record.password) == passwordMark
      && record.signIns.contains { $0.id == sessionID }
  }
}

struct DeviceRequest {
  enum State: String { case pending, approved, denied, used }

  let userCode: UserCode
  let digest: String
  let expiresMilliseconds: Int64
  var device: Device
  var network: NetworkMark
  var state = State.pending
  var approver: Approver?
  /// Nil until it is stored.
  var version: UUID?
}

/// Recognises a client's network without storing it: a random salt, and 16 bits of a hash.
struct NetworkMark {
  private static let saltBytes = 8

  let bytes: [UInt8]

  static func of(_ place: String, entropy: any Entropy) -> Self { of(place, salt: entropy.bytes(saltBytes)) }

  private static func of(_ place: String, salt: [UInt8]) -> Self {
    Self(bytes: salt + hmacSHA256(key: salt, Array(place.utf8)).prefix(2))
  }

  func matches(_ place: String) -> Bool {
    place != InternetAddress.place(ofHost: InternetAddress.unknown)
      && Self.of(place, salt: Array(bytes.prefix(Self.saltBytes))).bytes == bytes
  }
}
