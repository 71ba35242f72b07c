// Published media over HTTP: whole files and ranges (RFC 9110 section 14), sent by the kernel from the page cache.

import Base
import Codec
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
  /// A playlist, a manifest or subtitles.
  func text(_ file: PublishedFile) async throws -> String
  func checksums(of file: PublishedFile) async throws -> BlockChecksums
}

/// Loop-bound.
public final class MediaFiles {
  /// Adds edges or a CDN to a manifest.
  public typealias Rewrite = (_ manifest: String) async throws -> String

  /// With this query parameter, a fill request gets the file's signed `BlockChecksums` instead of its bytes.
  public static let checksumsParameter = "checksums"
  /// Every manifest is compressed anew, on the event loop, because its URLs are signed for one playback.
  private static let gzipLevel: Int32 = 4

  private let source: any MediaSource
  private let addresses: MediaAddresses
  private var representations = BoundedCache<PublishedFile, Representation>(capacity: 4096)
  private var audioBitrates = BoundedCache<PublishedFile, PlaylistBitrate>(capacity: 4096)
  private var trackNames = TrackNames()

  public init(source: any MediaSource, addresses: MediaAddresses) {
    self.source = source
    self.addresses = addresses
  }

  /// The answer to a GET or HEAD of one file.
  /// - Parameter rewrite: applies if the file names others.
  public func serve(_ grant: MediaAddresses.Grant, _ head: RequestHead, rewrite: Rewrite? = nil) async throws
    -> WebResponse
  {
    guard let file = PublishedFile(name: grant.file) else { throw Problem.notFound() }
    let isFill = grant.playback == MediaAddresses.fillPlayback
    if isFill, head.target.parameter(Self.checksumsParameter) != nil {
      let signed = addresses.signed(try await source.checksums(of: file).encoded, about: file)
      return WebResponse(200, contentType: "application/octet-stream", bytes: signed)
    }
    if PublishedFile.namesOthers(file.name), !isFill { return try await manifest(file, grant, head, rewrite) }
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

  private func addingAudioOnlyVariant(to manifest: String) async throws -> String {
    guard let variant = AudioOnlyVariant(for: manifest) else { return manifest }
    var bitrates: [PlaylistBitrate] = []
    for playlist in variant.playlists { bitrates.append(try await bitrate(of: playlist)) }
    return variant.appended(bitrates: bitrates)
  }

  private func bitrate(of playlist: PublishedFile) async throws -> PlaylistBitrate {
    if let known = audioBitrates.get(playlist) { return known }
    let measured = PlaylistBitrate(playlist: try await source.text(playlist))
    audioBitrates.set(playlist, measured)
    return measured
  }

  /// A manifest as one playback gets it.
  private func manifest(
    _ file: PublishedFile, _ grant: MediaAddresses.Grant, _ head: RequestHead, _ rewrite: Rewrite?
  ) async throws -> WebResponse {
    var text = try await source.text(file)
    let device = DeviceCapabilities { head.target.parameter($0) }
    text = ManifestCut.cut(text, maxLines: grant.maxLines, for: device)
    let defaults = DefaultTracks { head.target.parameter($0) }
    text = defaults.applied(to: text)
    text = trackNames.applied(to: text)
    text = DefaultVariants.listedFirst(in: text, isOnCellular: device.isOnCellular)
    if device.isOnCellular { text = try await addingAudioOnlyVariant(to: text) }
    text = TimestampMap.requested(in: text)
    let hasBrowserKeys = head.target.parameters.contains { "\($0.name)=\($0.value)" == Encryption.browserKeysQuery }
    if hasBrowserKeys { text = Encryption.forBrowserKeys(text) }
    text = addresses.addressed(text, for: grant.playback)
    var name = "\(grant.file) \(grant.playback) \(grant.maxLines ?? 0) \(hasBrowserKeys)" + device.queryItems.joined()
    name += defaults.queryItems.joined()
    if let rewrite {
      text = try await rewrite(text)
      name = text
    }
    // A client that asks for a range means one of the text.
    let isCompressed = head.acceptsGzip && head.value(of: "range") == nil
    let bytes = Array(text.utf8)
    let content = MediaContent(isCompressed ? Gzip.compress(bytes, level: Self.gzipLevel) : bytes)
    let representation = Representation(
      file, sizeBytes: content.sizeBytes, variant: isCompressed ? "gzip \(name)" : name,
      caching: rewrite == nil ? .browserOnly : .revalidated)
    var response = try representation.answer(head, from: content)
    response.head.add("Vary", "Accept-Encoding")
    if isCompressed, response.head.status == 200 { response.head.add("Content-Encoding", "gzip") }
    return response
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
