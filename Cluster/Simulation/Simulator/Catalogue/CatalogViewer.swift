// A profile that browses, plays and downloads, and remembers its own progress for comparison.

import Base
import Checkers

final class CatalogViewer {
  private struct Progress {
    var position: Int64 = 0
    var isWatched = false
    var at: Int64 = 0
  }

  /// The episode that a title's bookmark is in, and when it came there.
  private struct Bookmark {
    let episode: String
    let at: Int64
  }

  private struct Download {
    let id: String
    let expiry: Int64
  }

  private static let downloadMilliseconds: Int64 = 30 * 86_400_000

  let rows: [String]
  private let account: ViewerAccount
  private let viewer: CatalogModel.Viewer
  private var random: SeededGenerator
  /// By the title that it is stored under, then by episode or film.
  private var stored: [String: [String: Progress]] = [:]
  /// By series, when it was last removed from the history.
  private var removedAt: [String: Int64] = [:]
  /// By series.
  private var bookmarks: [String: Bookmark] = [:]
  /// By series. A refused request may or may not have made a bookmark follow its episode there.
  private var possibleBookmarks: [String: Bookmark] = [:]
  private var usesHeartbeat = false
  /// By video ID, as long as they are listed.
  private var downloads: [String: Download] = [:]

  init(number: Int, level: String, country: String, plan: String, seed: UInt64) {
    account = ViewerAccount(number: number)
    viewer = CatalogModel.Viewer(age: ["kids": 0, "teen": 13][level] ?? 18, country: country, plan: plan)
    random = SeededGenerator(seed: seed &* 8 &+ UInt64(number))
    rows = [
      "INSERT INTO marquee.users (user_id, country, subscription) VALUES (\(account.user), '\(country)', '\(plan)')",
      "INSERT INTO marquee.profiles (user_id, profile_id, maturity_level)"
        + " VALUES (\(account.user), \(account.profile), '\(level)')",
    ]
  }

  /// The newest, whichever series it was in.
  private func progress(_ id: String) -> Progress? { stored.values.compactMap { $0[id] }.max { $0.at < $1.at } }

  @discardableResult
  private func ask(
    _ probe: CatalogProbe, _ operation: String, _ id: String = "", query: String? = "", body: JSON? = nil
  )
    throws -> CatalogClient.Answer
  {
    let profile = "\(account.profile)"
    let answer = try probe.client.call(
      operation, [id], query: body == nil ? query.map { "?profile_id=\(profile)\($0)" } ?? "" : "",
      body: body?.adding([JSON.Member("profile_id", .string(profile))]),
      token: probe.client.token(of: "\(account.user)"))
    probe.client.site.cluster.log.debug(
      "a viewer's request",
      ["profile": profile, "operation": operation, "id": id, "body": body?.text ?? "", "status": "\(answer.status)"])
    try probe.checkForLeaks(in: answer, of: operation, to: [viewer])
    return answer
  }

  // MARK: Browsing

  func browse(_ id: String, _ probe: CatalogProbe) throws {
    let model = probe.model
    let hits = try ask(probe, "searchTitles", query: "&q=quay").json["titles"]?.array ?? []
    let visible = SimulatedEditor.all.filter { !model[$0].isEpisode && model.sees(viewer, $0, at: probe.now) }
    let found = hits.compactMap { $0["video_id"]?.string }
    try probe.expect(found.sorted() == visible.sorted(), "search finds \(found), not \(visible)")
    let home = try ask(probe, "home").json["rows"]?.array?.flatMap { $0["videos"]?.array ?? [] } ?? []
    for card in hits + home {
      let id = (card["episode_id"] ?? card["id"] ?? card["video_id"])?.string ?? ""
      try probe.expect(
        card["is_available"] == .bool(model.plays(viewer, id, at: probe.now)), "a list is wrong: \(card.text)")
    }
    if model[id].isEpisode { try search(forEpisode: id, probe) }
    try ask(probe, "suggestions", query: "&q=qua")
    try ask(probe, "homeRow", "continue_watching")
    let card = JSON.object(["video_id": .string(id), "row": "for_you", "position": 1])
    try ask(probe, "reportImpressions", body: .object(["shown": .array([card])]))
    for operation in ["firstPicks", "myList", "ratings", "history"] { try ask(probe, operation) }

    let title = model.series(of: id) ?? id
    let name = probe.described(title)
    try ask(probe, "similarTitles", title)
    for operation in ["whyOffered", "addToMyList", "rate"] {
      let answer = try ask(probe, operation, title, body: operation == "rate" ? .object(["thumb": "up"]) : nil)
      try probe.expect(answer, "\(operation) of \(name)", isGranted: visible.contains(title))
    }
    try probe.expect(
      ask(probe, "titlePreview", title), "the preview of \(name)", isGranted: model.plays(viewer, title, at: probe.now))
    try probe.expect(
      ask(probe, "trailer", title), "the trailer of \(name)", isGranted: probe.hasTrailer(title, for: viewer))
  }

