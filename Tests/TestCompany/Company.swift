// The services' tables in a query engine, a shelf, and people who ask: for tests of the services that offer titles.

import Base
import HTTP
import Query
import ServicesSchema
import Sessions
import TestStore
import TestWeb
import TestWorld
import Titles
import Web

public final class Company {
  /// A statement of the test's own that the store has refused.
  private struct Refused: Error { var why: String }

  public let loop = TestLoop()
  public let bed: TestBed
  public let shelf: Shelf
  public let session: AvailableSession
  private let runner: EngineRunner
  public var site: Site
  private var jobRunners: [(any Service, JobRunner)] = []

  /// Milliseconds since 1970.
  public var now: Int64 { loop.clock.wallMilliseconds }

  /// With person 1.
  /// - Parameter country: of an IP address.
  public init(country: @escaping (String) -> String? = { _ in nil }) throws {
    bed = TestBed(keyspace: nil, clock: loop.clock)
    runner = EngineRunner(engine: bed.engine)
    session = AvailableSession(session: Session(runner: runner, principal: .service("test")), clock: loop.clock)
    shelf = Shelf(clock: loop.clock, country: country)
    shelf.isWhole = true
    site = Site(RouteTable([]), loop: loop)
    try ServicesSchema.statements(replication: "{'class': 'SimpleStrategy', 'replication_factor': 3}").forEach(cql)
    try add(person: 1)
  }

  /// Starts a service, whose routes are asked from now on.
  /// - Parameter owns: whether its jobs' partitions are this node's.
  public func serve(_ service: any Service, owns: Bool = true) {
    site = Site(RouteTable(service.routes), loop: loop, store: runner)
    let jobs = JobRunner(world: loop.world, session: session) { _ in owns }
    jobRunners.append((service, jobs))
    service.start()
    jobs.start(service.jobs)
  }

  public func stop(_ service: any Service) { for (own, jobs) in jobRunners where own === service { jobs.stop() } }

  /// A moment later than whatever came before.
  public func cql(_ text: String) throws {
    loop.clock.advance(.milliseconds(1))
    if case let why = bed.error(text), !why.isEmpty { throw Refused(why: why) }
  }

  /// The id of a person's account, and of its one profile.
  public static func id(_ person: Int) -> UUID { UUID(random: 0, UInt64(person)) }

  public func add(person: Int, country: String = "GB", level: String = "adult") throws {
    let id = Self.id(person)
    try cql("INSERT INTO marquee.users (user_id, country) VALUES (\(id), '\(country)')")
    try cql("INSERT INTO marquee.profiles (user_id, profile_id, maturity_level) VALUES (\(id), \(id), '\(level)')")
  }

  /// Puts a film of 100 minutes on the shelf.
  public func add(title id: String, _ change: (inout Title) -> Void = { _ in }) {
    var title = Title(id: id, title: id.uppercased())
    title.durationMilliseconds = 6_000_000
    change(&title)
    shelf.set(title, as: id)
  }

  /// For a service that sells no plans, and has granted nothing.
  public var viewingRule: ViewingRule {
    ViewingRule(session: session, shelf: shelf, clock: loop.clock, needsPlan: false) { _, _ in [] }
  }

  /// Lets the services run their background jobs.
  public func pass(seconds: Int) {
    for _ in 0..<(4 * seconds) { loop.pass(.milliseconds(250)) }
  }

  /// Asks for a person's profile, a moment later.
  /// - Parameter members: of a JSON body, besides `profile_id`; without them that stands in the query.
  @discardableResult
  public func ask(_ method: HTTPMethod, _ path: String, _ members: String? = nil, as person: Int = 1) throws
    -> SiteAnswer
  {
    loop.clock.advance(.milliseconds(1))
    let id = Self.id(person)
    let query = members != nil ? "" : (path.contains("?") ? "&" : "?") + "profile_id=\(id)"
    let body = members.map { #"{"profile_id":"\#(id)",\#($0)}"# } ?? ""
    return try site.ask(method, "/api/v1/" + path + query, token: site.token(subject: "\(id)"), json: body)
  }

  /// Gives an encoded title one licence window, or takes it down.
  /// - Parameter terms: CQL, such as `territories = {'DE'}`.
  public func license(_ id: String, _ terms: String) throws {
    try cql(
      "UPDATE marquee_strong.licences SET is_blackout = false, \(terms) WHERE video_id = '\(id)' AND id = \(Self.id(1))"
    )
    shelf.set(
      rights: try loop.run { try await self.session.read(LicenceTable.rights(of: id)) }, isEncoded: true, of: id)
  }

  /// Asks as an editor.
  @discardableResult
  public func edit(_ method: HTTPMethod, _ path: String, _ json: String = "") throws -> SiteAnswer {
    try site.ask(method, "/api/v1/" + path, token: site.token(scopes: ["content"]), json: json)
  }

  /// Asks as an operator.
  @discardableResult
  public func operate(_ method: HTTPMethod, _ path: String, _ json: String = "") throws -> SiteAnswer {
    try site.ask(method, path, token: site.token(scopes: ["operations"]), json: json)
  }
}

extension JSON {
  /// A text of each object in one of its lists.
  public func texts(_ list: String, _ name: String = "id") -> [String] {
    self[list]?.array?.compactMap { $0[name]?.string } ?? []
  }
}

extension Company: TitleSource {
  public func title(holding id: String) -> Title? { shelf[shelf.series(of: id) ?? id]?.card?.title }
  public func entry(_ id: String) -> Title? { shelf[id]?.card?.title }

  public func stored(_ id: String, through session: AvailableSession) -> StoredTitle {
    entry(id).map { StoredTitle(title: $0, exists: true) } ?? StoredTitle(absent: id)
  }
}

/// Remembers the plays that it is told of.
public final class PlayLog: PlayCounter {
  public private(set) var plays: [Play] = []

  public init() {}
  public func count(_ play: Play) { plays.append(play) }
}
