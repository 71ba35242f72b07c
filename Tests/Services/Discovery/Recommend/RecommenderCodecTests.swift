import Base
import Codec
import Testing

@testable import Recommend

private let methods: [Recommender.Method] = {
  var small = EASESettings()
  small.coreTitles = 4
  small.kept = 3
  return [.popularity, .neighbours(NeighbourSettings()), .ease(EASESettings()), .ease(small)]
}()

@Suite struct RecommenderCodecTests {
  private func recommender(_ method: Recommender.Method) -> Recommender {
    Recommender(viewings(randomViewings(profiles: 20, titles: 9, seed: 2)), by: method)
  }

  /// With a checksum that fits, so that what stands behind it is looked at.
  private func sealed(_ bytes: [UInt8]) -> [UInt8] {
    let body = Array(bytes.dropLast(8))
    return body + (0..<8).map { UInt8(truncatingIfNeeded: XXH3.hash(body) >> UInt64(56 - 8 * $0)) }
  }

  @Test(arguments: methods)
  func bytesGiveTheSameRecommender(method: Recommender.Method) throws {
    let recommender = recommender(method)
    #expect(try Recommender(recommender.encoded) == recommender)
  }

  @Test(arguments: methods)
  func damageIsFoundWhereverItIs(method: Recommender.Method) {
    let bytes = recommender(method).encoded
    for place in bytes.indices {
      var damaged = bytes
      damaged[place] ^= 0x10
      #expect(throws: RecommenderFileError.self) { try Recommender(damaged) }
      #expect(throws: RecommenderFileError.self) { try Recommender(Array(bytes[..<place])) }
    }
  }

  /// Whoever can make a checksum still cannot make it trap: what is read can be asked and written again.
  @Test(arguments: methods)
  func bytesWithARightChecksumNeverTrap(method: Recommender.Method) {
    let bytes = recommender(method).encoded
    var read = 0
    for place in 8..<bytes.count - 8 {
      for value in [0, 1, 0x7F, 0x80, 0xFF] as [UInt8] {
        var changed = bytes
        changed[place] = value
        guard let recommender = try? Recommender(sealed(changed)) else { continue }
        read += 1
        let seen = recommender.titles.prefix(3).map { SeenTitle($0) }
        _ = recommender.recommendations(after: seen, limit: 5)
        _ = recommender.firstPicks(3)
      }
      _ = try? Recommender(sealed(Array(bytes[..<place]) + [UInt8](repeating: 0, count: 8)))
    }
    #expect(read > 0)
  }

  @Test func otherFilesAndVersionsAreToldApart() {
    var bytes = recommender(.popularity).encoded
    #expect(throws: RecommenderFileError.notARecommender) { try Recommender([]) }
    #expect(throws: RecommenderFileError.notARecommender) { try Recommender([UInt8](repeating: 7, count: 40)) }
    bytes[7] = 9
    #expect(throws: RecommenderFileError.otherVersion(9)) { try Recommender(sealed(bytes)) }
  }
}
