// The half of a node that people and players talk to: the services, their routes, and the two HTTP listeners, one for
// everybody and one for operators.

import Accounts
import Artwork
import Base
import Billing
import Canary
import Catalog
import Crypto
import Data
import Delivery
import Encoding
import Events
import HTTPServer
import Home
import KeyServer
import Licensing
import Lists
import Media
import MediaStore
import Metadata
import Pages
import Payments
import Playback
import Query
import Repair
import Ring
import ServicesSchema
import Titles
import Training
import Web
import World

/// What the services know of the cluster.
final class ServiceDirectory: EncodingDirectory {
  static let keyspace = "marquee"
  private let metadata: Metadata

  init(metadata: Metadata) { self.metadata = metadata }

  private func httpAddress(_ member: Member) -> String { Endpoint(member.address, member.httpPort).description }

  func liveAddress(ofNode hostID: String) -> String? {
    guard let id = UUID(hostID), metadata.isAlive(id), let member = metadata.snapshot.member(id) else { return nil }
    return httpAddress(member)
  }

  func members() -> [MediaNode] {
    let leaving = metadata.snapshot.schema.dataHosts.transition?.leaving ?? []
    return metadata.snapshot.members.map { member in
      MediaNode(
        hostID: member.hostID.description, httpAddress: httpAddress(member),
        isLive: metadata.isAlive(member.hostID), isLeaving: leaving.contains(member.hostID))
    }
  }

  private var placement: Placement? { metadata.snapshot.schema.keyspaces[Self.keyspace]?.replication.placement }
  var replicationFactor: Int { max(1, placement?.factor ?? 1) }
  var featureLevel: FeatureLevel { metadata.snapshot.schema.level }

  func isFirstLiveReplica(ofPartition partitionKey: [UInt8]) -> Bool {
    guard let placement else { return false }
    let map = metadata.replicaMap(placement)
    let replicas = map.replicas(of: Murmur3.token(of: partitionKey)).map { map.members[$0].hostID }
    return replicas.first { metadata.isAlive($0) } == metadata.snapshot.localHostID
  }
}

/// What devices keep, as accounts have it.
private struct AccountDownloads: DownloadKeeper {
  let downloads: Downloads

  func keep(_ question: DownloadQuestion) async throws -> KeptTitle {
    let download = Download(
      id: question.id, sessionID: question.account.sessionID, device: question.device, videoID: question.videoID,
      profileID: question.profileID)
    return KeptTitle(try await downloads.keep(download, of: question.account.userID, limit: question.limit))
  }

  func find(_ id: UUID, of account: Account) async throws -> KeptTitle {
    KeptTitle(try await downloads.find(id, of: account.userID, sessionID: account.sessionID))
  }

  func end(_ id: UUID, of account: Account) async throws { try await downloads.end(id, of: account.userID) }
}

extension KeptTitle {
  fileprivate init(_ download: Download) {
    self.init(
      downloadID: download.id, videoID: download.videoID, device: download.device,
      expiresMilliseconds: download.expiresMilliseconds)
  }
}

/// What a service may be made of.
struct ServiceParts {
  var session: Session
  /// The same, for what must always answer.
  var availableSession: AvailableSession
  /// Who is signed in, and what plays.
  var accounts: AccountStore
  var world: World
  var directory: any EncodingDirectory
  /// Host id in text.
  var localHostID: String
  /// Checks and mints tokens; nil where the cluster has no secret.
  var bearerTokens: BearerTokens?
  /// Where players fetch media.
  var addresses: MediaAddresses
  /// In which country an address is.
  var country: (_ address: String) -> String?
  /// Nil: no letters are written.
  var mailer: (any Mailer)?
  /// What digests of plays are keyed by.
  var secrets = SecretRing([])
  /// Changes whenever rows have come or gone by no write of that moment: hints are handed over, a table is emptied.
  var upheavals: () -> UInt64 = { 0 }
  /// Has the catalogue told of what others write to its tables.
  var watch: (CatalogService) -> Void = { _ in }
  /// Where the company's pages are; letters lead there.
  var site = ""
  var log: Logger
  var bucket: Bucket?
  var keyServer: KeyServer?
  /// Nil: plans are not sold.
  var billing: BillingOptions?
  /// Whether this node is the whole cluster.
  var isAlone: () -> Bool = { false }

