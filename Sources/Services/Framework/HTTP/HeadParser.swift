// Reads a head line by line: the request line, the fields, and what they say of the body (RFC 9112 sections 3,
// 5 and 6, RFC 9110). Every rule that two parsers could read differently is read in the narrow way and
// anything else refused, since a request that a proxy and a node split at different places is an attack.
//
// Narrower than the RFC, on purpose: equal repeated Content-Length fields, any Transfer-Encoding but one
// "chunked", HTTP versions other than 1.0 and 1.1, empty hosts, a second Authorization, Content-Type, Range.

/// Builds a `RequestHead` out of lines without their CRLF.
struct HeadParser {
  let limits: HTTPLimits
  private(set) var head: RequestHead?
  private(set) var bytesTaken = 0
  private var targetHost: String?

  init(limits: HTTPLimits) { self.limits = limits }

  /// Fields that would be read differently by different readers if they stood twice.
  private static let singletons = [
    "host", "content-length", "transfer-encoding", "expect", "authorization", "content-type", "range", "if-range",
    "if-modified-since", "origin", "content-encoding", "content-range",
  ]

  // MARK: the request line

  mutating func requestLine(_ line: ArraySlice<UInt8>) throws(HTTPRefusal) {
    guard let first = line.firstIndex(of: 0x20), let second = line[(first + 1)...].firstIndex(of: 0x20),
      !line[(second + 1)...].contains(0x20), first > line.startIndex, line[..<first].allSatisfy({ $0.isTokenCharacter })
    else { throw HTTPRefusal(400, "the request line is malformed") }
    let version = try Self.version(line[(second + 1)...])
    guard let method = HTTPMethod(rawValue: String(decoding: line[..<first], as: UTF8.self)) else {
      throw HTTPRefusal(501, "the request method is not supported")
    }
    let target = try requestTarget(line[(first + 1)..<second], method: method)
    head = RequestHead(method: method, version: version, target: target, bytes: [])
    head?.bytes.reserveCapacity(512)
    head?.fields.reserveCapacity(8)
  }

  private static func version(_ text: ArraySlice<UInt8>) throws(HTTPRefusal) -> HTTPVersion {
    let bytes = text.span
    guard bytes.count == 8, text.starts(with: "HTTP/".utf8), bytes[5].isASCIIDigit, bytes[6] == UInt8(ascii: "."),
      bytes[7].isASCIIDigit
    else { throw HTTPRefusal(400, "the HTTP version is malformed") }
    guard bytes[5] == UInt8(ascii: "1"), bytes[7] <= UInt8(ascii: "1") else {
      throw HTTPRefusal(505, "only HTTP/1.0 and HTTP/1.1 are supported")
    }
    return bytes[7] == UInt8(ascii: "1") ? .http11 : .http10
  }

  private mutating func requestTarget(
    _ text: ArraySlice<UInt8>, method: HTTPMethod
  ) throws(HTTPRefusal) -> HTTPTarget {
    if text.first == UInt8(ascii: "/") { return try HTTPTarget(text) }
    if text.elementsEqual("*".utf8) {
      guard method == .options else { throw HTTPRefusal(400, "the request target * is only valid with OPTIONS") }
      return .asterisk
    }
    for scheme in ["http://", "https://"] where text.count > scheme.utf8.count {
      let end = text.startIndex + scheme.utf8.count
      guard text[..<end].elementsEqual(scheme.utf8, by: { $0.asciiLowercased == $1 }) else { continue }
      let rest = text[end...]
      let slash = rest.firstIndex { $0 == UInt8(ascii: "/") || $0 == UInt8(ascii: "?") } ?? rest.endIndex
      targetHost = try Self.host(rest[..<slash])
      if rest[slash...].first == UInt8(ascii: "/") { return try HTTPTarget(rest[slash...]) }
      return try HTTPTarget(ArraySlice([UInt8(ascii: "/")] + rest[slash...]))
    }
    throw HTTPRefusal(400, "the request target is malformed")
  }

  /// `host[:port]` (RFC 3986 section 3.2) without a user name, and not empty (RFC 9110 section 4.2.1).
  private static func host(_ text: ArraySlice<UInt8>) throws(HTTPRefusal) -> String {
    var host = text
    if text.first == UInt8(ascii: "[") {
      guard let bracket = text.firstIndex(of: UInt8(ascii: "]")) else {
        throw HTTPRefusal(400, "the host is malformed")
      }
      host = text[text.startIndex...bracket]
      let address = host.dropFirst().dropLast()
      let isAddress = address.allSatisfy {
        $0.isASCIIDigit || $0 == UInt8(ascii: ":") || $0 == UInt8(ascii: ".")
          || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains($0.asciiLowercased)
      }
      guard !address.isEmpty, isAddress else { throw HTTPRefusal(400, "the host is malformed") }
    } else if let colon = text.firstIndex(of: UInt8(ascii: ":")) {
      host = text[..<colon]
    }
    let isName = text.first == UInt8(ascii: "[") || host.allSatisfy(isHostNameCharacter)
    let port = text[host.endIndex...]
    let isPort =
      port.isEmpty
      || (port.first == UInt8(ascii: ":") && port.count <= 6 && port.dropFirst().allSatisfy(\.isASCIIDigit))
    guard !host.isEmpty, isName, isPort else { throw HTTPRefusal(400, "the host is malformed") }
    return String(decoding: text, as: UTF8.self)
  }

  private static func isHostNameCharacter(_ byte: UInt8) -> Bool {
    byte.isASCIIDigit || (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte.asciiLowercased)
      || byte == UInt8(ascii: "-") || byte == UInt8(ascii: ".") || byte == UInt8(ascii: "_")
  }