  /// These nodes send no email, so they take no reminder.
  func remind(of id: String, _ probe: CatalogProbe) throws {
    try probe.expect(ask(probe, "addReminder", id), "a reminder of \(probe.described(id))", isGranted: false)
    try probe.expect(ask(probe, "reminders").json["video_ids"]?.array == [], "a refused reminder is listed")
    try probe.expect(ask(probe, "removeReminder", id), "the removal of a reminder", isGranted: true)
  }

  /// An episode's ID is also a word of its name.
  private func search(forEpisode id: String, _ probe: CatalogProbe) throws {
    let model = probe.model
    let page = try ask(probe, "searchTitles", query: "&q=\(id)&facets=true").json
    let found = (page["titles"]?.array ?? []).map { hit -> [JSON?] in
      [hit["video_id"], hit["matched_episode"]?["episode_id"], hit["matched_episode"]?["is_available"]]
    }
    var expected: [[JSON?]] = []
    if let series = model.series(of: id), model.admits(viewer, id, at: probe.now) {
      expected = [[.string(series), .string(id), .bool(model.plays(viewer, id, at: probe.now))]]
    }
    let total = page["facets"]?["total"]?.integer
    try probe.expect(
      found == expected && total == Int64(expected.count) && page["did_you_mean"] == nil,
      "a search for \(probe.described(id)) answers \(page.text)")
  }

  /// - Returns: the episode that the page says Play would start.
  private func checkPage(_ id: String, _ probe: CatalogProbe) throws -> String? {
    let model = probe.model
    let title = model.series(of: id) ?? id
    let page = try ask(probe, "title", id)
    try probe.expect(page, "the page of \(probe.described(id))", isGranted: model.sees(viewer, id, at: probe.now))
    // A bookmark follows its episode to another series, unless that has a newer one.
    let candidates = bookmarks.filter { $0.key == title || model.series(of: $0.value.episode) == title }
    let newest = candidates.values.max { $0.at < $1.at }
    guard page.isSuccess else {
      if let newest, newest.at > (possibleBookmarks[title]?.at ?? 0) { possibleBookmarks[title] = newest }
      return nil
    }
    bookmarks[title] = newest
    for id in model[title].episodes ?? [] {
      if let own = progress(id), own.at > removedAt[title, default: 0] { stored[title, default: [:]][id] = own }
    }
    let expected = (model[title].episodes ?? []).filter { model.sees(viewer, $0, at: probe.now) }.map { id in
      let own = progress(id) ?? Progress()
      return model.plays(viewer, id, at: probe.now) ? "\(id) true \(own.position) \(own.isWatched)" : "\(id) false"
    }
    let listed = (page.json["episodes"]?.array ?? []).map { episode in
      let facts = ["is_available", "position_ms", "is_watched"].compactMap { episode[$0]?.text }
      return ([episode["episode_id"]?.string ?? ""] + facts).joined(separator: " ")
    }
    try probe.expect(listed == expected, "the page of \(title) lists \(listed), not \(expected)")
    return page.json["play_episode_id"]?.string
  }

