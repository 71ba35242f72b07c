// Both ends of the internode calls about snapshots.

import Base
import Data
import Metadata
import Peers
import Ring
import Storage
import Web
import World

/// Loop-bound.
final class SnapshotCalls {
  struct Answer<Value> {
    let member: Member
    let result: Result<Value, PeerFailure>
  }

  /// Names the part of a node that had no rows. No snapshot has this name.
  private static let emptyPartName = "-empty"

  private let manageCall: Call<SnapshotCommand, SnapshotOutcome>
  private let findCall: Call<SnapshotQuery, SnapshotMatch>
  private let readCall: Call<SnapshotRead, ReadResponse>
  private let snapshots: LocalSnapshots
  private let eraser: SnapshotEraser
  private let metadata: Metadata
  private let world: World

  init(_ snapshots: LocalSnapshots, eraser: SnapshotEraser, peers: Peers, metadata: Metadata, world: World) {
    self.snapshots = snapshots
    self.eraser = eraser
    self.metadata = metadata
    self.world = world
    manageCall = Call(.manageSnapshots, peers)
    findCall = Call(.findSnapshot, peers)
    readCall = Call(.readSnapshot, peers)
    manageCall.serve { [unowned self] command, _, answer in respond(answer) { try await self.perform(command) } }
    findCall.serve { [unowned self] query, _, answer in respond(answer) { try self.match(query) } }
    readCall.serve { [unowned self] read, _, answer in respond(answer) { try await self.page(read) } }
  }

  // MARK: Asking

  /// - Parameter isLocal: only this node is asked, and not every member.
  func manage(_ command: SnapshotCommand, isLocal: Bool) async -> [Answer<SnapshotOutcome>] {
    await ask(manageCall, command, of: isLocal ? [metadata.snapshot.local] : metadata.snapshot.members)
  }

  func find(_ query: SnapshotQuery) async -> [Answer<SnapshotMatch>] {
    await ask(findCall, query, of: metadata.snapshot.members)
  }

  func read(_ read: SnapshotRead, at member: Member) async -> Result<ReadResponse, PeerFailure> {
    await suspend { readCall.ask(read, of: member.hostID, completion: $0) }
  }

  private func ask<Ask, Value>(_ call: Call<Ask, Value>, _ ask: Ask, of members: [Member]) async -> [Answer<Value>] {
    let questions = members.sorted { $0.address < $1.address }.map { member -> () async -> Answer<Value> in
      {
        let result: Result<Value, PeerFailure> = await suspend { call.ask(ask, of: member.hostID, completion: $0) }
        return Answer(member: member, result: result)
      }
    }
    return await world.spawner.concurrently(questions)
  }

  // MARK: Answering

  private func respond<Value>(
    _ answer: @escaping (Result<Value, PeerFailure>) -> Void, with body: @escaping () async throws -> Value
  ) {
    world.spawner.spawn {
      do { answer(.success(try await body())) } catch {
        answer(.failure(error as? PeerFailure ?? .failed((error as? Problem)?.text ?? "\(error)")))
      }
    }
  }

  private func perform(_ command: SnapshotCommand) async throws -> SnapshotOutcome {
    switch command {
    case .list: return SnapshotOutcome(try await snapshots.list())
    case .clear(let name): return SnapshotOutcome(try await snapshots.clear(name))
    case .take(let request):
      guard let name = request.name else { throw PeerFailure.failed("the snapshot has no name") }
      let info = try await snapshots.take(name, of: request.tables, timeToLiveSeconds: request.timeToLiveSeconds)
      return SnapshotOutcome(SnapshotList(snapshots: [info], exclusiveBytes: info.exclusiveBytes))
    }
  }

  private func match(_ query: SnapshotQuery) throws -> SnapshotMatch {
    let found = snapshots.complete.first { snapshot in
      guard query.incarnation != 0 else { return snapshot.name == query.name }
      guard let manifest = snapshot.manifest, manifest.isAutomatic else { return false }
      return manifest.tables.contains { $0.table.incarnation == query.incarnation }
    }
    guard let snapshot = found else {
      guard let empty = snapshots.emptyTables.part(incarnation: query.incarnation) else { return .noSnapshot }
      return .found(name: Self.emptyPartName, isAutomatic: true, empty)
    }
    guard let manifest = snapshot.manifest else { throw Self.damage(of: snapshot) }
    let table = manifest.tables.first { $0.table.keyspace == query.keyspace && $0.table.name == query.table }
    return table.map { .found(name: snapshot.name, isAutomatic: manifest.isAutomatic, $0) } ?? .noTable
  }

  private func page(_ read: SnapshotRead) async throws -> ReadResponse {
    if snapshots.emptyTables.part(incarnation: read.incarnation) != nil, read.name == Self.emptyPartName {
      return ReadResponse(partitions: [], hasMore: false)
    }
    guard let snapshot = snapshots.complete.first(where: { $0.name == read.name }), let manifest = snapshot.manifest,
      manifest.tables.contains(where: { $0.table.incarnation == read.incarnation })
    else { throw PeerFailure.failed("its snapshot was cleared or has expired") }
    let isPersonal = manifest.personalTables.contains { $0.table.incarnation == read.incarnation }
    if isPersonal, eraser.hasErasures { throw PeerFailure.overloaded }
    do throws(StorageFailure) {
      return try await snapshots.worker.run {
        try $0.read(read.name, incarnation: read.incarnation, read.range, after: read.cursor)
      }
    } catch {
      guard error.isDamage else { throw error }
      snapshots.noteDamage("\(error)", of: snapshot)
      throw Self.damage(of: snapshot)
    }
  }

  private static func damage(of snapshot: LocalSnapshots.Snapshot) -> PeerFailure {
    .failed("its snapshot is damaged (\(snapshot.damage ?? ""))")
  }
}

extension PeerFailure {
  /// For an operator, after the node's address.
  var snapshotText: String {
    switch self {
    case .failed(let text), .unknown(let text): text
    case .unreachable: "it is down or did not answer; start it, or check `marquee status`"
    case .overloaded, .outdated, .expired: "it is busy"
    }
  }
}
