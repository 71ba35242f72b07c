// Snowball's stemmers, by language.

import CStemmer

/// Only one thread may use it at a time.
@safe final class Stemmer {
  private let handle: OpaquePointer

  /// - Parameter language: an ISO 639 code. Nil if Snowball has no stemmer for it.
  init?(language: String) {
    guard let handle = unsafe sb_stemmer_new(language, nil) else { return nil }
    unsafe self.handle = handle
  }

  deinit { unsafe sb_stemmer_delete(handle) }

  static func english() -> Stemmer {
    guard let stemmer = Stemmer(language: "en") else { preconditionFailure("Snowball has no English stemmer") }
    return stemmer
  }

  /// - Parameter word: in lower case.
  func callAsFunction(_ word: ArraySlice<UInt8>) -> [UInt8] {
    unsafe word.withUnsafeBufferPointer { bytes in
      guard let stem = unsafe sb_stemmer_stem(handle, bytes.baseAddress, Int32(bytes.count)) else { return Array(word) }
      return unsafe Array(UnsafeBufferPointer(start: stem, count: Int(sb_stemmer_length(handle))))
    }
  }
}

/// The stemmers of one thread.
final class Stemmers {
  let english = Stemmer.english()
  /// Snowball has about thirty, which bounds it.
  private var others: [String: Stemmer] = [:]

  /// English, and the viewer's language if it has one.
  func all(for language: String?) -> [Stemmer] {
    guard let primary = language?.prefix(while: { $0 != "-" }).lowercased(), primary != "en" else { return [english] }
    let code = ["nb", "nn"].contains(primary) ? "no" : primary
    if others[code] == nil, code.utf8.count == 2 { others[code] = Stemmer(language: code) }
    return [english] + [others[code]].compactMap(\.self)
  }
}