  fileprivate var authorization: Authorization {
    Authorization(
      bearerTokens: bearerTokens, session: availableSession,
      isSignedIn: { [accounts] in try await accounts.isSignedIn($0, $1) },
      hasEnded: { [accounts] in try await accounts.signOuts.hasEnded($0, isChange: $1) })
  }

  /// - Parameter folder: below the disk's root.
  fileprivate func files(in folder: String) -> FileStore {
    let others = OtherNodes(world: world, directory: directory, localHostID: localHostID, bearerTokens: bearerTokens)
    return FileStore(world: world, directory: folder, others: others, bucket: bucket, logger: log)
  }

  fileprivate mutating func follow(_ node: Node) {
    upheavals = { [unowned node] in
      UInt64(node.hints.counters.handedOver) &+ UInt64(node.metadata.snapshot.schema.epoch)
    }
    watch = { [unowned node] catalog in
      node.engine.watch(CatalogService.watchedTables, except: CatalogService.principal) { [weak catalog] key in
        catalog?.touched(String(decoding: key, as: UTF8.self))
      }
    }
  }
}

/// Loop-bound.
public final class NodeServices {
  /// Connections that are still busy get so long when the node stops.
  private static let drainTimeout = Duration.seconds(5)
  static let version = "0.1.0"

  /// All services, in the order of the OpenAPI document. A new one is a line here.
  static func services(_ parts: ServiceParts, encoding options: EncodingOptions) -> [any Service] {
    let shelf = Shelf(clock: parts.world.clock, country: parts.country)
    let catalog = CatalogService(
      session: parts.availableSession, shelf: shelf, world: parts.world, upheavals: parts.upheavals)
    parts.watch(catalog)
    let streams = Streams(store: parts.accounts, clock: parts.world.clock, passSeconds: parts.addresses.lifetimeSeconds)
    let downloads = Downloads(store: parts.accounts, clock: parts.world.clock)
    let licensing = LicensingService(
      session: parts.session.acting(for: .service("licensing")), world: parts.world, country: parts.country)
    func checkGoingOn(_ videoID: String) async throws {
      try await licensing.checkGoingOn(videoID)
      if let series = shelf.series(of: videoID) { try await licensing.checkGoingOn(series) }
    }
    let accounts = AccountService(
      session: parts.session.acting(for: .service("accounts")), available: parts.availableSession,
      store: parts.accounts, streams: streams, downloads: downloads, world: parts.world,
      bearerTokens: parts.bearerTokens,
      post: parts.mailer.map {
        Post(mailer: $0, site: parts.site, spawner: parts.world.spawner, writes: parts.directory.isFirstLiveReplica)
      },
      logger: parts.log
    ) { stream in
      try await checkGoingOn(stream.videoID)
      return parts.addresses.pass(for: stream.id, nowSeconds: parts.world.clock.wallSeconds)
    }
    let artwork = ArtworkService(
      session: parts.availableSession,
      converter: Converter(world: parts.world, tools: options.tools, work: options.paths.work)
    ) { try await catalog.drawnPoster(of: $0) }
    let playback = PlaybackService(
      session: parts.availableSession, world: parts.world, directory: parts.directory,
      localHostID: parts.localHostID, addresses: parts.addresses,
      checkLicence: {
        try await licensing.check($0.videoID, plan: $0.plan, country: $0.country, address: $0.address)
      },
      beginStream: { question in
        var stream = PlayingStream(
          id: question.id, sessionID: question.account.sessionID, device: question.device, videoID: question.videoID)
        stream.plan = question.plan
        try await streams.begin(stream, of: question.account.userID, limit: question.plan.maxStreams)
      }, downloads: AccountDownloads(downloads: downloads), shelf: shelf, findTitle: catalog.title)
    (playback.hasBucket, playback.arePlansSold) = (parts.bucket != nil, parts.billing != nil)
    accounts.arePlansSold = playback.arePlansSold
    let files = parts.files(in: options.paths.media)
    var services: [any Service] = [
      accounts,
      StaffService(accounts: accounts),
      licensing,
      playback,
      EncodingService(
        session: parts.session.acting(for: .service("encoding")), world: parts.world, directory: parts.directory,
        localHostID: parts.localHostID,
        files: files, options: options, keyServer: parts.keyServer, logger: parts.log,
        takeStill: { try await artwork.take(still: $0, of: $1) }),
      catalog,
      artwork,
      delivery(parts, files, options, checkGoingOn: checkGoingOn),
    ]
    services += offers(parts, shelf, catalog, playback) + billing(parts)
    accounts.services = { services }
    return services
  }

