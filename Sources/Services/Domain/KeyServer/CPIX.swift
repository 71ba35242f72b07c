// A title's keys are asked for, and given, as a CPIX document (DASH-IF Content Protection Information Exchange 2.3), in
// the profile that most key servers take from packagers: AWS's SPEKE 2.0, with its preset 7 for video.

import Crypto
import Media
import XML

struct CPIX {
  let keySet: TitleKeySet
  /// The keys for which the request names an IV, because the server provides none.
  var proposingVectors: [KeyName] = []

  var names: [KeyName] { keySet.name().keys }
  private var systems: [DRMSystem] { keySet.systems }

  /// A constant IV is no secret. It must be the same in every request for a key.
  private func proposedVector(for name: KeyName) -> [UInt8]? {
    proposingVectors.contains(name) ? Array(SHA256.digest(Array("IV of \(name.uuid)".utf8)).prefix(16)) : nil
  }

  /// The server fills in what is empty. A video id has nothing that XML would have to escape.
  var request: String {
    """
    <?xml version="1.0" encoding="UTF-8"?>
    <CPIX xmlns="urn:dashif:org:cpix" contentId="\(keySet.videoID)" version="2.3">
    <ContentKeyList>\(names.map(contentKey).joined())</ContentKeyList>
    <DRMSystemList>\(names.flatMap(drmSystems).joined())</DRMSystemList>
    <ContentKeyUsageRuleList>\(names.map(usageRule).joined())</ContentKeyUsageRuleList>
    </CPIX>

    """
  }

  private func contentKey(_ name: KeyName) -> String {
    let vector = proposedVector(for: name).map { #" explicitIV="\#(Base64URL.padded($0))""# } ?? ""
    return #"<ContentKey kid="\#(name.uuid)" commonEncryptionScheme="\#(keySet.scheme.rawValue)"\#(vector)/>"#
  }

  private func drmSystems(_ name: KeyName) -> [String] {
    systems.map { system in
      #"<DRMSystem kid="\#(name.uuid)" systemId="\#(system.id)">"# + (system == .fairplay ? "" : "<PSSH/>")
        + #"<HLSSignalingData playlist="media"/><HLSSignalingData playlist="master"/></DRMSystem>"#
    }
  }

  /// The filters describe a 16:9 picture. A wider one has fewer pixels in the same tier.
  private func usageRule(_ name: KeyName) -> String {
    let (type, filters) =
      switch name.tiers?.first {
      case nil: ("ALL", "<VideoFilter/><AudioFilter/>")
      case .audio: ("AUDIO", "<AudioFilter/>")
      case .upTo720:
        ("SD+HD1", #"<VideoFilter maxPixels="589824"/><VideoFilter minPixels="589825" maxPixels="921600"/>"#)
      case .upTo1080: ("HD2", #"<VideoFilter minPixels="921601" maxPixels="2073600"/>"#)
      case .above1080: ("UHD", #"<VideoFilter minPixels="2073601"/>"#)
      }
    return #"<ContentKeyUsageRule kid="\#(name.uuid)" intendedTrackType="\#(type)">\#(filters)</ContentKeyUsageRule>"#
  }

  /// - Returns: a key for each of `names`.
  /// - Throws: `keyServerFailed` where something is missing, or would not be safe in a manifest.
  func keys(in answer: [UInt8]) throws(MediaFailure) -> [ContentKey] {
    let root: XMLElement
    do { root = try XMLElement.root(of: answer) } catch { throw Self.wrong("invalid XML: \(error)") }
    let keys = try names.map { name throws(MediaFailure) in try key(name, in: root) }
    guard Set(keys.map(\.bytes)).count == keys.count else { throw Self.wrong("the same key for two tiers") }
    return keys
  }

  private func key(_ name: KeyName, in root: XMLElement) throws(MediaFailure) -> ContentKey {
    let keyID = name.uuid
    guard let entry = root.all("ContentKeyList/ContentKey").first(where: { Self.keyID(of: $0) == keyID }),
      let bytes = Self.bytes(entry.all("Data/Secret/PlainValue").first?.text), bytes.count == Encryption.keyBytes
    else { throw Self.wrong("no 16-byte plaintext key for \(keyID)") }
    let given = Self.bytes(entry.attributes["explicitIV"]).flatMap { $0.count == 16 ? $0 : nil }
    if systems.contains(.fairplay), given == nil, entry.attributes["explicitIV"] != nil {
      throw Self.wrong("an explicitIV that is not 16 bytes long")
    }
    let vector = given ?? proposedVector(for: name)
    let signals = try systems.map { system throws(MediaFailure) in try signal(of: system, for: keyID, in: root) }
    return ContentKey(bytes, vector: keySet.scheme == .cbcs ? vector : nil, signals: signals)
  }

  private func signal(of system: DRMSystem, for keyID: String, in root: XMLElement) throws(MediaFailure) -> DRMSignal {
    let entry = root.all("DRMSystemList/DRMSystem").first {
      Self.keyID(of: $0) == keyID && $0.attributes["systemId"]?.lowercased() == system.id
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

  private static func keyID(of element: XMLElement) -> String? { element.attributes["kid"]?.lowercased() }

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
