// What `ConcurrentChanges` changes: groups of a title's fields, episodes, a viewer's lists, and a row of plain CQL.
// Each change writes all parts of a value from one stamp, so a mixture shows a change that was half applied.

import Base
import Checkers
import World

final class ChangedValue {
  struct Change {
    var request: FetchRequest
    /// What `read` returns after it.
    let value: String
  }

  /// Makes the change for a stamp; nil if it could not be prepared.
  typealias Route = (_ stamp: Int) async throws -> Change?

  let name: String
  let routes: [Route]
  let read: () throws -> String
  var history: ChangeHistory
  /// Then a change that has reached its node must finish, even if its client hangs up.
  var isNeverRefused = false

  /// - Parameter isOrdered: false if the nodes' clocks decide between two changes.
  init(_ name: String, isOrdered: Bool, routes: [Route], read: @escaping () throws -> String) throws {
    self.name = name
    self.routes = routes
    self.read = read
    history = ChangeHistory(value: try read(), slack: isOrdered ? 0 : 10_000_000)
  }
}

final class ChangedValues {
  private typealias Fields = (_ stamp: Int) -> [JSON.Member]

  private static let film = "busyfilm"
  private static let series = "busyshow"
  private static let episodes = ["busypart1", "busypart2"]
  /// No editor changes it.
  private static let listed = "steadyfilm"

  private let client: CatalogClient
  private let viewer = ViewerAccount(number: 3)
  /// Those that any client may change at any time.
  private(set) var concurrent: [ChangedValue] = []
  private var removals: [ChangedValue] = []
  private var row: ChangedValue?

  var all: [ChangedValue] { concurrent + removals + [row].compactMap(\.self) }

  private var editorToken: String { client.token(of: "editor", scopes: ["content"]) }
  private var viewerToken: String { client.token(of: "\(viewer.user)") }

  init(_ client: CatalogClient) throws {
    self.client = client
    try fill()
    for id in [Self.film, Self.series] {
      concurrent += try [
        fields("texts", Self.texts, of: id), fields("credits", Self.credits, of: id),
        fields("release", Self.release, of: id),
      ]
    }
    concurrent += try Self.episodes.indices.map(episode) + [myList(), rating(), profile()]
    row = try ChangedValue("a row of plain CQL", isOrdered: true, routes: []) { [unowned self] in
      try execute("SELECT stamp FROM shop.orders").joined()
    }
  }

  private func fill() throws {
    for statement in CatalogViewer(number: 3, level: "adult", country: "US", plan: "premium", seed: 0).rows + [
      "CREATE KEYSPACE shop WITH replication = \(client.site.cluster.swarm.replication)",
      "CREATE TABLE shop.orders (id INT PRIMARY KEY, stamp TEXT)",
    ] { try execute(statement) }
    // More than the page in which a history is read.
    for part in 0..<3 { try addViewings(200, of: "filler\(part)") }
    for id in [Self.film, Self.series, Self.listed] {
      var members = Self.texts(0) + Self.credits(0) + Self.release(0)
      if id == Self.series {
        let episodes = Self.episodes.indices.map { Self.listing($0, stamp: 0) }
        members += [JSON.Member("type", "series"), JSON.Member("episodes", .array(episodes))]
      }
      let answer = try client.call("putTitle", [id], body: .object(members), token: editorToken)
      guard answer.isSuccess else { throw OperatorFailure("\(id) is refused: \(answer.text)") }
    }
    client.site.cluster.run(seconds: 3)
  }

  @discardableResult
  private func execute(_ statement: String) throws -> [String] {
    guard let rows = client.site.execute([statement])[0] else { throw OperatorFailure("\(statement) has failed") }
    return rows
  }

  // MARK: Titles

  private static func texts(_ stamp: Int) -> [JSON.Member] {
    [JSON.Member("title", .string("Name \(stamp)")), JSON.Member("synopsis", .string("Synopsis \(stamp)"))]
  }

