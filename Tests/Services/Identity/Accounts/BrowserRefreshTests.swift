// A browser's token is not rotated, so most of its refreshes change nothing.

import Base
import Crypto
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing
import Viewers

@testable import AccountRecords
@testable import Accounts
@testable import Web

@Suite struct BrowserRefreshTests {
  private static let oneRead = ["SELECT quorum"]
  private static let transaction = ["SELECT quorum", "SELECT serial", "BEGIN any"]
  private static let credentials = #"{"email":"ada@example.org","password":"analytical engine"}"#

  private let bed: AccountBed
  private let phone: SiteAnswer
  private var browser: SiteAnswer

  init() throws {
    bed = try AccountBed()
    phone = try bed.signUp()
    browser = phone
    try pass(seconds: 0)
    try pass(seconds: 2)
    browser = try post("sessions", Self.credentials, cookie: "")
  }

  private var store: AccountStore { bed.service.registration.store }
  private var cookie: String { Self.cookie(of: browser) }
  private var userID: UUID { browser.json?["user_id"]?.string.flatMap(UUID.init) ?? .blank }
  private var sessionID: UUID { browser.json?["session_id"]?.string.flatMap(UUID.init) ?? .blank }
  private var now: Int64 { bed.site.loop.clock.wallMilliseconds }

  private static func cookie(of answer: SiteAnswer) -> String {
    String((answer.header("Set-Cookie") ?? "").drop { $0 != "=" }.dropFirst().prefix { $0 != ";" })
  }

  /// The node keeps following the sign-out list meanwhile.
  private func pass(seconds: Int) throws {
    for step in Array(repeating: 60, count: seconds / 60) + [seconds % 60] {
      bed.pass(.seconds(step))
      try bed.site.loop.run { [store] in try await store.signOuts.follow() }
    }
  }

  private func post(_ path: String, _ body: String = "{}", cookie: String) throws -> SiteAnswer {
    bed.pass(.milliseconds(1))
    let fields = "Sec-Fetch-Site: same-origin\r\nCookie: theme=dark; marquee_session=\(cookie); z=1"
    return try bed.site.ask(
      "POST /api/v1/browser/\(path) HTTP/1.1\r\nHost: tv\r\nContent-Length: 1\r\n\(fields)",
      body: RequestBody(Array(body.utf8)))
  }

  /// - Returns: the first word and the consistency level of each statement.
  @discardableResult
  private mutating func refresh(afterSeconds seconds: Int = 0) throws -> [String] {
    try pass(seconds: seconds)
    var statements: [String] = []
    bed.outage.intercept = { text, options in
      statements.append("\(text.prefix { $0 != " " }) \(options.consistency)")
      return nil
    }
    browser = try post("refresh", cookie: cookie)
    bed.outage.intercept = { _, _ in nil }
    #expect(browser.status == 200)
    return statements
  }

  private func stored() throws -> SignIn? {
    try bed.site.loop.run { [store, userID] in try await store.read(userID) }.signIns.first { $0.id == sessionID }
  }

  private func claims() throws -> BearerClaims {
    try #require(BearerTokens(secret: Site.secret))
      .verify(browser.json?["access_token"]?.string ?? "", nowSeconds: now / 1000)
  }

