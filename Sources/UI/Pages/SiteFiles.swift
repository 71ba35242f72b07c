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
    (0..<csite_count()).map { index in
      let file = unsafe csite_file_at(index)
      return unsafe (String(cString: file.path), Array(UnsafeBufferPointer(start: file.bytes, count: file.size)))
    })

  private static let types = [
    "js": "text/javascript; charset=utf-8", "css": "text/css; charset=utf-8", "svg": "image/svg+xml; charset=utf-8",
    "png": "image/png", "webmanifest": "application/manifest+json",
  ]

  let version: String
  let files: [String: File]
  /// `ViewerDocument` fills in its placeholders.
  let shell: String
  let consoleShell: String
  let deskShell: String
  let webManifest: String
  /// It names no version, so nodes of two releases behind one load balancer do not keep replacing it.
  let serviceWorker: String
  /// The routes of the pages that app.js lists.
  let pagePaths: [String]

  init(_ sources: [(path: String, bytes: [UInt8])]) {
    let version = WebResponse.digest(sources.flatMap { Array($0.path.utf8) + $0.bytes })
    let assets = sources.filter { !$0.path.hasSuffix(".html") }
    func text(_ name: String) -> String {
      String(decoding: sources.first { $0.path == name }?.bytes ?? [], as: UTF8.self)
    }
    // All at once, and not one import after the other; and nothing more is needed of this node later.
    func document(_ name: String, preloading starts: [String] = []) -> String {
      let preloads = assets.filter { $0.path.hasSuffix(".js") && starts.contains(where: $0.path.hasPrefix) }.map {
        #"<link rel="modulepreload" href="{assets}/\#($0.path)">"#
      }
      return text(name).replacing("{preloads}", with: preloads.joined(separator: "\n"))
        .replacing("{assets}", with: "/assets/\(version)")
    }
    self.version = version
    files = Dictionary(
      uniqueKeysWithValues: assets.map { path, source in
        let bytes = path.hasSuffix(".js") ? Self.withoutComments(source) : source
        let type = Self.types[String(path.split(separator: ".").last ?? "")] ?? "text/plain"
        return (path, File(contentType: type, bytes: bytes, gzipped: Gzip.compress(bytes, level: 9)))
      })
    shell = document("index.html", preloading: ["app.js", "frame/", "offline/", "pages/", "player/", "tv/"])
    consoleShell = document("console/index.html", preloading: ["console/", "staff/", "frame/"])
    deskShell = document("desk/index.html", preloading: ["desk/", "staff/", "frame/", "player/"])
    webManifest = document("app.webmanifest")
    pagePaths = Self.pagePaths(inApp: text("app.js"))
    let firstSegments = pagePaths.map { "/" + ($0.split(separator: "/").first ?? "") }
    serviceWorker = text("service-worker.js").replacing("{pages}", with: firstSegments.joined(separator: " "))
  }

  /// Removes the comments that begin a line, and keeps line numbers. No string of a script may have such a line.
  private static func withoutComments(_ script: [UInt8]) -> [UInt8] {
    var isInBlock = false
    let lines = script.split(separator: 0x0A, omittingEmptySubsequences: false).map { line -> ArraySlice<UInt8> in
      let text = line.drop { $0 == 0x20 }
      guard isInBlock || text.starts(with: "/**".utf8) else { return text.starts(with: "// ".utf8) ? [] : line }
      let end = text.firstRange(of: "*/".utf8)?.upperBound
      isInBlock = end == nil
      return text[(end ?? text.endIndex)...]
    }
    return Array(lines.joined(separator: [0x0A]))
  }

  /// Each page has a line that starts with its path in quotes. A path that ends in a slash is followed by a title's ID.
  private static func pagePaths(inApp text: String) -> [String] {
    text.split(separator: "\n").filter { $0.hasPrefix("  \"/") }.map { line in
      let path = String(line.dropFirst(3).prefix { $0 != "\"" })
      return path.count > 1 && path.hasSuffix("/") ? path + "{video_id}" : path
    }
  }
}
