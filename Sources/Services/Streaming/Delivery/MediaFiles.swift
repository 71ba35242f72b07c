// Published media over HTTP: whole files and ranges (RFC 9110 section 14), sent by the kernel from the page cache.
//
// What is published never changes: a name is the name of a content. So answers may be kept for ever.

import Base
import Crypto
import HTTP
import Media
import MediaStore
import Web

/// A file's bytes, as far as one request needs them.
public struct MediaContent {
  /// Players ask for all that is left of a title, and hang up after a little: so much is checked at a time.
  public static let stretchBytes = 4 << 20

  let sizeBytes: Int64
  let parts: (Range<Int64>) -> [WebBodyPart]

  /// - Parameter parts: is given one of the ranges that the file was opened for.
  public init(sizeBytes: Int64, parts: @escaping (Range<Int64>) -> [WebBodyPart]) {
    self.sizeBytes = sizeBytes
    self.parts = parts
  }

  init(_ bytes: [UInt8]) {
    self.init(sizeBytes: Int64(bytes.count)) { [.bytes(Array(bytes[Int($0.lowerBound)..<Int($0.upperBound)]))] }
  }
}

/// A node's store, or an edge's cache. Neither gives out a byte that it has not checked.
public protocol MediaSource: AnyObject {
  /// - Parameter ranges: those that will be sent, by the file's size.
  func content(of file: PublishedFile, for ranges: (Int64) -> [Range<Int64>]) async throws -> MediaContent
  /// A playlist or a manifest.
  func text(_ file: PublishedFile) async throws -> String
  func checksums(of file: PublishedFile) async throws -> BlockChecksums
}

/// Loop-bound.
public final class MediaFiles {
  /// With this query parameter, a fill request gets the file's signed `BlockChecksums` instead of its bytes.
  public static let checksumsParameter = "checksums"

  private let source: any MediaSource
  private let addresses: MediaAddresses
  private var tags = BoundedCache<PublishedFile, String>(capacity: 4096)

  public init(source: any MediaSource, addresses: MediaAddresses) {
    self.source = source
    self.addresses = addresses
  }

