// A node's copy of the registry of edges, and the changes that operators make through this node.

import Base
import Sessions
import Web
import World

/// Loop-bound.
final class RegistryCopy {
  private static let maxTries = 16

  private(set) var edges = KnownEdges()
  /// Is told the name of each edge that was added, changed or removed.
  var onChange: (_ name: String) -> Void = { _ in }
  /// What `edges` has at least; nil before the first read.
  private var log: RegistryLog?
  private let turns = Turns<Int>()
  private let session: AvailableSession
  private let clock: any Clock

  init(session: AvailableSession, clock: any Clock) {
    self.session = session
    self.clock = clock
  }

  /// False until a quorum has been read.
  var isLoaded: Bool { log != nil }

  /// Reads the version, and the edges only if that has changed.
  func follow() async throws {
    let version = try await session.sharing(maxAge: .milliseconds(500)).read(EdgeRegistry.version)
    guard version != log?.version else { return }
    try await inTurn { if try await !catchUp(isStrict: false) { try await catchUp(isStrict: true) } }
  }

  /// Also sees a change that has just been acknowledged.
  func followStrictly() async throws { try await inTurn { try await catchUp(isStrict: true) } }

  /// Changes one edge. No other change comes between the decision and the write.
  /// - Parameter decide: is given the current edges. It returns the edge as it should be, or nil to remove it.
  func change(_ name: String, decide: (KnownEdges) throws -> RegisteredEdge?) async throws {
    try await inTurn {
      var attempted: RegisteredEdge??
      let busy = Problem.busy("Too many changes to edges were made at once.")
      return try await retryingConflicts(maxTries: Self.maxTries, orThrow: busy) {
        try await catchUp(isStrict: true)
        // A write with an unknown outcome may have been applied.
        if let attempted, attempted == edges[name] { return .done(()) }
        let wanted = try decide(edges)
        guard wanted != edges[name] else { return .done(()) }
        attempted = .some(wanted)
        return try await write(wanted, named: name) ? .done(()) : .conflict
      }
    }
  }

  private func write(_ edge: RegisteredEdge?, named name: String) async throws -> Bool {
    let known = log ?? RegistryLog()
    let next = known.adding(edge, named: name, nowMicroseconds: clock.wallMicroseconds)
    let advance = EdgeRegistry.advance(from: known.version, to: next)
    let change = EdgeRegistry.change(name, from: edges[name], to: edge)
    guard case .applied = try await session.strong.change([advance, change]) else { return false }
    log = next
    set(edge, named: name)
    return true
  }

  /// A read that is not serial may see a new version beside an edge's old row, and the digests reveal that.
  /// - Returns: false if what it read cannot be trusted, and was ignored.
  @discardableResult
  private func catchUp(isStrict: Bool) async throws -> Bool {
    let latest = try await read(EdgeRegistry.log, isStrict: isStrict)
    guard latest.version != log?.version else { return true }
    guard isStrict || latest.version >= (log?.version ?? 0) else { return false }
    let missed = log.flatMap { latest.changes(since: $0.version) }
    let digests = Dictionary((missed ?? latest.changes[...]).map { ($0.name, $0.digest) }) { _, later in later }
    let names = missed == nil ? nil : digests.keys.sorted()
    let rows = try await read(names.map(EdgeRegistry.named) ?? EdgeRegistry.all, isStrict: isStrict)
    if !isStrict {
      let found = Dictionary(rows.map { ($0.record.name, $0) }) { first, _ in first }
      guard digests.allSatisfy({ RegistryLog.digest(of: found[$0.key]) == $0.value }) else { return false }
    }
    take(rows, as: names)
    log = latest
    return true
  }

  /// - Parameter names: those that were asked for; nil for all.
  private func take(_ rows: [RegisteredEdge], as names: [String]?) {
    let present = Set(rows.map(\.record.name))
    for name in names ?? edges.byName.keys.sorted() where !present.contains(name) { set(nil, named: name) }
    for edge in rows { set(edge, named: edge.record.name) }
  }

  private func set(_ edge: RegisteredEdge?, named name: String) {
    guard edge != edges[name] else { return }
    edges.set(edge, named: name)
    onChange(name)
  }

  /// One replica alone may lack an edge, which would then be turned away.
  private func read<Value>(_ read: TableRead<Value>, isStrict: Bool) async throws -> Value {
    if isStrict { try await session.strong.read(read) } else { try await session.needingQuorum.read(read) }
  }

  /// So that an older answer never replaces a newer one.
  private func inTurn(_ body: () async throws -> Void) async throws {
    await turns.wait(for: 0)
    defer { turns.end(0) }
    try await body()
  }
}
