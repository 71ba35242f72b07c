// Loops of one process that serve the same ports, each on a thread of its own.
//
// The first to listen on a port accepts all its connections, and deals them to the loops in turn. SO_REUSEPORT would
// spread a few connections unevenly, and would let a second process take the same port unnoticed.

import Glibc
import Synchronization
import World

public final class LoopGroup: Sendable {
  /// A loop that listens on a port.
  final class Member: Sendable {
    private let waiting = Mutex<[AcceptedSocket]>([])
    private let wake: @Sendable () -> Void

    init(wake: @escaping @Sendable () -> Void) { self.wake = wake }

    /// - Returns: false if the loop is too far behind to take it.
    fileprivate func add(_ socket: AcceptedSocket) -> Bool {
      let count = waiting.withLock { waiting in
        guard waiting.count < Wires.backlog else { return 0 }
        waiting.append(socket)
        return waiting.count
      }
      if count == 1 { wake() }
      return count > 0
    }

    /// - Parameter limit: the rest is left for the next turn.
    func take(limit: Int) -> [AcceptedSocket] {
      let (taken, hasMore) = waiting.withLock { waiting in
        let taken = Array(waiting.prefix(limit))
        waiting.removeFirst(taken.count)
        return (taken, !waiting.isEmpty)
      }
      if hasMore { wake() }
      return taken
    }
  }

  private struct Port {
    let acceptor: ObjectIdentifier
    /// Apart from the loop that accepts.
    var members: [Member] = []
    var turn = 0
  }

  private let ports = Mutex<[Endpoint: Port]>([:])
  private let threads = Mutex<[pthread_t]>([])
  let ticketKeys = TicketKeys()

  public init() {}

  func open(_ endpoint: Endpoint, acceptor: Loop) {
    let port = Port(acceptor: ObjectIdentifier(acceptor))
    ports.withLock { $0[endpoint] = port }
  }

  func close(_ endpoint: Endpoint) { ports.withLock { $0[endpoint] = nil } }

  func isOpen(_ endpoint: Endpoint, byAnotherThan loop: Loop) -> Bool {
    guard let acceptor = ports.withLock({ $0[endpoint]?.acceptor }) else { return false }
    return acceptor != ObjectIdentifier(loop)
  }

  func join(_ member: Member, at endpoint: Endpoint) { ports.withLock { $0[endpoint]?.members.append(member) } }

  func leave(_ member: Member, at endpoint: Endpoint) {
    ports.withLock { $0[endpoint]?.members.removeAll { $0 === member } }
  }

  /// - Returns: false if the caller keeps it.
  func deal(_ socket: AcceptedSocket, acceptedAt endpoint: Endpoint) -> Bool {
    ports.withLock { ports in
      guard var port = ports[endpoint] else { return false }
      port.turn = (port.turn + 1) % (port.members.count + 1)
      ports[endpoint] = port
      return port.turn < port.members.count && port.members[port.turn].add(socket)
    }
  }

  /// Runs `body` on a new thread, which gets no signals.
  public func startThread(_ body: @escaping @Sendable () -> Void) throws(WireFailure) {
    guard let thread = startQuietThread(body) else { throw .system(call: "pthread_create", errno: EAGAIN) }
    threads.withLock { $0.append(thread) }
  }

  /// Waits for the end of those threads.
  public func joinThreads() {
    for thread in threads.withLock({ $0 }) { pthread_join(thread, nil) }
  }

  /// Lets another loop send and read a file that is open on this one.
  /// - Returns: makes that loop's handle, given its disk.
  public static func share(_ file: any DiskFile) -> @Sendable (any Disk) -> (any DiskFile)? {
    guard let file = file as? LocalFile else { return { _ in nil } }
    let opened = LocalFile.Opened(descriptor: file.descriptor, sizeBytes: file.sizeBytes)
    return { [path = file.path] disk in (disk as? LocalDisk)?.file(path, opened) }
  }
}

/// A connection that no loop has taken yet.
struct AcceptedSocket: Sendable {
  let number: Int32
  let peer: Endpoint

  func serve(on loop: Loop, local: Endpoint, accept: (SocketStream) -> (any StreamHandler)?) {
    let stream = SocketStream(
      loop: loop, socket: number, peer: peer, local: Wires.localAddress(of: number) ?? local, state: .open)
    if let handler = accept(stream) {
      loop.counters.accepted += 1
      stream.start(handler)
    } else {
      loop.counters.refusedConnections += 1
      stream.close()
    }
  }
}

/// Takes the connections that another loop of the group deals to this one.
final class GroupListener: Listener, LoopResource {
  let local: Endpoint
  private let loop: Loop
  private let group: LoopGroup
  private let member: LoopGroup.Member
  private let number: UInt64

  init(loop: Loop, group: LoopGroup, local: Endpoint, accept: @escaping (SocketStream) -> (any StreamHandler)?) {
    self.loop = loop
    self.group = group
    self.local = local
    var serveWaiting: () -> Void = {}
    let number = loop.register(once: false) { serveWaiting() }
    let member = LoopGroup.Member { [mailbox = loop.mailbox] in mailbox.post(number) }
    serveWaiting = {
      for socket in member.take(limit: SocketListener.maxAcceptsPerTurn) {
        socket.serve(on: loop, local: local, accept: accept)
      }
    }
    self.number = number
    self.member = member
    group.join(member, at: local)
    loop.adopt(self)
  }

  func close() {
    group.leave(member, at: local)
    loop.forget(number)
    for socket in member.take(limit: .max) { _ = Glibc.close(socket.number) }
    loop.disown(self)
  }

  func handleClosed() {}

  func abandon() { close() }
}
