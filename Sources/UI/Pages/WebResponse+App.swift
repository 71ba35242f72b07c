// The document of a web app, with the headers that keep other sites' scripts and frames out.

import HTTP
import Web

extension WebResponse {
  init(_ status: Int, app document: String, policy: ContentSecurityPolicy, caching: String = "no-cache") {
    self.init(status, contentType: "text/html; charset=utf-8", bytes: Array(document.utf8))
    head.add("Content-Security-Policy", policy.directives.joined(separator: "; "))
    head.add("X-Frame-Options", "DENY")
    head.add("Cross-Origin-Opener-Policy", "same-origin")
    head.add("Referrer-Policy", "same-origin")
    head.add("Cache-Control", caching)
  }
}
