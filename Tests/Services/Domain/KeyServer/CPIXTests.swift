import Crypto
import Media
import Testing
import XML

@testable import KeyServer

@Suite struct CPIXTests {
  private let document = CPIX(
    keySet: TitleKeySet(videoID: "film", scheme: .cbcs, systems: [.widevine, .fairplay], generation: 0))
  private var keyID: String { document.keySet.name().uuid }
  private static let box: [UInt8] = [0, 0, 0, 10] + Array("pssh".utf8) + [0xFB, 0xFF]
  private static let tag = #"#EXT-X-KEY:METHOD=SAMPLE-AES,URI="skd://film""#

  private func answer(key: Int = 16, vector: Int = 16, box: [UInt8] = box, tag: String = tag, id: String? = nil)
    -> [UInt8]
  {
    func some(_ count: Int) -> String { Base64URL.padded(Array(repeating: 0xFF, count: count)) }
    let text = """
      <c:CPIX xmlns:c="urn:dashif:org:cpix" xmlns:p="urn:ietf:params:xml:ns:keyprov:pskc"><c:ContentKeyList>
      <c:ContentKey kid="\(id ?? keyID.uppercased())" explicitIV="\(some(vector))"><c:Data><p:Secret>
      <p:PlainValue>\n\(some(key))\n</p:PlainValue></p:Secret></c:Data></c:ContentKey></c:ContentKeyList>
      <c:DRMSystemList>
      <c:DRMSystem kid="\(keyID)" systemId="\(DRMSystem.widevine.id)"><c:PSSH>\(Base64URL.padded(box))</c:PSSH>
      </c:DRMSystem><c:DRMSystem kid="\(keyID)" systemId="\(DRMSystem.fairplay.id)">
      <c:HLSSignalingData playlist="media">\(Base64URL.padded(Array(tag.utf8)))</c:HLSSignalingData>
      </c:DRMSystem></c:DRMSystemList></c:CPIX>
      """
    return Array(text.utf8)
  }

  @Test func oneKeyIsAskedForEachSystem() throws {
    let asked = try XMLElement.root(of: Array(document.request.utf8)).all("DRMSystemList/DRMSystem")
    #expect(asked.map(\.attributes) == document.keySet.systems.map { ["kid": keyID, "systemId": $0.id] })
  }

  @Test func eachSystemAsksForMediaAndMasterSignalling() throws {
    let asked = try XMLElement.root(of: Array(document.request.utf8)).all("DRMSystemList/DRMSystem")
    let playlists = asked.map { $0.all("HLSSignalingData").map { $0.attributes["playlist"] } }
    #expect(playlists == [["media", "master"], ["media", "master"]])
  }

  @Test func aProposedIVHoldsUnlessTheServerNamesAnother() throws {
    let without = Array(String(decoding: answer(), as: UTF8.self).replacing("explicitIV", with: "other").utf8)
    #expect(try document.keys(in: without)[0].vector == nil && !document.request.contains("explicitIV"))
    var proposing = document
    proposing.proposingVectors = document.names
    let vector = try #require(try proposing.keys(in: without)[0].vector)
    let asked = try XMLElement.root(of: Array(proposing.request.utf8)).all("ContentKeyList/ContentKey")
    #expect(vector.count == 16 && asked.map { $0.attributes["explicitIV"] } == [Base64URL.padded(vector)])
    #expect(try proposing.keys(in: answer())[0].vector == [UInt8](repeating: 0xFF, count: 16))
  }

  @Test func anAnswerGivesKeyAndSignals() throws {
    let ones = [UInt8](repeating: 0xFF, count: 16)
    let signals = [DRMSignal(.widevine, box: Self.box, hlsTag: nil), DRMSignal(.fairplay, box: [], hlsTag: Self.tag)]
    #expect(try document.keys(in: answer(tag: Self.tag + "\n")) == [ContentKey(ones, vector: ones, signals: signals)])
  }

  @Test func eachTierMustGetAKeyOfItsOwn() throws {
    let tiered = CPIX(keySet: TitleKeySet(videoID: "film", scheme: .cenc, systems: [], generation: 1))
    func answer(_ bytes: [UInt8]) -> [UInt8] {
      let keys = zip(tiered.names, bytes).reversed().map { name, byte in
        let value = "<PlainValue>\(Base64URL.padded(Array(repeating: byte, count: 16)))</PlainValue>"
        return #"<ContentKey kid="\#(name.uuid)"><Data><Secret>\#(value)</Secret></Data></ContentKey>"#
      }
      return Array("<CPIX><ContentKeyList>\(keys.joined())</ContentKeyList></CPIX>".utf8)
    }
    #expect(try tiered.keys(in: answer([1, 2, 3, 4])).map(\.bytes[0]) == [1, 2, 3, 4])
    #expect(throws: MediaFailure.self) { try tiered.keys(in: answer([1, 2, 3])) }
    #expect(throws: MediaFailure.self) { try tiered.keys(in: answer([1, 2, 2, 4])) }
  }

  @Test func whatIsMissingOrWouldHarmAManifestIsRefused() {
    let answers = [
      answer(key: 15), answer(vector: 0), answer(id: "another"), answer(box: Self.box + [0]), answer(box: []),
      answer(tag: Self.tag + "\nhttp://elsewhere/"), Array(answer().dropLast(9)),
    ]
    for answer in answers { #expect(throws: MediaFailure.self) { try document.keys(in: answer) } }
  }
}
