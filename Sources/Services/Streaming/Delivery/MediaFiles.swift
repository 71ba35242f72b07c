// Published media over HTTP: whole files and ranges (RFC 9110 section 14), sent by the kernel from the page cache.
//
// What is published never changes: a name is the name of a content. So answers may be kept for ever.

import Base
import Crypto
import HTTP
import Media
import MediaStore
import Web
import World

/// What a file is sent as: as it is, or a manifest for one playback.
private enum Content {
  /// The first stretch of each range that was asked for is checked.
  case file(any DiskFile, PublishedFile, FileStore)
  case bytes([UInt8])

  var sizeBytes: Int64 {
    switch self {
    case .file(let file, _, _): file.sizeBytes
    case .bytes(let bytes): Int64(bytes.count)
    }
  }

  /// Players ask for all that is left of a film, and hang up after a little: so much is checked at a time.
  static func stretch(of range: Range<Int64>) -> Range<Int64> { range.prefix(4 << 20) }

  /// - Parameter range: within its size.
  func parts(_ range: Range<Int64>) -> [WebBodyPart] {
    switch self {
    case .bytes(let bytes): return [.bytes(Array(bytes[Int(range.lowerBound)..<Int(range.upperBound)]))]
    case .file(let opened, let file, let store):
      let rest = Self.stretch(of: range).upperBound..<range.upperBound
      let later = WebBodyPart.later(count: Int64(rest.count)) {
        let opened = try await store.open(file) { [Self.stretch(of: rest).clamped(to: 0..<$0)] }
        return Content.file(opened, file, store).parts(rest)
      }
      return [.file(opened, offset: range.lowerBound, count: rest.lowerBound - range.lowerBound)]
        + (rest.isEmpty ? [] : [later])
    }
  }
}

/// The node's media directory, served. Loop-bound.
final class MediaFiles {
  private let store: FileStore
  private let addresses: MediaAddresses

  init(store: FileStore, addresses: MediaAddresses) { (self.store, self.addresses) = (store, addresses) }

  /// The answer to a GET or HEAD of one file.
  func serve(_ grant: MediaAddresses.Grant, _ head: RequestHead) async throws -> WebResponse {
    let (content, name) = try await content(grant, head)
    let sizeBytes = content.sizeBytes
    let tag = Self.entityTag(name, sizeBytes: sizeBytes)
    var answer = ResponseHead(200)
    answer.add("ETag", tag)
    answer.add("Accept-Ranges", "bytes")
    answer.add("Cache-Control", "private, max-age=31536000, immutable")
    let contentType = Self.contentType(grant.file)
    // A report shows what a clip and an editor have said: it may run nothing, and fetch nothing.
    if grant.file.hasSuffix(".html") {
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
    _ head: ResponseHead, _ content: Content, _ ranges: [Range<Int64>], contentType: String, sizeBytes: Int64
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

  /// With a name of its own for its tag.
  private func content(_ grant: MediaAddresses.Grant, _ head: RequestHead) async throws -> (Content, name: String) {
    guard let file = PublishedFile(name: grant.file) else { throw Problem.notFound() }
    guard PublishedFile.namesOthers(file.name) else {
      let opened = try await store.open(file) { sizeBytes in
        let tag = Self.entityTag(file.name, sizeBytes: sizeBytes)
        guard head.method == .get, Precondition(head, tag: tag) == .holds else { return [] }
        return switch Self.wanted(head, tag: tag, sizeBytes: sizeBytes) {
        case .whole: [Content.stretch(of: 0..<sizeBytes)]
        case .ranges(let ranges): ranges.map(Content.stretch)
        case .unsatisfiable: []
        }
      }
      return (.file(opened, file, store), file.name)
    }
    var text = try await store.text(file)
    if let maxLines = grant.maxLines { text = ManifestCut.cut(text, maxLines: maxLines) }
    let hasBrowserKeys = head.target.text.hasSuffix("?" + Encryption.browserKeysQuery)
    if hasBrowserKeys { text = Encryption.forBrowserKeys(text) }
    let addressed = addresses.addressed(text, for: grant.playback)
    return (.bytes(Array(addressed.utf8)), "\(grant.file) \(grant.playback) \(grant.maxLines ?? 0) \(hasBrowserKeys)")
  }

  /// The same on every holder, so that a player may go on at another node.
  static func entityTag(_ path: String, sizeBytes: Int64) -> String {
    "\"" + Hex.encode(SHA256.digest([UInt8]("\(path)|\(sizeBytes)".utf8)).prefix(12)) + "\""
  }

  /// By the name's ending.
  static func contentType(_ path: String) -> String {
    switch path.split(separator: ".").last {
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

extension FileStoreFailure: ProblemConvertible {
  public var problem: Problem {
    guard self == .damaged else { return .notFound() }
    return Problem(
      503, "damaged", "The file is damaged or missing on this node", "No intact copy is reachable. Try again later.",
      retryAfterSeconds: 5)
  }
}

extension WebResponse {
  /// A file as it stands, for another node.
  init(whole file: any DiskFile) {
    self.init(head: ResponseHead(200), parts: [.file(file, offset: 0, count: file.sizeBytes)])
    head.add("Content-Type", "application/octet-stream")
    head.add("Cache-Control", "no-store")
  }
}
