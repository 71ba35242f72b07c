// The head of a request that a node makes for itself.

extension RequestHead {
  /// Nil if a client could not have sent it.
  /// - Parameter fields: besides `Host` and `Content-Length`.
  public init?(_ method: HTTPMethod, _ target: String, fields: [(name: String, value: String)], bodyBytes: Int) {
    let lines = fields.map { "\($0.name): \($0.value)\r\n" }.joined()
    let text =
      "\(method.rawValue) \(target) HTTP/1.1\r\nHost: localhost\r\n\(lines)Content-Length: \(bodyBytes)\r\n\r\n"
    let bytes = [UInt8](text.utf8)
    var parser = RequestParser()
    unsafe parser.feed(bytes.span.bytes)
    guard case .head(let head)? = try? parser.next() else { return nil }
    self = head
  }
}
