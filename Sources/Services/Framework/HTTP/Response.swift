// Answers on their way to bytes (RFC 9112 sections 4 and 7, RFC 9110).
//
// Field values may come from data, so what could end a line is written as %XX and cannot begin another field
// (the class of CVE-2022-3215). Field names are the program's own: a bad one is a bug and traps.

import Base

/// A status and the fields of an answer; Date, Connection and the body's framing are the connection's to add.
public struct ResponseHead: Sendable {
  public var status: Int
  private var own: [(name: String, value: String)] = []
  /// Go out behind its own.
  public var common: CommonFields?

  public var fields: [(name: String, value: String)] { own + (common?.fields ?? []) }

  public init(_ status: Int) {
    precondition((100...599).contains(status), "status \(status)")
    self.status = status
    own.reserveCapacity(6)
  }

  /// Appends a field.
  public mutating func add(_ name: String, _ value: String) {
    precondition(!name.isEmpty && name.allBytes { $0.isTokenCharacter }, "a header named \(name)")
    own.append((name, value.allBytes { (0x20..<0x7F).contains($0) } ? value : Self.escaped(value)))
  }

  /// Replaces the fields of this name.
  public mutating func set(_ name: String, _ value: String) {
    own.removeAll { Self.isSame($0.name, name) }
    add(name, value)
  }

  public func value(of name: String) -> String? {
    fields.first { Self.isSame($0.name, name) }?.value
  }

  private static func isSame(_ name: String, _ other: String) -> Bool {
    name.utf8.count == other.utf8.count
      && name.utf8.elementsEqual(other.utf8) { $0.asciiLowercased == $1.asciiLowercased }
  }

  fileprivate func writeFields(to writer: inout ByteWriter) {
    for field in own {
      writer.append(utf8: field.name)
      writer.append(": " as StaticString)
      writer.append(utf8: field.value)
      writer.append("\r\n" as StaticString)
    }
    if let common { writer.append(common.lines) }
  }

  private static func escaped(_ value: String) -> String {
    var text: [UInt8] = []
    for byte in value.utf8 {
      if byte.isFieldValueCharacter, byte < 0x80 {
        text.append(byte)
      } else {
        text.append(UInt8(ascii: "%"))
        text.append(contentsOf: Hex.encode([byte]).utf8)
      }
    }
    return String(decoding: text, as: UTF8.self)
  }

  /// Whether an answer with this status has no body whatever its head says (RFC 9112 section 6.3).
  var neverHasBody: Bool { status < 200 || status == 204 || status == 304 }

  /// The words behind a status in the status line.
  public static func reason(_ status: Int) -> String {
    switch status {
    case 100: "Continue"
    case 200: "OK"
    case 201: "Created"
    case 202: "Accepted"
    case 204: "No Content"
    case 206: "Partial Content"
    case 301: "Moved Permanently"
    case 302: "Found"
    case 304: "Not Modified"
    case 307: "Temporary Redirect"
    case 400: "Bad Request"
    case 401: "Unauthorized"
    case 403: "Forbidden"
    case 404: "Not Found"
    case 405: "Method Not Allowed"
    case 408: "Request Timeout"
    case 409: "Conflict"
    case 412: "Precondition Failed"
    case 413: "Content Too Large"
    case 414: "URI Too Long"
    case 415: "Unsupported Media Type"
    case 416: "Range Not Satisfiable"
    case 417: "Expectation Failed"
    case 421: "Misdirected Request"
    case 422: "Unprocessable Content"
    case 429: "Too Many Requests"
    case 431: "Request Header Fields Too Large"
    case 500: "Internal Server Error"
    case 501: "Not Implemented"
    case 502: "Bad Gateway"
    case 503: "Service Unavailable"
    case 504: "Gateway Timeout"
    case 505: "HTTP Version Not Supported"
    case 507: "Insufficient Storage"
    default: "Unknown"
    }
  }
}

/// Fields that many answers have, checked and written once.
public final class CommonFields: Sendable {
  fileprivate let fields: [(name: String, value: String)]
  fileprivate let lines: [UInt8]

  public init(_ fields: KeyValuePairs<String, String>) {
    var (head, writer) = (ResponseHead(200), ByteWriter())
    for (name, value) in fields { head.add(name, value) }
    head.writeFields(to: &writer)
    (self.fields, lines) = (head.fields, writer.take())
  }
}

/// How an answer's body is marked off.
public enum ResponseFraming: Equatable, Sendable {
  /// There is none, and none is announced (1xx, 204, 304).
  case none
  /// So many bytes; announced also where HEAD lets them away.
  case length(UInt64)
}

extension ByteWriter {
  /// The status line and all fields with the empty line behind them. `date` is the Date field's value.
  public mutating func responseHead(
    _ head: ResponseHead, framing: ResponseFraming, closes: Bool, saysKeepAlive: Bool = false, date: String
  ) {
    append("HTTP/1.1 " as StaticString)
    append(utf8: String(head.status))
    uint8(UInt8(ascii: " "))
    append(utf8: ResponseHead.reason(head.status))
    append("\r\nDate: " as StaticString)
    append(utf8: date)
    append("\r\n" as StaticString)
    head.writeFields(to: &self)
    switch framing {
    case .none: break
    case .length(let bytes):
      append("Content-Length: " as StaticString)
      append(utf8: String(bytes))
      append("\r\n" as StaticString)
    }
    if closes {
      append("Connection: close\r\n" as StaticString)
    } else if saysKeepAlive {
      append("Connection: keep-alive\r\n" as StaticString)
    }
    append("\r\n" as StaticString)
  }
}
