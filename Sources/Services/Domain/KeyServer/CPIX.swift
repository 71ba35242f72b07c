// A title's key is asked for, and given, as a CPIX document (DASH-IF Content Protection Information Exchange 2.3), in
// the profile that most key servers take from packagers: AWS's SPEKE 2.0, one key for all tracks.

import Crypto
import Media
import XML

struct CPIX {
  let videoID: String
  let scheme: Recipe.Protection
  let systems: [DRMSystem]
  /// Whether the request names an IV, for a server that provides none.
  var proposesVector = false

  private var keyID: String { Encryption.keyUUID(Encryption.keyName(of: videoID, isLicensed: true)) }

  /// A constant IV is no secret. It must be the same in every request for a title.
  private var proposedVector: [UInt8] { Array(SHA256.digest(Array("IV of \(keyID)".utf8)).prefix(16)) }

  /// The server fills in what is empty. A video id has nothing that XML would have to escape.
  var request: String {
    let wanted = systems.map { system in
      #"<DRMSystem kid="\#(keyID)" systemId="\#(system.id)">"# + (system == .fairplay ? "" : "<PSSH/>")
        + #"<HLSSignalingData playlist="media"/><HLSSignalingData playlist="master"/></DRMSystem>"#
    }
    let vector = proposesVector ? #" explicitIV="\#(Base64URL.padded(proposedVector))""# : ""
    return """
      <?xml version="1.0" encoding="UTF-8"?>
      <CPIX xmlns="urn:dashif:org:cpix" contentId="\(videoID)" version="2.3">
      <ContentKeyList><ContentKey kid="\(keyID)" commonEncryptionScheme="\(scheme.rawValue)"\(vector)/></ContentKeyList>
      <DRMSystemList>\(wanted.joined())</DRMSystemList>
      <ContentKeyUsageRuleList><ContentKeyUsageRule kid="\(keyID)" intendedTrackType="ALL">
      <VideoFilter/><AudioFilter/></ContentKeyUsageRule></ContentKeyUsageRuleList>
      </CPIX>

      """
  }

  /// - Throws: `keyServerFailed` where something is missing, or would not be safe in a manifest.
  func key(in answer: [UInt8]) throws(MediaFailure) -> ContentKey {
    let root: XMLElement
    do { root = try XMLElement.root(of: answer) } catch { throw Self.wrong("invalid XML: \(error)") }
    guard let entry = root.all("ContentKeyList/ContentKey").first(where: isOfKey),
      let bytes = Self.bytes(entry.all("Data/Secret/PlainValue").first?.text), bytes.count == Encryption.keyBytes
    else { throw Self.wrong("no 16-byte plaintext key for \(keyID)") }
    let given = Self.bytes(entry.attributes["explicitIV"]).flatMap { $0.count == 16 ? $0 : nil }
    if systems.contains(.fairplay), given == nil, entry.attributes["explicitIV"] != nil {
      throw Self.wrong("an explicitIV that is not 16 bytes long")
    }
    let vector = given ?? (proposesVector ? proposedVector : nil)
    let signals = try systems.map { system throws(MediaFailure) in try signal(of: system, in: root) }
    return ContentKey(bytes, vector: scheme == .cbcs ? vector : nil, signals: signals)
  }

  private func signal(of system: DRMSystem, in root: XMLElement) throws(MediaFailure) -> DRMSignal {
    let entry = root.all("DRMSystemList/DRMSystem").first {
      isOfKey($0) && $0.attributes["systemId"]?.lowercased() == system.id
    }
    let box = Self.bytes(entry?.all("PSSH").first?.text) ?? []
    let line = Self.bytes(entry?.all("HLSSignalingData").first { $0.attributes["playlist"] != "master" }?.text) ?? []
    let tag = line.reversed().drop { $0 <= 0x20 }.reversed()
    let length = box.prefix(4).reduce(0) { $0 << 8 | Int($1) }
    let isBox = length == box.count && box.dropFirst(4).starts(with: "pssh".utf8)
    let isTag = tag.starts(with: "#EXT-X-KEY:".utf8) && tag.allSatisfy { (0x20..<0x7F).contains($0) }
    guard system == .fairplay ? isTag : isBox else {
      throw Self.wrong("no valid signalling data for \(system.rawValue)")
    }
    return DRMSignal(system, box: isBox ? box : [], hlsTag: isTag ? String(decoding: tag, as: UTF8.self) : nil)
  }

  private func isOfKey(_ element: XMLElement) -> Bool { element.attributes["kid"]?.lowercased() == keyID }

  /// Plain Base64, which may be broken into lines.
  private static func bytes(_ text: String?) -> [UInt8]? {
    text.flatMap {
      Base64URL.decode(
        $0.filter { !$0.isWhitespace && $0 != "=" }.replacing("+", with: "-").replacing("/", with: "_").utf8)
    }
  }

  private static func wrong(_ what: String) -> MediaFailure {
    MediaFailure(.keyServerFailed, "the response has \(what)")
  }
}
