// A request and its answer as handlers see them: no bytes of the protocol, no connection.

import Base
import Codec
import HTTP
import World

/// A request's body, pulled piece by piece. Loop-bound.
public final class RequestBody {
  /// One piece, nil at the end, or why there is none; called once, on this loop.
  public typealias Completion = (Result<[UInt8]?, HTTPRefusal>) -> Void
  private let pull: (@escaping Completion) -> Void
  /// Asked after each piece, and at the end.
  var refusal: ((_ isEnd: Bool) async -> HTTPRefusal?)?

  /// `pull` is never called again before its completion was, nor after the end or a refusal.
  public init(pull: @escaping (@escaping Completion) -> Void) { self.pull = pull }

  /// No body.
  public static var empty: RequestBody { RequestBody { $0(.success(nil)) } }

  /// A body that is here already.
  public convenience init(_ bytes: [UInt8]) {
    var rest: [UInt8]? = bytes.isEmpty ? nil : bytes
    self.init { completion in
      let piece = rest
      rest = nil
      completion(.success(piece))
    }
  }

  /// The next piece, not empty; nil at the end.
  /// - Throws: where the body breaks a rule or a limit.
  public func next() async throws(HTTPRefusal) -> [UInt8]? {
    // Most bodies arrive with their head, and then the task does not suspend.
    var arrived: Result<[UInt8]?, HTTPRefusal>?
    var resume: Completion?
    pull { if let resume { resume($0) } else { arrived = $0 } }
    let result = if let arrived { arrived } else { await suspend { resume = $0 } }
    let piece = try result.get()
    if let refusal = await refusal?(piece == nil) { throw refusal }
    return piece
  }

  /// The whole body.
  /// - Throws: 413 where it is longer than `maxBytes`.
  public func collect(maxBytes: Int) async throws(HTTPRefusal) -> [UInt8] {
    var bytes: [UInt8] = []
    while let piece = try await next() { try Self.add(piece, to: &bytes, maxBytes: maxBytes) }
    return bytes
  }

  /// Adds a piece without moving what came before it, most times: a client may send a body byte by byte.
  static func add(_ piece: [UInt8], to bytes: inout [UInt8], maxBytes: Int) throws(HTTPRefusal) {
    guard bytes.count + piece.count <= maxBytes else {
      throw HTTPRefusal(413, "the body is longer than \(maxBytes) bytes")
    }
    if bytes.isEmpty { bytes = piece } else { bytes += piece }
  }
}

/// A request on its way to a handler.
public struct WebRequest {
  /// How long a JSON body may be where its route does not say so, bytes.
  public static let maxJSONBytes = 64 * 1024

  public var head: RequestHead
  /// What the route's pattern names, such as `video_id` or `path`.
  public var parameters: [String: String]
  /// The body, where the route's is not JSON.
  public var body: RequestBody
  /// The body, where the route's is JSON: an object without other members than the route shows.
  public internal(set) var json = RequestValue(.null)
  /// What the route's `query` names, with the types that it gives.
  public internal(set) var query = RequestValue(.object([]))
  /// This node's address as the client reached it.
  public var local: Endpoint
  /// Whether it has come under TLS.
  public internal(set) var isSecure = false
  var isFromProxy = false
  var publicOrigins: PublicOrigins?
  /// The client's address. Behind a trusted proxy it is what that says, or `InternetAddress.unknown`.
  public internal(set) var host: String
  /// Nil on open routes, and where a node asks.
  public internal(set) var bearer: Bearer?
  /// Nil unless the route's access is `profile`.
  public internal(set) var authorizedProfile: (any AuthorizedProfile)?
  /// What it makes is named by them.
  public internal(set) var ids: RequestIDs

  /// Where the client comes from, as far as it cannot choose.
  public var place: String { InternetAddress.place(ofHost: host) }

  /// Whose request it is, on routes for users.
  public var account: Account {
    get throws(Problem) {
      guard let account = bearer?.account else { throw .inside("The route is not declared as a user route.") }
      return account
    }
  }

  /// What the path has in the place of `{name}`, to be read as strictly as a body's members.
  public func parameter(_ name: String) -> RequestValue {
    RequestValue(.object([JSON.Member(name, .string(parameters[name] ?? ""))]))[name]
  }

  /// The body's length where the head says it.
  public var announcedBytes: UInt64? {
    if case .length(let bytes) = head.framing { bytes } else { nil }
  }

