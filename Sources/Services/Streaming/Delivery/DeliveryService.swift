// Media out, media in between nodes, uploads in from content teams: the service that serves what Encoding publishes, on
// each node that holds it.

import Base
import Crypto
import HTTP
import Media
import MediaStore
import Web
import World

/// Loop-bound.
public final class DeliveryService: Service {
  private let files: MediaFiles
  private let relayed: MediaFiles
  private let store: FileStore
  private let disk: any Disk
  private let addresses: MediaAddresses
  private let clock: any Clock
  private let copies: FileReceiver
  private let uploads: Uploads
  private let resumable: ResumableUploads
  private let spawner: Spawner
  private let maxFileBytes: UInt64
  private let world: World
  private let pieces: String
  private let licences: Licences
  private let gate: MediaGate
  let edges: (any EdgeDirectory)?
  let parts: TrackParts
  private let startReader: StartDataReader
  public var startData: any StartDataSource { startReader }
  /// Returns nil unless a CDN works now.
  var cdnManifests: () -> CDNManifests? = { nil } {
    didSet { startReader.cdnManifests = cdnManifests }
  }
  /// Whether a file is refused to a CDN and to the edges.
  public var isBlocked: (PublishedFile) async throws -> Bool = { _ in false }
  public var revokedKeyIDs: () async -> Set<[UInt8]> = { [] }
  private lazy var revocations = Revocations(parts: parts) { [unowned self] in await revokedKeyIDs() }

  /// - Parameters:
  ///   - store: the published files.
  ///   - addresses: by which players fetch them.
  ///   - uploads: the directory of clips to be encoded.
  ///   - pieces: that of what the tasks of jobs make for one another.
  ///   - secrets: the cluster's.
  ///   - maxFileBytes: of a clip or a copy.
  ///   - maxUploadsBytes: of the clips that wait here for one who uploads.
  public init(
    world: World, store: FileStore, addresses: MediaAddresses, uploads: String, pieces: String = "pieces",
    secrets: SecretRing,
    maxFileBytes: UInt64,
    maxUploadsBytes: Int64, licences: Licences, edges: (any EdgeDirectory)?, streams: any StreamAuthority
  ) {
    gate = MediaGate(authority: streams, world: world)
    self.edges = edges
    self.licences = licences
    files = MediaFiles(source: store, addresses: addresses)
    let relay = RelayedMedia(store: store, addresses: addresses, clock: world.clock)
    relayed = MediaFiles(source: relay, addresses: addresses)
    parts = TrackParts(source: relay, spawner: world.spawner)
    startReader = StartDataReader(
      source: relay, manifests: relayed.manifests, parts: parts, addresses: addresses, world: world)
    (self.store, disk) = (store, world.disk)
    self.addresses = addresses
    (self.world, self.pieces, clock) = (world, pieces, world.clock)
    copies = FileReceiver(world: world, directory: store.directory)
    self.uploads = Uploads(world: world, directory: uploads, maxBytesOfOne: maxUploadsBytes)
    resumable = ResumableUploads(
      self.uploads, world: world, others: store.others, secrets: secrets, maxBytes: Int64(clamping: maxFileBytes))
    spawner = world.spawner
    self.maxFileBytes = maxFileBytes
  }

  /// Removes what never came to its end in an earlier life.
  public func start() {
    spawner.spawn {
      await self.uploads.sweep()
      await self.copies.sweep()
    }
  }

  public var routes: [Route] {
    uploadRoutes + resumable.routes + [mediaRoute, accessRoute, licenceRoute, copyRoute, fetchRoute, PlayerPage.route]
      + pieceRoutes
  }

