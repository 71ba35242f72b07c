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
    var found: [ReadResponse] = []
    var bytes = 0
    func readWave() {
      let wave = commands.dropFirst(found.count).prefix(SelectRun.maxReadsAtOnce)
      guard !wave.isEmpty, bytes < ReadResponse.portionBytes else { return completion(.success(found)) }
      var results = [Result<ReadResponse, RequestFailure>?](repeating: nil, count: wave.count)
      var left = wave.count
      for (index, command) in wave.enumerated() {
        readTable(command) { result in
          results[index] = result
          left -= 1
          guard left == 0 else { return }
          for case let result? in results {
            guard case .success(let response) = result else { return completion(result.map { _ in [] }) }
            found.append(response)
            bytes = response.partitions.reduce(bytes) { $0 + $1.byteCount }
          }
          readWave()
        }
      }
    }
    readWave()
  }
}

extension ReadResponse {
  static var empty: ReadResponse { ReadResponse(partitions: [], hasMore: false) }
}
