// The pages' files as they are served: packed once, under a folder that is named after all their contents. So a browser
// keeps them for ever. Tools/embed-site has bundled each app's modules into its app.js.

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
  /// Without their charsets.
  static let mediaTypes = types.values.map { String($0.prefix { $0 != ";" }) }.sorted() + ["text/plain"]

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
    let assets = sources.filter { !$0.path.hasSuffix(".html") && $0.path != "pages.txt" }
    func text(_ name: String) -> String {
      String(decoding: sources.first { $0.path == name }?.bytes ?? [], as: UTF8.self)
    }
    func document(_ name: String) -> String { text(name).replacing("{assets}", with: "/assets/\(version)") }
    self.version = version
    files = Dictionary(
      uniqueKeysWithValues: assets.map { path, bytes in
        let type = Self.types[String(path.split(separator: ".").last ?? "")] ?? "text/plain"
        return (path, File(contentType: type, bytes: bytes, gzipped: Gzip.compress(bytes, level: 9)))
      })
    shell = document("index.html")
    consoleShell = document("console/index.html")
    deskShell = document("desk/index.html")
    webManifest = document("app.webmanifest")
    // A path that ends in a slash is followed by a title's ID.
    pagePaths = text("pages.txt").split(separator: "\n").map { path in
      path.count > 1 && path.hasSuffix("/") ? "\(path){video_id}" : String(path)
    }
    let firstSegments = pagePaths.map { "/" + ($0.split(separator: "/").first ?? "") }
    serviceWorker = text("service-worker.js").replacing("{pages}", with: firstSegments.joined(separator: " "))
  }
}
