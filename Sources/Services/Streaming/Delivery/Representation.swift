// One file as HTTP sees it (RFC 9110 section 3.2): its entity tag and fields, and which bytes a request gets.
//
// What is published never changes: a name is the name of a content. So answers may be kept for ever.

import Base
import Crypto
import HTTP
import Media
import Web

public struct Representation {
  /// Values of `Cache-Control`.
  public enum Caching: String {
    case browserOnly = "private, max-age=31536000, immutable"
    /// For a CDN that checks its viewers itself.
    case shared = "public, max-age=31536000, immutable"
    case sharedBriefly = "public, max-age=300"
    /// For a manifest that changes while its URL stays the same.
    case revalidated = "private, no-cache"
  }

  let sizeBytes: Int64
  private let tag: String
  private let contentType: String
  private var fields = ResponseHead(200)

  /// - Parameter variant: names the content, where it is not the file's own.
  public init(_ file: PublishedFile, sizeBytes: Int64, variant: String? = nil, caching: Caching = .browserOnly) {
    self.sizeBytes = sizeBytes
    tag = Self.entityTag(variant ?? file.name, sizeBytes: sizeBytes)
    contentType = Self.contentType(file.type)
    fields.add("ETag", tag)
    fields.add("Accept-Ranges", "bytes")
    fields.add("Cache-Control", caching.rawValue)
    // A report shows what a clip and an editor have said: it may run nothing, and fetch nothing.
    if file.type == "html" {
      fields.add("Content-Security-Policy", "default-src 'none'; img-src data:; style-src 'unsafe-inline'; sandbox")
    }
  }

  /// What the answer's body will hold; nil if a precondition or the method leaves it out.
  public func body(for head: RequestHead) -> RangeRequest? {
    head.method == .get && Precondition(head, tag: tag) == .holds ? wanted(head) : nil
  }

  /// The bytes that the answer will hold.
  func ranges(for head: RequestHead) -> [Range<Int64>] {
    switch body(for: head) {
    case .whole: [0..<sizeBytes]
    case .ranges(let ranges): ranges
    case .unsatisfiable, nil: []
    }
  }

  func answer(_ head: RequestHead, from content: MediaContent) throws -> WebResponse {
    var answer = fields
    switch Precondition(head, tag: tag) {
    case .holds: break
    case .failed: throw Problem.preconditionFailed
    case .notModified:
      answer.status = 304
      return WebResponse(head: answer)
    }
    switch wanted(head) {
    case .whole: return self.answer(range: nil, parts: content.parts(0..<sizeBytes))
    case .unsatisfiable:
      var response = Problem(416, "range", "The range is outside the file", "The file has \(sizeBytes) bytes.").response
      response.head.add("Content-Range", "bytes */\(sizeBytes)")
      return response
    case .ranges(let ranges) where ranges.count == 1:
      return self.answer(range: ranges[0], parts: content.parts(ranges[0]))
    case .ranges(let ranges):
      answer.status = 206
      return Self.multipart(answer, content, ranges, contentType: contentType, sizeBytes: sizeBytes)
    }
  }

  /// - Parameter range: nil for the whole file.
  public func answer(range: Range<Int64>?, parts: [WebBodyPart]) -> WebResponse {
    var answer = fields
    answer.add("Content-Type", contentType)
    if let range {
      answer.status = 206
      answer.add("Content-Range", "bytes \(range.lowerBound)-\(range.upperBound - 1)/\(sizeBytes)")
    }
    return WebResponse(head: answer, parts: parts)
  }

  /// Several ranges as multipart/byteranges (RFC 9110 section 14.6). The boundary need not be random: ranges of
  /// a file cannot be told from a boundary by guessing, since each part has its length.
  private static func multipart(
    _ head: ResponseHead, _ content: MediaContent, _ ranges: [Range<Int64>], contentType: String, sizeBytes: Int64
  ) -> WebResponse {
    let boundary = "marquee-byteranges-5f2b8c1d"
    var head = head
    head.add("Content-Type", "multipart/byteranges; boundary=\(boundary)")
    var parts: [WebBodyPart] = []
    for range in ranges {
      let text =
        "\r\n--\(boundary)\r\nContent-Type: \(contentType)\r\n"
        + "Content-Range: bytes \(range.lowerBound)-\(range.upperBound - 1)/\(sizeBytes)\r\n\r\n"
      parts.append(.bytes([UInt8](text.utf8)))
      parts += content.parts(range)
    }
    parts.append(.bytes([UInt8]("\r\n--\(boundary)--\r\n".utf8)))
    return WebResponse(head: head, parts: parts)
  }

  /// A range of another representation than the client has is of no use to it: it gets the whole. Only GET has ranges.
  private func wanted(_ head: RequestHead) -> RangeRequest {
    let isRanged = head.method == .get && (head.value(of: "if-range") ?? tag) == tag
    return RangeRequest(isRanged ? head.value(of: "range") : nil, sizeBytes: sizeBytes)
  }

  /// The same on every holder, so that a player may go on at another node.
  static func entityTag(_ path: String, sizeBytes: Int64) -> String {
    "\"" + Hex.encode(SHA256.digest([UInt8]("\(path)|\(sizeBytes)".utf8)).prefix(12)) + "\""
  }

  /// - Parameter type: the name's ending.
  static func contentType(_ type: String) -> String { contentTypes[type] ?? "application/octet-stream" }

  fileprivate static let contentTypes = [
    "mpd": "application/dash+xml", "m3u8": "application/vnd.apple.mpegurl",
    "m4s": "video/iso.segment", "cmfv": "video/iso.segment", "cmfa": "video/iso.segment",
    "mp4": "video/mp4", "m4v": "video/mp4", "m4a": "audio/mp4",
    "vtt": "text/vtt; charset=utf-8", "webvtt": "text/vtt; charset=utf-8",
    "jpg": "image/jpeg", "jpeg": "image/jpeg", "webp": "image/webp",
    "html": "text/html; charset=utf-8", "json": "application/json",
  ]
}

extension RouteBody {
  /// A published file, or ranges of it.
  public static let mediaFile = file(
    Set(Representation.contentTypes.values.map { String($0.prefix { $0 != ";" }) }).sorted()
      + ["application/octet-stream", "multipart/byteranges"])
}
