// An S3 bucket: published files stand under media/, clips that may be encoded under sources/. libcurl signs. An object
// is there whole or not at all: each request names its body's SHA-256, and parts show only once they are joined.

import Base
import Crypto
import HTTP
import Media
import World

/// Loop-bound.
public struct Bucket {
  public static let sourcesPrefix = "sources/"
  /// One is in memory at a time; S3 takes 10,000.
  private static let partBytes = 32 << 20

  private let world: World
  private let url: String
  private let signing: FetchSigning

  /// - Parameter url: `https://HOST/BUCKET` or `https://BUCKET.HOST`.
  public init(world: World, url: String, signing: FetchSigning) {
    (self.world, self.url, self.signing) = (world, url.hasSuffix("/") ? url : url + "/", signing)
  }

  static func key(_ file: PublishedFile) -> String { "media/\(file.name)" }

  func has(_ file: PublishedFile) async throws(MediaFailure) -> Bool {
    try await ask(.head, Self.key(file), passing: 404).isSuccess
  }

  func remove(_ file: PublishedFile) async throws(MediaFailure) { try await ask(.delete, Self.key(file), passing: 404) }

  /// - Throws: `clipGone` where there is no such object, `unsupported` where it is larger, `bucketFailed`.
  public func get(_ key: String, to absolutePath: String, maxBytes: Int64) async throws(MediaFailure) {
    let answer = try await ask(.get, key, sink: .file(absolutePath: absolutePath), maxBytes: maxBytes, passing: 404)
    guard answer.isSuccess else { throw MediaFailure(.clipGone, "the bucket has no object \(key)") }
  }

  /// - Parameter path: below the disk's root.
  /// - Throws: `bucketFailed`, `DiskFailure`.
  public func put(_ file: PublishedFile, from path: String) async throws {
    let (key, source) = (Self.key(file), try await world.disk.open(path, .read))
    defer { source.close() }
    guard source.sizeBytes > Self.partBytes else {
      try await ask(.put, key, body: .file(absolutePath: world.disk.absolutePath(path)), sha256: file.sha256)
      return
    }
    let upload =
      "uploadId=" + (Self.element("UploadId", of: try await ask(.post, key, "uploads=")) ?? "").percentEncoded
    do { try await sendParts(of: source, to: key, upload) } catch {
      _ = try? await ask(.delete, key, upload)
      throw error
    }
  }

  private func sendParts(of source: any DiskFile, to key: String, _ upload: String) async throws {
    var list = ""
    for (number, offset) in zip(1..., stride(from: 0, to: source.sizeBytes, by: Self.partBytes)) {
      let part = try await source.read(at: offset, count: Self.partBytes)
      let digest = try await world.workers.run { Hex.encode(SHA256.digest(part)) }
      let answer = try await ask(.put, key, "partNumber=\(number)&\(upload)", body: .bytes(part), sha256: digest)
      list += "<Part><PartNumber>\(number)</PartNumber><ETag>\(answer.header("etag") ?? "")</ETag></Part>"
    }
    let body = Array("<CompleteMultipartUpload>\(list)</CompleteMultipartUpload>".utf8)
    try await ask(.post, key, upload, body: .bytes(body), sha256: Hex.encode(SHA256.digest(body)))
  }

  /// - Parameters:
  ///   - query: in the order and spelling that is signed.
  ///   - status: one that is no failure.
  @discardableResult
  private func ask(
    _ method: FetchMethod, _ key: String, _ query: String = "", body: FetchBody = .none, sha256: String? = nil,
    sink: FetchSink = .bytes, maxBytes: Int64 = 1 << 16, passing status: Int? = nil
  ) async throws(MediaFailure) -> FetchResponse {
    let path = key.split(separator: "/").map { String($0).percentEncoded }.joined(separator: "/")
    var request = FetchRequest(
      method, url + path + (query.isEmpty ? "" : "?" + query),
      headers: [FetchHeader("x-amz-content-sha256", sha256 ?? Hex.encode(SHA256.digest([])))], body: body, sink: sink,
      maxBodyBytes: maxBytes, timeout: nil)
    request.signing = signing
    let answer: FetchResponse
    do { answer = try await world.fetch.send(request) } catch {
      let isTooLarge = sink != .bytes && error == .tooLarge(maxBodyBytes: maxBytes)
      throw MediaFailure(isTooLarge ? .unsupported : .bucketFailed, "\(method.rawValue) \(key): \(error)")
    }
    // Joining parts can fail after it has answered 200.
    let code = Self.element("Code", of: answer)
    guard answer.status == status || answer.isSuccess && code == nil else {
      throw MediaFailure(.bucketFailed, "\(method.rawValue) \(key): HTTP status \(answer.status) \(code ?? "")")
    }
    return answer
  }

  private static func element(_ name: String, of answer: FetchResponse) -> String? {
    let text = String(decoding: answer.body, as: UTF8.self)
    return text.firstRange(of: "<\(name)>").map { String(text[$0.upperBound...].prefix(1024).prefix { $0 != "<" }) }
  }
}