  /// - Parameter checkGoingOn: throws where a title is taken down, whose key is then given to nobody.
  private static func delivery(
    _ parts: ServiceParts, _ files: FileStore, _ options: EncodingOptions,
    checkGoingOn: @escaping (_ videoID: String) async throws -> Void
  ) -> DeliveryService {
    let delivery = DeliveryService(
      world: parts.world, store: files, addresses: parts.addresses, uploads: options.paths.uploads,
      pieces: options.paths.pieces, secrets: parts.secrets, maxFileBytes: UInt64(clamping: options.maxUploadBytes),
      maxUploadsBytes: options.maxUploadsBytes)
    let keys = TitleKeys(
      session: StrongSession(session: parts.session.acting(for: .service("delivery"))), entropy: parts.world.entropy)
    delivery.licences = Licences(server: parts.keyServer, clock: parts.world.clock) { name in
      guard let (videoID, key) = try await keys.key(named: name) else { return nil }
      try await checkGoingOn(videoID)
      return (videoID, key)
    }
    return delivery
  }

  /// The test provider has pages of its own, and prices to try it with.
  private static func billing(_ parts: ServiceParts) -> [any Service] {
    guard var options = parts.billing else { return [] }
    let test = options.provider as? TestProvider
    (options.mailer, options.site) = (parts.mailer, parts.site)
    options.featureLevel = { [directory = parts.directory] in directory.featureLevel }
    options.examplePrices = test == nil ? nil : try? JSON(parsing: ServicesSchema.examplePrices)
    let billing = BillingService(
      session: QuorumSession(session: parts.session.acting(for: .service("billing")), isAlone: parts.isAlone),
      options: options, world: parts.world,
      bearerTokens: parts.bearerTokens, holder: parts.localHostID, logger: parts.log,
      isMine: parts.directory.isFirstLiveReplica)
    return test.map { [billing, $0] } ?? [billing]
  }

  /// The home page, and the services that feed it.
  private static func offers(
    _ parts: ServiceParts, _ shelf: Shelf, _ catalog: CatalogService, _ playback: PlaybackService
  ) -> [any Service] {
    let (session, world, isMine) = (parts.availableSession, parts.world, parts.directory.isFirstLiveReplica)
    let events = EventService(
      session: session, shelf: shelf, secrets: parts.secrets, world: world,
      cluster: Counting(isMine: isMine, handedOver: parts.upheavals), findTitle: catalog.title)
    let training = TrainingService(session: session, shelf: shelf, world: world, holder: parts.localHostID) {
      isMine(Array("training".utf8))
    }
    let home = HomeService(session: session, shelf: shelf, world: world) { training.current }
    playback.countPlay = events.count
    events.onPlay = home.note
    return [
      home, ListService(session: session, shelf: shelf, world: world, findTitle: catalog.title), events, training,
    ]
  }

