// What players tell about their sources: stock players in their steering requests, and apps in reports of their own.
// Only a player with a manifest's viewer token is heard.

import Base
import Crypto
import HTTP
import Media
import Placement
import Web
import World

struct SourceFinding: APIObject {
  enum Kind: String, CaseIterable, APIValue { case slow, content, recovered, damaged }

  static var blank: Self { Self() }
  var viewer = ""
  var source = ""
  var kind = Kind.content
  var kilobits: Int64 = 0
  var part: String?

  mutating func list(_ field: inout APIFields) {
    field("viewer", &viewer, "The parameter of this name in the URLs of the playback's manifests.")
    field("source", &source, "An edge's ID, or cdn.")
    field(
      "finding", &kind,
      "slow: another source was twice as fast. content: no complaint, every 30 seconds. recovered: a source that was"
        + " left has kept up. damaged: its bytes differ from a node's.")
    field("kbps", &kilobits, "The source's throughput; 0 if it did not answer.", presence: .defaulted) {
      try $0.integer(in: 0...Int64(PlayerReports.maxKilobits))
    }
    field("part", &part, "Needed with damaged: the name of a track's file, and for a CDN a slash and the segment's.")
  }
}

/// Loop-bound.
final class PlayerReports {
  private struct Viewer: ByteCodable {
    let account: UInt64
    let topKilobits: Int
    let endsAt: Int64

    init(account: UInt64, topKilobits: Int, endsAt: Int64) {
      self.account = account
      self.topKilobits = topKilobits
      self.endsAt = endsAt
    }

    func encode(to writer: inout ByteWriter) {
      writer.uint64(account)
      writer.count(topKilobits)
      writer.seconds(endsAt)
    }

    init(from reader: inout ByteReader) throws(DecodeError) {
      self.init(account: try reader.uint64(), topKilobits: try reader.number(), endsAt: try reader.seconds())
    }
  }

  static let maxKilobits = 100_000_000
  /// As long as a stream can last.
  private static let tokenSeconds: Int64 = 86_400
  private static let stateParameter = "state"

  /// The site of a registered edge.
  var site: (_ source: String) -> String? = { _ in nil }
  /// Where a source has its files; nil if there is no such source.
  var origin: (_ source: String) -> String? = { _ in nil }
  var isStored: (PublishedFile) async throws -> Bool = { _ in false }
  var nodeCount = 1
  private var sampler = ContentSampler()
  private var rates = RequestRates(perSecond: 1, burstSeconds: 20)
  private let sources: SourceHealth
  private let host: any ServiceHost

  init(sources: SourceHealth, host: any ServiceHost) {
    self.sources = sources
    self.host = host
  }

  // MARK: Tokens

  /// Edges do not have these.
  private var keys: [[UInt8]] { host.secrets.keys(for: "viewer tokens") }

  func token(of userID: UUID, topKilobits: Int) -> String {
    let key = keys.first ?? []
    let digest = UInt64.decoded(Array(hmacSHA256(key: key, userID.encoded).prefix(8))) ?? 0
    let endsAt = host.world.clock.wallSeconds + Self.tokenSeconds
    let viewer = Viewer(account: digest, topKilobits: max(0, topKilobits), endsAt: endsAt)
    let nonce = host.world.entropy.bytes(SealingKey.nonceBytes)
    return Base64URL.encode(SealingKey(secret: key, for: "viewer token").seal(viewer.encoded, nonce: nonce))
  }

  private func viewer(_ token: String?) -> Viewer? {
    guard let sealed = token.flatMap({ Base64URL.decode($0.utf8) }) else { return nil }
    let opened = keys.lazy.compactMap { SealingKey(secret: $0, for: "viewer token").open(sealed) }.first
    return opened.flatMap(Viewer.decoded).flatMap { host.world.clock.wallSeconds < $0.endsAt ? $0 : nil }
  }

  // MARK: Stock players

