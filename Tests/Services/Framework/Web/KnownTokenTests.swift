// What the frame remembers of tokens and profiles lets nobody in who would be refused without it.

import Base
import Crypto
import HTTP
import Sessions
import TestWeb
import TestWorld
import Testing
import Viewers

@testable import Web

@Suite struct KnownTokenTests {
  @Test func aKnownTokenEndsWithItsTimeAndItsSecret() throws {
    let (site, secrets) = (Site(RouteTable([])), SecretRing(Site.secret))
    let authorization = Authorization(bearerTokens: BearerTokens(secrets))
    func admits(_ token: String, _ access: RouteAccess = .user, to path: String = "/", after seconds: Int64 = 0) throws
      -> Bool
    {
      let head = try Site.head("GET \(path) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)")
      do { _ = try authorization.authorize(access, head, nowSeconds: site.loop.clock.wallSeconds + seconds) } catch {
        return false
      }
      return true
    }
    let (token, node) = (site.token(), site.token(audience: "GET /a"))
    #expect(try admits(token) && admits(token) && !admits(token, after: 60) && !admits(token, .content))
    #expect(try admits(node, .node, to: "/a") && !admits(node, .node, to: "/b") && !admits(node))
    #expect(try secrets.replace(with: Site.secret.reversed()) && !admits(token))
  }

  @Test func aRememberedProfileIsItsBearersForMinutes() throws {
    let (loop, store, id) = (TestLoop(), TableStore(), UUID(high: 1, low: 1))
    let reader = ProfileReader(
      session: AvailableSession(session: Session(runner: store, principal: .anonymous), clock: loop.clock))
    func finds(_ userID: UUID, _ lookup: ProfileLookup = .remembered) -> Bool {
      let account = Account(userID: userID, sessionID: nil)
      return (try? loop.run { try await reader.profile(id, of: account, lookup, now: loop.clock.now) }) != nil
    }
    try store.set("profiles", [("maturity_level", .text, "adult"), ("language", .text, .null)])
    #expect(finds(id))
    store.rows = [:]
    #expect(finds(id) && !finds(UUID(high: 2, low: 2)) && !finds(id, .alone))
    loop.pass(.seconds(300))
    #expect(!finds(id))
  }
}
