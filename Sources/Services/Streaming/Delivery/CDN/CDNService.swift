// The nodes as a CDN's origin. The CDN checks viewers' URLs itself, and proves to the nodes that it is the CDN with a
// secret header. Each node probes it, and names it in manifests only while it works.

import Base
import Crypto
import HTTP
import Media
import Web
import World

/// Loop-bound.
public final class CDNService: Service {
  private struct Provider {
    let name: CDNSettings.Provider
    let origin: String
    let secretDigests: [[UInt8]]
    let manifests: CDNManifests
    let probe: CDNProbe
  }

  public static let secretHeader = "Marquee-Origin-Secret"
  static let refusalName = "cdn-origin-secret"
  private static let probeInterval = Duration.seconds(10)
  private static let steeringSeconds = 30
  private static let fetchThreads = 4

  public static var settings: [any SettingsGroup.Type] { [CDNSettings.self] }

  /// Nil without a CDN. The routes exist anyway, because other nodes may have one already.
  private let provider: Provider?
  private let delivery: DeliveryService
  private let world: World
  private let logger: Logger
  private var health = CDNHealth()
  private var reviewedFaults: [CDNFault] = []
  private var sentBytes = 0

  public init(
    _ settings: Settings, delivery: DeliveryService, machine: Machine, world: World, logger: Logger
  ) throws {
    self.delivery = delivery
    self.world = world
    self.logger = logger
    let cdn = settings[CDNSettings.self]
    guard let origin = cdn.origin, let site = settings[ProxySettings.self].publicOrigin else {
      provider = nil
      return
    }
    let signer = try cdn.signer(on: machine)
    provider = Provider(
      name: cdn.provider, origin: origin, secretDigests: try cdn.originSecrets(on: machine).map(SHA256.digest),
      manifests: CDNManifests(signer: signer, extraSeconds: cdn.extraSeconds, parts: delivery.parts, world: world),
      probe: CDNProbe(signer: signer, site: site, fetch: machine.makeFetch(Self.fetchThreads), world: world))
    delivery.cdnManifests = { [weak self] in self?.health.isUsable == true ? self?.provider?.manifests : nil }
  }

  public var routes: [Route] { [originRoute, steeringRoute] }

  private var originRoute: Route {
    Route(
      .get, MediaPath.cdn("{track}").text + "{part}", access: .open, priority: .streaming, operation: "cdnOrigin",
      summary: "Returns a segment to a CDN, which must send the header \(Self.secretHeader). It may be cached forever.",
      answers: [
        (200, "The segment."), (206, "The requested ranges."), (304, "Not modified."),
        (403, "The header is wrong, the CDN does not check its viewers, or the title is taken down or deleted."),
        (404, "No such segment."),
        (412, "If-Match does not match the segment."), (416, "The range is outside the segment."),
        (503, "No intact copy of the track is reachable."),
      ], result: .mediaFile
    ) { request in try await DeliveryService.preferringAnotherNode(request) { try await self.serve(request) } }
  }

  private func serve(_ request: WebRequest) async throws -> WebResponse {
    // Digests hide a secret's length too.
    let shown = SHA256.digest(Array((request.head.value(of: Self.secretHeader.lowercased()) ?? "").utf8))
    guard provider?.secretDigests.contains(where: { equalInConstantTime($0, shown) }) == true else {
      throw Problem(
        403, Self.refusalName, "Only the CDN may request this",
        "It must send a line of cdn.origin_secret_file in the header \(Self.secretHeader).")
    }
    let track = request.parameters["track"] ?? ""
    let part = request.parameters["part"] ?? ""
    if track.hasPrefix(CDNProbe.folderPrefix) {
      return try CDNProbe.response(for: part, request.head, entropy: world.entropy)
    }
    guard !health.isExposed else {
      throw Problem(
        403, "cdn-open", "The CDN does not check its viewers", "marquee doctor names the setting to change.")
    }
    try await delivery.checkCacheMayFetch(track)
    let response = try await delivery.parts.serve(part, of: track, request.head, caching: .shared)
    if request.head.method == .get { sentBytes += response.parts.reduce(0) { $0 + Int($1.byteCount) } }
    return response
  }

  private var steeringRoute: Route {
    Route(
      .get, Pathway.cdnSteeringPath, access: .open, priority: .streaming, operation: "cdnSteering",
      summary: "Returns a content steering manifest for HLS. It has the CDN before the origin while the CDN works.",
      answers: [(200, "The steering manifest, as JSON.")], result: .file(["application/json"])
    ) { request in
      let seconds = Self.steeringSeconds
      let ids = self.health.isUsable ? [Pathway.cdnID, Pathway.originID] : [Pathway.originID, Pathway.cdnID]
      let url = request.arrival.origin + Pathway.cdnSteeringPath
      let asked = SteeringQuery(client: request.host, url: url, parameter: request.head.target.parameter)
      let steered = self.health.isUsable ? self.delivery.edges?.steering(among: ids, seconds: seconds, for: asked) : nil
      return WebResponse(json: steered ?? Pathway.steering(priority: ids, seconds: seconds))
    }
  }

  /// The first probes come quickly, and their failures do not count: the CDN may not reach a starting node yet.
  public func start() {
    guard let probe = provider?.probe else { return }
    world.spawner.spawn { [self] in
      let deadline = world.clock.now + Self.probeInterval
      while world.clock.now < deadline, !health.isUsable, health.fault == nil {
        if await probe.checkAccess().isEmpty { return health.note([]) }
        do { try await world.spawner.sleep(.seconds(1)) } catch { return }
      }
    }
  }

  public var jobs: [BackgroundJob] {
    provider == nil ? [] : [BackgroundJob("cdn_probe", every: Self.probeInterval) { _ in await self.probe() }]
  }

  private func probe() async {
    guard let provider else { return }
    let faults = await provider.probe.checkAccess()
    let servesCached = faults.first?.mayBeOverload == true ? await provider.probe.servesCachedObject() : false
    let before = health.fault
    health.note(faults, servesCached: servesCached)
    guard health.fault?.remedy(at: provider.name) != before?.remedy(at: provider.name) else { return }
    guard let fault = health.fault else { return logger.info("the CDN works again") }
    logger.warning("the CDN fails its probes", ["why": fault.text, "remedy": fault.remedy(at: provider.name)])
  }

  public func review() async { reviewedFaults = await provider?.probe.checkEverything() ?? [] }

  public var findings: [ServiceFinding] {
    guard let provider else { return [] }
    let subject = "cdn at \(provider.origin)"
    guard reviewedFaults.isEmpty else {
      return reviewedFaults.map {
        ServiceFinding(
          subject, $0.text, remedy: $0.remedy(at: provider.name), severity: $0.isExposure ? .exposure : .failure)
      }
    }
    let text = "caches segments but no errors; refuses unsigned, altered and expired URLs; has CORS and ranges"
    return [ServiceFinding(subject, text, remedy: "", severity: .good)]
  }

  public var gauges: [ServiceGauge] {
    [
      ServiceGauge("cdn_in_use", "1 while this node's manifests name a CDN.", health.isUsable ? 1 : 0),
      ServiceGauge("cdn_failing", "1 while the CDN fails this node's probes.", health.fault == nil ? 0 : 1),
      ServiceGauge("cdn_origin_bytes_total", "Bytes of segments that the CDN has requested.", sentBytes),
    ]
  }
}
