// A change rereads its title, and leaves the same page as reading the whole profile.

import Access
import Base
import Branding
import Query
import Sessions
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Viewers
import Web

@testable import Home

/// Counts the rows that are read, and fails statements on demand.
private final class WatchedStore: StatementRunner {
  let engine: EngineRunner
  var rowCount = 0
  var failingText: String?

  init(_ bed: TestBed) { engine = EngineRunner(engine: bed.engine) }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    if let failingText, cql.contains(failingText) { return completion(.failure(.request(.overloaded("late")))) }
    engine.run(cql, values, options, for: principal) { result in
      self.rowCount += (try? result.get().count) ?? 0
      completion(result)
    }
  }
}

@Suite struct TasteUpdateTests {
  private static let viewings = 150

  private let company: Company
  private let store: WatchedStore
  private let session: AvailableSession
  /// Those of two other nodes.
  private let writers: [ProfileEpochs]
  private let profile = Company.id(1)

  /// The profile has seen f0 to f149, all but each tenth to the end, and has listed f100 to f139.
  init() throws {
    let company = try Company()
    self.company = company
    store = WatchedStore(company.bed)
    let session = AvailableSession(session: Session(runner: store, principal: .anonymous), clock: company.loop.clock)
    self.session = session
    writers = (0..<2).map { _ in ProfileEpochs(session: session, entropy: company.loop.world.entropy) }
    for number in 0..<200 {
      company.add(title: "f\(number)") { film in
        film.genres = ["Drama"]
        film.year = 2000 - Int64(number)
      }
      company.shelf.set(rights: nil, isEncoded: true, of: "f\(number)")
    }
    for number in 0..<Self.viewings { try write(viewing("f\(number)", isCompleted: number % 10 > 0)) }
    for number in 100..<140 { try write([listing("f\(number)")]) }
    company.serve(
      HomeService(session: session, shelf: company.shelf, world: company.loop.world, brand: Brand()) { nil })
    company.pass(seconds: 1)
    try #require(try page().rowCount > Self.viewings)
  }

  private func viewing(_ id: String, isCompleted: Bool) -> [SimpleStatement] {
    let bookmark = Bookmark(episodeID: nil, positionMilliseconds: 3_000_000, isCompleted: isCompleted)
    return [
      ViewingTable.setBookmark(bookmark, of: id, profileID: profile, atMilliseconds: company.now),
      ViewingTable.setViewing(bookmark, of: id, profileID: profile, atMilliseconds: company.now),
    ]
  }

  private func listing(_ id: String) -> SimpleStatement {
    ListRows.insert(id, profileID: profile, atMilliseconds: company.now)
  }

  private func write(_ statements: [SimpleStatement]) throws {
    _ = try company.loop.run { try await session.execute(statements) }
    company.loop.clock.advance(.milliseconds(1))
  }

  private func change(_ kind: ProfileChange.Kind, of id: String, _ statements: [SimpleStatement], by writer: Int = 0)
    throws
  {
    try write(statements)
    try company.loop.run { try await writers[writer].advance(profile, after: ProfileChange(kind, of: id)) }
  }

  private func dislike(_ id: String, by writer: Int = 0) throws {
    try change(.mark, of: id, [Marks.set(.down, of: id, profileID: profile)], by: writer)
  }

  private func page() throws -> (rows: [String: [String]], rowCount: Int) {
    store.rowCount = 0
    let rows = try #require(try company.ask(.get, "home").json?["rows"]?.array)
    return (Dictionary(rows.map { ($0["id"]?.string ?? "", $0.texts("videos")) }) { $1 }, store.rowCount)
  }

  @Test func aLongHistoryIsLeftOutOfDiscovery() throws {
    let offered = try #require(try company.ask(.get, "home/rows/for_you?whole=true").json).texts("videos")
    let new = try #require(try company.ask(.get, "home/rows/new_releases?whole=true").json).texts("videos")
    #expect(Set(offered + new).isDisjoint(with: (0..<Self.viewings).map { "f\($0)" }))
    #expect(try page().rows["continue_watching"] == (3..<15).reversed().map { "f\($0)0" })
  }

  @Test func changesAtOtherNodesRereadOnlyTheirTitles() throws {
    try dislike("f150")
    try change(.viewing, of: "f140", viewing("f140", isCompleted: true), by: 1)
    try change(.viewing, of: "f160", viewing("f160", isCompleted: false))
    try change(.list, of: "f170", [listing("f170")], by: 1)
    try change(.list, of: "f139", [Marks.note(.unlisted, of: "f139", profileID: profile, atMilliseconds: company.now)])
    try change(.mark, of: "f120", [Marks.note(.hidden, of: "f120", profileID: profile, atMilliseconds: company.now)])
    let updated = try page()
    #expect(updated.rowCount < 60)
    #expect(updated.rows["continue_watching"]?.prefix(3) == ["f160", "f130", "f110"])
    #expect(updated.rows["my_list"]?.prefix(2) == ["f170", "f138"] && !updated.rows.values.joined().contains("f150"))
    try company.loop.run { try await writers[0].advance(profile) }
    let whole = try page()
    #expect(whole.rowCount > Self.viewings && whole.rows == updated.rows)
    try dislike("f151")
    #expect(try page().rowCount == 2)
  }

  @Test(arguments: ["another release", "a lost log", "too many", "two at once", "a removal"])
  func aChangeThatIsNotLoggedIsFoundBehindOneThatIs(cause: String) throws {
    try write([ViewingTable.deleteBookmark(of: "f130", profileID: profile)])
    try company.cql("DELETE FROM marquee.viewing_history WHERE profile_id = \(profile) AND watched_at > 0")
    let unnoticed = ProfileChange(.viewing, of: "f130")
    switch cause {
    case "another release":
      try company.cql("UPDATE marquee.profile_epochs SET epoch = 5 WHERE profile_id = \(profile) AND writer = 1")
    case "a lost log":
      store.failingText = "INTO marquee.profile_changes"
      try company.loop.run { try await writers[0].advance(profile, after: unnoticed) }
      store.failingText = nil
    case "too many":
      for _ in 0..<40 { try dislike("f151") }
      try change(.viewing, of: "f130", [])
    case "two at once":
      try company.loop.run {
        _ = try await company.loop.world.spawner.map([ProfileChange(.mark, of: "f1"), unnoticed], atOnce: 2) {
          try await writers[0].advance(profile, after: $0)
        }
      }
    default: try company.loop.run { try await writers[0].advance(profile) }
    }
    try dislike("f150")
    #expect(try page().rows["continue_watching"]?.prefix(2) == ["f140", "f120"])
  }

  @Test func updatesDoNotPutOffReadingEverything() throws {
    company.loop.clock.advance(.seconds(400))
    try dislike("f150")
    #expect(try page().rowCount == 2)
    company.loop.clock.advance(.seconds(400))
    #expect(try page().rowCount > Self.viewings)
  }
}
