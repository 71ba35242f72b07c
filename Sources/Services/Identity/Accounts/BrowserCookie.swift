// A cookie that no script reads, and that is sent only to the routes below one path of this site.

import Web

struct BrowserCookie {
  let name: String
  let path: String

  /// Empty if the request has none.
  func value(in request: WebRequest) -> String {
    let prefix = "\(name)="
    let cookies = (request.head.value(of: "cookie") ?? "").split(separator: ";").map { $0.drop(while: \.isWhitespace) }
    return cookies.first { $0.hasPrefix(prefix) }.map { String($0.dropFirst(prefix.count)) } ?? ""
  }

  func set(_ value: String, seconds: Int64, in response: inout WebResponse, to request: WebRequest) {
    // Browsers drop a `Secure` cookie that comes over plain HTTP. Safari does so even on loopback.
    let secure = request.head.value(of: "origin")?.hasPrefix("https://") == true ? "; Secure" : ""
    response.head.add(
      "Set-Cookie", "\(name)=\(value); Path=\(path); Max-Age=\(seconds); HttpOnly; SameSite=Strict\(secure)")
  }

  func clear(in response: inout WebResponse, to request: WebRequest) { set("", seconds: 0, in: &response, to: request) }
}

extension WebRequest {
  /// SameSite does not keep out a site's other hosts and ports, nor a page that signs its visitor into another account.
  /// - Parameter signInPath: where applications sign in instead.
  func checkOrigin(signInPath: String = "/api/v1/sessions") throws(Problem) {
    let isOwn =
      head.value(of: "sec-fetch-site").map { $0 == "same-origin" }
      ?? ["http://\(head.host)", "https://\(head.host)", arrival.origin].contains(head.value(of: "origin") ?? "")
    guard isOwn else {
      throw Problem(
        403, "origin", "This route is only for Marquee's own web pages", "Applications sign in at \(signInPath).")
    }
  }
}
