// Makes random edits, each in the cluster and in the model.

import Base
import Checkers

final class SimulatedEditor {
  static let films = ["film1", "film2"]
  static let series = ["show1", "show2"]
  static let episodes = (1...6).map { "part\($0)" }
  /// That of every film and series.
  static let trailer = "clip1"
  static let titles = films + series
  static let all = titles + episodes + [trailer]
  private static let ratings = [0: "TV-Y", 13: "PG-13", 18: "TV-MA"]

  private(set) var model = CatalogModel()
  private let client: CatalogClient
  private var random: SeededGenerator

  init(_ client: CatalogClient, seed: UInt64) {
    self.client = client
    random = SeededGenerator(seed: seed)
  }

  /// It appears in no ID, so a response that has it shows the title.
  static func name(of id: String) -> String { "Quay \(id.uppercased())" }

  func fillCatalog() throws {
    for (index, id) in Self.series.enumerated() { model[id].episodes = Array(Self.episodes[(3 * index)...].prefix(3)) }
    for id in Self.episodes { model[id].isEpisode = true }
    model[Self.trailer].state = "draft"
    try ask("putTitle", [Self.trailer], .object(["title": .string(Self.name(of: Self.trailer)), "state": "draft"]))
    for id in Self.titles {
      let isRated = model[id].episodes != nil || !random.oneIn(3)
      if isRated { model[id].minimumAges[""] = 0 }
      let title = JSON.object([
        "title": .string(Self.name(of: id)), "type": model[id].episodes == nil ? "movie" : "series",
        "maturity_rating": isRated ? "TV-Y" : .null, "genres": .array(["Drama"]), "episodes": listing(of: id),
        "trailer_id": .string(Self.trailer),
      ])
      try ask("putTitle", [id], title)
    }
    for id in Self.all where model[id].episodes == nil && !random.oneIn(6) { try encode(id) }
  }

  /// - Returns: the ID that it has edited.
  func edit() throws -> String {
    let id = pick(Self.all + Self.episodes)
    let series = model.series(of: id)
    if let deleted = [series, id].compactMap(\.self).first(where: { model[$0].isDeleted }) {
      try setDeleted(deleted, false)
    } else if model[id].isEpisode, series == nil || random.oneIn(6) {
      try move(id, from: series)
    } else if model[id].isTakenDown {
      try ask("restoreForEditors", [id])
      model[id].isTakenDown = false
    } else if model[id].isClosed, random.oneIn(2) {
      try ask("openTitleForEditors", [id])
      model[id].needsWindow = false
    } else {
      try change(id, in: series)
    }
    return id
  }

  private func change(_ id: String, in series: String?) throws {
    switch random.below(14) {
    case 0...4: try publish(id, in: series)
    case 5...7: try rate(id)
    case 8: try setDeleted(id, true)
    case 9:
      try ask("takeDownForEditors", [id], .object(["why": "a court order"]))
      model[id].isTakenDown = true
    case 10 where model[id].episodes == nil: try encode(id)
    default: try license(id)
    }
  }

  private func publish(_ id: String, in series: String?) throws {
    let state = pick(["live", "live", "live", "draft", "withdrawn"])
    let date = state == "live" && random.oneIn(2) ? someTime() : nil
    model[id].state = state
    model[id].liveFrom = date
    model[id].isAnnounced = series != nil && date != nil && random.oneIn(2)
    let release = [
      JSON.Member("state", .string(state)), JSON.Member("live_from_ms", date.map(JSON.integer) ?? .null),
      JSON.Member("is_announced", .bool(model[id].isAnnounced)),
    ]
    guard let series, let listed = listing(of: series).array?.first(where: { $0["episode_id"]?.string == id }),
      random.oneIn(2)
    else { return try update(id, release) }
    try ask("putEpisodes", [series], .object(["episodes": .array([listed.adding(release)])]))
  }

  private func rate(_ id: String) throws {
    model[id].minimumAges[pick(["", "US"])] = pick([nil, 0, 13, 18, 18])
    let texts = model[id].minimumAges.mapValues { JSON.string(Self.ratings[$0] ?? "") }
    try update(
      id, [JSON.Member("maturity_rating", texts[""] ?? .null), JSON.Member("ratings", .present(["US": texts["US"]]))])
  }

