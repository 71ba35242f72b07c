// The queue of account emails. A row names the account and not its email address, so an erasure leaves none behind. The
// first live replica of a partition sends its emails. If that node crashes, some may be sent twice.

import Base
import Query
import Viewers
import Web
import World

/// What it takes to write letters.
public struct Post {
  let mailer: any Mailer
  /// Where the company's pages are, such as `https://marquee.example`; empty: letters have codes alone.
  let site: String
  /// Whether emails wait for an operator, as they do after a restore from a backup.
  let isPaused: () async throws -> Bool

  public init(mailer: any Mailer, site: String, isPaused: @escaping () async throws -> Bool) {
    self.mailer = mailer
    self.site = site
    self.isPaused = isPaused
  }
}

/// What a letter is about.
enum LetterKind: String, CaseIterable {
  case address, password

  var audience: String { "marquee-letter-\(rawValue)" }
  var lastsSeconds: Int64 { self == .password ? 3600 : 7 * 86_400 }
  fileprivate var subject: String {
    self == .password ? "Reset your Marquee password" : "Confirm your email for Marquee"
  }

  fileprivate var beginning: String {
    switch self {
    case .address: "A Marquee account was created with this email address. Please confirm that it is yours."
    case .password: "We received a request to reset your Marquee password. You have one hour to set a new one."
    }
  }
}

/// Loop-bound.
struct EmailOutbox {
  /// Between the first two letters of a kind to an address; each time twice as long, until a day has none.
  private static let pauseMilliseconds: Int64 = 600_000
  private static let maxDoublings = 7
  private static let lettersAtOnce = 20
  /// For 42 minutes in all, and so within the hour that the job looks back.
  private static let backoff = Backoff(firstSeconds: 10, maxRetries: 8)

  let available: AvailableSession
  let codes: EmailCodes
  let timeUUIDs: TimeUUIDs
  let clock: any Clock
  let logger: Logger
  /// Nil if email is not configured.
  let post: Post?

  private static func hour(at milliseconds: Int64) -> Int64 { milliseconds / 3_600_000 }

  /// Does nothing if the email address has had such an email recently.
  func enqueue(_ kind: LetterKind, for userID: UUID, at digest: [UInt8]) async throws(QueryFailure) {
    let key: [CQLValue] = [.blob(digest), .text(kind.rawValue)]
    let row = try await available.execute(
      "SELECT sent, next_at FROM marquee.letters_lately WHERE digest = ? AND kind = ?", key
    ).first
    let sent: Int64 = try row?.optional("sent") ?? 0
    let nextAt: Int64 = try row?.optional("next_at") ?? 0
    guard clock.wallMilliseconds >= nextAt else { return }
    let next = clock.wallMilliseconds + Self.pauseMilliseconds << min(sent, Int64(Self.maxDoublings))
    _ = try await available.execute(
      "UPDATE marquee.letters_lately SET sent = ?, next_at = ? WHERE digest = ? AND kind = ?",
      [.int(sent + 1), .timestamp(next)] + key)
    try await put(kind, for: userID, tries: 0)
  }

  private func put(_ kind: LetterKind, for userID: UUID, tries: Int64, after pauseSeconds: Int64 = 0)
    async throws(QueryFailure)
  {
    _ = try await available.execute(
      "INSERT INTO marquee.letters (hour, id, user_id, kind, tries) VALUES (?, ?, ?, ?, ?)",
      [
        .int(Self.hour(at: clock.wallMilliseconds + pauseSeconds * 1000)),
        .uuid(timeUUIDs.next(after: UInt32(pauseSeconds))),
        .uuid(userID), .text(kind.rawValue), .int(tries),
      ])
  }

