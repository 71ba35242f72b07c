import Access
import Base
import Ring
import Sessions
import TestWorld
import Testing
import World

/// Fails at the levels given, and keeps what it was asked and what it answered, in order.
private final class Script: StatementRunner {
  var failures: [Consistency: QueryFailure] = [:]
  var asked: [SessionOptions] = []
  var events: [String] = []
  private let completions: Completions

  init(_ completions: Completions) { self.completions = completions }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    asked.append(options)
    events.append("ask \(cql)")
    let failure = failures[options.consistency]
    completions.add {
      self.events.append("answer \(cql)")
      completion(failure.map { .failure($0) } ?? .success(.none))
    }
  }
}

@Suite struct AvailableSessionTests {
  private let loop = TestLoop()
  private let script: Script

  init() { script = Script(loop.completions) }

  private func execute(_ texts: [String]) throws -> [Rows] {
    let session = AvailableSession(session: Session(runner: script, principal: .anonymous), clock: loop.clock)
    return try loop.run { try await session.execute(texts.map { SimpleStatement($0) }) }
  }

  static let lacks: [QueryFailure] = [
    .request(.unavailable(.localQuorum, required: 2, alive: 1)),
    .request(.readTimeout(.localQuorum, received: 1, required: 2, hasData: true)),
    .request(.writeTimeout(.localQuorum, received: 1, required: 2, .simple)),
    .request(.readFailure(.localQuorum, received: 1, required: 2, failures: [], hasData: true)),
    .request(.writeFailure(.localQuorum, received: 1, required: 2, failures: [], .simple)),
  ]

  @Test(arguments: lacks) func oneReplicaAnswersWhereAQuorumDoesNot(failure: QueryFailure) throws {
    script.failures[.localQuorum] = failure
    #expect(try execute(["a"]).count == 1)
    #expect(script.asked.map(\.consistency) == [.localQuorum, .one])
    // Written twice, it is the same write.
    #expect(script.asked[0].timestampMicroseconds == loop.clock.wallMicroseconds)
    #expect(script.asked[1].timestampMicroseconds == loop.clock.wallMicroseconds)
  }

  @Test(arguments: [
    QueryFailure.syntax("x"), .invalid("x"), .unauthorized("x"), .request(.overloaded("x")), .server("x"),
  ])
  func whatIsWrongAtAQuorumIsNotTriedAgain(failure: QueryFailure) {
    script.failures[.localQuorum] = failure
    #expect(throws: failure) { try execute(["a"]) }
    #expect(script.asked.count == 1)
  }

  @Test func withoutAnyReplicaTheLastFailureIsTold() {
    let last = QueryFailure.request(.unavailable(.one, required: 1, alive: 0))
    script.failures = [.localQuorum: Self.lacks[0], .one: last]
    #expect(throws: last) { try execute(["a", "b"]) }
    #expect(script.asked.count == 4)
  }

  @Test func statementsRunSideBySide() throws {
    #expect(try execute(["a", "b", "c"]).count == 3)
    #expect(script.events == ["ask a", "ask b", "ask c", "answer a", "answer b", "answer c"])
    #expect(Set(script.asked.map(\.timestampMicroseconds)).count == 1)
  }
}
