// What requests and background jobs do when only one replica answers.

import Base
import Sessions
import TestWeb
import TestWorld
import Testing
import Web
import World

@Suite struct OutagePolicyTests {
  private let loop = TestLoop()
  private let store = TableStore()
  private let session: AvailableSession

  init() {
    session = AvailableSession(session: Session(runner: store, principal: .service("test")), clock: loop.clock)
    store.failures["*"] = [.localQuorum: .request(.unavailable(.localQuorum, required: 2, alive: 1))]
  }

  private func read(_ session: AvailableSession) async throws {
    _ = try await session.execute("SELECT text FROM marquee.notes")
  }

  private func runJob(acceptsOneReplica: Bool = false, _ round: @escaping (JobRound) async throws -> Void) throws {
    let job = BackgroundJob("sweep", every: .seconds(1), acceptsOneReplica: acceptsOneReplica, round: round)
    try loop.run { try await job.runOnce(in: loop.world) }
  }

  private var askedOneReplica: Bool { store.runs.contains { $0.consistency == .one } }

  @Test func aRequestGoesOnWithOneReplica() throws {
    try loop.run { try await read(session) }
    #expect(store.runs.map(\.consistency) == [.localQuorum, .one])
  }

  @Test func aRequestCanRequireAQuorum() {
    #expect(throws: QueryFailure.self) { try loop.run { try await read(session.needingQuorum) } }
    #expect(throws: QueryFailure.self) {
      try loop.run { try await OutagePolicy.requiringQuorum { try await read(session) } }
    }
    #expect(!askedOneReplica)
  }

  @Test func aJobThrowsAndSoDoItsTasks() {
    let failure = #expect(throws: QueryFailure.self) { try runJob { _ in try await read(session) } }
    #expect(failure?.lacksReplicas == true)
    #expect(throws: QueryFailure.self) {
      try runJob { await $0.concurrently([1, 2]) { _ in try await read(session) } }
    }
    #expect(store.runs.count == 3 && !askedOneReplica)
  }

  @Test func aJobOrItsSessionCanAcceptOneReplica() throws {
    try runJob(acceptsOneReplica: true) { _ in try await read(session) }
    try runJob { _ in try await read(session.acceptingOneReplica.sharing(maxAge: .seconds(1))) }
    #expect(store.runs.count { $0.consistency == .one } == 2)
  }

  @Test func aSessionThatNeedsAQuorumOverridesItsJob() {
    #expect(throws: QueryFailure.self) {
      try runJob(acceptsOneReplica: true) { _ in try await read(session.needingQuorum) }
    }
  }

  @Test func aJobsPolicyEndsWithItsRound() throws {
    try loop.run {
      try await BackgroundJob("idle", every: .seconds(1)) { _ in }.runOnce(in: loop.world)
      try await read(session)
    }
    #expect(askedOneReplica)
  }

  @Test(arguments: [true, false]) func workLearnsWhetherItsInnerWorkHadAQuorum(hasQuorum: Bool) throws {
    if hasQuorum { store.failures = [:] }
    try runJob { _ in
      let outer = try await OutagePolicy.acceptingOneReplica {
        try await OutagePolicy.acceptingOneReplica { try await read(session) }.hadQuorum
      }
      #expect(outer.value == hasQuorum && outer.hadQuorum == hasQuorum)
    }
  }

  @Test func aWrongStatementIsNotTriedAgain() {
    store.failures["*"] = [.localQuorum: .invalid("no")]
    #expect(throws: QueryFailure.self) { try loop.run { try await read(session.acceptingOneReplica) } }
    #expect(!askedOneReplica)
  }
}
