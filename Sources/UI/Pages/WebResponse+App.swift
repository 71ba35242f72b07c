// The document of a web app, with the headers that keep other sites' scripts and frames out.

import HTTP
import Web

extension WebResponse {
  /// - Parameters:
  ///   - origins: others than its own from which it may fetch, with spaces between.
  ///   - showsFetchedImages: for images that need a token, which an `img` element cannot send.
  init(_ status: Int, app document: String, origins: String = "", showsFetchedImages: Bool = false) {
    let images = showsFetchedImages ? "blob:" : origins
    self.init(status, contentType: "text/html; charset=utf-8", bytes: Array(document.utf8))
    let policy = [
      "default-src 'none'", "script-src 'self'", "style-src 'self'", "img-src 'self' \(images)", "media-src blob:",
      "connect-src 'self' \(origins)", "base-uri 'none'", "form-action 'none'", "frame-ancestors 'none'",
      "require-trusted-types-for 'script'", "trusted-types manifest",
    ]
    head.add("Content-Security-Policy", policy.joined(separator: "; "))
    head.add("X-Frame-Options", "DENY")
    head.add("Cross-Origin-Opener-Policy", "same-origin")
    head.add("Referrer-Policy", "same-origin")
    head.add("Cache-Control", "no-cache")
  }
}
