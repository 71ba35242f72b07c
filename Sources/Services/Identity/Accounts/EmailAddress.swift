// E-mail addresses as accounts are found by: one spelling each.

import Base
import ICU
import Web

/// An address in lower-case ASCII, with an internationalised domain in its `xn--` form. Accounts are stored and looked
/// up by this form alone, so a mailbox has one account however it is typed.
struct EmailAddress: Hashable, Sendable {
  /// RFC 5321, section 4.5.3.1, and what a mailbox leaves of it.
  private static let maxBytes = 254
  private static let maxLocalBytes = 64
  private static let maxTypedBytes = 1024

  let text: String

  private init() { text = "" }

  /// Nil if it is not an address. Letters beyond ASCII are refused before the "@": many mail servers cannot deliver to
  /// them, and no standard says which of their spellings are the same mailbox.
  init?(_ typed: String) {
    guard typed.utf8.count <= Self.maxTypedBytes, let text = Self.ascii(typed.withoutSurroundingSpace) else {
      return nil
    }
    let parts = text.split(separator: "@", omittingEmptySubsequences: false)
    let isPlain = text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !#"<>()[]\\,;:""#.utf8.contains($0) }
    guard parts.count == 2, isPlain, text.utf8.count <= Self.maxBytes, (1...Self.maxLocalBytes).contains(parts[0].count)
    else { return nil }
    let labels = parts[1].split(separator: ".", omittingEmptySubsequences: false)
    guard labels.count > 1, labels.allSatisfy({ !$0.isEmpty && !$0.hasPrefix("-") && !$0.hasSuffix("-") }) else {
      return nil
    }
    self.text = text.lowercased()
  }

  /// The address without a `+tag`, and without the dots that Gmail ignores.
  var mailbox: String {
    let name = text.prefix { $0 != "+" && $0 != "@" }
    let domain = text.drop { $0 != "@" }
    guard domain == "@gmail.com" || domain == "@googlemail.com" else { return "\(name)\(domain)" }
    return "\(name.filter { $0 != "." })@gmail.com"
  }

  /// Narrows full-width characters, and encodes the domain. An ASCII domain is taken as it is, even if IDNA forbids it.
  private static func ascii(_ typed: String) -> String? {
    let parts = NormalForm.nfkc(typed).unicodeScalars.split(separator: "@", omittingEmptySubsequences: false)
    guard parts.count == 2 else { return nil }
    let domain = parts[1].allSatisfy(\.isASCII) ? String(parts[1]) : DomainName.ascii(String(parts[1]))
    return domain.map { "\(String(parts[0]))@\($0)" }
  }
}

extension EmailAddress: APIValue {
  static let blank = EmailAddress()
  static var apiFormat: String? { "email" }
  static func apiKind(isRequest: Bool) -> RouteField.Kind { .string }
  static func apiValue(_ json: JSON) -> Self? { json.string.flatMap { Self($0) } }
  var apiJSON: JSON { .string(text) }

  init(request: RequestValue) throws(Problem) {
    guard let email = Self.apiValue(request.json) else {
      throw request.refused(
        "Expected an email address such as ada@example.org, with only ASCII characters before the @.")
    }
    self = email
  }
}
