// Lists and releases the episodes of a series, and finds those that an upgrade will hide.

import Base
import CLI
import Catalog
import Connect
import LocalSystem
import Titles
import Web

extension Command {
  static let announceOption = OptionRule(
    name: "--announce", help: "Shows an episode's name and date before its release.")

  static var episodeCommands: [Command] {
    [
      EpisodeRoutes.listEpisodes.command(
        "the title", summary: "Lists a series' episodes with their states and dates.", positions: ["SERIES"]
      ) { try listEpisodes($0.arguments) },
      .remote(
        ["title", "release"], "Releases a season at once or weekly.", positions: ["SERIES"],
        options: [
          OptionRule(name: "--season", value: "N", help: "The season; 0 for the specials.", isRequired: true),
          OptionRule(name: "--from", value: "TIME", help: "A time such as 2026-12-24T18:00Z (default: now)."),
          OptionRule(name: "--weekly", help: "Releases one episode at --from, and then one every 7 days."),
          OptionRule(name: "--first-episode", value: "N", help: "Leaves the episodes before this one as they are."),
          announceOption,
        ],
        notes:
          "Withdrawn and deleted episodes stay so, and keep their weeks. A later date hides an episode that is live.",
        releaseSeason),
      .remote(
        ["upgrade", "episodes"], "Lists the episodes that 0.5.0 hides because of their own state or rating.",
        notes: "Earlier releases played them. It works with nodes of either release, so run it before you upgrade.",
        listHiddenEpisodes),
    ]
  }

  private static func listEpisodes(_ arguments: Arguments) throws -> CommandResult {
    let answer = try EpisodeRoutes.listEpisodes.call(arguments.words[0]).send("the title", arguments)
    let rows = answer.value.items.map { release in
      var status = release.status == .scheduled && release.isAnnounced ? "announced" : release.status.rawValue
      if release.isTakenDown { status = "taken down" }
      return [
        release.episode.label, release.episode.id, status, release.liveFromMilliseconds.map(TextTable.time) ?? "",
        release.hasVideo ? "yes" : "no", release.episode.title,
      ]
    }
    let columns = ["episode", "id", "state", "from", "video", "title"]
    return CommandResult(answer.json, TextTable.text(columns, rows, orElse: "this series has no episodes"))
  }

  private static func releaseSeason(_ arguments: Arguments) throws -> CommandResult {
    let season = try arguments.integer("--season", in: 0...10_000, default: 0)
    let first = try arguments.integer("--first-episode", in: 0...100_000, default: 0)
    let start = try time("--from", arguments)
    if start == nil, let option = ["--weekly", announceOption.name].first(where: arguments.has) {
      throw UsageFailure(message: "\(option) needs the first release date in --from")
    }
    let id = arguments.words[0]
    let all = try EpisodeRoutes.listEpisodes.call(id).send("the title", arguments).value.items
    var releases = all.filter { $0.episode.season == season && $0.episode.number >= first }
    guard !releases.isEmpty else {
      throw CommandFailure("season \(season) has no episode to release; see marquee title episodes \(id)")
    }
    let step = arguments.has("--weekly") ? 7 * CivilTime.millisecondsPerDay : 0
    for index in releases.indices {
      releases[index].state = .live
      releases[index].liveFromMilliseconds = start.map { $0 &+ Int64(index) * step }
      releases[index].isAnnounced = arguments.has(announceOption.name)
    }
    try EpisodeRoutes.putEpisodes.call(id, input: .releasing(releases)).send("the title", arguments)
    if try CatalogService.catalogTitle.call(id).send("the title", arguments).value.state != .live {
      Console.error("warning: the series itself is not published; use marquee title publish\n")
    }
    return try listEpisodes(arguments)
  }

  private static func listHiddenEpisodes(_ arguments: Arguments) throws -> CommandResult {
    let now = try RealLoop.run { $0.clock.wallMilliseconds }
    var episodes: [(seriesID: String, episode: Title.Episode)] = []
    var reasons: [String: String] = [:]
    try readCatalog(arguments) { page in
      for title in page.map(Title.init(response:)) {
        episodes += title.episodes.map { (title.id, $0) }
        if title.rating == nil, !title.ratings.isEmpty {
          reasons[title.id] = "its ratings by country may exclude profiles"
        }
        if let start = title.liveFromMilliseconds, start > now {
          reasons[title.id] = "scheduled for \(TextTable.time(start))"
        }
        if title.state == .draft { reasons[title.id] = "a draft" }
      }
    }
    let columns = ["series_id", "episode", "episode_id", "why"]
    let rows = episodes.sorted { $0.seriesID < $1.seriesID }.compactMap { seriesID, episode in
      reasons[episode.id].map { [seriesID, episode.label, episode.id, $0] }
    }
    let items = rows.map { JSON.object(zip(columns, $0).map { JSON.Member($0, .string($1)) }) }
    let advice =
      rows.isEmpty ? [] : ["To keep a draft or a scheduled episode playable, run marquee title publish EPISODE_ID."]
    return CommandResult(
      .object(["episodes": .array(items)]),
      lines: [TextTable.text(columns, rows, orElse: "no episode is hidden")] + advice)
  }
}
