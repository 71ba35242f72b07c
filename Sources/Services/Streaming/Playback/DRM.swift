// How a device gets at an encrypted title's keys: by the first system that both have.

import Base
import Media
import Titles

struct DRM {
  private let keySet: TitleKeySet
  private let videoSizes: [PixelSize]
  /// Nil: ClearKey.
  private let system: DRMSystem?

  /// Nil for a clear title.
  /// - Parameter capabilities: such as `widevine_l1`. A device that names none is told of the title's first system.
  /// - Throws: `noCommonDRM`.
  init?(_ variants: [JSON], of videoID: String, for capabilities: [String]) throws(PlaybackFailure) {
    guard let keySet = TitleKeySet(of: videoID, variants: variants) else { return nil }
    self.keySet = keySet
    videoSizes = variants.map { PixelSize(Int($0["width"]?.integer ?? 0), Int($0["height"]?.integer ?? 0)) }
    let systems = keySet.systems
    system = systems.first { system in capabilities.isEmpty || capabilities.contains { $0.hasPrefix(system.rawValue) } }
    guard systems.isEmpty || system != nil else { throw .noCommonDRM(systems.map(\.rawValue)) }
  }

  /// - Parameter schemes: those that a device decrypts; nil if it has not stated them.
  func requireScheme(among schemes: [String]?) throws(PlaybackFailure) {
    guard let schemes else { return }
    let name = keySet.scheme.rawValue
    // Encrypted Media Extensions also have a name for cbcs with the pattern that titles use.
    let stated = schemes.map { $0.lowercased() }.map { $0 == "cbcs-1-9" ? "cbcs" : $0 }
    if !stated.contains(name) { throw .unsupportedScheme(name) }
  }

  /// - Parameters:
  ///   - maxLines: the plan's; nil for an editor.
  ///   - url: makes the address of a published file.
  func access(hls: String, hasAudio: Bool, maxLines: Int?, url: (String) -> String) -> DRMAccess {
    let tiers = KeyTier.granted(videos: videoSizes, hasAudio: hasAudio, maxLines: maxLines)
    let key = url(keySet.name(of: tiers).fileName)
    var access = DRMAccess.blank
    access.type = system?.rawValue ?? "clearkey"
    access.scheme = keySet.scheme.rawValue
    access.licenseURL = key + (system.map { "?system=\($0.rawValue)" } ?? "")
    access.certificateURL = system == .fairplay ? key : nil
    access.hlsEME = Encryption.forBrowserKeys(url: url(hls))
    return access
  }
}
