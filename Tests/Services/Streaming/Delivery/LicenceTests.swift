// A key's URL opens the tiers that its signed name lists, and no others.

import Base
import Crypto
import Media
import TestWeb
import TestWorld
import Testing
import Web

@testable import Delivery

@Suite struct LicenceTests {
  private let loop = TestLoop()
  private let keySet = TitleKeySet(videoID: "film", scheme: .cenc, systems: [], generation: 1)
  private let licences: Licences

  init() {
    licences = Licences(server: nil, clock: loop.clock) { [keySet] name in
      name == keySet.name() ? ("film", KeyTier.allCases.flatMap(Self.key)) : nil
    }
  }

  private static func key(of tier: KeyTier) -> [UInt8] { Array(repeating: UInt8(65 + tier.rawValue), count: 16) }

  private func grant(_ tiers: [KeyTier]) -> MediaAddresses.Grant {
    MediaAddresses.Grant(file: keySet.name(of: tiers).fileName, playback: UUID(high: 1, low: 1))
  }

  @Test func aLicenceHasTheKeysOfItsURLWhateverIsAskedFor() throws {
    let tiers = [KeyTier.audio, .upTo720]
    let challenge = Array(#"{"kids":["\#(Base64URL.encode(keySet.name(of: [.upTo1080]).id))"]}"#.utf8)
    let answer = try SiteAnswer(loop.run { try await licences.answer(challenge, of: nil, grant(tiers)) })
    let given = answer.json?["keys"]?.array?.map { [$0["kid"]?.string, $0["k"]?.string] }
    #expect(given == tiers.map { [keySet.name(of: [$0]).id, Self.key(of: $0)].map { Base64URL.encode($0) } })
  }

  @Test(arguments: KeyTier.allCases) func anIdentityKeyIsThatOfItsTier(tier: KeyTier) throws {
    let answer = try SiteAnswer(loop.run { try await licences.fetch(grant([tier])) })
    #expect(Array(answer.text.utf8) == Self.key(of: tier))
  }
}
