// Cluster/Processes/test_cdn.py has the rest, through a real cache.

import Base
import Crypto
import Media
import MediaStore
import TestWeb
import TestWorld
import Testing
import Web

@testable import Delivery

@Suite struct CDNHealthTests {
  private var health = CDNHealth()

  @Test mutating func oneLostProbeChangesNothingAndRecoveryTakesThree() {
    #expect(!health.isUsable)
    for faults: [CDNFault] in [[], [.refusesSignature], [], [.refusesSignature]] { health.note(faults) }
    #expect(health.isUsable && health.fault == nil)
    for faults: [CDNFault] in [[.refusesSignature], [], [], [.wrongOriginSecret], [], []] {
      health.note(faults)
      #expect(!health.isUsable && health.fault == .refusesSignature)
    }
    health.note([])
    #expect(health.isUsable && health.fault == nil)
  }

  @Test mutating func overloadedNodesKeepACDNWhoseCacheAnswers() {
    health.note([])
    for _ in 0..<5 { health.note([.wrongResponse(503)], servesCached: true) }
    #expect(health.isUsable && health.fault != nil)
    health.note([.wrongResponse(503)])
    #expect(!health.isUsable)
  }

  @Test mutating func anOpenCDNIsCutOffAtOnceUntilItPassesAgain() {
    health.note([])
    for fault in [CDNFault.servesUnsigned, .unreachable("timed out")] {
      health.note([fault], servesCached: true)
      #expect(health.isExposed && !health.isUsable)
    }
    for _ in 0..<3 { health.note([]) }
    #expect(!health.isExposed && health.isUsable)
  }
}

@Suite struct CDNSettingsTests {
  private static let secret = String(repeating: "s", count: 32)

  private func problem(_ provider: CDNSettings.Provider, key: [String], secrets: [String] = [secret]) -> String {
    var settings = CDNSettings()
    settings.provider = provider
    settings.url = "https://cdn.example.org"
    settings.keyFile = "key"
    settings.keyID = "K2JCJMDEHXQW5F"
    settings.originSecretFile = "secrets"
    let fetch = TestLoop().world.fetch
    let machine = Machine(
      secretLine: { _ in "" }, secretLines: { $0 == "key" ? key : secrets }, keyLine: { _ in [] },
      makeFetch: { _ in fetch })
    do { try settings.check(on: machine) } catch { return "\(error)" }
    return ""
  }

  @Test func aKeyThatCannotWorkNamesItsSetting() {
    #expect(problem(.bunny, key: [Self.secret]).isEmpty)
    for key in [[], ["short"], [Self.secret, Self.secret], [Self.secret + "\";"]] {
      #expect(problem(.varnish, key: key).hasPrefix("cdn.key_file must have one line"))
      #expect(problem(.cloudfront, key: key).contains("RSA private key"))
    }
    for secrets in [[], [Self.secret, "short"]] {
      #expect(problem(.bunny, key: [Self.secret], secrets: secrets).hasPrefix("cdn.origin_secret_file"))
    }
  }
}

private final class NoPeers: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

@Suite struct CDNOriginTests {
  private static let secrets = ["a", "b"].map { String(repeating: $0, count: 32) }

  @Test func onlyARequestWithAnOriginSecretIsAnswered() throws {
    let loop = TestLoop()
    let ring = SecretRing(Site.secret)
    let others = OtherNodes(world: loop.world, directory: NoPeers(), localHostID: "a", bearerTokens: nil)
    let delivery = DeliveryService(
      world: loop.world, store: FileStore(world: loop.world, directory: "media", others: others),
      addresses: MediaAddresses(secrets: ring, lifetimeSeconds: 600), uploads: "uploads", secrets: ring,
      maxFileBytes: 1, maxUploadsBytes: 1, licences: Licences(server: nil, clock: loop.clock) { _ in nil }, edges: nil,
      streams: ScriptedAuthority(clock: loop.clock))
    var settings = Settings()
    settings[ProxySettings.self].publicURL = "https://tv.example.org"
    settings[CDNSettings.self].provider = .varnish
    settings[CDNSettings.self].url = "https://cdn.example.org"
    settings[CDNSettings.self].keyFile = "key"
    settings[CDNSettings.self].originSecretFile = "secrets"
    let machine = Machine(
      secretLine: { _ in "" }, secretLines: { $0 == "key" ? [String(repeating: "k", count: 32)] : Self.secrets },
      keyLine: { _ in [] }, makeFetch: { _ in loop.world.fetch })
    let service = try CDNService(settings, delivery: delivery, machine: machine, world: loop.world, logger: .silent)
    let site = Site(RouteTable(service.routes), loop: loop)
    func status(_ secret: String?) throws -> Int {
      try site.get("/cdn/probe-1/object.mp4", secret.map { "Marquee-Origin-Secret: \($0)\r\n" } ?? "").status
    }
    #expect(try Self.secrets.map(status) == [200, 200])
    let refusals = try [nil, "a", Self.secrets[0] + "a", String(repeating: "k", count: 32)].map(status)
    #expect(refusals == [403, 403, 403, 403])
  }
}
