// Serves the files that name others: MPDs, playlists and the index of thumbnails. Each is kept as a template for every
// way in which it is asked for. A file's name is its content's hash, so a template never goes out of date.

import Base
import Codec
import HTTP
import Media
import Web

/// Adds other hosts to a manifest.
enum ManifestRewrite {
  /// As `SteeredManifest` takes them.
  case edges([Pathway], origin: String, mediaOrigin: String?)
  /// `origin` is the nodes' public one.
  case cdn(CDNManifests, origin: String)

  /// All that it writes, besides blanks and what a process never changes.
  fileprivate var words: [String] {
    switch self {
    case .edges(let edges, let origin, let mediaOrigin):
      ["edges", origin, mediaOrigin ?? origin] + edges.flatMap { [$0.id, $0.origin] }
    case .cdn(_, let origin): ["cdn", origin]
    }
  }
}

/// Loop-bound.
final class ManifestServer {
  private static let entryOverheadBytes = 512
  /// Every response is compressed anew, on the event loop, because its URLs are signed for one playback.
  private static let gzipLevel: Int32 = 4

  /// What a URL asks of a manifest.
  private struct Options {
    let maxLines: Int?
    let device: DeviceCapabilities
    let defaults: DefaultTracks
    let hasBrowserKeys: Bool
    let hasViewer: Bool

    init(_ grant: MediaAddresses.Grant, _ head: RequestHead) {
      maxLines = grant.maxLines
      device = DeviceCapabilities { head.target.parameter($0) }
      defaults = DefaultTracks { head.target.parameter($0) }
      hasBrowserKeys = head.target.parameters.contains { "\($0.name)=\($0.value)" == Encryption.browserKeysQuery }
      hasViewer = head.target.parameter(Pathway.viewerParameter) != nil
    }

    var words: [String] {
      ["\(maxLines ?? 0) \(hasBrowserKeys) \(hasViewer)"] + device.queryItems + defaults.queryItems
    }
  }

  private struct Key: Hashable {
    let file: PublishedFile
    let options: [String]
    let rewrite: [String]

    var memoryBytes: Int { (options + rewrite).reduce(0) { $0 + MemoryLayout<String>.stride + $1.utf8.count } }
  }

  /// A track's index cannot be read, so a CDN cannot serve its segments.
  private struct NoSegments: Error {}

  private let source: any MediaSource
  private let addresses: MediaAddresses
  private let maxCacheBytes: Int64
  private var templates = S3FIFO<Key, ManifestTemplate>()
  private var audioBitrates = BoundedCache<PublishedFile, PlaylistBitrate>(capacity: 4096)
  private var trackNames = TrackNames()

  init(source: any MediaSource, addresses: MediaAddresses, maxCacheBytes: Int64 = 32 << 20) {
    self.maxCacheBytes = maxCacheBytes
    self.source = source
    self.addresses = addresses
  }

  /// A manifest as one playback gets it.
  func serve(_ file: PublishedFile, _ grant: MediaAddresses.Grant, _ head: RequestHead, _ rewrite: ManifestRewrite?)
    async throws -> WebResponse
  {
    let options = Options(grant, head)
    func bytes(_ rewrite: ManifestRewrite?) async throws -> [UInt8] {
      let template = try await template(of: file, options, rewrite)
      var values: [String] = []
      for blank in template.blanks { values.append(try await value(of: blank, in: file, grant, head, rewrite)) }
      return template.filled(with: values)
    }
    let text: [UInt8]
    // Byte ranges at the nodes still play what is left of a title that has a damaged track.
    do { text = try await bytes(rewrite) } catch is NoSegments { text = try await bytes(nil) }

    let name =
      if rewrite == nil { "\(grant.file) \(grant.playback) \(options.words.joined())" } else {
        String(decoding: text, as: UTF8.self)
      }
    // A client that asks for a range means one of the text.
    let isCompressed = head.acceptsGzip && head.value(of: "range") == nil
    let content = MediaContent(isCompressed ? Gzip.compress(text, level: Self.gzipLevel) : text)
    let representation = Representation(
      file, sizeBytes: content.sizeBytes, variant: isCompressed ? "gzip \(name)" : name,
      caching: rewrite == nil ? .browserOnly : .revalidated)
    var response = try representation.answer(head, from: content)
    response.head.add("Vary", "Accept-Encoding")
    if isCompressed, response.head.status == 200 { response.head.add("Content-Encoding", "gzip") }
    return response
  }

