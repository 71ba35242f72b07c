import Base
import Crypto
import HTTP
import Media
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Delivery

/// Reserves 100 bytes more than it is asked for.
final class ScriptedAuthority: StreamAuthority {
  let passSeconds: Int64 = 600
  var renewedAt: Int64 = 0
  var budgetBytes: Int64 = 1000
  var failure: Problem?
  private(set) var checks = 0
  private let clock: any Clock

  init(clock: any Clock) { self.clock = clock }

  var nowSeconds: Int64 { clock.wallSeconds }

  func honours(_ endsAt: Int64) -> Bool { nowSeconds < endsAt }

  func check(_ check: StreamCheck) throws -> StreamAllowance {
    checks += 1
    if let failure { throw failure }
    guard check.meteredUserID != nil else { return StreamAllowance(endsAt: renewedAt + passSeconds) }
    guard check.bytes <= budgetBytes else { throw Problem(403, "stream-budget", "") }
    var allowance = StreamAllowance(endsAt: nowSeconds + passSeconds)
    allowance.checkAt = nowSeconds + 20
    allowance.reservedBytes = check.bytes > 0 ? min(check.bytes + 100, budgetBytes) : 0
    budgetBytes -= allowance.reservedBytes
    allowance.unreservedBytes = budgetBytes
    return allowance
  }
}

@Suite struct MediaGateTests {
  private let loop = TestLoop()
  private let addresses = MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600)
  private let stream = UUID(high: 1, low: 2)
  private let authority: ScriptedAuthority
  private let gate: MediaGate
  private let ordinary: String
  private let metered: String

  init() {
    authority = ScriptedAuthority(clock: loop.clock)
    gate = MediaGate(authority: authority, world: loop.world)
    ordinary = addresses.pass(for: stream, nowSeconds: loop.clock.wallSeconds)
    metered = addresses.meteredPass(for: stream, of: UUID(high: 3, low: 4), entropy: loop.world.entropy)
  }

  private func serve(_ pass: String, _ parts: [WebBodyPart], at gate: MediaGate) throws -> WebResponse {
    let path = addresses.path(.init(file: "file", playback: stream), pass: pass).text
    let (grant, endsAt) = try addresses.verified(String(path.dropFirst("/media/".count)))
    let head = try Site.head("GET \(path) HTTP/1.1\r\nHost: localhost")
    defer { loop.drain() }
    return try loop.run {
      _ = try await gate.admit(grant, passEndsAt: endsAt)
      return try await gate.charge(WebResponse(head: ResponseHead(200), parts: parts), to: grant, for: head)
    }
  }

  /// - Returns: the name of the refusal, or "served".
  private func fetch(_ pass: String, bytes: Int = 1, after seconds: Int = 0, at other: MediaGate? = nil) -> String {
    loop.clock.advance(.seconds(seconds))
    do {
      _ = try serve(pass, [.bytes(Array(repeating: 0, count: bytes))], at: other ?? gate)
      return "served"
    } catch { return Problem(error).name }
  }

  @Test func aRenewedStreamsURLCostsOneLookupInFiveMinutes() {
    for _ in 0..<360 {
      authority.renewedAt = authority.nowSeconds + 10
      #expect(fetch(ordinary, after: 10) == "served")
    }
    #expect(authority.checks == 12)
    #expect([fetch(ordinary, after: 599), fetch(ordinary, after: 1)] == ["served", "address-ended"])
    authority.renewedAt = authority.nowSeconds
    #expect(fetch(ordinary) == "served")
  }

  @Test func anExpiredURLCannotFloodTheStoreAndNoOutageRevivesIt() {
    authority.failure = .busy("")
    #expect([fetch(ordinary, after: 599), fetch(ordinary, after: 1)] == ["served", "unavailable"])
    for _ in 0..<100 { #expect(fetch(ordinary) == "unavailable") }
    #expect(authority.checks == 6)
  }

  @Test func aFailedLookupIsRetryableUnlessTheURLWasSeenToExpire() {
    authority.renewedAt = authority.nowSeconds + 700
    authority.failure = .busy("")
    #expect(fetch(ordinary, after: 700) == "unavailable")
    authority.failure = nil
    #expect([fetch(ordinary), fetch(ordinary, after: 600)] == ["served", "address-ended"])
    authority.failure = .busy("")
    #expect(fetch(ordinary, after: 1) == "address-ended")
  }

  @Test func serversShareOneByteBudget() {
    let gates = [gate, MediaGate(authority: authority, world: loop.world)]
    let answers = (0..<200).map { fetch(metered, bytes: 10, at: gates[$0 % 2]) }
    let servedBytes = 10 * answers.count { $0 == "served" }
    #expect(servedBytes == 1000)
    #expect(answers.last == "stream-budget" && authority.checks < 20)
  }

  @Test func aRefusalTakesEffectAtTheNextCheckAndOutlastsAnOutage() {
    #expect(fetch(metered) == "served")
    authority.failure = Problem(403, "streams", "")
    #expect([fetch(metered, after: 19), fetch(metered, after: 1)] == ["served", "streams"])
    authority.failure = .busy("")
    #expect(fetch(metered, after: 2) == "unavailable")
    authority.failure = nil
    #expect(fetch(metered, after: 2) == "served")
  }

  @Test func anOutageIsBoundedInBytesAndTimeAndItsDebtIsPaid() {
    #expect(fetch(metered) == "served")
    authority.failure = .busy("")
    #expect([fetch(metered, bytes: 600, after: 30), fetch(metered, bytes: 600)] == ["served", "unavailable"])
    #expect([fetch(metered, after: 569), fetch(metered, after: 1)] == ["served", "unavailable"])
    authority.failure = nil
    #expect(fetch(metered, after: 2) == "served" && authority.budgetBytes < 400)
  }

  @Test func aLongResponseIsChargedAsItIsSent() throws {
    let rest = WebBodyPart.later(count: 2000) { [.bytes(Array(repeating: 0, count: 2000))] }
    guard case .later(_, let make)? = try serve(metered, [.bytes([0]), rest], at: gate).parts.last else {
      throw Problem.notFound()
    }
    #expect(throws: Problem(403, "stream-budget", "")) { _ = try loop.run { try await make().count } }
  }

  @Test func aMeteredPassCannotBeAlteredOrBorrowed() {
    let other = addresses.meteredPass(for: UUID(high: 1, low: 3), of: stream, entropy: loop.world.entropy)
    for pass in [other, String(metered.reversed()), String(metered.dropLast(4))] { #expect(fetch(pass) == "address") }
    #expect(authority.checks == 0)
  }
}