  /// Sends what has been due the longest. It looks back only an hour, so it keeps running while emails are paused.
  var job: BackgroundJob? {
    guard let post else { return nil }
    return BackgroundJob("send_email", every: .seconds(5)) { round in
      let now = clock.wallMilliseconds
      for hour in [Self.hour(at: now) - 1, Self.hour(at: now)] where round.owns(Int32(truncatingIfNeeded: hour)) {
        let rows = try await available.execute(
          "SELECT id, user_id, kind, tries FROM marquee.letters WHERE hour = ? AND id <= maxTimeuuid(?)"
            + " LIMIT \(Self.lettersAtOnce)", [.int(hour), .timestamp(now)])
        if rows.first != nil, try await post.isPaused() {
          if hour < Self.hour(at: now) { await round.each(Array(rows)) { try await postpone($0, ofHour: hour) } }
          continue
        }
        // Together, so that a mail server that hangs costs the round one timeout.
        await round.concurrently(Array(rows)) { try await self.deliver($0, ofHour: hour, post) }
      }
    }
  }

  /// Moves an email into the current hour, so that it outlasts a pause.
  private func postpone(_ row: ResultRow, ofHour hour: Int64) async throws {
    if let kind = LetterKind(rawValue: try row.required("kind")) {
      try await put(kind, for: row.required("user_id"), tries: row.optional("tries") ?? 0)
    }
    try await remove(row, ofHour: hour)
  }

  /// Drops the emails that were queued at the restored second: the old cluster has probably sent them.
  func dropEmails(queuedAt restore: Restore) async throws {
    let hour = Self.hour(at: restore.seconds * 1000)
    for queued in hour - 1...hour + 1 {
      _ = try await available.execute("DELETE FROM marquee.letters WHERE hour = ?", [.int(queued)])
    }
  }

  private func deliver(_ row: ResultRow, ofHour hour: Int64, _ post: Post) async throws {
    let tries: Int64 = try row.optional("tries") ?? 0
    let userID: UUID = try row.required("user_id")
    if let kind = LetterKind(rawValue: try row.required("kind")), let failure = try await send(kind, to: userID, post) {
      let pauseSeconds = failure.isPermanent ? nil : Self.backoff.seconds(before: tries + 1)
      logger.warning(
        pauseSeconds == nil ? "an email was dropped" : "an email could not be sent",
        ["kind": kind.rawValue, "account": "\(userID)", "why": "\(failure)"])
      // Later: the others are not to wait for a server that refuses this one.
      if let pauseSeconds { try await put(kind, for: userID, tries: tries + 1, after: pauseSeconds) }
    }
    try await remove(row, ofHour: hour)
  }

  private func remove(_ row: ResultRow, ofHour hour: Int64) async throws {
    _ = try await available.execute(
      "DELETE FROM marquee.letters WHERE hour = ? AND id = ?", [.int(hour), .uuid(try row.required("id") as UUID)])
  }

  private func send(_ kind: LetterKind, to userID: UUID, _ post: Post) async throws -> MailFailure? {
    guard let address = try await available.read(UserTable.user(userID))?.email else { return nil }
    let code = try await codes.code(kind, for: userID)
    let link =
      post.site.isEmpty ? "Enter this code:" : "Open \(post.site)/\(kind.rawValue)#\(code)\nor enter this code:"
    let text = "\(kind.beginning)\n\n\(link)\n\n\(code)\n\nIf this was not you, you can ignore this email.\n"
    let letter = Letter(recipient: address, subject: kind.subject, text: text)
    return await suspend { post.mailer.send(letter, completion: $0) }
  }

  static let tables = [
    ServiceTable(
      "marquee.letters",
      """
      Emails that wait to be sent: a partition for each hour since 1970. The recipient's address is stored only with
      the account.
      """,
      """
      (hour INT, id TIMEUUID, user_id UUID, kind TEXT, tries INT, PRIMARY KEY ((hour), id)) WITH gc_grace_seconds =
      10800
      """),
    ServiceTable(
      "marquee.letters_lately",
      "How many emails an address has had lately, by its keyed digest, so that nobody can flood it.",
      """
      (digest BLOB, kind TEXT, sent INT, next_at TIMESTAMP, PRIMARY KEY ((digest), kind)) WITH default_time_to_live =
      86400
      """),
  ]
}
