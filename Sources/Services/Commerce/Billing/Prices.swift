// The price book, and codes, as the store has them.

import Base
import Crypto
import Ledger
import Query
import Web
import World

/// Loop-bound.
final class Prices {
  private static let select = "SELECT body FROM marquee_strong.price_books WHERE book = 'all'"
  /// A version is announced a day ahead, so nodes need not ask often.
  private static let maxAge = Duration.seconds(600)
  private static let maxVersions = 200

  private let session: StrongSession
  private let clock: any Clock
  private let example: JSON?
  private var known: (book: PriceBook, until: Instant)?

  /// - Parameter example: a version that is there without being published.
  init(session: StrongSession, clock: any Clock, example: JSON?) {
    (self.session, self.clock, self.example) = (session, clock, example)
  }

  /// As they were published, the oldest first.
  func versions() async throws -> [JSON] {
    try await [example].compactMap(\.self)
      + session.read(Self.select).map { try JSON(parsing: $0.required("body") as String) }
  }

  func book(isFresh: Bool = false) async throws -> PriceBook {
    if !isFresh, let known, clock.now < known.until { return known.book }
    let versions = try await versions().map { json in
      guard let version = try? PriceBook.Version(RequestValue(json)) else {
        throw Problem.inside("A stored price book is corrupt.")
      }
      return version
    }
    let book = PriceBook(versions)
    if !versions.isEmpty { known = (book, clock.now + Self.maxAge) }
    return book
  }

  /// - Throws: 400 where it is no price book; 409 where it would change what somebody may have been told, or a node of
  ///   the cluster's level could not read it.
  func publish(_ book: JSON, at level: FeatureLevel) async throws {
    let value = RequestValue(PriceBook.normalized(book))
    let version = try PriceBook.Version(value)
    if level < .three, let feature = version.level3Feature {
      let refusal = FeatureLevel.three.refusal(of: feature, at: level)
      throw Problem(409, "level", "The cluster's feature level is too low", "\(refusal).")
    }
    let from = version.from
    let published = try await versions()
    guard !published.contains(where: { PriceBook.normalized($0) == value.json }) else { return }
    // The day after tomorrow by Greenwich has begun nowhere yet.
    let first = Day(atMilliseconds: clock.wallMilliseconds) + 2
    guard published.isEmpty || from >= first, published.count < Self.maxVersions,
      try await session.settle(
        "INSERT INTO marquee_strong.price_books (book, from_day, body) VALUES ('all', ?, ?) IF NOT EXISTS",
        [.text("\(from)"), .text(value.json.text)])
    else {
      throw Problem(
        409, "price-book", "The prices cannot take effect on that day",
        "A new version needs a date that no other version has, on or after \(first).",
        pointer: "/from")
    }
    known = nil
  }
}

/// Gifts are worth money to whoever reads them, so only codes' digests are kept.
struct Codes {
  private static let table = "marquee_strong.billing_codes"

  let session: StrongSession

  /// People type them in any case, with or without dashes.
  static func digest(of code: String) -> String {
    Hex.encode(SHA256.digest(Array(code.uppercased().filter { !" -".contains($0) }.utf8)).prefix(16))
  }

  private func find(_ digest: String) async throws -> ResultRow? {
    try await session.read("SELECT * FROM \(Self.table) WHERE digest = ?", [.text(digest)]).first
  }

  func promotion(_ code: String) async throws -> Promotion {
    guard let row = try await find(Self.digest(of: code)), try row.optional("promotion") as String? != nil else {
      throw Problem.noCode
    }
    return try row.body("promotion")
  }

  func gift(_ digest: String) async throws -> (amount: Int64, currency: String, owner: UUID?)? {
    guard let row = try await find(digest), let amount: Int64 = try row.optional("amount") else { return nil }
    return (amount, try row.required("currency"), try row.optional("redeemed_by"))
  }

  /// Makes a gift an account's, unless it is somebody's.
  /// - Returns: the gift, where it is this account's now.
  func claim(_ digest: String, for account: UUID) async throws -> (amount: Int64, currency: String)? {
    _ = try await session.settle(
      "UPDATE \(Self.table) SET redeemed_by = ? WHERE digest = ? IF redeemed_by = null AND amount > 0",
      [.uuid(account), .text(digest)])
    return try await gift(digest).flatMap { $0.owner == account ? ($0.amount, $0.currency) : nil }
  }

  /// - Throws: 409 where its code is another's.
  func add(_ promotion: Promotion) async throws {
    _ = try await session.settle(
      "INSERT INTO \(Self.table) (digest, promotion) VALUES (?, ?) IF NOT EXISTS",
      [.text(Self.digest(of: promotion.code)), .text(promotion.json.text)])
    guard try await self.promotion(promotion.code) == promotion else {
      throw Problem(409, "exists", "The promotion code already exists", "Choose another code.", pointer: "/code")
    }
  }

  func add(gift code: String, amount: Int64, currency: String) async throws {
    _ = try await session.settle(
      "INSERT INTO \(Self.table) (digest, amount, currency) VALUES (?, ?, ?) IF NOT EXISTS",
      [.text(Self.digest(of: code)), .int(amount), .text(currency)])
  }
}

extension Prices {
  static let tables = [
    ServiceTable(
      "marquee_strong.price_books",
      "The price book's versions, in one partition (book is 'all').",
      """
      (book TEXT, from_day TEXT, body TEXT, PRIMARY KEY ((book), from_day))
      """),
    ServiceTable(
      "marquee_strong.billing_codes",
      "Promotions and gifts, by the digests of their codes.",
      """
      (digest TEXT PRIMARY KEY, promotion TEXT, amount BIGINT, currency TEXT, redeemed_by UUID)
      """),
  ]
}
