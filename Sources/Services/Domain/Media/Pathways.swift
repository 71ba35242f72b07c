// Content steering (RFC 8216bis section 7, ETSI TS 103 998). A manifest names several hosts for the same files, and a
// steering document orders them. Each pathway is written out, because players disagree about pathway clones.

import Base

/// A host that serves a playback's files.
public struct Pathway: Equatable, Sendable {
  /// The ID of the nodes' own pathway, which comes last. No edge may have it.
  public static let originID = "origin"
  /// The query parameter that lists a playback's edges, with commas between.
  public static let parameter = "edges"
  public static let steeringPath = "/api/v1/steering"

  public let id: String
  /// Such as `https://edge1.example:8443`.
  public let origin: String

  public init(id: String, origin: String) {
    self.id = id
    self.origin = origin
  }

  /// What follows a URL's path to name these edges, and other parameters; empty if there are none.
  public static func query(naming edges: [Pathway], and others: [String] = []) -> String {
    let items = (edges.isEmpty ? [] : ["\(parameter)=" + edges.map(\.id).joined(separator: ",")]) + others
    return items.isEmpty ? "" : "?" + items.joined(separator: "&")
  }
}

/// The edges, as the services that name them to players see them.
public protocol EdgeDirectory: AnyObject {
  /// The edges for a new playback, the best first.
  /// - Parameter isSecure: whether the client came under TLS. It then gets no edge without.
  func edges(for client: String, isSecure: Bool, videoID: String, playback: UUID) -> [Pathway]
  /// Those of the listed edges that serve now, the best first.
  /// - Parameter list: the value of `Pathway.parameter`.
  func edges(listedIn list: String) -> [Pathway]
  /// False for an edge of an older release, which cannot serve a metered stream.
  func checksStreams(_ edge: Pathway) -> Bool
  /// The origins of all edges that this client may be given.
  func origins(for client: String) -> [String]
}

/// Adds pathways to an MPD or a multivariant playlist.
public struct SteeredManifest: Equatable {
  private let pathways: [Pathway]
  private let steeringURL: String
  private let pass: String

  /// - Parameters:
  ///   - origin: that of the node which serves the manifest.
  ///   - mediaOrigin: a CDN in front of it.
  ///   - pass: the one in the manifest's own URL.
  public init(edges: [Pathway], origin: String, mediaOrigin: String? = nil, pass: String) {
    pathways = edges + [Pathway(id: Pathway.originID, origin: mediaOrigin ?? origin)]
    steeringURL = origin + Pathway.steeringPath + Pathway.query(naming: edges)
    self.pass = pass
  }

  /// - Parameter manifest: as `MediaAddresses.addressed` leaves it. Other texts are returned unchanged.
  public func applied(to manifest: String) -> String {
    let lines = manifest.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    if lines.contains(where: { $0.hasPrefix("#EXT-X-STREAM-INF:") }) { return playlist(lines) }
    return lines.contains { $0.hasPrefix("<MPD ") } ? mpd(lines) : manifest
  }

  private func base(of pathway: Pathway) -> String { pathway.origin + MediaPath.published("\(pass)/").text }

  private func mpd(_ lines: [String]) -> String {
    // Representations name their files as ../PERMIT/FILE, so a base URL needs one more segment.
    let bases = pathways.map {
      #"  <BaseURL serviceLocation="\#($0.id)">\#(base(of: $0).escapedForMarkup)-/</BaseURL>"#
    }
    let steering =
      #"  <ContentSteering defaultServiceLocation="\#(pathways[0].id)" queryBeforeStart="false">"#
      + "\(steeringURL.escapedForMarkup)</ContentSteering>"
    return lines.flatMap { line in
      if line.hasPrefix("<MPD ") { return [line] + bases }
      return line == "</MPD>" ? [steering, line] : [line]
    }.joined(separator: "\n")
  }

  private func playlist(_ lines: [String]) -> String {
    let start = lines.firstIndex { $0.hasPrefix("#EXT-X-MEDIA:") || $0.hasPrefix("#EXT-X-STREAM-INF:") } ?? 0
    var output = Array(lines[..<start])
    output.append(#"#EXT-X-CONTENT-STEERING:SERVER-URI="\#(steeringURL)",PATHWAY-ID="\#(pathways[0].id)""#)
    for pathway in pathways {
      output += lines[start...].enumerated().filter { !$1.isEmpty }.map { line($1, number: $0, of: pathway) }
    }
    return output.joined(separator: "\n") + "\n"
  }

  /// - Parameter number: identifies the line's variant or rendition in every pathway.
  private func line(_ original: String, number: Int, of pathway: Pathway) -> String {
    let base = base(of: pathway)
    if original.hasPrefix("../") { return base + original.dropFirst(3) }
    var line = original.replacing(#",URI="../"#, with: #",URI="\#(base)"#)
    // Each pathway has groups of its own.
    for attribute in ["GROUP-ID", "AUDIO", "SUBTITLES"] {
      line = line.replacing(#",\#(attribute)=""#, with: #",\#(attribute)="\#(pathway.id)-"#)
    }
    if line.hasPrefix("#EXT-X-MEDIA:") { return line + #",STABLE-RENDITION-ID="r\#(number)""# }
    guard line.hasPrefix("#EXT-X-STREAM-INF:") || line.hasPrefix("#EXT-X-I-FRAME-STREAM-INF:") else { return line }
    return line + #",PATHWAY-ID="\#(pathway.id)",STABLE-VARIANT-ID="v\#(number)""#
  }
}
