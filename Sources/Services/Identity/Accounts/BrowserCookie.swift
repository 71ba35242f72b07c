// A cookie that no script reads, and that is sent only to the routes below one path of this site.

import Web

struct BrowserCookie {
  let name: String
  let path: String

  /// Empty if the request has none.
  func value(in request: WebRequest) -> String {
    let prefix = Array("\(name)=".utf8)
    let header = Array((request.head.value(of: "cookie") ?? "").utf8)
    let cookies = header.split(separator: UInt8(ascii: ";")).map { $0.drop { $0 <= UInt8(ascii: " ") } }
    guard let cookie = cookies.first(where: { $0.starts(with: prefix) }) else { return "" }
    return String(decoding: cookie.dropFirst(prefix.count), as: UTF8.self)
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