  @Test mutating func aRefreshIsOneQuorumReadAndItsTimeIsStoredHourly() throws {
    for _ in 0..<2 {
      let used = now
      for seconds in [0, 300, 3299] { #expect(try refresh(afterSeconds: seconds) == Self.oneRead) }
      #expect(try stored()?.usedMilliseconds == used)
      #expect(try claims().issuedAt == now / 1000 && claims().scopes == [])
      #expect(try refresh(afterSeconds: 1) == Self.transaction)
      #expect(try stored()?.usedMilliseconds == now)
    }
  }

  @Test mutating func aTimeOfUseFromAWrongClockIsReplaced() throws {
    var signIn = try #require(try stored())
    signIn.usedMilliseconds += 86_400_000
    try bed.site.loop.run { [store, userID] in
      try await store.change(userID) { _ in ((), [AccountStore.put(signIn, of: userID)]) }
    }
    #expect(try refresh() == Self.transaction)
    #expect(try stored()?.usedMilliseconds == now)
  }

  @Test func anAppsTokenRotatesWithoutAFurtherRead() throws {
    var levels: [String] = []
    bed.outage.intercept = { _, options in
      levels.append("\(options.consistency)")
      return nil
    }
    let next = try bed.refresh(phone)
    #expect(levels == ["serial", "any"])
    #expect(try [bed.refresh(next).status, bed.refresh(phone).status] == [200, 403])
  }

  /// This node has not heard of it yet, and the replica that it would ask alone has missed it.
  @Test mutating func aSignOutAtAnotherNodeRefusesTheNextRefresh() throws {
    #expect(try refresh() == Self.oneRead)
    let before = try accountRows()
    let other = bed.anotherStore()
    try bed.site.loop.run { [userID] in
      try await other.change(userID) { record in
        ((), record.signIns.flatMap { AccountStore.remove($0, record, of: userID) })
      }
    }
    bed.outage.intercept = { _, options in options.consistency == .one ? before : nil }
    #expect(try post("refresh", cookie: cookie).problem == "signed-out")
  }

  private func accountRows() throws -> Rows {
    try bed.site.loop.run { [bed, userID] in
      try await bed.strong.read("SELECT * FROM marquee_strong.accounts WHERE user_id = ?", [.uuid(userID)])
    }
  }

  @Test mutating func aStalledSignOutCannotCommitBehindANewToken() throws {
    let other = bed.anotherStore()
    func version() throws -> UUID? { try bed.site.loop.run { [userID] in try await other.read(userID) }.version }
    let before = try version()
    try bed.site.loop.run { [sessionID] in try await other.signOuts.announce([sessionID]) }
    try pass(seconds: 1)
    #expect(try refresh(afterSeconds: 30) == Self.transaction)
    #expect(try version() != before)
    try refresh(afterSeconds: 60)
    #expect(try refresh() == Self.oneRead)
  }

  @Test mutating func aNodeThatMayHaveMissedASignOutWritesOnce() throws {
    bed.pass(.seconds(120))
    try pass(seconds: 0)
    #expect(try refresh(afterSeconds: 2) == Self.transaction)
    #expect(try refresh() == Self.oneRead)
  }

  @Test mutating func aQuorumReadThatIsBehindSignsNobodyOut() throws {
    let withoutSession = try accountRows()
    browser = try post("sessions", Self.credentials, cookie: "")
    let withOlderTurn = try accountRows()
    let rotated = try bed.refresh(token: cookie).json?["refresh_token"]?.string ?? ""
    for stale in [withoutSession, withOlderTurn] {
      bed.outage.intercept = { _, options in options.consistency == .quorum ? stale : nil }
      #expect(try post("refresh", cookie: rotated).status == 200)
      #expect(try stored()?.turn == 2)
    }
  }

  @Test func aCookieThatAThiefHasRotatedEndsTheSession() throws {
    let thief = try bed.refresh(bed.refresh(token: cookie))
    #expect(thief.status == 200)
    #expect(try [post("refresh", cookie: cookie).problem, bed.refresh(thief).problem] == ["signed-out", "signed-out"])
  }

  @Test mutating func usingASuccessorEndsTheRetriesOfItsPredecessor() throws {
    let first = cookie
    let second = try bed.refresh(token: first).json?["refresh_token"]?.string ?? ""
    browser = try post("refresh", cookie: second)
    #expect(try refresh() == Self.oneRead)
    #expect(try [bed.refresh(token: first).status, post("refresh", cookie: cookie).status] == [403, 403])
  }

  private func unlock() throws -> UUID {
    let id = try bed.ask(.get, "/api/v1/profiles", as: browser).json?["profiles"]?[0]?["profile_id"]?.string ?? ""
    _ = try bed.ask(
      .put, "/api/v1/profiles/\(id)/pin", as: browser, json: #"{"pin":"1234","password":"analytical engine"}"#)
    _ = try bed.ask(.post, "/api/v1/profiles/\(id)/unlock", as: browser, json: #"{"pin":"1234"}"#)
    return try #require(try stored()?.lockID)
  }

  @Test mutating func aRestingProfileLocksWithinTheHour() throws {
    let lockID = try unlock()
    #expect(try refresh(afterSeconds: 1799) == Self.oneRead)
    #expect(try claims().lockID == lockID)
    #expect(try refresh(afterSeconds: 1) == Self.transaction)
    #expect(try refresh() == Self.oneRead)
    #expect(try claims().lockID == lockID.asRestingLock)
  }

  @Test mutating func theRestBeginsAtTheLastPlaybackThatARefreshHasFound() throws {
    let lockID = try unlock()
    try pass(seconds: 1200)
    try refresh()
    let stream = try bed.play("film", on: browser, lockID: lockID)
    try refresh()
    #expect(try bed.ask(.delete, "/api/v1/streams/\(stream)", as: browser).status == 204)
    #expect(try refresh(afterSeconds: 1700) == Self.oneRead)
    #expect(try claims().lockID == lockID)
    try refresh(afterSeconds: 100)
    #expect(try claims().lockID == lockID.asRestingLock)
  }

  @Test mutating func aSessionIsKeptAsLongAsItsNewestCookieIsValid() throws {
    #expect(try refresh(afterSeconds: 3000) == Self.oneRead)
    let issued = now
    let rule = try #require(bed.service.retentionRules.first)
    func isKept(cutoff: Int64) throws -> Bool {
      try bed.site.loop.run { [userID] in try await rule.remove(userID, cutoff) }
      return try stored() != nil
    }
    #expect(try [isKept(cutoff: issued), isKept(cutoff: issued + 3_600_000)] == [true, false])
  }

  @Test mutating func anOutageGivesALimitedToken() throws {
    bed.outage.age = .zero
    browser = try post("refresh", cookie: cookie)
    #expect(try claims().scopes == [OutageGrace.tokenScope])
    bed.outage.age = .seconds(3_600)
    #expect(try post("refresh", cookie: cookie).status == 503)
    bed.outage.age = nil
    #expect(try refresh() == Self.oneRead)
    #expect(try claims().scopes == [])
  }

  /// While an external store is stopped, a node answers a statement only if it remembers that very one.
  @Test func anOutageRepeatsTheUsualRead() throws {
    var texts: Set<String> = []
    bed.outage.intercept = { text, _ in
      texts.insert(text)
      return nil
    }
    for age in [nil, Duration.zero] {
      bed.outage.age = age
      #expect(try post("refresh", cookie: cookie).status == 200)
    }
    #expect(texts.count == 1)
  }

  @Test func aSignInEndsTheSessionOfTheCookieThatItReplaces() throws {
    let next = try post("sessions", Self.credentials, cookie: cookie)
    #expect(try [cookie, Self.cookie(of: next)].map { try post("refresh", cookie: $0).status } == [403, 200])
  }
}