  /// Published files, for players.
  private var mediaRoute: Route {
    Route(
      .get, MediaPath.published("{path...}").text, access: .open, priority: .streaming, operation: "media",
      summary:
        "Returns a published file (manifest, playlist or segment) at a URL from a playback manifest or from another"
        + " published file. Supports range requests.",
      answers: [
        (200, "The file."), (206, "The requested ranges."), (304, "Not modified."),
        (307, "For an edge that fills its cache: another node has the file."),
        (403, "The URL is invalid or has expired, its stream may not go on, or its title was taken down or rekeyed."),
        (404, "No such file on this node."),
        (412, "If-Match does not match the file."), (416, "The range is outside the file."),
        (503, "The file is damaged and no intact copy is reachable, or the stream cannot be checked."),
      ],
      result: .mediaFile
    ) { request in try await Self.preferringAnotherNode(request) { try await self.serveMedia(request) } }
  }

  /// Answers 421 in place of a 503 where a load balancer can try another node, which may reach what this one cannot.
  static func preferringAnotherNode(_ request: WebRequest, _ serve: () async throws -> WebResponse) async throws
    -> WebResponse
  {
    do { return try await serve() } catch {
      // Repeating a shed request would only add to the load.
      let problem = Problem(error)
      guard request.head.canRetryElsewhere, problem.status == 503, problem.name != "busy" else { throw error }
      return WebResponse(421)
    }
  }

  private func serveMedia(_ request: WebRequest) async throws -> WebResponse {
    let path = request.parameters["path"] ?? ""
    // PASS/PERMIT/TRACK/PART, where a player falls back from a CDN.
    let segments = request.head.target.segments
    if segments.count == 5, let part = segments.last, TrackPart(name: part) != nil {
      // The permit of a prepared episode is for the part, and not for its track.
      let isForPart = (try? addresses.verified(path)) != nil
      let grant = try await admit(isForPart ? path : String(path.dropLast(part.count + 1)))
      let track = isForPart ? String(grant.file.dropLast(part.count + 1)) : grant.file
      let response = try await parts.serve(part, of: track, request.head, caching: .browserOnly)
      return try await gate.charge(response, to: grant, for: request.head)
    }
    let grant = try await admit(path)
    if grant.playback == MediaAddresses.fillPlayback { return try await fill(grant, request) }
    if grant.file.hasSuffix(".\(PublishedFile.keyType)") { return try await licences.fetch(grant) }
    let source = request.arrival.isBalanced ? relayed : files
    let response = try await source.serve(grant, request.head, rewrite: rewrite(request, grant))
    return try await gate.charge(response, to: grant, for: request.head)
  }

  private var accessRoute: Route {
    Route(
      .get, "/api/v1/media-access/{path...}", access: .open, priority: .streaming, operation: "mediaAccess",
      summary: "Tells a CDN whether a media URL is valid now. path is what follows /media/ in it.",
      answers: [
        (204, "The URL is valid."), (403, "The URL is invalid, has expired, or is not for a cache."),
        (503, "The stream cannot be checked."),
      ],
      result: .binary
    ) { request in
      let (grant, passEndsAt) = try self.addresses.verified(request.parameters["path"] ?? "")
      guard grant.meteredUserID == nil else {
        throw Problem(
          403, "address", "A cache cannot count this stream's bytes", "Use the manifest's URLs with their own host.")
      }
      // Caches count whole seconds, and must forget this before the pass expires.
      let seconds = try await self.gate.admit(grant, passEndsAt: passEndsAt) - self.clock.wallSeconds - 3
      var response = WebResponse(204)
      response.head.add("Cache-Control", seconds > 0 ? "max-age=\(min(seconds, 60))" : "no-store")
      return response
    }
  }

  /// Nil unless the URL names an edge that serves, or asks for a CDN that works.
  private func rewrite(_ request: WebRequest, _ grant: MediaAddresses.Grant) -> ManifestRewrite? {
    let target = request.head.target
    let isMetered = grant.meteredUserID != nil
    if let list = target.parameter(Pathway.parameter), let serving = edges?.edges(listedIn: list), !serving.isEmpty {
      let arrival = request.arrival
      return .edges(serving, origin: arrival.origin, mediaOrigin: isMetered ? nil : arrival.mediaOrigin)
    }
    guard target.parameter(Pathway.cdnID) != nil, !isMetered, let cdn = cdnManifests() else { return nil }
    return .cdn(cdn, origin: request.arrival.origin)
  }

