// What lets a node make up for what others, or itself, missed: hints for replicas that were away, batches of
// coordinators that died, rows of tables that are gone; put together with the parts they need.

import Base
import Coordinator
import Data
import Metadata
import Paxos
import Replica
import Storage

extension Node {
  /// Counts what the last life left. A damaged block among it is no reason not to serve: what lies there is lost to the
  /// others until they read or are repaired.
  static func count(
    _ hints: HintStore, _ batchlog: Batchlog, _ serial: SerialReplica, _ log: Logger
  ) throws(NodeStartFailure) {
    func tolerating(_ what: String, _ load: () throws(StorageFailure) -> Void) throws(NodeStartFailure) {
      do throws(StorageFailure) { try load() } catch {
        guard case .corrupt = error else { throw .storage(error) }
        log.error("stored hints or batch log entries are damaged", ["what": what, "why": "\(error)"])
      }
    }
    try tolerating("hints", hints.load)
    try tolerating("batches", batchlog.load)
    try tolerating("proposals", serial.load)
  }

  /// Finishes a batch in its coordinator's stead.
  func replay(_ mutations: [Mutation], date: WriteDate, done: @escaping (Bool) -> Void) {
    let schema = metadata.snapshot.schema
    var parts: [(keyspace: String, mutations: [Mutation])] = []
    for mutation in mutations {
      // One that is damaged no replica would take.
      guard let table = schema.table(id: mutation.table), (try? mutation.check(table)) != nil else { continue }
      let keyspace = table.keyspace
      if let place = parts.firstIndex(where: { $0.keyspace == keyspace }) {
        parts[place].mutations.append(mutation)
      } else {
        parts.append((keyspace, [mutation]))
      }
    }
    coordinator.replay(parts, date: date, settled: done)
  }

  /// Whether a quorum lives that could decide about a partition.
  func canDecide(_ place: PaxosPlace) -> Bool { electorate(of: place)?.canDecide ?? false }

  /// Nil where its table is gone.
  func electorate(of place: PaxosPlace) -> Electorate? {
    metadata.snapshot.schema.table(id: place.table).flatMap {
      coordinator.electorate($0.keyspace, place.key.token, .serial)
    }
  }

  /// The other replicas of a partition; nil while one is away, or another one comes.
  func others(_ place: PaxosPlace) -> [UUID]? {
    guard let electorate = electorate(of: place), electorate.isSteady else { return nil }
    return electorate.voters.map(\.hostID).filter { $0 != metadata.snapshot.localHostID }
  }

  /// Reads a partition serially, and so brings to its end what is half done there.
  func finish(_ place: PaxosPlace) {
    let local = metadata.snapshot.localHostID
    guard let keyspace = metadata.snapshot.schema.table(id: place.table)?.keyspace,
      let map = metadata.replicaMap(keyspace: keyspace),
      map.writers(of: place.key.token).contains(where: { map.members[$0.member].hostID == local })
    else { return serialReplica.forget(place) }
    let command = ReadCommand(
      table: place.table, incarnation: place.incarnation, scope: .partition(place.key), ranges: [], rowLimit: 1,
      nowInSeconds: world.clock.wallSeconds)
    coordinator.readSerially(ReadRequest(keyspace: keyspace, command: command, consistency: .serial)) { [self] result in
      // The others have done it without this node, which had no word, and is not told.
      if case .success = result, store.quarantine.lacks(command) { serialReplica.forget(place) }
      // Where one of two replicas is gone for good, its place would never be taken.
      guard case .failure(.unavailable) = result else { return }
      if electorate(of: place)?.needs(local) ?? false { serialReplica.leaveOpen(place) }
    }
  }

  /// Gives up rows of tables that the schema does not name any more.
  func dropUnknownTables() {
    let schema = metadata.snapshot.schema
    do throws(StorageFailure) {
      let current = Set(schema.tables.map(\.incarnation))
      try store.dropUnknown(upTo: metadata.snapshot.epoch, except: current)
      try serialReplica.dropUnknown(except: current)
    } catch {
      log.error("cannot scan for rows of dropped tables", ["failure": "\(error)"])
    }
  }

  /// Once a second.
  func recover() {
    let members = metadata.snapshot.members.map(\.hostID)
    hints.lookAfter(members: members, localHostID: metadata.snapshot.localHostID, isAlive: metadata.isAlive)
    batchlog.lookAfter(otherMembers: members.count - 1)
    serialReplica.lookAfter()
    stateSweep.step()
  }
}