  private func license(_ id: String) throws {
    let last = model[id].windows.last
    if last != nil, random.oneIn(2) { return try removeWindow(of: id) }
    var window = CatalogModel.Window()
    window.isBlackout = random.oneIn(4)
    window.country = pick([nil, nil, "US", "GB"])
    window.plan = pick([nil, nil, "premium"])
    window.start = last?.end ?? pick([nil, nil, someTime()])
    window.end = pick([nil, max(someTime(), window.start ?? 0) + 15_000])
    let body = JSON.present([
      "is_blackout": .bool(window.isBlackout), "territories": window.country.map { .array([.string($0)]) },
      "plans": window.plan.map { .array([.string($0)]) }, "starts_at_ms": window.start.map(JSON.integer),
      "ends_at_ms": window.end.map(JSON.integer),
    ])
    window.id = try ask("addWindowForEditors", [id], body)["window_id"]?.string ?? ""
    model[id].windows.append(window)
    if !window.isBlackout { model[id].needsWindow = true }
    // Few runs would otherwise come to the same title's licence twice.
    if random.oneIn(5) { try removeWindow(of: id) }
  }

  private func removeWindow(of id: String) throws {
    let window = model[id].windows.remove(at: random.below(model[id].windows.count))
    try ask("removeWindowForEditors", [id, window.id])
  }

  private func move(_ id: String, from series: String?) throws {
    if let series {
      model[series].episodes?.removeAll { $0 == id }
      try update(series, [JSON.Member("episodes", listing(of: series))])
    }
    guard let next = pick(Self.series + [nil]), !model[next].isDeleted else { return }
    let place = random.below((model[next].episodes?.count ?? 0) + 1)
    model[next].episodes?.insert(id, at: place)
    try update(next, [JSON.Member("episodes", listing(of: next))])
  }

  private func setDeleted(_ id: String, _ isDeleted: Bool) throws {
    try ask(isDeleted ? "deleteTitle" : "undeleteTitle", [id])
    model[id].isDeleted = isDeleted
  }

  /// Writes the rows that an encode ends with. Its frame is its ID.
  private func encode(_ id: String) throws {
    let name = "\(id)-\(client.requestCount)"
    let holders = client.site.cluster.hosts.compactMap { $0.node?.metadata.snapshot.localHostID }.map { "'\($0)'" }
    let stamp = client.now * 1000
    let results = client.site.execute([
      "INSERT INTO marquee.artwork (video_id, variant, origin, tag, image)"
        + " VALUES ('\(id)', 'poster-640.jpeg', 'frame', '\"1\"', textAsBlob('\(id)')) USING TIMESTAMP \(stamp)",
      "UPDATE marquee.artwork_stamps USING TIMESTAMP \(stamp) SET written_at['poster frame'] = \(stamp)"
        + " WHERE video_id = '\(id)'",
      "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, trick_play_path, duration_ms, holders)"
        + " VALUES ('\(id)', '\(name)', '\(name)', '\(name)', 100000, {\(holders.joined(separator: ", "))})",
    ])
    guard !results.contains(nil) else { throw OperatorFailure("an encode was not stored") }
    model[id].encode = name
  }

  private func listing(of id: String) -> JSON {
    .array(
      (model[id].episodes ?? []).enumerated().map { index, episode in
        .object([
          "season_number": 1, "episode_number": .integer(Int64(index + 1)), "episode_id": .string(episode),
          "title": .string(Self.name(of: episode)),
        ])
      })
  }

  private func update(_ id: String, _ changes: [JSON.Member]) throws {
    let kept = try ask("catalogTitle", [id]).members?.filter { old in !changes.contains { $0.key == old.key } }
    try ask("putTitle", [id], .object((kept ?? []) + changes))
  }

  @discardableResult
  private func ask(_ operation: String, _ parameters: [String], _ body: JSON? = nil) throws -> JSON {
    let token = client.token(of: "editor", scopes: ["content", "licensing"])
    let answer = try client.call(operation, parameters, body: body, token: token)
    client.site.cluster.log.info("an edit", ["operation": operation, "id": parameters[0], "body": body?.text ?? ""])
    guard answer.isSuccess else {
      throw OperatorFailure("\(operation) of \(parameters[0]) was refused: \(answer.text)")
    }
    return answer.json
  }

  /// Within the run, or days after it.
  private func someTime() -> Int64 { (client.now / 1000 + Int64(pick([2, 6, 12, 259_200, 604_800]))) * 1000 }

  private func pick<Value>(_ values: [Value]) -> Value { values[random.below(values.count)] }
}
