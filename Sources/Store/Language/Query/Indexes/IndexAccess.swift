// What a SELECT that uses an index or a view needs of the cluster: lookups, and reads of the rows that they name.

import Base
import Coordinator
import Data
import Ring

/// One page of one execution. Loop-bound.
struct IndexAccess {
  typealias Answer = (Result<ReadResponse, RequestFailure>) -> Void
  typealias Matches = (Result<IndexMatches, RequestFailure>) -> Void

  static var damaged: RequestFailure { .readFailure(.one, received: 0, required: 1, failures: [], hasData: false) }

  let request: SelectRequest
  let path: any IndexPath
  let readTable: SelectRun.Read
  let trace: RequestTrace?

  /// Whether one replica's answer is enough for a row.
  var asksOneReplica: Bool {
    request.engine.metadata.requiredReplicas(consistency, keyspace: request.select.table.keyspace) == 1
  }

  /// As in a scan, nothing is decided about several partitions.
  private var consistency: Consistency {
    switch request.consistency {
    case .serial: .quorum
    case .localSerial: .localQuorum
    default: request.consistency
    }
  }

  /// - Parameter isProbe: as `LookupRequest.isProbe`.
  func lookUp(_ lookup: IndexLookup, isProbe: Bool = false, _ completion: @escaping Matches) {
    let table = request.select.table
    var asked = LookupRequest(
      keyspace: table.keyspace, lookup: lookup, consistency: consistency, deadline: request.readDeadline, trace: trace)
    if case .between = lookup.terms { asked.isInTokenOrder = table.viewSource == nil && !isProbe }
    asked.isProbe = isProbe
    asked.lookup.workload = request.workload
    path.lookUp(asked, completion: completion)
  }

  /// Reads side by side, a few at a time.
  /// - Parameter completion: gets the answers to the first commands. It ends early where they have grown long.
  func read(
    _ commands: ArraySlice<ReadCommand>, _ completion: @escaping (Result<[ReadResponse], RequestFailure>) -> Void
  ) {
    SideBySideReads(commands, read: readTable, completion: completion).proceed()
  }
}

extension ReadResponse {
  static var empty: ReadResponse { ReadResponse(partitions: [], hasMore: false) }
}

/// Answers may come within the asking, so it loops instead of recursing.
private final class SideBySideReads {
  private var unasked: ArraySlice<ReadCommand>
  private let read: SelectRun.Read
  private let completion: (Result<[ReadResponse], RequestFailure>) -> Void
  private var responses: [ReadResponse] = []
  private var failure: RequestFailure?
  private var bytes = 0
  private var awaited = 0
  private var isAsking = false

  init(
    _ commands: ArraySlice<ReadCommand>, read: @escaping SelectRun.Read,
    completion: @escaping (Result<[ReadResponse], RequestFailure>) -> Void
  ) {
    unasked = commands
    self.read = read
    self.completion = completion
    responses.reserveCapacity(commands.count)
  }

  func proceed() {
    isAsking = true
    while awaited < SelectRun.maxReadsAtOnce, failure == nil, bytes < ReadResponse.portionBytes,
      let command = unasked.popFirst()
    {
      let index = responses.count
      responses.append(.empty)
      awaited += 1
      read(command) { self.take($0, at: index) }
    }
    isAsking = false
    if awaited == 0 { completion(failure.map { .failure($0) } ?? .success(responses)) }
  }

  private func take(_ result: Result<ReadResponse, RequestFailure>, at index: Int) {
    switch result {
    case .success(let response):
      responses[index] = response
      bytes = response.partitions.reduce(bytes) { $0 + $1.byteCount }
    case .failure(let reason): failure = failure ?? reason
    }
    awaited -= 1
    if awaited == 0, !isAsking { proceed() }
  }
}
