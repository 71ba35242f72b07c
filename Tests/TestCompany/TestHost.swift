// A node of one, for services that are made as a real node makes them.

import Base
import Crypto
import Sessions
import TestWeb
import TestWorld
import Web
import World

public final class TestHost: ServiceHost {
  public let world: World
  public let log = Logger.silent
  public var settings = Settings()
  public let session: Session
  public let availableSession: AvailableSession
  public let secrets = SecretRing(Site.secret)
  public let jobRunner: JobRunner
  public let readingAccess = RouteAccess.open
  public var hostID = UUID(high: 7, low: 7)
  public let replicationFactor = 1
  public var featureLevel = FeatureLevel.newest
  public let isStoreExternal = false
  public let outageAge: Duration? = nil
  public let isServing = true
  public let isClockRight = true
  public let isRestoring = false
  public let backupSource: BackupSource? = nil
  public let upheavals: UInt64 = 0
  public let work: [WorkItem] = []
  public private(set) var services: [any Service] = []
  private var dispatcher: Dispatcher?

  public init(_ loop: TestLoop, store: any StatementRunner) {
    world = loop.world
    session = Session(runner: store, principal: .service("node"))
    availableSession = AvailableSession(session: session, clock: loop.clock)
    jobRunner = JobRunner(world: world, session: availableSession) { _ in true }
  }

  /// Makes the services, without starting their jobs.
  public func load(_ modules: ServiceModules) throws {
    let made = try modules.make(self)
    services = made.services
    var options = DispatcherOptions()
    for service in services { service.configure(&options, for: .api) }
    dispatcher = Dispatcher(
      table: RouteTable(services.flatMap(\.routes).filter { $0.listener == .api }), authorization: made.authorization,
      options: options, world: world)
  }

  public var apiDispatcher: Dispatcher {
    guard let dispatcher else { preconditionFailure("no services are loaded") }
    return dispatcher
  }

  public var members: [ClusterMember] {
    [ClusterMember(hostID: hostID, httpAddress: "a:1", isLive: true, isLeaving: false)]
  }
  public func liveAddress(of hostID: UUID) -> String? { hostID == self.hostID ? "a:1" : nil }
  public func mediaOrigin(at address: String) -> String? { nil }
  public func owns(_ partitionKey: [UInt8]) -> Bool { true }
  public func rememberForOutages(_ tables: [ServiceTable]) {}
  public func watch(_ tables: [ServiceTable], except service: String, tell: @escaping ([UInt8]) -> Void) {}
}
