// The files below /brand/. A path names its file's digest, so browsers may keep it.

import Base
import Web

public struct BrandAssets {
  public struct File {
    public let path: String
    public let contentType: String
    public let bytes: [UInt8]
  }

  private var files: [String: File] = [:]

  init(_ record: BrandRecord, stored: [String: [UInt8]], languages: Languages) {
    let identity = Identity(record.identity)
    for (name, file) in record.images { if let bytes = stored[file] { add(name, "image/png", bytes) } }
    for tag in record.languages.keys { add("\(tag).json", "application/json", languages.texts(of: tag).apiJSON.utf8) }
    if !identity.palette.isStandard { add("theme.css", "text/css", Array(identity.palette.styleSheet.utf8)) }
    if identity.isNamed { add("icon.svg", "image/svg+xml", Array(Self.initial(of: identity).utf8)) }
  }

  public subscript(name: String) -> File? { files[name] }
  public subscript(image: BrandImage) -> File? { files[image.rawValue] }
  /// Nil with the standard colours.
  public var theme: File? { files["theme.css"] }
  /// The name's first letter, for a service that has uploaded no icon.
  public var drawnIcon: File? { files["icon.svg"] }
  /// Nil unless the language was uploaded.
  public func texts(of tag: String) -> File? { files["\(tag).json"] }

  private mutating func add(_ name: String, _ contentType: String, _ bytes: [UInt8]) {
    files[name] = File(path: "/brand/\(WebResponse.digest(bytes))/\(name)", contentType: contentType, bytes: bytes)
  }

  private static func initial(of identity: Identity) -> String {
    let letter = identity.name.first { $0.isLetter || $0.isNumber }?.uppercased() ?? ""
    return """
      <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32" width="512" height="512">
      <rect width="32" height="32" rx="7" fill="\(identity.palette.accent.hex)"/>
      <text x="16" y="23" text-anchor="middle" font-family="sans-serif" font-size="20" font-weight="700"
      fill="\(identity.palette.onAccent.hex)">\(letter.escapedForMarkup)</text></svg>
      """
  }
}
