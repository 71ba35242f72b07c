// The threads of an edge's further loops.

import Base
import Configure
import Edge
import Glibc
import Loop
import Node
import Serve
import World

struct WorkerThreads: Sendable {
  let group = LoopGroup()
  let loops: EdgeLoops
  private let settings: EdgeSettings
  private let cacheDirectory: String
  private let listeners: [(endpoint: Endpoint, security: WireSecurity)]
  private let logging: Configuration.Logging

  init(_ configuration: EdgeConfiguration, settings: EdgeSettings) {
    loops = EdgeLoops(count: settings.loops) { LoopGroup.share($0) }
    self.settings = settings
    cacheDirectory = configuration.cacheDirectory
    listeners = configuration.listeners
    logging = configuration.logging
  }

  /// The first loop must be listening.
  func start() throws {
    for inbox in loops.workers { try group.startThread { run(inbox) } }
  }

  private func run(_ inbox: Inbox<EdgeWorker>) {
    let loop = Loop()
    defer { loop.shutDown() }
    let log = LineLog.logger(clock: loop, logging)
    do {
      let world = try loop.makeWorld(root: cacheDirectory, workerThreads: 1, logger: log, group: group)
      let worker = EdgeWorker(
        settings: settings, loops: loops, inbox: inbox, world: world, log: log, wake: loop.waker, end: loop.stop)
      for (endpoint, security) in listeners { try worker.listener.listen(endpoint, security) }
    } catch {
      // The first loop would wait for this one at each check-in.
      log.error("cannot start", ["why": "\(error)"])
      exit(1)
    }
    loop.run()
  }
}
