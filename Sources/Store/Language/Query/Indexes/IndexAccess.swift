// What a SELECT that uses an index or a view needs of the cluster: lookups, and reads of the rows that they name.

import Base
import Coordinator
import Data
import Ring
import World

/// One page of one execution. Loop-bound.
struct IndexAccess {
  typealias Answer = SelectRequest.Answer
  typealias Matches = (Result<IndexMatches, RequestFailure>) -> Void

  static var damaged: RequestFailure { .readFailure(.one, received: 0, required: 1, failures: [], hasData: false) }

  let request: SelectRequest
  let path: any IndexPath

  var trace: RequestTrace? { request.timing.trace }

  /// Whether one replica's answer is enough for a row.
  var asksOneReplica: Bool {
    request.engine.metadata.requiredReplicas(request.scanConsistency, keyspace: request.select.table.keyspace) == 1
  }

  /// - Parameter isProbe: as `LookupRequest.isProbe`.
  func lookUp(_ lookup: IndexLookup, isProbe: Bool = false, _ completion: @escaping Matches) {
    let table = request.select.table
    var asked = LookupRequest(
      keyspace: table.keyspace, lookup: lookup, consistency: request.scanConsistency, deadline: request.readDeadline,
      trace: trace)
    if case .between = lookup.terms { asked.isInTokenOrder = table.viewSource == nil && !isProbe }
    asked.isProbe = isProbe
    asked.lookup.workload = request.workload
    path.lookUp(asked, completion: completion)
  }

  /// Reads in one go what this node can answer by itself, and the rest side by side, a few at a time.
  /// - Parameter completion: gets the answers to the first commands. It ends early where they have grown long.
  func read(
    _ commands: ArraySlice<ReadCommand>, _ completion: @escaping (Result<[ReadResponse], RequestFailure>) -> Void
  ) {
    SideBySideReads(commands, self, completion: completion).proceed()
  }
}

extension ReadResponse {
  static var empty: ReadResponse { ReadResponse(partitions: [], hasMore: false) }

  fileprivate var byteCount: Int { partitions.reduce(0) { $0 + $1.byteCount } }
}

/// Answers may come within the asking, so it loops instead of recursing.
private final class SideBySideReads {
  private var unasked: ArraySlice<ReadCommand>
  private let access: IndexAccess
  private let completion: (Result<[ReadResponse], RequestFailure>) -> Void
  private var responses: [ReadResponse] = []
  private var failure: RequestFailure?
  private var bytes = 0
  private var awaited = 0
  private var isAsking = false

  init(
    _ commands: ArraySlice<ReadCommand>, _ access: IndexAccess,
    completion: @escaping (Result<[ReadResponse], RequestFailure>) -> Void
  ) {
    unasked = commands
    self.access = access
    self.completion = completion
    responses.reserveCapacity(commands.count)
  }

  func proceed(hasTurn: Bool = false) {
    isAsking = true
    let request = access.request
    var hasTurn = hasTurn
    while awaited < SelectRun.maxReadsAtOnce, failure == nil, bytes < ReadResponse.portionBytes,
      let command = unasked.first
    {
      if let response = request.readAtOnce(command) {
        bytes += response.byteCount
        responses.append(response)
      } else if !hasTurn, awaited == 0, let scheduler = request.engine.scheduler, !scheduler.mayRun(request.workload),
        access.asksOneReplica
      {
        // One task for all rows, or each would wait in the replica's queue by itself.
        return scheduler.enqueue(request.workload, bytes: bytes) { self.proceed(hasTurn: true) }
      } else {
        let index = responses.count
        responses.append(.empty)
        awaited += 1
        request.askReplicas(command) { self.take($0, at: index) }
      }
      hasTurn = false
      unasked.removeFirst()
    }
    isAsking = false
    if awaited == 0 { completion(failure.map { .failure($0) } ?? .success(responses)) }
  }

  private func take(_ result: Result<ReadResponse, RequestFailure>, at index: Int) {
    switch result {
    case .success(let response):
      responses[index] = response
      bytes += response.byteCount
    case .failure(let reason): failure = failure ?? reason
    }
    awaited -= 1
    if awaited == 0, !isAsking { proceed() }
  }
}
