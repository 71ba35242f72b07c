// A workload's client as players and editors come: over HTTP, with a token; and the tables and accounts they need.

import Base
import Checkers
import Crypto
import Frames
import Ring
import ServicesSchema
import World

/// What a route answered.
struct ServiceAnswer {
  var status: Int
  /// Null where it was none.
  var json: JSON
  var span: Span
  /// False if the node says that one replica has served it.
  var hadQuorum: Bool

  var isSuccess: Bool { (200..<300).contains(status) }
}

extension FetchResponse {
  public var hadQuorum: Bool { header("Consistency")?.hasPrefix("one") != true }
}

/// An account with one profile, to which everything may be shown.
struct Account {
  var user: UUID
  var profile: UUID

  init(_ number: Int) {
    user = UUID(high: 0x4000, low: 1 << 63 | UInt64(number))
    profile = UUID(high: 0x4001, low: 1 << 63 | UInt64(number))
  }

  var inserts: [String] {
    [
      "INSERT INTO marquee.users (user_id, subscription) VALUES (\(user), 'premium')",
      "INSERT INTO marquee.profiles (user_id, profile_id) VALUES (\(user), \(profile))",
    ]
  }
}

extension WorkloadClient {
  /// Makes the services' tables, and an account for each number up to `accounts`.
  func makeServices(accounts: Int) async -> Bool {
    guard await make(ServicesSchema.statements(replication: runner.options.replication)) else { return false }
    return await insert((0...accounts).map(Account.init).flatMap(\.inserts))
  }

  /// Publishes titles that the first `copies` nodes hold.
  func makeTitles(_ videos: [String], copies: Int = .max) async -> Bool {
    var holders: [String] = []
    for node in runner.options.nodes.indices.prefix(copies) {
      let request = Request.query(
        "SELECT host_id FROM system.local", QueryParameters(consistency: Consistency.one.rawValue))
      guard case .answered(.rows(let page)) = await ask(request, node: node),
        let bytes = page.rows.first?.first ?? nil, let id = UUID(bytes: bytes)
      else { return false }
      holders.append("'\(id)'")
    }
    return await insert(
      videos.map {
        "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('\($0)', 'd', 'h',"
          + " {\(holders.joined(separator: ", "))})"
      })
  }

  /// Adds a series of one season to the catalogue.
  func makeSeries(_ id: String, episodes: [String]) async -> Bool {
    let listed = episodes.enumerated().map { number, id in
      JSON.object([
        "season_number": .integer(1), "episode_number": .integer(Int64(number + 1)), "episode_id": .string(id),
        "title": "Part",
      ])
    }
    let series = JSON.object(["title": "Series", "type": "series", "episodes": .array(listed)])
    return await demand(.put, "/api/v1/catalog/\(id)", series, as: "editor", scopes: ["content"])?.isSuccess == true
  }

  /// Writes rows to all their replicas.
  /// - Returns: whether all are written.
  func insert(_ statements: [String]) async -> Bool {
    for statement in statements {
      let request = Request.query(statement, QueryParameters(consistency: Consistency.all.rawValue))
      guard case .answered(.void) = await ask(request, node: 0) else { return false }
    }
    return true
  }

  /// Asks a node's HTTP interface; nil where nobody knows how it ended.
  /// - Parameter subject: whose token it shows; a user's or, for an editor's scope, any name.
  func ask(
    _ method: FetchMethod, _ path: String, _ body: JSON? = nil, bytes: [UInt8] = [], as subject: String,
    scopes: [String] = [], node: Int
  ) async -> ServiceAnswer? {
    let now = runner.world.clock.wallSeconds
    let claims = BearerClaims(
      subject: subject, audience: BearerTokens.apiAudience, issuedAt: now, expiresAt: now + 3_600, scopes: scopes)
    return await ask(
      method, path, body, bytes: bytes, token: runner.options.bearerTokens?.mint(claims) ?? "", node: node)
  }

  /// The same with a token that a node has given.
  func ask(
    _ method: FetchMethod, _ path: String, _ body: JSON? = nil, bytes: [UInt8] = [], token: String, node: Int
  ) async -> ServiceAnswer? {
    let world = runner.world
    let type = body == nil ? "application/octet-stream" : "application/json"
    let listener = path.hasPrefix("/api/") ? runner.options.nodes[node].http : runner.options.nodes[node].admin
    let request = FetchRequest(
      method, "http://\(listener)\(path)",
      headers: [FetchHeader("Authorization", "Bearer \(token)"), FetchHeader("Content-Type", type)],
      body: .bytes(body?.utf8 ?? bytes), timeout: runner.options.requestTimeout)
    let began = world.clock.now.nanoseconds
    guard let response = try? await world.fetch.send(request) else {
      runner.counters.unknown += 1
      return nil
    }
    if !response.isSuccess {
      runner.counters.refused += 1
      runner.counters.errors["HTTP \(response.status)", default: 0] += 1
    }
    let json = (try? JSON(parsing: response.body)) ?? .null
    // A service that lacks replicas says so with 503.
    if response.status == 500 { runner.fail("\(method.rawValue) \(path) is answered 500: \(json.text)") }
    return ServiceAnswer(
      status: response.status, json: json,
      span: Span(began: began, ended: world.clock.now.nanoseconds, node: node), hadQuorum: response.hadQuorum)
  }

  /// Asks a node until it answers, or any until one does: for the last check.
  func demand(
    _ method: FetchMethod, _ path: String, _ body: JSON? = nil, as subject: String, scopes: [String] = [],
    node: Int? = nil
  ) async -> ServiceAnswer? {
    for attempt in 0..<20 {
      if attempt > 0 { try? await runner.world.spawner.sleep(.seconds(2)) }
      let answer = await ask(method, path, body, as: subject, scopes: scopes, node: node ?? anyNode)
      if let answer, answer.status != 503 { return answer }
    }
    runner.fail("\(method.rawValue) \(path): no answer after healing")
    return nil
  }

  /// Looks until nothing is wrong any more: for what follows the store within a bound.
  func converge(within bound: Duration, _ problems: () async -> [String]) async {
    let deadline = runner.world.clock.now + bound
    while true {
      let isLast = runner.world.clock.now >= deadline
      let found = await problems()
      if found.isEmpty || isLast { return found.forEach(runner.fail) }
      try? await runner.world.spawner.sleep(.seconds(5))
    }
  }

  /// What a player asks before it plays.
  /// - Parameter node: nil for any.
  func manifest(
    _ video: String, _ account: Account, device: String? = nil, isDemanded: Bool, node: Int? = nil
  ) async -> ServiceAnswer? {
    let body = JSON.object([
      "video_id": .string(video), "profile_id": .string("\(account.profile)"),
      "device": .object(["type": "web", "esn": device.map { .string($0) } ?? .null]),
    ])
    let path = "/api/v1/playback/manifest"
    if isDemanded { return await demand(.post, path, body, as: "\(account.user)", node: node) }
    return await ask(.post, path, body, as: "\(account.user)", node: node ?? anyNode)
  }
}
