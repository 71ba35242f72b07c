// A password is the same with spaces around it, and with its accents composed or decomposed.
//
// Older releases hash and compare the bytes as typed. Their hashes must keep working here, and hashes made here must
// work on their nodes during an upgrade or after a rollback. So the stored hash is always that of the typed bytes. If
// these are not the normal form, the normal form's salt and hash serve as its salt: an older node sees only a longer
// salt, and a password change on any node replaces both hashes at once.

import Access
import ICU

struct TypedPassword {
  let bytes: [UInt8]
  /// RFC 8265's OpaqueString (NFC, and U+0020 for every kind of space), without spaces at either end.
  let normal: [UInt8]
  /// What else may have been hashed: the normal form, or what another keyboard sent to an older release. It is empty
  /// for ASCII without surrounding spaces.
  private(set) var alternatives: [[UInt8]] = []

  init(_ typed: String) {
    let trimmed = typed.withoutSurroundingSpace
    let spaced = trimmed.unicodeScalars.map { $0.properties.generalCategory == .spaceSeparator ? " " : String($0) }
    let composed = NormalForm.nfc(spaced.joined())
    bytes = Array(typed.utf8)
    normal = Array(composed.utf8)
    for form in [normal, Array(NormalForm.nfd(composed).utf8), Array(trimmed.utf8)]
    where form != bytes && !form.isEmpty && !alternatives.contains(form) {
      alternatives.append(form)
    }
  }
}

extension StoredPassword {
  /// The salt for the hash of the typed bytes, where this is the hash of the normal form.
  var asSalt: [UInt8] { salt + hash }

  /// The hash of the normal form, if the salt holds one.
  var inSalt: StoredPassword? {
    guard salt.count == Self.saltBytes + hash.count else { return nil }
    var inner = self
    inner.salt = Array(salt[..<Self.saltBytes])
    inner.hash = Array(salt[Self.saltBytes...])
    return inner
  }
}