  private static func credits(_ stamp: Int) -> [JSON.Member] {
    ["cast", "directors"].map { JSON.Member($0, .array([.string("Person \(stamp)")])) }
  }

  private static func release(_ stamp: Int) -> [JSON.Member] {
    [
      JSON.Member("state", stamp % 2 == 0 ? "live" : "withdrawn"),
      JSON.Member("maturity_rating", stamp % 3 == 0 ? "G" : "R"),
      JSON.Member("release_year", .integer(Int64(1900 + stamp))),
    ]
  }

  private static func listing(_ index: Int, stamp: Int) -> JSON {
    .object([
      "season_number": 1, "episode_number": .integer(Int64(index + 1)), "episode_id": .string(episodes[index]),
      "title": .string("Name \(stamp)"),
    ])
  }

  private func stored(_ id: String) throws -> JSON { try client.call("catalogTitle", [id], token: editorToken).json }

  private func importing(_ id: String, _ members: [JSON.Member]) throws -> FetchRequest {
    let line = JSON.object([JSON.Member("video_id", .string(id))] + members)
    return try client.request("importTitles", body: line, token: editorToken)
  }

  /// Reads the title, and replaces that version.
  private func replacing(_ id: String, _ members: [JSON.Member]) async throws -> FetchRequest? {
    let read = try client.request("catalogTitle", [id], token: editorToken)
    guard let response = try? await client.site.terminal.world.fetch.send(read), response.isSuccess else { return nil }
    let kept = try JSON(parsing: response.body).members?.filter { old in !members.contains { $0.key == old.key } }
    client.node += 1
    var request = try client.request("putTitle", [id], body: .object((kept ?? []) + members), token: editorToken)
    request.headers += response.headers.filter { $0.name == "ETag" }.map { FetchHeader("If-Match", $0.value) }
    return request
  }

  private func fields(_ name: String, _ fields: @escaping Fields, of id: String) throws -> ChangedValue {
    let requests: [([JSON.Member]) async throws -> FetchRequest?] = [
      { [unowned self] in try client.request("patchTitle", [id], body: .object($0), token: editorToken) },
      { [unowned self] in try importing(id, $0) }, { [unowned self] in try await replacing(id, $0) },
    ]
    let routes = requests.map { request -> ChangedValue.Route in
      { stamp in try await request(fields(stamp)).map { .init(request: $0, value: JSON.object(fields(stamp)).text) } }
    }
    return try ChangedValue("the \(name) of \(id)", isOrdered: true, routes: routes) { [unowned self] in
      let title = try stored(id)
      return JSON.object(fields(0).map { JSON.Member($0.key, title[$0.key] ?? .null) }).text
    }
  }

  /// An episode's name is both in its own title and in its series.
  private func episode(_ index: Int) throws -> ChangedValue {
    let id = Self.episodes[index]
    let list = { [JSON.Member("episodes", .array([Self.listing(index, stamp: $0)]))] }
    let requests: [(Int) throws -> FetchRequest] = [
      { [unowned self] in
        try client.request("patchTitle", [id], body: .object(["title": .string("Name \($0)")]), token: editorToken)
      },
      { [unowned self] in
        try client.request("putEpisodes", [Self.series], body: .object(list($0)), token: editorToken)
      }, { [unowned self] in try importing(id, [JSON.Member("title", .string("Name \($0)"))]) },
    ]
    let routes = requests.map { request -> ChangedValue.Route in
      { .init(request: try request($0), value: "Name \($0), Name \($0)") }
    }
    return try ChangedValue("the name of \(id)", isOrdered: true, routes: routes) { [unowned self] in
      let listed = try stored(Self.series)["episodes"]?.array?.first { $0["episode_id"]?.string == id }
      return try [stored(id), listed].map { $0?["title"]?.string ?? "none" }.joined(separator: ", ")
    }
  }

  // MARK: The viewer

  private func viewers(_ operation: String, _ id: String, body: JSON? = nil) throws -> FetchRequest {
    try client.request(
      operation, [id], query: body == nil ? "?profile_id=\(viewer.profile)" : "", body: body, token: viewerToken)
  }