  /// A cache that was purged must not get the title again.
  func checkCacheMayFetch(_ name: String) async throws {
    try await revocations.check(name)
    guard let file = PublishedFile(name: name), try await isBlocked(file) else { return }
    throw Problem(
      403, "taken-down", "The title was taken down or deleted",
      "marquee licence restore or marquee title undelete lets caches fetch it again.")
  }

  /// An edge is sent to a holder, so that this node need not fetch a whole file for one range of it.
  private func fill(_ grant: MediaAddresses.Grant, _ request: WebRequest) async throws -> WebResponse {
    if request.head.value(of: RelayedMedia.header) != nil { return try await files.serve(grant, request.head) }
    try await checkCacheMayFetch(grant.file)
    if request.arrival.isBalanced { return try await relayed.serve(grant, request.head) }
    guard let file = PublishedFile(name: grant.file), let holder = try await store.locate(file)?.address else {
      return try await files.serve(grant, request.head)
    }
    var response = WebResponse(307)
    response.head.add("Location", request.arrival.origin(ofNode: holder) + request.head.target.text)
    return response
  }

  /// The address is a playback's like any other, and ends with its stream.
  private var licenceRoute: Route {
    Route(
      .post, MediaPath.published("{path...}").text, access: .open, maxBodyBytes: UInt64(Licences.maxChallengeBytes),
      priority: .streaming, operation: "drmLicence",
      summary: "Returns a DRM licence at a manifest's drm.license_url: ClearKey JSON, or the licence server's reply.",
      body: .binary, query: [RouteField("system", .oneOf(DRMSystem.allCases.map(\.rawValue)), isRequired: false)],
      answers: [
        (200, "The licence."), (400, "The title is not packaged for this DRM system."),
        (403, "The URL is invalid or has expired, the title was taken down, or the licence server refused."),
        (404, "The URL is not a key URL."), (503, "Too few nodes are up, or the licence server is unavailable."),
      ], result: .file(["application/json", "application/octet-stream"])
    ) { request in
      let grant = try await self.admit(request.parameters["path"] ?? "")
      let system = try request.query.optional("system")?.oneOf(DRMSystem.allCases.map(\.rawValue))
      let challenge = try await request.body.collect(maxBytes: Licences.maxChallengeBytes)
      return try await self.licences.answer(challenge, of: system.flatMap(DRMSystem.init), grant)
    }
  }

  /// Between the nodes that work on one job.
  private var pieceRoutes: [Route] {
    let path = MediaPath.piece("{job_id:uuid}", "{file}").text
    func place(_ request: WebRequest) throws(Problem) -> (directory: String, file: PublishedFile) {
      guard let job = UUID(request.parameters["job_id"] ?? ""),
        let file = PublishedFile(name: request.parameters["file"] ?? "")
      else { throw .notFound() }
      return ("\(pieces)/\(job)", file)
    }
    return [
      Route(
        .put, path, access: .node, maxBodyBytes: maxFileBytes, operation: "takePiece",
        summary: "Stores a copy of an encode task's output. The file name starts with the file's SHA-256.",
        body: .binary,
        answers: [
          (201, "Stored."), (404, "The file name is invalid."),
          (422, "The body's SHA-256 does not match the file name."), (507, "Not enough disk space."),
        ],
        result: .response(ReceivedFile.self)
      ) { request in
        let (directory, file) = try place(request)
        let received = try await FileReceiver(world: self.world, directory: directory).receive(
          file.name, body: request.body, announcedBytes: request.announcedBytes, expectedSHA256: file.sha256)
        return WebResponse(received, status: 201)
      },
      Route(
        .get, path, access: .node, operation: "fetchPiece",
        summary: "Returns an encode task's output to the node that runs a later task.",
        answers: [(200, "The file."), (404, "No such file on this node.")], result: .binary
      ) { request in
        let (directory, file) = try place(request)
        return WebResponse(whole: try await self.disk.open("\(directory)/\(file.name)", .read))
      },
    ]
  }

