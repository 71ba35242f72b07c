// Digests: SHA-256 (FIPS 180-4) by OpenSSL's EVP, and the comparison that
// takes the same time whatever it is given.
//
// OpenSSL can refuse to work only where memory is exhausted or the library is broken (a missing
// provider); no input makes it fail, so its failures are invariants here and trap.

import Base
import COpenSSL

/// An incremental SHA-256: for bytes that stream by (uploads, files) without being held.
@safe public struct SHA256: ~Copyable {
  /// Length of a digest, bytes.
  static let digestBytes = 32

  private let context: OpaquePointer

  public init() {
    guard let context = unsafe EVP_MD_CTX_new() else { preconditionFailure("EVP_MD_CTX_new: no memory") }
    unsafe self.context = context
    let begun = unsafe EVP_DigestInit_ex(context, EVP_sha256(), nil)
    precondition(begun == 1, "EVP_DigestInit_ex answered \(begun)")
  }

  deinit { unsafe EVP_MD_CTX_free(context) }

  /// Adds bytes to what is digested.
  public mutating func update(_ bytes: [UInt8]) {
    unsafe bytes.withUnsafeBytes { unsafe add($0) }
  }

  /// Adds bytes to what is digested.
  public mutating func update(_ bytes: RawSpan) {
    unsafe bytes.withUnsafeBytes { unsafe add($0) }
  }

  private mutating func add(_ bytes: UnsafeRawBufferPointer) {
    let done = unsafe EVP_DigestUpdate(context, bytes.baseAddress, bytes.count)
    precondition(done == 1, "EVP_DigestUpdate of \(bytes.count) bytes answered \(done)")
  }

  /// The 32-byte digest of everything added.
  public consuming func finish() -> [UInt8] {
    var digest = [UInt8](repeating: 0, count: Self.digestBytes)
    let done = unsafe EVP_DigestFinal_ex(context, &digest, nil)
    precondition(done == 1, "EVP_DigestFinal_ex answered \(done)")
    return digest
  }

  /// The digest of what has been added so far. More can be added afterwards.
  public var digestSoFar: [UInt8] {
    let other = SHA256()
    let done = unsafe EVP_MD_CTX_copy_ex(other.context, context)
    precondition(done == 1, "EVP_MD_CTX_copy_ex answered \(done)")
    return other.finish()
  }

  /// The 32-byte digest of `bytes`.
  public static func digest(_ bytes: [UInt8]) -> [UInt8] {
    var hash = SHA256()
    hash.update(bytes)
    return hash.finish()
  }
}

/// The digest by an algorithm's usual name, such as SHA-512 or MD5; nil if OpenSSL does not offer it.
public func namedDigest(_ name: String, of bytes: [UInt8]) -> [UInt8]? {
  var digest = [UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE))
  var length = 0
  guard unsafe EVP_Q_digest(nil, name, nil, bytes, bytes.count, &digest, &length) == 1 else {
    // TLS reads this thread's error queue.
    ERR_clear_error()
    return nil
  }
  return Array(digest[..<length])
}

/// Whether two byte strings are equal, in time that depends on their lengths alone.
public func equalInConstantTime(_ a: [UInt8], _ b: [UInt8]) -> Bool {
  guard a.count == b.count else { return false }
  guard !a.isEmpty else { return true }
  return unsafe CRYPTO_memcmp(a, b, a.count) == 0
}
