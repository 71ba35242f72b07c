// What becomes of a request: the engine runs it, and its result goes out as a frame.

import Base
import Frames
import Query
import Sessions
import World

extension CQLConnection {
  /// - Parameter stream: the request's; its answer has the same.
  func run(_ request: Request, stream: Int16, isTraced: Bool) {
    if case .prepare(let text, let keyspace) = request {
      listener.counters.count(.prepare)
      prepare(text, keyspace: keyspace ?? core.keyspace, stream: stream)
      return answered()
    }
    guard begin(request.opcode, stream) else { return answered() }
    let origin = session?.beginRequest(at: listener.world.clock.now)
    switch request {
    case .query(let text, let parameters):
      listener.engine.execute(
        text, options(parameters, origin, isTraced),
        completion: completion(stream, origin, skipsMetadata: parameters.skipsMetadata))
    case .execute(let id, let metadataID, let parameters):
      listener.engine.execute(
        id: id, options(parameters, origin, isTraced),
        completion: completion(stream, origin, skipsMetadata: parameters.skipsMetadata, metadataID: metadataID))
    case .batch(let batch): run(batch, origin, stream: stream, isTraced: isTraced)
    case .options, .startup, .authResponse, .register, .prepare:
      preconditionFailure("\(request.opcode.name) is to be run")
    }
  }

  /// Counts a request as under way on the node; refuses it where there are too many.
  private func begin(_ opcode: Opcode, _ stream: Int16) -> Bool {
    guard listener.counters.began(opcode, max: listener.configuration.maxInFlight) else {
      let text = "\(listener.counters.inFlightNow) requests are in flight on this node; retry later"
      answer(stream, ErrorMessage(.overloaded, text))
      return false
    }
    return true
  }

  @inline(__always)
  private func options(_ parameters: QueryParameters, _ origin: RequestOrigin?, _ isTraced: Bool) -> QueryOptions {
    QueryOptions(
      parameters, principal: core.principal, keyspace: core.keyspace, isTraced: isTraced,
      client: isTraced ? stream?.peer.host : nil, receiver: self, origin: origin)
  }

  private func prepare(_ text: String, keyspace: String?, stream: Int16) {
    do throws(QueryFailure) {
      let statement = try listener.engine.prepare(text, keyspace: keyspace)
      let columns = statement.resultColumns
      core.prepared(columns)
      output {
        writer(stream).prepared(
          id: statement.id.bytes, resultMetadataID: (columns ?? .none).id ?? [],
          markers: statement.variables.columns,
          partitionKeyIndices: statement.partitionKeyIndexes.map(Int.init),
          resultColumns: columns?.columns, isMarked: core.marksConditional && statement.isConditional, to: &$0)
      }
    } catch {
      answer(stream, ErrorMessage(error))
    }
  }

  private func run(_ batch: BatchRequest, _ origin: RequestOrigin?, stream: Int16, isTraced: Bool) {
    let members = batch.statements.map { statement in
      switch statement.source {
      case .text(let text): BatchMember.text(text, .positional(statement.values))
      case .prepared(let id): BatchMember.prepared(id: id, .positional(statement.values))
      }
    }
    let parameters = QueryParameters(
      consistency: batch.consistency, serialConsistency: batch.serialConsistency,
      defaultTimestampMicroseconds: batch.defaultTimestampMicroseconds, keyspace: batch.keyspace,
      nowInSeconds: batch.nowInSeconds)
    let kind: BatchKind =
      switch batch.kind {
      case .logged: .logged
      case .unlogged: .unlogged
      case .counter: .counter
      }
    listener.engine.batch(
      kind, members, options(parameters, origin, isTraced),
      completion: completion(stream, origin, skipsMetadata: false))
  }

  // MARK: Results

  /// Answers one request; after the connection is gone it goes nowhere.
  /// - Parameter metadataID: of the result's metadata that the client has (v5's EXECUTE).
  private func completion(
    _ stream: Int16, _ origin: RequestOrigin?, skipsMetadata: Bool, metadataID: [UInt8]? = nil
  ) -> (Result<QueryResult, QueryFailure>) -> Void {
    { [self] result in
      listener.counters.ended()
      if let origin { session?.end(origin) }
      switch result {
      case .success(let result): answer(stream, result, skipsMetadata: skipsMetadata, metadataID: metadataID)
      case .failure(.request(.unavailable)) where listener.isUnsure():
        answer(
          stream,
          ErrorMessage(.overloaded, "This node has just started and has not reached all its peers; try another node"))
      case .failure(let failure): answer(stream, ErrorMessage(failure))
      }
      answered()
    }
  }

  private func answer(_ stream: Int16, _ result: QueryResult, skipsMetadata: Bool, metadataID: [UInt8]?) {
    var writer = writer(stream)
    writer.traceID = result.traceID
    switch result.body {
    case .void: output { writer.void(warnings: result.warnings, to: &$0) }
    case .setKeyspace(let name):
      core.keyspace = name
      output { writer.setKeyspace(name, warnings: result.warnings, to: &$0) }
    case .schemaChange(let event):
      output { writer.schemaChange(SchemaChangeMessage(event), warnings: result.warnings, to: &$0) }
    case .rows(let rows):
      let metadata: EncodedMetadata?
      var newID: [UInt8]?
      switch core.metadata(of: rows.columns, isSkipped: skipsMetadata, knownID: metadataID) {
      case .unprepared(let statement): return answer(stream, ErrorMessage(.unprepared(id: statement)))
      case .leftOut: metadata = nil
      case .told(let id):
        metadata = listener.metadataCache.encoded(rows.columns, core.version)
        newID = id
      }
      output {
        writer.rows(
          columnCount: rows.columns.count, metadata: metadata, newMetadataID: newID, pagingState: rows.pagingState,
          rowCount: rows.rowCount, cells: rows.cells.bytes, warnings: result.warnings, to: &$0)
      }
    }
  }
}