  // MARK: fields

  /// One header line.
  mutating func field(_ line: ArraySlice<UInt8>) throws(HTTPRefusal) {
    bytesTaken += line.count + 2
    guard bytesTaken <= limits.maxHeaderBytes, head?.fields.count ?? 0 < limits.maxHeaderCount else {
      throw HTTPRefusal(431, "the request has too many headers, or they are too large")
    }
    let (name, value) = try Self.split(line)
    guard let start = head?.bytes.count else { fatalError("a header field before its request line: \(self)") }
    let nameEnd = start + name.count
    head?.bytes.append(contentsOf: name)
    head?.bytes.append(contentsOf: value)
    head?.nameLengths |= 1 &<< UInt64(name.count)
    head?.fields.append(RequestHead.Field(name: start..<nameEnd, value: nameEnd..<(nameEnd + value.count)))
  }

  /// Name and value of a field line (RFC 9112 section 5), without the space around the value.
  static func split(_ line: ArraySlice<UInt8>) throws(HTTPRefusal) -> (ArraySlice<UInt8>, ArraySlice<UInt8>) {
    if line.first == 0x20 || line.first == 0x09 { throw HTTPRefusal(400, "a header line is folded or indented") }
    guard let colon = line.firstIndex(of: UInt8(ascii: ":")), colon > line.startIndex else {
      throw HTTPRefusal(400, "a header line has no name or no colon")
    }
    let name = line[..<colon]
    guard name.allSatisfy(\.isTokenCharacter) else { throw HTTPRefusal(400, "invalid character in a header name") }
    var value = line[(colon + 1)...]
    while let first = value.first, first == 0x20 || first == 0x09 { value.removeFirst() }
    while let last = value.last, last == 0x20 || last == 0x09 { value.removeLast() }
    // Without a way out in the middle, so that many bytes are looked at at once: tokens are long.
    let highest = unsafe value.withUnsafeBufferPointer { unsafe $0.reduce(UInt8(0)) { max($0, $1 &- 0x20) } }
    let isPrintableASCII = highest < 0x7F - 0x20
    guard isPrintableASCII || value.allSatisfy(\.isFieldValueCharacter) else {
      throw HTTPRefusal(400, "invalid character in a header value")
    }
    return (name, value)
  }

  // MARK: what the fields say together

  /// The finished head, after its empty line.
  mutating func finish() throws(HTTPRefusal) -> RequestHead {
    guard var head = head.take() else { fatalError("a head without a request line: \(self)") }
    // No name is repeated if all differ in length.
    if head.nameLengths.nonzeroBitCount < head.fields.count {
      for name in Self.singletons where head.count(of: name) > 1 {
        throw HTTPRefusal(400, "the \(name) header appears more than once")
      }
    }
    try readHost(&head)
    try Self.readFraming(&head)
    try Self.readExpectation(&head)
    Self.readConnection(&head)
    return head
  }

  private func readHost(_ head: inout RequestHead) throws(HTTPRefusal) {
    var host = ""
    if let field = head.place(of: "host") {
      host = try Self.host(head.bytes[field])
    } else if head.version == .http11 {
      throw HTTPRefusal(400, "the Host header is missing")
    }
    // An absolute target's own host is the one that counts (RFC 9112 section 3.2.2).
    head.host = targetHost ?? host
  }

  private static func readFraming(_ head: inout RequestHead) throws(HTTPRefusal) {
    let length = head.value(of: "content-length")
    if let coding = head.value(of: "transfer-encoding") {
      guard length == nil else {
        throw HTTPRefusal(400, "Content-Length and Transfer-Encoding cannot be used together")
      }
      guard head.version == .http11 else { throw HTTPRefusal(400, "Transfer-Encoding is not allowed in HTTP/1.0") }
      guard coding.lowercased() == "chunked" else {
        // Where chunked is among them but not alone, the end of the body is in doubt (section 6.3).
        let isMixed = coding.lowercased().split(whereSeparator: { $0 == "," || $0 == " " }).contains("chunked")
        throw HTTPRefusal(isMixed ? 400 : 501, "the only supported Transfer-Encoding is chunked")
      }
      head.framing = .chunked
    } else if let length {
      guard !length.isEmpty, length.utf8.count <= 19, length.utf8.allSatisfy(\.isASCIIDigit), let bytes = UInt64(length)
      else { throw HTTPRefusal(400, "Content-Length is not a valid number") }
      head.framing = .length(bytes)
    }
  }

  private static func readExpectation(_ head: inout RequestHead) throws(HTTPRefusal) {
    guard head.version == .http11, let expectation = head.value(of: "expect") else { return }
    guard expectation.lowercased() == "100-continue" else {
      throw HTTPRefusal(417, "the only supported Expect value is 100-continue")
    }
    head.expectsContinue = head.framing == .chunked || head.framing != .none && head.framing != .length(0)
  }

  private static func readConnection(_ head: inout RequestHead) {
    head.keepsAlive = head.version == .http11
    guard head.count(of: "connection") > 0 else { return }
    var options: [Substring] = []
    for value in head.values(of: "connection") {
      options += value.lowercased().split(separator: ",").map { $0.drop { $0 == " " || $0 == "\t" } }
    }
    let words = options.map { String($0.prefix { $0 != " " && $0 != "\t" }) }
    if words.contains("close") {
      head.keepsAlive = false
    } else {
      head.keepsAlive = head.version == .http11 || words.contains("keep-alive")
    }
  }
}