  private let node: Node
  private var services: [any Service]
  /// What tokens and addresses of media are signed by.
  private let secrets: SecretRing
  private let api: HTTPListener
  private let admin: HTTPListener

  /// - Parameters:
  ///   - options: what encodes; see `EncodingOptions`.
  ///   - country: in which one an address is (ISO 3166); nil where nobody knows.
  ///   - countryProblem: why `country` cannot be relied on, for the security review.
  ///   - mailer: nil: no letters are written.
  ///   - bucket: nil: media stand on the nodes alone.
  ///   - keyServer: nil: protected titles have ClearKey.
  ///   - billing: nil: plans are not sold.
  ///   - process: what the system says of this process, asked for the metrics.
  public init(
    node: Node, encoding options: EncodingOptions, country: @escaping (_ address: String) -> String? = { _ in nil },
    countryProblem: @escaping () -> String? = { nil },
    mailer: (any Mailer)? = nil, bucket: Bucket? = nil, keyServer: KeyServer? = nil, billing: BillingOptions? = nil,
    process: @escaping () -> ProcessFigures? = { nil }
  ) {
    self.node = node
    let world = node.world
    let absences = Absences(metadata: node.metadata, world: world)
    secrets = SecretRing(node.configuration.tokenSecret)
    var parts = ServiceParts(
      session: node.session,
      availableSession: AvailableSession(
        session: node.session, clock: world.clock, wholeUntil: { absences.wholeUntil }, isAlone: { absences.isAlone }),
      accounts: Self.accountStore(node, absences),
      world: world, directory: ServiceDirectory(metadata: node.metadata),
      localHostID: node.metadata.snapshot.localHostID.description,
      bearerTokens: BearerTokens(secrets), addresses: Self.addresses(node, secrets),
      country: country, mailer: mailer, site: node.configuration.mail.site, log: node.log, bucket: bucket,
      keyServer: keyServer, billing: billing)
    (parts.secrets, parts.isAlone) = (secrets, { absences.isAlone })
    parts.follow(node)
    let filters = FilterService(session: parts.availableSession, world: world)
    let audit = AuditService(session: parts.availableSession, world: world, logger: node.log)
    let pages = PageService { [directory = parts.directory] in directory.members().map(\.httpAddress) }
    services = Self.services(parts, encoding: options) + [filters, audit, pages]
    let upgrader = SchemaUpgrader(node: node, accounts: services.lazy.compactMap { $0 as? AccountService }.first)
    services.append(upgrader)
    node.isOwing = { [services] in services.contains(where: \.isOwing) }
    let authorization = parts.authorization
    func listener(_ table: RouteTable, _ options: DispatcherOptions, maxConnections: Int) -> HTTPListener {
      let dispatcher = Dispatcher(
        table: table, authorization: authorization, options: options, world: world, logger: node.log)
      return HTTPListener(dispatcher: dispatcher, world: world, maxConnections: maxConnections)
    }
    let limits = node.configuration.limits
    var forClients = Self.options(node, secrets)
    forClients.maxRequestsPerSecond = limits.httpRequestsPerSecond
    forClients.filters = filters
    (forClients.audit, forClients.missing) = (audit, PageService.missing)
    var forOperators = Self.options(node, secrets)
    forOperators.audience = .operators(names: node.configuration.listen.adminNames)
    forOperators.audit = audit
    let trouble = { [unowned node] in node.trouble }
    api = listener(
      NodeRoutes.api(services, version: Self.version, trouble: trouble), forClients,
      maxConnections: limits.httpConnections)
    filters.isMember = { [unowned node] address in
      node.metadata.snapshot.members.contains { Endpoint(address)?.host == $0.address }
    }
    filters.operations = { [unowned api] in api.dispatcher.table.routes.map(\.operation) }
    if node.configuration.hasCanary { services.append(Self.canary(node, parts, api.dispatcher)) }
    let metrics = NodeMetrics(node: node, running: services, web: api, process: process)
    var operations = NodeRoutes.admin(
      services, reading: NodeRoutes.reading(at: node.configuration.listen.admin), metrics: { metrics.text },
      trouble: trouble, documents: Self.documents(node, options, upgrader, countryProblem))
    let maintenance = RepairRoutes(node: node).routes + CompactionRoutes(node: node).routes
    for route in Self.departures(node) + UpgradeRoutes(node: node).routes + maintenance { operations.add(route) }
    operations.addDocument(version: Self.version, listener: .admin)
    admin = listener(
      operations, forOperators, maxConnections: limits.adminConnections)
    // Operators are answered until the end.
    node.retireServices = { [unowned self] in stop([api], $0) }
  }