  /// Each removal is allowed whatever the title's state.
  func forget(_ title: String, _ probe: CatalogProbe) throws {
    for operation in ["removeFromMyList", "removeRating", "removeFromContinueWatching", "removeFromHistory"] {
      try ask(probe, operation, title)
    }
    let episodes = probe.model[title].episodes ?? []
    stored[title] = nil
    stored = stored.mapValues { $0.filter { !episodes.contains($0.key) } }
    removedAt[title] = probe.client.now
    bookmarks = bookmarks.filter { $0.key != title && !episodes.contains($0.value.episode) }
    possibleBookmarks[title] = nil
  }

  // MARK: Playing

  func play(_ id: String, _ probe: CatalogProbe) throws {
    let model = probe.model
    let answer = try ask(probe, "playbackManifest", body: request(for: id))
    try probe.expect(answer, "a manifest of \(probe.described(id))", isGranted: model.plays(viewer, id, at: probe.now))
    let offered = try checkPage(id, probe)
    guard answer.isSuccess else { return }
    let title = model.series(of: id) ?? id
    let played = answer.json["episode"]?["episode_id"]?.string ?? id
    let url = answer.json["manifests"]?["hls"]?.string ?? ""
    try probe.expect(url.hasSuffix("/\(model[played].encode ?? "")"), "\(played) plays another encode")
    let resumed = answer.json["bookmarks"]?["resume_position_ms"]?.integer ?? -1
    try probe.expect(resumed == (progress(played)?.position ?? 0), "\(played) resumes at \(resumed)")
    let episodes = model[title].episodes ?? []
    let isPlayable = { [viewer] in model.plays(viewer, $0, at: probe.now) }
    if id == title, !episodes.isEmpty {
      var lasts = [bookmarks[title]?.episode]
      if let other = possibleBookmarks[title], other.at > (bookmarks[title]?.at ?? 0) { lasts.append(other.episode) }
      let expected = lasts.compactMap { last in
        let isBegun = last.flatMap { progress($0) }.map { $0.position > 0 || !$0.isWatched } == true
        let rest = episodes.drop { $0 != last }.dropFirst(isBegun ? 0 : 1)
        return (rest + episodes).first(where: isPlayable)
      }
      try probe.expect(expected.contains(played) && offered == played, "Play starts \(played), not \(expected)")
    }
    // Autoplay may wait at an episode that cannot be played, but passes over none that can.
    let later = episodes.drop { $0 != played }.dropFirst()
    let next = answer.json["next_episode"]?["episode_id"]?.string
    let mayWait = next == nil && later.first.map(isPlayable) != true
    try probe.expect(mayWait || next == later.first(where: isPlayable), "\(played) leads to \(next ?? "nothing")")
    if !episodes.isEmpty {
      let other = episodes[probe.client.requestCount % episodes.count]
      let prepared = try ask(probe, "prepareEpisode", body: request(for: other))
      try probe.expect(prepared, "the opening of \(probe.described(other))", isGranted: isPlayable(other))
    }
    try report(played, of: title, session: answer.json["playback_session_id"] ?? .null, probe)
  }

  private func report(_ id: String, of title: String, session: JSON, _ probe: CatalogProbe) throws {
    usesHeartbeat.toggle()
    let isCompleted = random.oneIn(3)
    let position = Int64(1 + random.below(90_000))
    let report = JSON.present([
      "video_id": .string(title), "episode_id": id == title ? nil : .string(id), "playback_session_id": session,
      "position_ms": .integer(position), "completed": .bool(isCompleted),
    ])
    let answer = try ask(probe, usesHeartbeat ? "playbackHeartbeat" : "playbackPosition", body: report)
    try probe.expect(
      answer.isSuccess && answer.json["position_problem"] == nil, "a position is refused: \(answer.text)")
    let isWatched = isCompleted || progress(id)?.isWatched == true
    stored[title, default: [:]][id] = Progress(
      position: isCompleted ? 0 : position, isWatched: isWatched, at: probe.client.now)
    bookmarks[title] = Bookmark(episode: id, at: probe.client.now)
  }

