// What a node knows of a sign-out that went through another node, and what it costs to know it.

import Access
import Base
import Query
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing

@testable import AccountRecords
@testable import Accounts
@testable import Web

/// The store as another node reaches it.
private final class Link: StatementRunner {
  let store: any StatementRunner
  var statements = 0
  var hasQuorum = true

  init(_ store: any StatementRunner) { self.store = store }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    statements += 1
    guard hasQuorum else { return completion(.failure(.request(.unavailable(.quorum, required: 2, alive: 1)))) }
    store.run(cql, values, options, for: principal, completion: completion)
  }
}

private final class OtherNode {
  let bed: AccountBed
  let link: Link
  let list: SignOutList

  init(isReliable: Bool = true) throws {
    bed = try AccountBed()
    link = Link(EngineRunner(engine: bed.bed.engine))
    list = SignOutList(
      session: Session(runner: link, principal: .service("accounts")), clock: bed.site.loop.clock,
      isReliable: { isReliable })
  }

  func follow() throws {
    bed.pass(.seconds(1))
    try bed.site.loop.run { try await self.list.follow() }
  }

  func token(of device: SiteAnswer) throws -> SessionToken {
    func id(_ name: String) throws -> UUID { try #require(device.json?[name]?.string.flatMap(UUID.init)) }
    return SessionToken(
      userID: try id("user_id"), sessionID: try id("session_id"), issuedAt: bed.site.loop.clock.wallSeconds)
  }

  /// A token that was issued while this node followed the list.
  func signUp() throws -> (device: SiteAnswer, token: SessionToken) {
    try follow()
    try follow()
    let device = try bed.signUp()
    return (device, try token(of: device))
  }

  func signOut(_ device: SiteAnswer) throws {
    #expect(try bed.ask(.delete, "/api/v1/sessions", as: device).status == 204)
  }

  func hasEnded(_ token: SessionToken, isChange: Bool = false) throws -> Bool {
    try bed.site.loop.run { try await self.list.hasEnded(token, isChange: isChange) }
  }
}

@Suite struct SignOutListTests {
  @Test func aSessionThatIsNotListedCostsNoRead() throws {
    let node = try OtherNode()
    let (_, token) = try node.signUp()
    let before = node.link.statements
    #expect(try !node.hasEnded(token))
    #expect(node.link.statements == before)
  }

  @Test(arguments: [0, 1, 30]) func sessionsThatEndTogetherCostOneWrite(count: Int) throws {
    let node = try OtherNode()
    let ids = (0..<count).map { _ in node.bed.site.loop.world.entropy.uuid() }
    try node.bed.site.loop.run { try await node.list.announce(ids) }
    #expect(node.link.statements == min(count, 1))
    #expect(node.bed.bed.rows("SELECT session_id FROM marquee_strong.sign_outs").count == count)
    #expect(ids.allSatisfy(node.list.isListed))
  }

  @Test func aChangeIsRefusedAtOnce() throws {
    let node = try OtherNode()
    let (device, token) = try node.signUp()
    try node.signOut(device)
    #expect(try node.hasEnded(token, isChange: true))
  }

  @Test(arguments: [true, false])
  func aReadIsRefusedWithinTwoSeconds(isFollowing: Bool) throws {
    let node = try OtherNode()
    let (device, token) = try node.signUp()
    try node.signOut(device)
    if isFollowing { try node.follow() } else { node.bed.pass(.seconds(2)) }
    #expect(try node.hasEnded(token))
  }

  @Test func aNodeThatStartsLaterLooksOlderTokensUp() throws {
    let node = try OtherNode()
    let device = try node.bed.signUp()
    let token = try node.token(of: device)
    try node.signOut(device)
    node.bed.pass(.seconds(120))
    try node.follow()
    #expect(try node.hasEnded(token))
  }

  @Test func besideNodesThatWriteNoListEveryTokenIsLookedUp() throws {
    let node = try OtherNode(isReliable: false)
    let (_, token) = try node.signUp()
    node.bed.pass(.milliseconds(1))
    let key = "user_id = \(token.userID) AND kind = 'session' AND id = \(token.sessionID)"
    #expect(node.bed.bed.error("DELETE FROM marquee_strong.accounts WHERE \(key) IF EXISTS") == "")
    #expect(try node.hasEnded(token))
  }

  @Test func withoutAQuorumOnlyListedSessionsAreRefused() throws {
    let node = try OtherNode()
    let (device, token) = try node.signUp()
    let other = try node.token(of: try node.bed.signUp("grace@example.org"))
    try node.signOut(device)
    try node.follow()
    node.link.hasQuorum = false
    node.bed.pass(.seconds(5))
    #expect(try !node.hasEnded(other, isChange: true))
    #expect(throws: QueryFailure.self) { try node.hasEnded(token) }
  }

  @Test func anEntryOfAFailedSignOutClosesNothing() throws {
    let node = try OtherNode()
    let (_, token) = try node.signUp()
    try node.bed.site.loop.run { try await node.list.announce([token.sessionID]) }
    #expect(try !node.hasEnded(token))
  }
}
