// Content steering (RFC 8216bis section 7, ETSI TS 103 998). A manifest names several hosts for the same files, and a
// steering document orders them. Each pathway is written out, because players disagree about pathway clones.

import Base

/// A host that serves a playback's files.
public struct Pathway: Equatable, Sendable {
  /// The ID of the nodes' own pathway, which comes last. No edge may have it.
  public static let originID = "origin"
  /// The query parameter that lists a playback's edges, with commas between.
  public static let parameter = "edges"
  /// The query parameter with which a player may tell of its sources. It is in the URLs of manifests and of steering.
  public static let viewerParameter = "viewer"
  public static let steeringPath = "/api/v1/steering"
  /// The ID of a CDN's pathway, and the query parameter with which a manifest's URL asks for it.
  public static let cdnID = "cdn"
  public static let cdnQueryItem = "\(cdnID)=1"
  public static let cdnSteeringPath = "/api/v1/cdn-steering"

  public let id: String
  /// Such as `https://edge1.example:8443`.
  public let origin: String
  /// Added to the URLs of its media playlists.
  fileprivate var queryItem: String?

  public init(id: String, origin: String) {
    self.id = id
    self.origin = origin
  }

  /// What follows a URL's path to name these edges, and other parameters; empty if there are none.
  public static func query(naming edges: [Pathway], and others: [String] = []) -> String {
    let items = (edges.isEmpty ? [] : ["\(parameter)=" + edges.map(\.id).joined(separator: ",")]) + others
    return items.isEmpty ? "" : "?" + items.joined(separator: "&")
  }

  public static func items(viewer: String?) -> [String] { viewer.map { ["\(viewerParameter)=\($0)"] } ?? [] }

  /// A steering manifest, for HLS and DASH.
  public static func steering(priority ids: [String], seconds: Int) -> JSON {
    let priority = JSON.array(ids.map(JSON.string))
    return .object([
      "VERSION": .integer(1), "TTL": .integer(Int64(seconds)), "PATHWAY-PRIORITY": priority,
      "SERVICE-LOCATION-PRIORITY": priority,
    ])
  }
}

public struct SteeringQuery {
  /// Its IP address.
  public let client: String
  /// Where it asks next, without what the player or the steering adds.
  public let url: String
  public let parameter: (_ name: String) -> String?

  public init(client: String, url: String, parameter: @escaping (_ name: String) -> String?) {
    self.client = client
    self.url = url
    self.parameter = parameter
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
  /// The origins of all edges that this client may be given.
  func origins(for client: String) -> [String]
  /// The value of `Pathway.viewerParameter`; nil while no reports are taken.
  /// - Parameter topKilobits: the playback's highest bitrate.
  func viewerToken(of userID: UUID, topKilobits: Int) -> String?
  /// Whether the client's network has found the CDN slow.
  func hasLeftCDN(_ client: String) -> Bool
  /// A steering manifest that follows what this player and its network have reported.
  /// - Parameter ids: the sources in their usual order, with the origin.
  func steering(among ids: [String], seconds: Int, for request: SteeringQuery) -> JSON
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
  ///   - viewer: the token in that URL.
  public init(edges: [Pathway], origin: String, mediaOrigin: String? = nil, pass: String, viewer: String? = nil) {
    pathways = edges + [Pathway(id: Pathway.originID, origin: mediaOrigin ?? origin)]
    steeringURL = origin + Pathway.steeringPath + Pathway.query(naming: edges, and: Pathway.items(viewer: viewer))
    self.pass = pass
  }

  /// For a multivariant playlist. The nodes serve the media playlists of both pathways, and those of the first name a
  /// CDN's segments.
  public init(cdnBefore origin: String, pass: String, viewer: String? = nil) {
    var cdn = Pathway(id: Pathway.cdnID, origin: origin)
    cdn.queryItem = Pathway.cdnQueryItem
    pathways = [cdn, Pathway(id: Pathway.originID, origin: origin)]
    steeringURL = origin + Pathway.cdnSteeringPath + Pathway.query(naming: [], and: Pathway.items(viewer: viewer))
    self.pass = pass
  }

  /// - Parameter manifest: as `ManifestTemplate.Draft.addressed` leaves it. Other texts are returned unchanged.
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
    func url(_ relative: Substring) -> String {
      let query = pathway.queryItem.map { (relative.contains("?") ? "&" : "?") + $0 } ?? ""
      return base(of: pathway) + relative.dropFirst("../".count) + query
    }
    if original.hasPrefix("../") { return url(original[...]) }
    var tag = ManifestLine(text: original[...])
    if let relative = tag["URI"], relative.hasPrefix("../") { tag.set("URI", to: url(relative)) }
    var line = String(tag.text)
    // Each pathway has groups of its own.
    for attribute in ["GROUP-ID", "AUDIO", "SUBTITLES"] {
      line = line.replacing(#",\#(attribute)=""#, with: #",\#(attribute)="\#(pathway.id)-"#)
    }
    if line.hasPrefix("#EXT-X-MEDIA:") { return line + #",STABLE-RENDITION-ID="r\#(number)""# }
    guard line.hasPrefix("#EXT-X-STREAM-INF:") || line.hasPrefix("#EXT-X-I-FRAME-STREAM-INF:") else { return line }
    return line + #",PATHWAY-ID="\#(pathway.id)",STABLE-VARIANT-ID="v\#(number)""#
  }
}
