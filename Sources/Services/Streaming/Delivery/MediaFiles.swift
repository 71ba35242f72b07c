// Published media over HTTP: whole files and ranges (RFC 9110 section 14), sent by the kernel from the page cache.

import Base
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
    self.init(sizeBytes: Int64(bytes.count)) { range in
      [.bytes(range.count == bytes.count ? bytes : Array(bytes[Int(range.lowerBound)..<Int(range.upperBound)]))]
    }
  }
}

/// A node's store, or an edge's cache. Neither gives out a byte that it has not checked.
public protocol MediaSource: AnyObject {
  /// - Parameter ranges: those that will be sent, by the file's size.
  func content(of file: PublishedFile, for ranges: (Int64) -> [Range<Int64>]) async throws -> MediaContent
  /// A playlist, a manifest or subtitles.
  func text(_ file: PublishedFile) async throws -> String
  func checksums(of file: PublishedFile) async throws -> BlockChecksums
  /// Called for each request that a copy of `text` in memory could answer.
  /// - Returns: false if the source may have dropped the file since, and must be asked for it.
  func reuseText(of file: PublishedFile) -> Bool
}

extension MediaSource {
  public func reuseText(of file: PublishedFile) -> Bool { true }
}

/// Loop-bound.
public final class MediaFiles {
  /// With this query parameter, a fill request gets the file's signed `BlockChecksums` instead of its bytes.
  public static let checksumsParameter = "checksums"

  private let source: any MediaSource
  private let addresses: MediaAddresses
  let manifests: ManifestServer
  private var representations = BoundedCache<PublishedFile, Representation>(capacity: 4096)

  public init(source: any MediaSource, addresses: MediaAddresses) {
    self.source = source
    self.addresses = addresses
    manifests = ManifestServer(source: source, addresses: addresses)
  }

  /// The answer to a GET or HEAD of one file.
  public func serve(_ grant: MediaAddresses.Grant, _ head: RequestHead) async throws -> WebResponse {
    try await serve(grant, head, rewrite: nil)
  }

  /// - Parameter rewrite: applies if the file names others.
  func serve(_ grant: MediaAddresses.Grant, _ head: RequestHead, rewrite: ManifestRewrite?) async throws -> WebResponse
  {
    guard let file = PublishedFile(name: grant.file) else { throw Problem.notFound() }
    let isFill = grant.playback == MediaAddresses.fillPlayback
    if isFill, head.target.parameter(Self.checksumsParameter) != nil {
      let signed = addresses.signed(try await source.checksums(of: file).encoded, about: file)
      return WebResponse(200, contentType: "application/octet-stream", bytes: signed)
    }
    if PublishedFile.namesOthers(file.name), !isFill { return try await manifests.serve(file, grant, head, rewrite) }
    if file.type == PublishedFile.subtitlesType, !isFill, head.target.parameter(TimestampMap.parameter) != nil {
      return try await hlsSubtitles(file, head)
    }
    let content = try await source.content(of: file) { representation(of: file, sizeBytes: $0).ranges(for: head) }
    return try representation(of: file, sizeBytes: content.sizeBytes).answer(head, from: content)
  }

  private func representation(of file: PublishedFile, sizeBytes: Int64) -> Representation {
    if let known = representations.get(file), known.sizeBytes == sizeBytes { return known }
    let made = Representation(file, sizeBytes: sizeBytes)
    representations.set(file, made)
    return made
  }

  private func hlsSubtitles(_ file: PublishedFile, _ head: RequestHead) async throws -> WebResponse {
    let content = MediaContent(Array(TimestampMap.added(to: try await source.text(file)).utf8))
    let representation = Representation(file, sizeBytes: content.sizeBytes, variant: "hls \(file.name)")
    return try representation.answer(head, from: content)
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
        "Renew the stream and retry. A player without heartbeats needs a manifest with keep_alive set to media.")
    }
  }
}