  private func firstListed(by operation: String) throws -> JSON? {
    try client.call(operation, query: "?profile_id=\(viewer.profile)", token: viewerToken).json["videos"]?[0]
  }

  private func myList() throws -> ChangedValue {
    let routes = ["addToMyList": "listed", "removeFromMyList": "not listed"].sorted { $0.key < $1.key }
      .map { operation, value -> ChangedValue.Route in
        { [unowned self] _ in .init(request: try viewers(operation, Self.listed), value: value) }
      }
    return try ChangedValue("My List", isOrdered: false, routes: routes) { [unowned self] in
      try firstListed(by: "myList") == nil ? "not listed" : "listed"
    }
  }

  private func rating() throws -> ChangedValue {
    let route: ChangedValue.Route = { [unowned self] stamp in
      let thumb = ["up", "down", "none"][stamp % 3]
      let body = JSON.object(["profile_id": .string("\(viewer.profile)"), "thumb": .string(thumb)])
      let request =
        try thumb == "none" ? viewers("removeRating", Self.listed) : viewers("rate", Self.listed, body: body)
      return .init(request: request, value: thumb)
    }
    return try ChangedValue("a rating", isOrdered: false, routes: [route]) { [unowned self] in
      try firstListed(by: "ratings")?["thumb"]?.string ?? "none"
    }
  }

  private func profile() throws -> ChangedValue {
    let route: ChangedValue.Route = { [unowned self] stamp in
      let body = JSON.object(["name": .string("Name \(stamp)"), "avatar_url": .string("/\(stamp)")])
      return .init(
        request: try viewers("changeProfile", "\(viewer.profile)", body: body), value: "Name \(stamp) /\(stamp)")
    }
    return try ChangedValue("a profile", isOrdered: true, routes: [route]) { [unowned self] in
      let profile = try client.call("profiles", token: viewerToken).json["profiles"]?[0]
      return ["name", "avatar_url"].map { profile?[$0]?.string ?? "none" }.joined(separator: " ")
    }
  }

  private func addViewings(_ count: Int, of id: String) throws {
    let inserts = (1...count).map { hours in
      "INSERT INTO marquee.viewing_history (profile_id, video_id, watched_at)"
        + " VALUES (\(viewer.profile), '\(id)', \(client.now - Int64(hours * 720_000 * 200 / count)));"
    }
    try execute("BEGIN UNLOGGED BATCH \(inserts.joined()) APPLY BATCH")
  }

  /// Adds a title to the viewing history. Its only change removes it.
  func historyRemoval(_ number: Int) throws -> ChangedValue {
    let id = "watched\(number)"
    try addViewings(20, of: id)
    try execute(
      "INSERT INTO marquee.bookmarks (profile_id, video_id, completed) VALUES (\(viewer.profile), '\(id)', true)")
    let route: ChangedValue.Route = { [unowned self] _ in
      .init(request: try viewers("removeFromHistory", id), value: "0 and 0 rows")
    }
    let removal = try ChangedValue("the history of \(id)", isOrdered: true, routes: [route]) { [unowned self] in
      let counts = try ["viewing_history", "bookmarks"].map { table in
        try execute(
          "SELECT video_id FROM marquee.\(table) WHERE profile_id = \(viewer.profile) AND video_id = '\(id)'"
            + " ALLOW FILTERING"
        ).count
      }
      return "\(counts[0]) and \(counts[1]) rows"
    }
    removal.isNeverRefused = true
    removals.append(removal)
    return removal
  }

  // MARK: CQL

  func writeRow(_ stamp: Int) throws {
    guard let row else { return }
    let simulation = client.site.cluster.simulation
    let number = row.history.begin("\(stamp)", at: simulation.now)
    try execute("INSERT INTO shop.orders (id, stamp) VALUES (1, '\(stamp)')")
    row.history.acknowledge(number, at: simulation.now)
  }
}
