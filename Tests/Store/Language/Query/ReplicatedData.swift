// Real stores with three replicas of each row, behind a real coordinator. Writes and reads reach only the replicas that
// the test calls alive. What is asked completes within the call, as the engine's test bed wants it.

import Base
import Coordinator
import Data
import Peers
import Query
import Ring
import Storage
import TestStore
import TestWorld
import World

final class ReplicatedData: DataPath, IndexPath, ReplicaTransport, LookupTransport, BatchlogTransport, Topology {
  private var coordinator: RequestCoordinator?
  private var stores: [UUID: Store] = [:]
  private let map: ReplicaMap
  private let clock = TestClock(now: Instant(nanoseconds: 0), wallMicroseconds: 1_700_000_000_000_000)
  private var waiting: [() -> Void] = []
  let localHostID: UUID
  let localDatacenter = "datacenter1"
  var dead: Set<UUID> = []
  private(set) var repairs = 0
  private(set) var digestReads = 0
  private(set) var dataReads = 0
  private(set) var indexEntriesRead = 0

  var counters: RequestCoordinator.Counters? { coordinator?.counters }
  var hosts: [UUID] { map.members.map(\.hostID) }

  init(_ options: StoreOptions = StoreOptions(), nodes: Int = 3) throws {
    let further = (3..<nodes).map { number in
      let id = UUID(random: 0xABCE, UInt64(number))
      return Member(
        hostID: id, address: "127.0.1.\(number)", datacenter: "datacenter1", rack: "rack1",
        tokens: Member.tokens(for: id, count: 4))
    }
    map = TokenRing(members: TestBed.members + further).replicaMap(.simple(3))
    localHostID = TestBed.members[0].hostID
    for member in map.members {
      let store = Store(
        home: .simulated(SimulatedDisk(), directory: "/data"), options: options, timers: TestTimers(), wake: {})
      try store.open(for: .nobody)
      stores[member.hostID] = store
    }
    coordinator = RequestCoordinator(
      topology: self, transport: self, batchlog: self, clock: clock, timers: TestTimers(clock: clock),
      clockSkew: { nil })
    coordinator?.lookups = self
  }

  deinit { for store in stores.values { store.kill() } }

  private func run<Answer>(_ body: (RequestCoordinator, @escaping (Answer) -> Void) -> Void) -> Answer {
    guard let coordinator else { preconditionFailure("no coordinator") }
    var answer: Answer?
    body(coordinator) { answer = $0 }
    while !waiting.isEmpty { waiting.removeFirst()() }
    guard let answer else { preconditionFailure("no answer though nothing is under way") }
    return answer
  }

  func write(_ request: WriteRequest, completion: @escaping (RequestFailure?) -> Void) {
    completion(run { $0.write(request, completion: $1) })
  }

  func write(_ request: LoggedBatchRequest, completion: @escaping (RequestFailure?) -> Void) {
    completion(run { $0.write(request, completion: $1) })
  }

  func read(_ request: ReadRequest, completion: @escaping (Result<ReadResponse, RequestFailure>) -> Void) {
    completion(run { $0.read(request, completion: $1) })
  }

  func lookUp(_ request: LookupRequest, completion: @escaping (Result<IndexMatches, RequestFailure>) -> Void) {
    completion(run { $0.lookUp(request, completion: $1) })
  }

  func index(_ tables: [Table]) { for store in stores.values { store.indexes.set(of: tables) } }

  /// Builds and sweeps a node's indexes.
  func maintain(_ hostID: UUID, steps: Int) {
    for _ in 0..<steps {
      store(hostID).maintenance.step()
      _ = store(hostID).endTick()
    }
  }

  /// What each replica has of everything, as bytes: equal where they agree.
  func contents(_ command: ReadCommand) throws -> [ReadResponse] { try hosts.map { try store($0).read(command) } }

  private func store(_ hostID: UUID) -> Store {
    guard let store = stores[hostID] else { preconditionFailure("\(hostID) is no replica") }
    return store
  }

  // MARK: ReplicaTransport

  func apply(
    _ mutation: OutgoingMutation, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void
  ) {
    waiting.append { [self] in
      let store = store(hostID)
      do {
        _ = try store.apply(mutation.mutation)
        _ = store.endTick()
        completion(.success(Acknowledgement()))
      } catch { completion(.failure(.failed("\(error)"))) }
    }
  }

  func forward(
    _ mutation: OutgoingMutation, through hostIDs: [UUID],
    completion: @escaping (UUID, Result<Acknowledgement, PeerFailure>) -> Void
  ) {
    for hostID in hostIDs { apply(mutation, at: hostID) { completion(hostID, $0) } }
  }

  func read(
    _ command: ReadCommand, at hostID: UUID, over lane: Lane,
    completion: @escaping (Result<ReadResponse, PeerFailure>) -> Void
  ) {
    dataReads += 1
    waiting.append { [self] in
      do { completion(.success(try store(hostID).read(command))) } catch { completion(.failure(.failed("\(error)"))) }
    }
  }

  func readDigest(
    _ command: ReadCommand, at hostID: UUID, over lane: Lane,
    completion: @escaping (Result<UInt64, PeerFailure>) -> Void
  ) {
    digestReads += 1
    waiting.append { [self] in
      do { completion(.success(try store(hostID).read(command).digest)) } catch {
        completion(.failure(.failed("\(error)")))
      }
    }
  }

  /// The point is what reads do about a missed write: hints would hide it.
  func keepHint(_ mutation: OutgoingMutation, for hostID: UUID, stored: ((Bool) -> Void)?) -> Bool { false }

  // MARK: LookupTransport

  private final class ImmediateWorkers: Workers {
    func run<Value: Sendable>(_ work: @Sendable @escaping () -> Value, completion: @escaping (Value) -> Void) {
      completion(work())
    }
  }

  /// Both messages go through their wire formats.
  func lookUp(_ lookup: IndexLookup, at hostID: UUID, completion: @escaping (Result<IndexMatches, PeerFailure>) -> Void)
  {
    waiting.append { [self] in
      do {
        let search = IndexSearch(try Self.copied(lookup), in: store(hostID))
        while true {
          if let matches = try search.step() {
            indexEntriesRead += matches.entriesRead
            return completion(.success(try Self.copied(matches)))
          }
          try search.resume(on: ImmediateWorkers()) {}
        }
      } catch { completion(.failure(.failed("\(error)"))) }
    }
  }

  private static func copied<Message: ByteCodable>(_ message: Message) throws -> Message {
    var writer = ByteWriter()
    message.encode(to: &writer)
    return try writer.take().withReader { (reader: inout ByteReader) in try Message(from: &reader) }
  }

  // MARK: BatchlogTransport

  func storeBatch(
    _ batch: OutgoingBatch, at hostID: UUID, completion: @escaping (Result<Acknowledgement, PeerFailure>) -> Void
  ) {
    waiting.append { completion(.success(Acknowledgement())) }
  }

  func removeBatch(_ id: UUID, at hostID: UUID) {}

  // MARK: Topology

  func replicaMap(keyspace: String) -> ReplicaMap? { map }
  func isAlive(_ hostID: UUID) -> Bool { !dead.contains(hostID) }
  func speculativeRetry(table: UUID) -> String? { "NEVER" }
}
