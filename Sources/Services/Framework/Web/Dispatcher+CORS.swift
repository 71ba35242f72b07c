// What the scripts of web pages may ask and read (Fetch standard, section 3.3). Any origin may, except where operators
// ask: a token is the page's own to send, and the one cookie is good for our own pages alone.

import HTTP

extension Dispatcher {
  private static let forOperators = CommonFields(["X-Content-Type-Options": "nosniff"])
  private static let forEverybody = CommonFields([
    "X-Content-Type-Options": "nosniff", "Access-Control-Allow-Origin": "*",
    "Access-Control-Expose-Headers":
      "Content-Length, Content-Range, Accept-Ranges, ETag, Retry-After, Date, X-Request-Id, Consistency",
  ])

  func completed(_ response: consuming WebResponse) -> WebResponse {
    response.head.common = if case .everybody = audience { Self.forEverybody } else { Self.forOperators }
    return response
  }

  func preflight(_ head: RequestHead) -> WebResponse {
    var methods: [HTTPMethod] = [.get, .head, .post, .put, .patch, .delete]
    if !head.target.segments.isEmpty {
      switch table.find(.options, head.target.segments) {
      case .nothing: return completed(Problem.notFound().response)
      case .methods(let found): methods = found
      case .route: break
      }
    }
    var response = completed(WebResponse(204))
    response.head.add("Allow", Self.list(methods))
    guard case .everybody = audience else { return response }
    response.head.add("Access-Control-Allow-Methods", Self.list(methods))
    response.head.add("Access-Control-Allow-Headers", Self.allowedHeaders(head).joined(separator: ", "))
    response.head.add("Vary", "Access-Control-Request-Headers")
    response.head.add("Access-Control-Max-Age", "86400")
    return response
  }

  /// What players and pages are known to send, Common Media Client Data (CTA-5004) too, then what else is asked for.
  /// The list ends somewhere: looking for names that stand twice is quadratic.
  private static func allowedHeaders(_ head: RequestHead) -> [String] {
    var names = [
      "Authorization", "Content-Type", "Range", "If-Range", "If-Match", "If-None-Match", "CMCD-Request", "CMCD-Object",
      "CMCD-Status", "CMCD-Session", "traceparent", "Prefer", "Idempotency-Key",
    ]
    let asked = head.value(of: "access-control-request-headers") ?? ""
    for name in asked.split(whereSeparator: { $0 == "," || $0 == " " }).prefix(32).map(String.init)
    where !names.contains(where: { $0.lowercased() == name.lowercased() }) { names.append(name) }
    return names
  }

  static func list(_ methods: [HTTPMethod]) -> String {
    (methods + [.options]).map(\.rawValue).joined(separator: ", ")
  }
}