  /// A steering manifest.
  /// - Parameter ids: the sources in their usual order, with the origin.
  func steering(among ids: [String], seconds: Int, for request: SteeringQuery) -> JSON {
    let network = SourceInNetwork.network(of: request.client)
    let left = ids.filter { sources.verdicts.hasLeft($0, in: network) }
    let usual = ids.filter { !left.contains($0) }
    let token = request.parameter(Pathway.viewerParameter)
    guard let token, let viewer = viewer(token) else {
      return Pathway.steering(priority: usual + left, seconds: seconds)
    }
    let state = request.parameter(Self.stateParameter).flatMap { Base64URL.decode($0.utf8) }
    var trial = state.flatMap(PlayerTrial.decoded) ?? PlayerTrial()
    let step = trial.advance(
      with: Self.samples(in: request).filter { ids.contains($0.source) }, order: usual, origin: Pathway.originID,
      topKilobits: viewer.topKilobits, leftElsewhere: sources.leftByAnyNetwork, site: site)
    let ttl = trial.isUndecided ? min(seconds, host.settings[FleetSettings.self].steeringSeconds) : seconds
    for sample in step.slow {
      let subject = SourceInNetwork(sample.source, network: network)
      add(SourceReport(.slow, of: subject, by: viewer.account, kilobits: sample.kilobits))
    }
    if let content = step.content, content.source != Pathway.originID {
      let subject = SourceInNetwork(content.source, network: network)
      add(SourceReport(.content, of: subject, by: viewer.account, kilobits: content.kilobits))
    }
    let items = ["\(Pathway.viewerParameter)=\(token)", "\(Self.stateParameter)=\(Base64URL.encode(trial.encoded))"]
    let reload = request.url + (request.url.contains("?") ? "&" : "?") + items.joined(separator: "&")
    return Pathway.steering(priority: step.order + left, seconds: ttl).adding([
      JSON.Member("RELOAD-URI", .string(reload))
    ])
  }

  /// DASH players may list several sources, in quotes, and leave a throughput out.
  private static func samples(in request: SteeringQuery) -> [PlayerTrial.Sample] {
    func list(_ name: String) -> [Substring] {
      let text = request.parameter("_HLS_\(name)") ?? request.parameter("_DASH_\(name)") ?? ""
      return text.filter { $0 != "\"" }.split(separator: ",", omittingEmptySubsequences: false)
    }
    return zip(list("pathway"), list("throughput")).compactMap { source, throughput in
      guard let bits = UInt64(throughput), bits > 0 else { return nil }
      return PlayerTrial.Sample(String(source), kilobits: Int(min(max(1, bits / 1000), UInt64(maxKilobits))))
    }
  }

  // MARK: Apps

  var route: Route {
    Route(
      .post, Pathway.steeringPath + "/reports", access: .open, priority: .browsing, operation: "reportSource",
      summary: "Takes what a player has found out about an edge or the CDN.", body: .request(SourceFinding.self),
      answers: [
        (204, "Taken, or ignored if there is no such source or file."), (403, "viewer is invalid or has expired."),
      ]
    ) { request in
      try await self.take(SourceFinding(request: request.json), in: request)
      return WebResponse(204)
    }
  }

  private func take(_ finding: SourceFinding, in request: WebRequest) async throws {
    guard let viewer = viewer(finding.viewer) else {
      throw Problem(403, "viewer", "The viewer token is invalid", "Use the one in the URL of a playback's manifest.")
    }
    guard let origin = origin(finding.source) else { return }
    let kind: SourceReport.Kind =
      switch finding.kind {
      case .slow: .slow
      case .content: .content
      case .recovered: .recovered
      case .damaged: .damaged
      }
    let subject = SourceInNetwork(finding.source, network: SourceInNetwork.network(of: request.host))
    var report = SourceReport(kind, of: subject, by: viewer.account, kilobits: Int(finding.kilobits))
    if kind == .damaged {
      guard let (file, path) = Self.place(of: finding.part ?? "", isAtCDN: finding.source == Pathway.cdnID) else {
        throw request.json["part"].refused("Expected a track's file, and for a CDN a segment, as in FILE/12.mp4.")
      }
      guard rates.take("\(viewer.account)", now: host.world.clock.now), try await isStored(file) else { return }
      report.text = origin + path
    }
    add(report)
  }

  private static func place(of part: String, isAtCDN: Bool) -> (file: PublishedFile, path: String)? {
    let names = part.split(separator: "/").map(String.init)
    guard names.count == (isAtCDN ? 2 : 1), let file = PublishedFile(name: names[0]) else { return nil }
    guard isAtCDN else { return (file, MediaPath.published("…/\(file.name)").text) }
    return TrackPart(name: names[1]).map { _ in (file, MediaPath.cdn(file.name).text + names[1]) }
  }

  private func add(_ report: SourceReport) {
    var report = report
    if report.kind == .content {
      report.viewers = sampler.odds(at: host.world.clock.wallSeconds, nodes: nodeCount)
      guard host.world.entropy.below(UInt64(report.viewers)) == 0 else { return }
    }
    if rates.take("\(report.account)", now: host.world.clock.now) { sources.add(report) }
  }
}
