// A query engine over the memory replica, with a clock that stands still, and results as text.

import Access
import Base
import CQL
import Data
import Metadata
import Query
import Ring
import Sessions
import TestWorld
import World

/// Changes the schema here and now, and keeps the changes as a log would.
public final class LocalChanger: SchemaChanger {
  let metadata: Metadata
  private let secret: [UInt8]
  public private(set) var log: [[UInt8]] = []

  public init(metadata: Metadata, secret: UInt8 = 7) {
    self.metadata = metadata
    self.secret = [UInt8](repeating: secret, count: 32)
  }

  public func change(_ change: SchemaChange, completion: @escaping (SchemaOutcome) -> Void) {
    let old = metadata.snapshot.cluster
    var change = change
    if !change.newSecret.isEmpty { change.newSecret = secret }
    do throws(SchemaConflict) {
      let next = try old.applying(change)
      metadata.adopt(next)
      var writer = ByteWriter()
      change.encode(to: &writer)
      log.append(writer.take())
      completion(next === old ? .unchanged : .changed)
    } catch { completion(.conflict(error)) }
  }
}

extension EngineOwner {
  /// For an engine without a node.
  public static func standalone(
    hashPassword: @escaping HashPassword = { _, _ in preconditionFailure("this test must supply hashPassword") }
  ) -> EngineOwner {
    let facts = NodeFacts(
      settings: [:], indexes: { [] }, ipAddress: \.address, driverAddress: \.address, schemaVersion: { _ in nil },
      sizeEstimates: { _, _ in [] }, diskBytes: { _ in 0 })
    return EngineOwner(
      facts: facts, clockSkew: { nil }, isPersonal: { _ in false }, protectedTables: [:], hashPassword: hashPassword)
  }
}

public final class TestBed {
  public let clock: TestClock
  public let replica = MemoryReplica()
  public let metadata: Metadata
  public let changer: LocalChanger
  public let engine: QueryEngine
  public var keyspace: String?

  public static let members = (1...3).map { number in
    let id = UUID(random: 0xABCD, UInt64(number))
    return Member(
      hostID: id, address: "127.0.0.\(number)", datacenter: "datacenter1", rack: "rack1",
      tokens: Member.tokens(for: id, count: 4))
  }

  /// - Parameter data: in place of the memory replica.
  public init(
    _ statements: String..., keyspace: String? = "k", data: (any DataPath)? = nil, secret: UInt8 = 7,
    clock: TestClock = TestClock(now: Instant(nanoseconds: 0), wallMicroseconds: 1_700_000_000_000_000),
    authorizer: Authorizer = Authorizer(), owner: EngineOwner = .standalone()
  ) {
    self.clock = clock
    metadata = Metadata(
      snapshot: ClusterSnapshot(
        clusterName: "Test Cluster", localHostID: Self.members[0].hostID, cluster: .empty,
        ring: TokenRing(members: Self.members)))
    changer = LocalChanger(metadata: metadata, secret: secret)
    engine = QueryEngine(
      metadata: metadata, data: data ?? replica, changer: changer, authorizer: authorizer, owner: owner, clock: clock,
      entropy: TestEntropy(seed: 7))
    replica.wallMicroseconds = { clock.wallMicroseconds }
    replica.table = { [metadata] in metadata.snapshot.schema.table(id: $0) }
    if let keyspace {
      require(
        "CREATE KEYSPACE \(keyspace) WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}")
      self.keyspace = keyspace
    }
    for statement in statements { require(statement) }
  }

  private func require(_ statement: String) {
    if case .failure(let failure) = result(statement) { preconditionFailure("\(statement): \(failure.message)") }
  }

  // MARK: - Running

  public func result(_ text: String, _ change: (inout QueryOptions) -> Void = { _ in }) -> Result<
    QueryResult, QueryFailure
  > {
    var options = QueryOptions(principal: .anonymous, keyspace: keyspace)
    change(&options)
    var answer: Result<QueryResult, QueryFailure>?
    engine.execute(text, options) {
      precondition(answer == nil, "two answers to \(text)")
      answer = $0
    }
    guard let answer else { preconditionFailure("no answer to \(text)") }
    if case .success(let result) = answer, case .setKeyspace(let name) = result.body { keyspace = name }
    return answer
  }

  /// Rows as text, values joined by "|"; a failure as one line.
  public func rows(_ text: String, _ change: (inout QueryOptions) -> Void = { _ in }) -> [String] {
    switch result(text, change) {
    case .failure(let failure): ["\(Self.name(failure)): \(failure.message)"]
    case .success(let result): Self.lines(result)
    }
  }

  /// A failure's kind and words; "" when there was none.
  public func error(_ text: String, _ change: (inout QueryOptions) -> Void = { _ in }) -> String {
    switch result(text, change) {
    case .failure(let failure): "\(Self.name(failure)): \(failure.message)"
    case .success: ""
    }
  }

  /// All pages of a statement: each page's rows.
  public func pages(
    _ text: String, size: Int, _ change: (inout QueryOptions) -> Void = { _ in }
  ) -> [[String]] {
    var pages: [[String]] = []
    var state: [UInt8]?
    repeat {
      guard
        case .success(let result) = result(
          text,
          {
            change(&$0)
            $0.pageSize = size
            $0.pagingState = state
          }),
        case .rows(let rows) = result.body
      else { return pages + [["failed"]] }
      pages.append(Self.lines(result))
      state = rows.pagingState
    } while state != nil && pages.count < 1000
    return pages
  }

  private static func name(_ failure: QueryFailure) -> String {
    switch failure {
    case .syntax: "syntax"
    case .invalid: "invalid"
    case .configuration: "configuration"
    case .alreadyExists: "exists"
    case .unauthorized: "unauthorized"
    case .protocolViolation: "protocol"
    default: "0x" + String(failure.code, radix: 16)
    }
  }

  public static func lines(_ result: QueryResult) -> [String] {
    switch result.body {
    case .void: return ["void"]
    case .setKeyspace(let name): return ["use \(name)"]
    case .schemaChange(let event):
      return ["\(event.change.rawValue) \(event.target.rawValue) \(event.keyspace) \(event.name)"]
    case .rows(let rows):
      var lines: [String] = []
      rows.cells.bytes.withReader { (reader: inout ByteReader) in
        for _ in 0..<rows.rowCount {
          var values: [String] = []
          for column in rows.columns.columns {
            guard let length = try? reader.int32(), length >= 0 else {
              values.append("null")
              continue
            }
            values.append(column.type.text(of: try? reader.bytes(Int(length))))
          }
          lines.append(values.joined(separator: "|"))
        }
        precondition(reader.isAtEnd, "bytes behind the last row")
      }
      return lines
    }
  }
}