  func mark(_ id: String, isWatched: Bool, _ probe: CatalogProbe) throws {
    let next = try checkPage(id, probe)
    let answer = try ask(probe, isWatched ? "markWatched" : "markUnwatched", id)
    let series = probe.model.series(of: id)
    try probe.expect(
      answer, "a mark on \(probe.described(id))",
      isGranted: series != nil && probe.model.plays(viewer, id, at: probe.now))
    guard let series, answer.isSuccess else { return }
    stored[series, default: [:]][id] = Progress(isWatched: isWatched, at: probe.client.now)
    if (isWatched && next == id) || bookmarks[series]?.episode == id {
      bookmarks[series] = Bookmark(episode: id, at: probe.client.now)
    }
  }

  /// Reports of what the viewer may play must count.
  func sendFigures(_ id: String, _ probe: CatalogProbe) throws {
    let playback = JSON.string("\(probe.client.site.terminal.world.timeUUIDs.next())")
    let events = JSON.object([
      "video_id": .string(id), "playback_session_id": playback, "device_type": "web", "events": .array([]),
    ])
    let viewing = JSON.object([
      "video_id": .string(id), "viewing_id": playback, "started_at_ms": .integer(probe.now), "played_ms": 1,
    ])
    for (operation, body) in [("playbackEvents", events), ("offlineViewing", viewing)] {
      let answer = try ask(probe, operation, body: body)
      if probe.model.plays(viewer, id, at: probe.now) { try probe.expect(answer, operation, isGranted: true) }
    }
    try ask(probe, "streams", query: nil)
  }

  // MARK: Downloading

  func download(_ id: String, _ probe: CatalogProbe) throws {
    let model = probe.model
    try checkDownloads(probe)
    let answer =
      if let known = downloads[id] {
        try ask(probe, "renewDownload", known.id, body: .object([]))
      } else {
        try ask(probe, "download", body: request(for: id))
      }
    let isAllowed = model.plays(viewer, id, at: probe.now)
    // The plan's limits.
    if isAllowed, [409, 429].contains(answer.status) { return }
    try probe.expect(answer, "a download of \(probe.described(id))", isGranted: isAllowed)
    guard let expiry = answer.json["expires_at_ms"]?.integer else { return }
    let played = answer.json["episode"]?["episode_id"]?.string ?? id
    downloads[played] = Download(id: answer.json["download_id"]?.string ?? "", expiry: expiry)
    let end = model.end(viewer, played, after: probe.now) ?? .max
    try probe.expect(expiry <= end, "a download of \(played) outlasts its licence")
    try probe.expect(expiry >= min(end, probe.now + Self.downloadMilliseconds), "a download of \(played) ends early")
  }

  /// The list has the downloads that the viewer may still play, and no others.
  private func checkDownloads(_ probe: CatalogProbe) throws {
    var expiries: [String: Int64] = [:]
    for listed in try ask(probe, "downloads", query: nil).json["downloads"]?.array ?? [] {
      let id = listed["video_id"]?.string ?? ""
      let expiry = listed["expires_at_ms"]?.integer ?? .max
      let end = probe.model.end(viewer, id, after: probe.now) ?? .max
      try probe.expect(probe.model.plays(viewer, id, at: probe.now), "a download of \(id) outlasts the right to it")
      try probe.expect(expiry <= end, "a listed download of \(id) outlasts its licence")
      expiries[id] = expiry
    }
    for (id, known) in downloads.sorted(by: { $0.key < $1.key }) where expiries[id] == nil {
      let isOver = known.expiry <= probe.client.now || !probe.model.plays(viewer, id, at: probe.now)
      try probe.expect(isOver, "a download of \(id) has ended without a cause")
      downloads[id] = nil
    }
  }

  private func request(for id: String) -> JSON {
    .object(["video_id": .string(id), "device": .object(["type": "web"])])
  }
}