  private static func accountStore(_ node: Node, _ absences: Absences) -> AccountStore {
    let session = node.session.acting(for: .service("accounts"))
    let signOuts = SignOutList(
      session: session, clock: node.world.clock, isAlone: { absences.isAlone },
      isReliable: { [unowned node] in node.schemaOrderer.commonLevel >= .three && node.refusedSkewMicroseconds == nil })
    return AccountStore(session: StrongSession(session: session), signOuts: signOuts, entropy: node.world.entropy)
  }

  /// It is a client of the other services, so it comes after their listener.
  private static func canary(_ node: Node, _ parts: ServiceParts, _ api: Dispatcher) -> CanaryService {
    let session = parts.availableSession.acting(for: .service("canary"))
    let (hostID, clock) = (node.metadata.snapshot.localHostID, node.world.clock)
    return CanaryService(
      store: StoreProbes(session: session, hostID: hostID, clock: clock),
      viewer: ViewerProbes(
        session: session, hostID: hostID, dispatcher: api, bearerTokens: parts.bearerTokens, clock: clock),
      world: node.world, reading: NodeRoutes.reading(at: node.configuration.listen.admin),
      isServing: { [unowned node] in node.isServing })
  }

  /// What both listeners do.
  private static func options(_ node: Node, _ secrets: SecretRing) -> DispatcherOptions {
    var options = DispatcherOptions(proxies: node.configuration.listen.httpProxies)
    if !secrets.all.isEmpty {
      options.repeated = RepeatedRequests(
        session: StrongSession(session: node.session.acting(for: .service("web"))), secrets: secrets,
        entropy: node.world.entropy)
    }
    return options
  }

  /// What operators read.
  private static func documents(
    _ node: Node, _ options: EncodingOptions, _ upgrader: SchemaUpgrader, _ countryProblem: @escaping () -> String?
  ) -> [(path: String, operation: String, summary: String, make: () async throws -> JSON)] {
    let tables = TableFigures(node: node)
    return [
      (
        "/slow", "slow", "Lists the slowest CQL requests of the last hour, with traces where they were traced.",
        { [unowned node] in node.engine.meter.slowRequests }
      ),
      (
        "/partitions", "partitions", "Lists the busiest and largest partitions in a sample of requests.",
        { [unowned node] in node.partitionReport }
      ),
      (
        RingReport.path, "ring", "Lists the cluster's nodes with their status and tokens.",
        { [unowned node] in
          var report = node.ringReport
          report.tables = tables.lines
          return report.json
        }
      ),
      (
        NodeRoutes.schemaPath, "schema", "Returns the CQL statements that the services' schema still needs.",
        { try upgrader.plan().json }
      ),
      (
        SecurityReview.path, "security", "Reviews this node's configuration for security risks.",
        { [unowned node] in
          SecurityReview(
            node.configuration, areToolsConfined: options.tools.areConfined, tools: options.tools.check,
            countryProblem: countryProblem()
          ).json
        }
      ),
    ]
  }

  /// How operators have nodes leave.
  private static func departures(_ node: Node) -> [Route] {
    [
      NodeRoutes.removeMembers { [unowned node] in node.remove($0, completion: $1) },
      NodeRoutes.abandonMembers { [unowned node] in node.abandon($0, completion: $1) },
      NodeRoutes.tryRemoval { [unowned node] in node.refusal(ofRemoving: $0) },
    ]
  }

