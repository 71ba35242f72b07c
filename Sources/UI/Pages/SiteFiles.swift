// The pages' files as they are served: packed once, under a folder that is named after all their contents. So modules
// name one another as they do in Sources/UI/Site, and a browser keeps them for ever.

import CSite
import Codec
import Web

struct SiteFiles: Sendable {
  struct File: Sendable {
    var contentType: String
    var bytes: [UInt8]
    var gzipped: [UInt8]
  }

  static let embedded = SiteFiles(
    (0..<csite_count()).map { place in
      let file = unsafe csite_at(place)
      return unsafe (String(cString: file.path), String(cString: file.text))
    })

  private static let types = ["js": "text/javascript", "css": "text/css", "svg": "image/svg+xml", "html": "text/html"]

  let version: String
  let files: [String: File]
  /// With `{nodes}` still to be filled in.
  let shell: String
  let consoleShell: String
  let deskShell: String
  /// The routes of the pages that app.js lists.
  let pagePaths: [String]

  init(_ texts: [(path: String, text: String)]) {
    version = WebResponse.digest(texts.flatMap { Array(($0.path + $0.text).utf8) })
    let assets = texts.filter { !$0.path.hasSuffix(".html") }
    files = Dictionary(
      uniqueKeysWithValues: assets.map { path, text in
        let type = Self.types[String(path.split(separator: ".").last ?? "")] ?? "text/plain"
        return (
          path,
          File(
            contentType: type + "; charset=utf-8", bytes: Array(text.utf8),
            gzipped: Gzip.compress(Array(text.utf8), level: 9))
        )
      })
    // All at once, and not one import after the other; and nothing more is needed of this node later.
    func document(_ name: String, version: String, preloading starts: [String]) -> String {
      let preloads = assets.filter { $0.path.hasSuffix(".js") && starts.contains(where: $0.path.hasPrefix) }.map {
        #"<link rel="modulepreload" href="{assets}/\#($0.path)">"#
      }
      return (texts.first { $0.path == name }?.text ?? "").replacing(
        "{preloads}", with: preloads.joined(separator: "\n")
      )
      .replacing("{assets}", with: "/assets/\(version)")
    }
    shell = document("index.html", version: version, preloading: ["app.js", "frame/", "pages/", "player/"])
    consoleShell = document("console/index.html", version: version, preloading: ["console/", "staff/", "frame/"])
    deskShell = document("desk/index.html", version: version, preloading: ["desk/", "staff/", "frame/", "player/"])
    pagePaths = Self.pagePaths(inApp: texts.first { $0.path == "app.js" }?.text ?? "")
  }

  /// Each page has a line that starts with its path in quotes. A path that ends in a slash is followed by a title's ID.
  private static func pagePaths(inApp text: String) -> [String] {
    text.split(separator: "\n").filter { $0.hasPrefix("  \"/") }.map { line in
      let path = String(line.dropFirst(3).prefix { $0 != "\"" })
      return path.count > 1 && path.hasSuffix("/") ? path + "{video_id}" : path
    }
  }
}
