// One edge as a process: the real world below it, signals that stop it, logs on standard error.

import Base
import Configure
import Edge
import LocalSystem
import Loop
import Serve
import World

enum EdgeProcess {
  /// Responses under way get so long when the edge stops.
  private static let stopTimeout = Duration.seconds(15)
  private static let transferThreads = 32
  private static let diskThreads = 8

  /// Runs an edge until SIGTERM or SIGINT; returns the exit status.
  static func run(_ configuration: EdgeConfiguration) -> Int32 {
    ReloadSignal.hold()
    CrashReports(in: configuration.cacheDirectory).saveHere(asJSON: configuration.logging.format == .json)
    let loop = Loop()
    defer { loop.shutDown() }
    let log = LineLog.logger(clock: loop, configuration.logging)
    do { return try serve(configuration, loop: loop, log: log) } catch {
      log.error("cannot start", ["why": "\(error)"])
      return 1
    }
  }

  private static func serve(_ configuration: EdgeConfiguration, loop: Loop, log: Logger) throws -> Int32 {
    try Files.makeFolders(configuration.cacheDirectory)
    guard let lock = try FileLock(free: configuration.cacheDirectory + "/lock") else {
      throw CommandFailure("another edge uses the cache_directory \(configuration.cacheDirectory)")
    }
    defer { lock.release() }
    func client(threads: Int) -> CurlFetch {
      CurlFetch(loop: loop, threads: threads, tls: configuration.upstreamTLS, keepsConnections: true)
    }
    let settings = try fitted(configuration.settings, log: log)
    let threads = WorkerThreads(configuration, settings: settings)
    let world = try loop.makeWorld(
      root: configuration.cacheDirectory, workerThreads: diskThreads, fetch: client(threads: 2), logger: log,
      group: threads.group)
    let process = ProcessReader(clock: loop, folder: configuration.cacheDirectory)
    let edge = EdgeServer(
      settings: settings, key: configuration.key, world: world, transfers: client(threads: transferThreads), log: log
    ) { process.figures }
    stopOnSignals(edge, loop: loop, log: log)
    ReloadSignal.handle(on: loop) { edge.reloadSecurity() }
    var status: Int32 = 0
    world.spawner.spawn {
      do {
        try await edge.loadCache()
        for (endpoint, security) in configuration.listeners { try edge.listener.listen(endpoint, security) }
        try edge.adminListener.listen(configuration.admin)
        edge.lead(threads.loops, wake: loop.waker)
        try threads.start()
        edge.start()
        log.info("serving", ["at": configuration.listeners.map(\.endpoint.description).joined(separator: " ")])
      } catch {
        log.error("cannot start", ["why": "\(error)"])
        status = 1
        loop.stop()
      }
    }
    loop.run()
    edge.endWorkers()
    threads.group.joinThreads()
    return status
  }

  private static func fitted(_ settings: EdgeSettings, log: Logger) throws -> EdgeSettings {
    // A connection may hold a few chunks open that the cache has closed.
    let perConnection = 4
    let others = EdgeServer.otherDescriptors(loops: settings.loops)
    let wanted = settings.maxConnections * perConnection + others
    guard let allowed = OpenFiles.raiseLimit(to: wanted), allowed < wanted else { return settings }
    var fitted = settings
    fitted.maxConnections = (allowed - others) / perConnection
    guard fitted.maxConnections >= 16 else {
      throw CommandFailure("the open file limit is \(allowed), and this edge needs \(wanted): raise ulimit -Hn")
    }
    log.warning(
      "the open file limit is too low, so the connection limit was reduced: raise ulimit -Hn",
      ["allowed": "\(allowed)", "wanted": "\(wanted)", "connections": "\(fitted.maxConnections)"])
    return fitted
  }

  private static func stopOnSignals(_ edge: EdgeServer, loop: Loop, log: Logger) {
    var isStopping = false
    let end = {
      log.info("stopped")
      loop.stop()
    }
    let stop = {
      guard !isStopping else { return end() }
      isStopping = true
      log.info("stopping")
      loop.schedule(after: stopTimeout, end)
      edge.stop(completion: end)
    }
    loop.onSignal(.terminate, stop)
    loop.onSignal(.interrupt, stop)
  }
}