  /// Where nodes share no secret, nobody can make one.
  private static func addresses(_ node: Node, _ secrets: SecretRing) -> MediaAddresses {
    MediaAddresses(
      secrets: secrets.all.isEmpty ? SecretRing(Array(Hex.encode(node.world.entropy.bytes(32)).utf8)) : secrets,
      lifetimeSeconds: Int64(node.configuration.limits.mediaPassSeconds))
  }

  /// Takes the token secrets anew, as they stand in their file.
  /// - Returns: false where they are too short, or there are none: then those that are known stay.
  public func take(tokenSecrets text: [UInt8]) -> Bool { secrets.replace(with: text) }

  public func start() throws(NodeStartFailure) {
    do throws(WireFailure) {
      try api.listen(node.configuration.listen.http)
      if let https = node.configuration.listen.https { try api.listen(https, node.configuration.webSecurity) }
      try admin.listen(node.configuration.listen.admin, node.configuration.adminSecurity)
    } catch { throw .wire(error) }
    for service in services { service.start() }
  }

  /// Ends the services (other nodes take their work over) and connections; those that are busy get a few seconds.
  public func stop(completion: @escaping () -> Void) { stop([api, admin], completion) }

  private func stop(_ listeners: [HTTPListener], _ completion: @escaping () -> Void) {
    for service in services { service.stop() }
    var left = listeners.count
    var isDone = false
    let finish = {
      if !isDone {
        isDone = true
        completion()
      }
    }
    let timer = node.world.timers.schedule(after: Self.drainTimeout, finish)
    for listener in listeners {
      listener.stop { [node] in
        left -= 1
        if left == 0 {
          node.world.timers.cancel(timer)
          finish()
        }
      }
    }
  }
}

extension Node {
  /// Billing for which no money moves.
  public var testBilling: BillingOptions {
    BillingOptions(
      provider: TestProvider(session: StrongSession(session: session.acting(for: .service("payments"))), world: world))
  }

  /// Without the tables.
  var ringReport: RingReport {
    let local = metadata.snapshot.localHostID
    var report = RingReport(metadata, awaited: schemaOrderer.awaited) { [membership] host in
      host == local ? loadBytes : membership.loadBytes(of: host)
    }
    if schemaOrderer.isKeptOut {
      // What this node knows of its joining is over.
      report.joinTrouble = joinTrouble
      report.movement = joinTrouble == nil ? "\(metadata.snapshot.local.address) asks to join" : nil
      report.waits = []
    }
    for (index, line) in report.lines.enumerated() {
      guard let host = UUID(line.hostID) else { continue }
      report.lines[index].skewMilliseconds = membership.vitals.skewMicroseconds(of: host).map { $0 / 1_000 }
      report.lines[index].isBehind = repairs.missedWrites.behind.contains(host)
      let repaired = host == local ? repairs.oldestRepairSeconds : repairs.missedWrites.oldestRepairSeconds(of: host)
      report.lines[index].oldestUnrepairedSeconds = age(ofRepairAt: repaired)
      guard let vitals = membership.vitals.vitals(of: host) else { continue }
      report.lines[index].isClockRefused = vitals.isClockRefused
      report.lines[index].rows = vitals.rows == .whole ? .whole : vitals.rows == .lost ? .lost : .rebuilding
    }
    report.purgingHeldBy = report.lines.filter { !$0.isUp || $0.rows == .rebuilding }.map(\.address)
    report.dataDirectory = configuration.dataDirectory
    report.seedTroubles = membership.seedTroubles.map { "\($0.seed): \($0.why)" }
    return report
  }

  /// About how many bytes of the tables' rows are stored here.
  var loadBytes: Int64 {
    metadata.snapshot.schema.tables.reduce(Int64(clamping: store.unflushedBytes)) { sum, table in
      sum + Int64(clamping: store.approximateBytes(incarnation: table.incarnation))
    }
  }
}