  /// An MPD without other hosts, and the files that it names.
  func mpd(_ file: PublishedFile, _ grant: MediaAddresses.Grant, _ head: RequestHead, hasPermits: Bool) async throws
    -> (text: String, files: [PublishedFile])
  {
    let template = try await template(of: file, Options(grant, head), nil)
    var values: [String] = []
    var files: [PublishedFile] = []
    for blank in template.blanks {
      values.append(hasPermits ? try await value(of: blank, in: file, grant, head, nil) : "-")
      if case .permit(let named) = blank { files.append(named) }
    }
    return (String(decoding: template.filled(with: values), as: UTF8.self), files)
  }

  private func value(
    of blank: ManifestTemplate.Blank, in manifest: PublishedFile, _ grant: MediaAddresses.Grant, _ head: RequestHead,
    _ rewrite: ManifestRewrite?
  ) async throws -> String {
    switch blank {
    case .permit(let file): return addresses.permit(MediaAddresses.Grant(file: file.name, playback: grant.playback))
    case .pass: return head.target.segments[1]
    case .viewer: return head.target.parameter(Pathway.viewerParameter)?.percentEncoded ?? ""
    case .cdnQuery(let track):
      guard case .cdn(let cdn, _) = rewrite, let query = try? await cdn.query(for: track) else { throw NoSegments() }
      return manifest.type == "mpd" ? query.escapedForMarkup : query
    }
  }

  // MARK: Templates

  private func template(of file: PublishedFile, _ options: Options, _ rewrite: ManifestRewrite?) async throws
    -> ManifestTemplate
  {
    let key = Key(file: file, options: options.words, rewrite: rewrite?.words ?? [])
    if let known = templates.get(key), source.reuseText(of: file) { return known }
    let stored = try await source.text(file)
    // Another request may have made it meanwhile.
    if let known = templates.get(key) { return known }
    let draft = ManifestTemplate.Draft(of: file)
    var text = draft.addressed(try await applying(options, to: stored))
    let viewer = options.hasViewer ? draft.placeholder(for: .viewer) : nil
    switch rewrite {
    case nil: break
    case .edges(let edges, let origin, let mediaOrigin):
      let pass = draft.placeholder(for: .pass)
      text = SteeredManifest(edges: edges, origin: origin, mediaOrigin: mediaOrigin, pass: pass, viewer: viewer)
        .applied(to: text)
    case .cdn(let cdn, let origin):
      do { text = try await cdn.rewritten(text, origin: origin, viewer: viewer, in: draft) } catch {
        throw NoSegments()
      }
    }
    let template = draft.template(of: text)
    templates.set(key, template, bytes: Int64(Self.entryOverheadBytes + key.memoryBytes + template.memoryBytes))
    templates.evict(downTo: maxCacheBytes)
    return template
  }

  private func applying(_ options: Options, to stored: String) async throws -> String {
    var text = ManifestCut.cut(stored, maxLines: options.maxLines, for: options.device)
    text = options.defaults.applied(to: text)
    text = trackNames.applied(to: text)
    text = DefaultVariants.listedFirst(in: text, isOnCellular: options.device.isOnCellular)
    if options.device.isOnCellular { text = try await addingAudioOnlyVariant(to: text) }
    text = TimestampMap.requested(in: text)
    return options.hasBrowserKeys ? Encryption.forBrowserKeys(text) : text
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
}
