import Base
import HTTP
import Ring
import Sessions
import TestWeb
import TestWorld
import Testing
import World

@testable import Web

@Suite struct RequestContextTests {
  private let loop = TestLoop()
  private let store = TableStore()

  /// What a request that asks these tables is told.
  private func answer(_ tables: [String], isStrong: Bool = false, _ fields: String = "") throws -> SiteAnswer {
    try ask(site(tables, isStrong: isStrong), fields)
  }

  private func ask(_ site: Site, _ fields: String) throws -> SiteAnswer {
    try site.get("/", "Authorization: Bearer \(site.token())" + (fields.isEmpty ? "" : "\r\n" + fields))
  }

  private func site(_ tables: [String], isStrong: Bool = false) -> Site {
    let session = Session(runner: store, principal: .anonymous)
    let available = AvailableSession(session: session, clock: loop.clock, wholeUntil: { 1_799_999_990 })
    let route = Route(.get, "/", access: .user, operation: "a", summary: "", answers: []) { _ in
      for table in tables { _ = try await available.execute("SELECT a FROM marquee.\(table)") }
      if isStrong { _ = try await StrongSession(session: session).read("SELECT a FROM marquee.c") }
      return WebResponse(200)
    }
    return Site(RouteTable([route]), loop: loop)
  }

  @Test func anAnswerIsAsSureAsItsLeastSurePart() throws {
    store.failures["b"] = [.localQuorum: .request(.unavailable(.localQuorum, required: 2, alive: 1))]
    #expect(try answer([]).header("Consistency") == nil)
    #expect(try answer([], isStrong: true).header("Consistency") == "strong")
    #expect(try answer(["a"]).header("Consistency") == "quorum")
    #expect(try answer(["a"], isStrong: true).header("Consistency") == "quorum")
    #expect(try answer(["b", "a"], isStrong: true).header("Consistency") == "one; as-of=@1799999990")
  }

  /// Nobody asks the store for a client that has stopped waiting, and a second replica still gets its time.
  @Test func theStoreKnowsHowLongAClientWaits() throws {
    store.failures["b"] = [.localQuorum: .request(.unavailable(.localQuorum, required: 2, alive: 1))]
    _ = try answer(["b"], "Prefer: respond-async, wait=4")
    _ = try answer(["b"], "Prefer: wait=1000")
    _ = try answer(["b"], "Prefer: wait=soon")
    let waits = store.options.map { $0.deadline.map { $0 - loop.clock.now } }
    #expect(waits == [2, 4, 7.5, 15, 7.5, 15].map { Duration.seconds($0) })
  }

  @Test func aChangeHasNoDeadlineOnceItHasBegunToWrite() throws {
    let session = Session(runner: store, principal: .anonymous)
    var wasAbandoned: [Bool?] = []
    let route = Route(.delete, "/", access: .open, operation: "a", summary: "", answers: []) { _ in
      RequestContext.current?.hasClientLeft = true
      for statement in ["SELECT a FROM marquee.a", "DELETE FROM marquee.a", "SELECT a FROM marquee.a"] {
        _ = try? await session.execute(statement)
        wasAbandoned.append(RequestContext.current?.isAbandoned(now: loop.clock.now))
      }
      return WebResponse(204)
    }
    _ = try Site(RouteTable([route]), loop: loop).ask(.delete, "/", token: "", json: "")
    #expect(store.options.map { $0.deadline != nil } == [true, true, false])
    #expect(wasAbandoned == [true, false, false])
  }

  @Test func whoTracesFindsItInTheStore() throws {
    let trace = "4bf92f3577b34da6a3ce929d0e0e4736"
    let site = site(["a"])
    _ = try ask(site, "traceparent: 00-\(trace)-00f067aa0ba902b7-01")
    _ = try ask(site, "traceparent: 00-\(trace)-00f067aa0ba902b7-00")
    #expect(store.options.map(\.context?.id) == [trace, trace])
    #expect(store.options.map(\.context?.isTraced) == [true, false])
    // A client that asks for it with each request gets it now and then.
    for _ in 0..<20 { _ = try ask(site, "traceparent: 00-\(trace)-00f067aa0ba902b7-01") }
    #expect(store.options.count { $0.context?.isTraced == true } == 5)
  }
}
