// From viewings in the store to the same recommender on every node.

import Base
import Recommend
import Sessions
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Viewers
import Web

@testable import Training

@Suite struct TrainingTests {
  private let company: Company

  init() throws {
    company = try Company()
    for id in ["a", "b", "c"] { company.add(title: id) }
  }

  private func node(_ name: String, trains: Bool) -> TrainingService {
    let service = TrainingService(
      session: company.session, shelf: company.shelf, world: company.loop.world, holder: name)
    company.serve(service, owns: trains)
    return service
  }

  private func watch(_ ids: [String], _ person: Int, tells: Bool = true) throws {
    for id in ids {
      try company.cql(
        "INSERT INTO marquee.viewing_history (profile_id, watched_at, video_id, completed)"
          + " VALUES (\(Company.id(person)), 1, '\(id)', true)")
    }
    let epochs = ProfileEpochs(session: company.session, entropy: company.loop.world.entropy)
    if tells { try company.loop.run { try await epochs.advance(Company.id(person)) } }
  }

  private func best(_ node: TrainingService) -> String? {
    node.current?.recommender.recommendations(after: [SeenTitle("a")], limit: 1).first?.id
  }

  @Test func oneTrainsAndAllAnswer() throws {
    let (trainer, other) = (node("1", trains: true), node("2", trains: false))
    try watch(["a", "b"], 1)
    company.pass(seconds: 60)
    #expect(
      best(other) == "b" && other.current?.version == 1 && trainer.current?.recommender == other.current?.recommender)
    for person in 2...3 { try watch(["a", "c"], person) }
    // Only the profiles that have changed are read again.
    for person in 4...9 { try watch(["a", "b"], person, tells: false) }
    company.pass(seconds: 20)
    #expect(best(other) == "c" && company.bed.rows("SELECT version FROM marquee.recommender_parts") == ["2"])
    #expect(try company.operate(.post, "/recommender/training").status == 202)
    company.pass(seconds: 10)
    #expect(try best(trainer) == "b" && company.operate(.get, "/recommender").json?["viewings"] == 18)
  }

  @Test func aDeadTrainersLeaseRunsOut() throws {
    try watch(["a", "b"], 1)
    try company.cql(
      "INSERT INTO marquee_strong.recommenders (name, fence, holder, held_until)"
        + " VALUES ('home', 7, 'dead', \(company.now + 30_000))")
    let trainer = node("1", trains: true)
    company.pass(seconds: 25)
    #expect(trainer.current == nil)
    company.pass(seconds: 25)
    #expect(trainer.current?.version == 8)
  }

  @Test func whoHasLostTheLeasePublishesNothing() throws {
    try watch(["a", "b"], 1)
    let trainer = node("1", trains: true)
    let round = JobRound(spawner: company.loop.world.spawner) { _ in true }
    let outcome = company.loop.world.start { try await trainer.trainIfDue(round) }
    // Up to where it waits for the worker.
    while company.loop.executor.run() {}
    #expect(company.bed.rows("SELECT fence FROM marquee_strong.recommenders") == ["1"])
    try company.cql("UPDATE marquee_strong.recommenders SET fence = 2 WHERE name = 'home' IF fence = 1")
    company.loop.drain()
    try outcome.get()
    #expect(trainer.current == nil && company.bed.rows("SELECT version FROM marquee_strong.recommenders") == ["null"])
  }

  @Test func methodsAreMeasuredOnWhatIsHeldBack() {
    // Seven circles of people, each with six titles of its own.
    let likings = (0..<300).map { person in
      (Company.id(person), Dictionary(uniqueKeysWithValues: (0..<6).map { (Int32(person % 7 * 6 + $0), Float(1)) }))
    }
    let report = Lesson(Dictionary(uniqueKeysWithValues: likings), ids: (0..<42).map { "\($0)" }).report.json
    let gains = report["measures"]?.array?.compactMap { $0["ndcg_at_10"]?.number } ?? []
    #expect(report["method"] == "ease" && gains.count == 3 && gains[0] < 0.5 && gains[2] == 1)
  }
}
