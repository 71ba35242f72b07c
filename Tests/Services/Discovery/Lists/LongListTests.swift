// A change to one title reads few rows, however many the profile has, and the limits still hold.

import Access
import Base
import Query
import Sessions
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import Lists

private final class RowCounter: StatementRunner {
  let engine: EngineRunner
  var count = 0

  init(_ bed: TestBed) { engine = EngineRunner(engine: bed.engine) }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    engine.run(cql, values, options, for: principal) { result in
      self.count += (try? result.get().count) ?? 0
      completion(result)
    }
  }
}

@Suite struct LongListTests {
  private let company: Company
  private let rows: RowCounter
  private let service: ListService
  private let profile = Company.id(1)

  init() throws {
    company = try Company()
    for id in ["a", "b", "c", "t5"] { company.add(title: id) }
    rows = RowCounter(company.bed)
    let session = AvailableSession(session: Session(runner: rows, principal: .anonymous), clock: company.loop.clock)
    service = ListService(session: session, shelf: company.shelf, world: company.loop.world, titles: company)
    company.serve(service)
  }

  private func write(_ statements: [SimpleStatement]) throws {
    _ = try company.loop.run { try await company.session.execute(statements) }
  }

  private func list(_ numbers: Range<Int>) throws {
    try write(numbers.map { ListRows.insert("t\($0)", profileID: profile, atMilliseconds: Int64($0)) })
  }

  private func rate(_ id: String) throws -> SiteAnswer { try company.ask(.put, "ratings/\(id)", #""thumb":"up""#) }

  @Test func aChangeReadsOneMarkAndTheNewestListRows() throws {
    try list(0..<300)
    try write((0..<600).map { Marks.set(.up, of: "t\($0)", profileID: profile) })
    #expect(try rate("a").status == 204 && company.ask(.put, "my-list/a").status == 204)
    rows.count = 0
    #expect(try rate("b").status == 204 && rate("t5").status == 204 && rows.count == 1)
    #expect(try company.ask(.put, "my-list/c").status == 204 && rows.count == 1 + ListRows.newestCount)
    #expect(try company.ask(.put, "my-list/t5").status == 204 && company.ask(.delete, "my-list/a").status == 204)
    #expect(rows.count < 4 * ListRows.newestCount)
    #expect(try company.ask(.get, "my-list").json?.texts("videos") == ["t5", "c"])
  }

  @Test func aLookUpSeesWhatOthersHaveWritten() throws {
    let lookup = MarkLookup(session: company.session)
    func isListed(_ id: String) throws -> Bool {
      try company.loop.run { try await !lookup.find(id, of: profile).listings.isEmpty }
    }
    try list(0..<100)
    #expect(try isListed("t5") && isListed("t6") && !isListed("t100"))
    try list(100..<101)
    try company.cql("DELETE FROM marquee.my_list WHERE profile_id = \(profile) AND added_at = 5")
    try write([Marks.note(.unlisted, of: "t6", profileID: profile, atMilliseconds: company.now)])
    #expect(try !isListed("t5") && !isListed("t6") && isListed("t7") && isListed("t100"))
    try list(101..<140)
    #expect(try isListed("t101"))
  }

  @Test func aListThatAnotherNodeFillsIsFull() throws {
    try list(0..<(Marks.maxListed - 2))
    #expect(try company.ask(.put, "my-list/a").status == 204)
    try write([ListRows.insert("b", profileID: profile, atMilliseconds: company.now)])
    #expect(try company.ask(.put, "my-list/c").problem == "list-full" && company.ask(.put, "my-list/t5").status == 204)
    #expect(try company.ask(.delete, "my-list/b").status == 204 && company.ask(.put, "my-list/c").status == 204)
  }

  @Test func marksHaveALimit() throws {
    try write((1..<Marks.maxMarked).map { Marks.set(.up, of: "t\($0)", profileID: profile) })
    #expect(try rate("a").status == 204 && rate("b").problem == "marks-full" && rate("t5").status == 204)
    #expect(try company.ask(.delete, "ratings/a").status == 204 && rate("b").status == 204)
  }

  @Test func theLogOfChangesIsExportedAndErased() throws {
    #expect(try rate("a").status == 204)
    let person = Person(userID: profile, profileIDs: [profile])
    let data = try company.loop.run { try await service.data(about: person, before: .max) }[0].value[0]
    #expect(data?["recently_changed_titles"] == .array(["a"]))
    try company.loop.run { try await service.forget(profile: profile) }
    #expect(company.bed.rows("SELECT * FROM marquee.profile_changes").isEmpty)
  }
}