  /// The answer to a GET or HEAD of one file.
  /// - Parameter steering: applies if the file is an MPD or a multivariant playlist.
  public func serve(_ grant: MediaAddresses.Grant, _ head: RequestHead, steering: SteeredManifest? = nil) async throws
    -> WebResponse
  {
    guard let file = PublishedFile(name: grant.file) else { throw Problem.notFound() }
    let isFill = grant.playback == MediaAddresses.fillPlayback
    if isFill, head.target.parameter(Self.checksumsParameter) != nil {
      let signed = addresses.signed(try await source.checksums(of: file).encoded, about: file)
      return WebResponse(200, contentType: "application/octet-stream", bytes: signed)
    }
    let (content, tag) =
      PublishedFile.namesOthers(file.name) && !isFill
      ? try await manifest(file, grant, head, steering) : try await stored(file, head)
    let sizeBytes = content.sizeBytes
    var answer = ResponseHead(200)
    answer.add("ETag", tag)
    answer.add("Accept-Ranges", "bytes")
    answer.add("Cache-Control", "private, max-age=31536000, immutable")
    let contentType = Self.contentType(file.type)
    // A report shows what a clip and an editor have said: it may run nothing, and fetch nothing.
    if file.type == "html" {
      answer.add("Content-Security-Policy", "default-src 'none'; img-src data:; style-src 'unsafe-inline'; sandbox")
    }
    switch Precondition(head, tag: tag) {
    case .holds: break
    case .failed: throw Problem.preconditionFailed
    case .notModified:
      answer.status = 304
      return WebResponse(head: answer)
    }
    switch Self.wanted(head, tag: tag, sizeBytes: sizeBytes) {
    case .whole:
      answer.add("Content-Type", contentType)
      return WebResponse(head: answer, parts: content.parts(0..<sizeBytes))
    case .unsatisfiable:
      var response = Problem(416, "range", "The range is outside the file", "The file has \(sizeBytes) bytes.").response
      response.head.add("Content-Range", "bytes */\(sizeBytes)")
      return response
    case .ranges(let ranges) where ranges.count == 1:
      answer.status = 206
      answer.add("Content-Type", contentType)
      answer.add("Content-Range", "bytes \(ranges[0].lowerBound)-\(ranges[0].upperBound - 1)/\(sizeBytes)")
      return WebResponse(head: answer, parts: content.parts(ranges[0]))
    case .ranges(let ranges):
      answer.status = 206
      return Self.multipart(answer, content, ranges, contentType: contentType, sizeBytes: sizeBytes)
    }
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
  private static func wanted(_ head: RequestHead, tag: String, sizeBytes: Int64) -> RangeRequest {
    let isRanged = head.method == .get && head.value(of: "if-range") ?? tag == tag
    return RangeRequest(isRanged ? head.value(of: "range") : nil, sizeBytes: sizeBytes)
  }

  private func stored(_ file: PublishedFile, _ head: RequestHead) async throws -> (MediaContent, tag: String) {
    var tag = ""
    let content = try await source.content(of: file) { sizeBytes in
      tag = tags.get(file) ?? Self.entityTag(file.name, sizeBytes: sizeBytes)
      guard head.method == .get, Precondition(head, tag: tag) == .holds else { return [] }
      return switch Self.wanted(head, tag: tag, sizeBytes: sizeBytes) {
      case .whole: [0..<sizeBytes]
      case .ranges(let ranges): ranges
      case .unsatisfiable: []
      }
    }
    tags.set(file, tag)
    return (content, tag)
  }

  /// A manifest as one playback gets it.
  private func manifest(
    _ file: PublishedFile, _ grant: MediaAddresses.Grant, _ head: RequestHead, _ steering: SteeredManifest?
  ) async throws -> (MediaContent, tag: String) {
    var text = try await source.text(file)
    if let maxLines = grant.maxLines { text = ManifestCut.cut(text, maxLines: maxLines) }
    let hasBrowserKeys = head.target.parameters.contains { "\($0.name)=\($0.value)" == Encryption.browserKeysQuery }
    if hasBrowserKeys { text = Encryption.forBrowserKeys(text) }
    text = addresses.addressed(text, for: grant.playback)
    var name = "\(grant.file) \(grant.playback) \(grant.maxLines ?? 0) \(hasBrowserKeys)"
    if let steering {
      text = steering.applied(to: text)
      name = text
    }
    return (MediaContent(Array(text.utf8)), Self.entityTag(name, sizeBytes: Int64(text.utf8.count)))
  }

  /// The same on every holder, so that a player may go on at another node.
  static func entityTag(_ path: String, sizeBytes: Int64) -> String {
    "\"" + Hex.encode(SHA256.digest([UInt8]("\(path)|\(sizeBytes)".utf8)).prefix(12)) + "\""
  }

  /// - Parameter type: the name's ending.
  static func contentType(_ type: String) -> String {
    switch type {
    case "mpd": "application/dash+xml"
    case "m3u8": "application/vnd.apple.mpegurl"
    case "m4s", "cmfv", "cmfa": "video/iso.segment"
    case "mp4", "m4v": "video/mp4"
    case "m4a": "audio/mp4"
    case "vtt", "webvtt": "text/vtt; charset=utf-8"
    case "jpg", "jpeg": "image/jpeg"
    case "webp": "image/webp"
    case "html": "text/html; charset=utf-8"
    case "json": "application/json"
    default: "application/octet-stream"
    }
  }
}

extension MediaAddresses.Refusal: ProblemConvertible {
  public var problem: Problem {
    switch self {
    case .invalid:
      Problem(403, "address", "The media URL is invalid", "Request a playback manifest and use the URLs in it.")
    case .expired:
      Problem(
        403, "address-ended", "The media URL has expired",
        "Renew the stream, and replace the path segment after /media/ with the new media_pass.")
    }
  }
}