  /// Unknown names are refused, so that a filter that is misspelt is not one that holds nothing back.
  mutating func readQuery(_ fields: [RouteField]) throws(Problem) {
    guard !fields.isEmpty else { return }
    var members: [JSON.Member] = []
    for parameter in head.target.parameters {
      if members.contains(where: { $0.key == parameter.name }) {
        throw .badRequest("A query parameter appears more than once.")
      }
      let kind = fields.first { $0.name == parameter.name }?.kind ?? .string
      members.append(JSON.Member(parameter.name, kind.value(of: parameter.value)))
    }
    query = try RequestValue(.object(members)).object(of: fields.lazy.map { $0.name })
  }

  mutating func readJSON(members: [String], isOptional: Bool, maxBytes: Int) async throws(Problem) {
    let usual = "application/json"
    let type = head.value(of: "content-type") ?? usual
    let allowed = head.method == .patch ? [usual, "application/merge-patch+json"] : [usual]
    let isJSON = type == usual || allowed.contains(String(type.lowercased().prefix { $0 != ";" && $0 != " " }))
    var bytes: [UInt8] = []
    if isJSON || isOptional {
      do { bytes = try await body.collect(maxBytes: maxBytes) } catch { throw Problem(error) }
    }
    if isOptional, bytes.isEmpty {
      self.json = RequestValue(.object([]))
      return
    }
    guard isJSON else {
      throw Problem(415, "media-type", "Unsupported media type", "The body must be application/json.")
    }
    let json: JSON
    do { json = try JSON(parsing: bytes) } catch { throw .badRequest("The body is not JSON: \(error).") }
    guard json.members != nil else { throw .badRequest("The body is not a JSON object.") }
    self.json = try RequestValue(json).object(of: members)
  }
}

/// A part of an answer's body.
public enum WebBodyPart {
  case bytes([UInt8])
  /// `count` bytes of a file.
  case file(any DiskFile, offset: Int64, count: Int64)
  /// `count` bytes, made when the parts before them have gone out. Where that fails the connection is cut.
  case later(count: Int64, make: () async throws -> [WebBodyPart])

  public var byteCount: UInt64 {
    switch self {
    case .bytes(let bytes): UInt64(bytes.count)
    case .file(_, _, let count), .later(let count, _): UInt64(max(0, count))
    }
  }
}

/// An answer. Its length is always known.
public struct WebResponse {
  public var head: ResponseHead
  public var parts: [WebBodyPart]
  /// Set if it is a problem document.
  var problem: ProblemSummary?
  public var isShed: Bool { problem?.name == "busy" }

  public init(head: ResponseHead, parts: [WebBodyPart] = []) {
    self.head = head
    self.parts = parts
  }

  public init(_ status: Int) { self.init(head: ResponseHead(status)) }

  public init(_ status: Int, contentType: String, bytes: [UInt8]) {
    self.init(status)
    head.add("Content-Type", contentType)
    parts = [.bytes(bytes)]
  }

  public init(_ status: Int = 200, json: JSON) { self.init(status, json: json.utf8) }

  public init(_ status: Int, json: [UInt8]) {
    self.init(status, contentType: "application/json", bytes: json)
    head.add("Cache-Control", "no-store")
  }

  /// A page by itself: it has its styles in it, runs no script and fetches nothing.
  public init(page: String) {
    self.init(200, contentType: "text/html; charset=utf-8", bytes: Array(page.utf8))
    head.add("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'")
    head.add("Referrer-Policy", "no-referrer")
    head.add("Cache-Control", "no-store")
  }

  /// JSON with an ETag of its content; 304 where the request's If-None-Match names that.
  public init(tagged bytes: [UInt8], for request: WebRequest) {
    let tag = "\"\(Self.digest(bytes))\""
    if Precondition(request.head, tag: tag) == .notModified {
      self.init(304)
    } else {
      self.init(200, contentType: "application/json", bytes: bytes)
    }
    head.add("ETag", tag)
    head.add("Cache-Control", "private, no-cache")
  }

  /// What stands between the quotes of such a body's ETag.
  public static func digest(_ body: [UInt8]) -> String { String(XXH3.hash(body), radix: 36) }

  public var lengthBytes: UInt64 { parts.reduce(0) { $0 + $1.byteCount } }
}

extension RouteField.Kind {
  /// A query's text as JSON; what is of another type stays a text, and is refused by whoever reads it.
  fileprivate func value(of text: String) -> JSON {
    switch self {
    case .integer: Int64(text).map(JSON.integer) ?? .string(text)
    case .boolean: ["true": .bool(true), "false": .bool(false)][text] ?? .string(text)
    case .array(let item): .array(text.split(separator: ",").map { item.value(of: String($0)) })
    case .string, .oneOf, .object, .map, .number, .nullable: .string(text)
    }
  }
}