  private func admit(_ path: String) async throws -> MediaAddresses.Grant {
    let (grant, passEndsAt) = try addresses.verified(path)
    _ = try await gate.admit(grant, passEndsAt: passEndsAt)
    try await revocations.check(String(grant.file.prefix { $0 != "/" }))
    return grant
  }

  /// A copy of a published file from another node, checked against its digest.
  private var copyRoute: Route {
    Route(
      .put, MediaPath.copy("{path...}").text, access: .node, maxBodyBytes: maxFileBytes, operation: "mediaCopy",
      summary: "Stores a copy of a published file. The file name starts with its SHA-256 in 64 hexadecimal digits.",
      body: .binary,
      answers: [
        (201, "Stored."), (400, "The file name is invalid."), (422, "The body's SHA-256 does not match the file name."),
        (507, "Not enough disk space."),
      ],
      result: .response(ReceivedFile.self)
    ) { request in
      let path = request.parameters["path"] ?? ""
      guard let file = PublishedFile(name: path) else {
        throw Problem.badRequest("This is not a valid name for a published file.")
      }
      let received = try await self.copies.receive(
        path, body: request.body, announcedBytes: request.announcedBytes, expectedSHA256: file.sha256)
      // Its checksums are made now, so that no viewer waits for them.
      self.spawner.spawn { try? await self.store.mend(file) }
      return WebResponse(received, status: 201)
    }
  }

  /// Unchecked: who asks checks it, and two that are both damaged do not wait for each other.
  private var fetchRoute: Route {
    Route(
      .get, MediaPath.copy("{path...}").text, access: .node, priority: .streaming, operation: "fetchMedia",
      summary: "Returns a published file to a node whose own copy is damaged or missing.",
      answers: [(200, "The file."), (404, "No such file on this node.")], result: .binary
    ) { request in
      guard let file = PublishedFile(name: request.parameters["path"] ?? "") else { throw Problem.notFound() }
      return WebResponse(whole: try await self.disk.open(self.store.path(file), .read))
    }
  }

  /// Clips to be encoded: taken from content teams, handed to the node that encodes, removed when used up.
  private var uploadRoutes: [Route] {
    [
      Self.upload(maxBytes: maxFileBytes).route { request, _ in
        let id = try Self.uploadID(request)
        guard try await self.uploads.precondition(id, request.head) == .holds else { throw Problem.preconditionFailed }
        if request.arrival.isBalanced, request.bearer != nil,
          await self.store.others.holder(of: .upload("\(id)")) != nil
        {
          throw Uploads.taken
        }
        let received = try await self.uploads.receive(
          id, of: request.bearer?.subject ?? "", body: request.body, announcedBytes: request.announcedBytes)
        return ReceivedUpload(id: "\(id)", file: received)
      },
      Route(
        .get, MediaPath.upload("{upload_id:uuid}").text, access: .node, operation: "fetchUpload",
        summary: "Returns an uploaded source, or one range of it, to a node that encodes it.",
        answers: [(200, "The source file."), (206, "The range."), (404, "No such upload on this node.")],
        result: .binary
      ) { request in
        let file = try await self.disk.open(self.uploads.path(Self.uploadID(request)), .read)
        return WebResponse(file, range: request.head.value(of: "range"))
      },
      Route(
        .delete, MediaPath.upload("{upload_id:uuid}").text, access: .node, operation: "removeUpload",
        summary: "Deletes an upload that is no longer needed.", answers: [(204, "The upload was deleted.")]
      ) { request in
        try await self.uploads.remove(try Self.uploadID(request))
        return WebResponse(204)
      },
    ]
  }

  static func uploadID(_ request: WebRequest) throws(Problem) -> UUID {
    guard let id = UUID(request.parameters["upload_id"] ?? "") else { throw .badRequest("upload_id is not a UUID.") }
    return id
  }
}
