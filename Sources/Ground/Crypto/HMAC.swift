// HMAC (RFC 2104). OpenSSL's one-call function spends most of its time looking up the algorithm, so one context
// is used again and again.

import COpenSSL
import Synchronization

/// HMAC-SHA256 of `message` under `key` (any length): 32 bytes.
public func hmacSHA256(key: [UInt8], _ message: [UInt8]) -> [UInt8] {
  // The loop must not wait while a worker signs a backup's chunk.
  let code = HMACContext.shared.withLockIfAvailable { $0.code(key: key, message) }
  return code ?? HMACContext().code(key: key, message)
}

/// Only for TOTP, whose apps support no other digest.
func hmacSHA1(key: [UInt8], _ message: [UInt8]) -> [UInt8] {
  HMACContext(digest: "SHA1", codeBytes: 20).code(key: key, message)
}

@safe private struct HMACContext: ~Copyable {
  static let shared = Mutex(HMACContext())

  private let context: OpaquePointer
  private let codeBytes: Int

  init(digest: String = "SHA256", codeBytes: Int = SHA256.digestBytes) {
    guard let made = unsafe cssl_hmac_new(digest) else { preconditionFailure("OpenSSL has no HMAC with \(digest)") }
    unsafe context = made
    self.codeBytes = codeBytes
  }

  deinit { unsafe EVP_MAC_CTX_free(context) }

  func code(key: [UInt8], _ message: [UInt8]) -> [UInt8] {
    var code = [UInt8](repeating: 0, count: codeBytes)
    var length = 0
    // An empty array may hand over a null pointer, which OpenSSL takes for the previous key.
    let secret = key.isEmpty ? [0] : key
    guard unsafe EVP_MAC_init(context, secret, key.count, nil) == 1,
      unsafe EVP_MAC_update(context, message, message.count) == 1,
      unsafe EVP_MAC_final(context, &code, &length, codeBytes) == 1, length == codeBytes
    else { preconditionFailure("HMAC wrote \(length) bytes") }
    return code
  }
}
