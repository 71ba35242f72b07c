// `marquee title` and `marquee import`: what content teams do to the catalogue.

import Base
import CLI
import Catalog
import CatalogFiles
import Connect
import LocalSystem
import Web
import World

extension Command {
  public static var catalogCommands: [Command] {
    [
      CatalogService.catalogTitle.command("the title", summary: "Prints a title's catalogue entry as JSON.") {
        let entry = try $0.send().json
        // Standard output stays in the format that an import reads.
        noteRights($0.arguments)
        return CommandResult(entry, entry.text)
      },
      .remote(
        ["title", "edit"], "Changes a title, or adds one.", positions: ["VIDEO_ID"],
        options: editable + [OptionRule(name: "--draft", help: "Makes it a draft, which viewers do not see.")],
        notes: "Fields that are not given keep their values. A new title requires --title."
      ) { try edit($0, adding: $0.has("--draft") ? [JSON.Member("state", "draft")] : []) },
      .remote(
        ["title", "publish"], "Makes a title or an episode visible to viewers, now or at a given time.",
        positions: ["VIDEO_ID"],
        options: [
          OptionRule(name: "--from", value: "TIME", help: "A time such as 2026-12-24T18:00Z (default: now)."),
          announceOption,
        ]
      ) { arguments in
        let from = try time("--from", arguments).map(JSON.integer) ?? .null
        let isAnnounced = arguments.has(announceOption.name)
        // A new date keeps an announcement.
        let announcement = isAnnounced || from == .null ? [JSON.Member("is_announced", .bool(isAnnounced))] : []
        return try edit(
          arguments, adding: [JSON.Member("state", "live"), JSON.Member("live_from_ms", from)] + announcement)
      },
      .remote(
        ["title", "withdraw"], "Hides a title from viewers.", positions: ["VIDEO_ID"],
        notes:
          "New playbacks are denied, but active streams continue. To end those too, use `marquee licence take-down`."
      ) { try edit($0, adding: [JSON.Member("state", "withdrawn")]) },
      .remote(
        ["import"], "Imports titles from a catalogue file or a Jellyfin library.", positions: ["[FILE]"],
        options: CatalogImport.options + [
          OptionRule(name: "--dry-run", help: "Shows how FILE or the library is understood, and imports nothing."),
          OptionRule(
            name: "--jellyfin", value: "DIR",
            help: "A library of films and series with NFO files, artwork and subtitles."),
          OptionRule(
            name: "--replace",
            help: "With FILE, removes the fields and episodes that a row lacks; each row needs a title. With a library,"
              + " overwrites metadata and artwork, and retries failed encodes."),
          LibraryImport.kindOption, LibraryImport.draftOption,
        ],
        notes:
          "FILE is CSV, TSV, an .xlsx workbook, JSON or JSON Lines, of at most 1 GiB. Its columns are the fields that"
          + " `marquee title show` prints, or common names such as id and year; video_id is required, and title for a"
          + " new title. An existing title keeps the fields and episodes that FILE lacks. A library import adds what is"
          + " missing and queues new or changed videos for encoding. Both are safe to run again.",
        importTitles),
    ] + archiveCommands + episodeCommands + [UpgradePreview.command] + markerCommands
  }

  private static var archiveCommands: [Command] {
    [
      .remote(
        ["export"], "Prints all titles, in a format that import reads.",
        options: [OptionRule(name: "--format", value: "FORMAT", help: "Either ndjson (default) or csv.")],
        notes: "In CSV, text that a spreadsheet would run as a formula starts with an apostrophe. Import removes it.",
        exportTitles),
      CatalogService.titleVersions.command("the title", summary: "Lists a title's versions with their time and editor.")
      {
        let history = try $0.send()
        let rows = history.value.items.map { [$0.version, TextTable.time($0.atMilliseconds), $0.editor] }
        return CommandResult(
          history.json, TextTable.text(["version", "since", "editor"], rows, orElse: "this title has no edit history"))
      },
      .remote(
        ["title", "restore"], "Restores an earlier version of a title, except its published state.",
        positions: ["VIDEO_ID", "VERSION"], restoreTitle),
      TitleDeletions.deleteTitle.command(
        "the title", summary: "Deletes a film, an episode, or a series with its episodes.",
        notes: "It is hidden at once. After 7 days its entry and its media are removed. Reports keep its minutes."
      ) {
        let answer = try $0.send()
        let deadline = TextTable.time(answer.value.undoUntilMilliseconds ?? 0)
        return CommandResult(answer.json, "\($0[0]): deleted; marquee title undelete undoes that until \(deadline)")
      },
      TitleDeletions.undeleteTitle.command("the title", summary: "Undoes a deletion of the last 7 days.") {
        try $0.send()
        return changed($0.arguments, outcome: "undeleted")
      },
    ]
  }

  private static func restoreTitle(_ arguments: Arguments) throws -> CommandResult {
    let read = CatalogService.catalogTitle.call(arguments.words[0], query: ["version": arguments.words[1]])
    let old = try read.send("the title", arguments).json.members ?? []
    let kept = old.filter { !["state", "live_from_ms", "is_announced", "episode_of"].contains($0.key) }
    try CatalogService.putTitle.call(arguments.words[0]).with(.bytes(JSON.object(kept).utf8))
      .send("the title", arguments)
    return changed(arguments, outcome: "restored")
  }

  private static func changed(_ arguments: Arguments, outcome: String) -> CommandResult {
    noteRights(arguments)
    return CommandResult(
      .object(["video_id": .string(arguments.words[0]), "outcome": .string(outcome)]),
      "\(arguments.words[0]): \(outcome); visible on every node within two seconds")
  }

  /// Rights are no part of a title's entry, whose state may still be live. If this fails, the command does not.
  private static func noteRights(_ arguments: Arguments) {
    let id = arguments.words[0]
    let call = CatalogService.titleChecklist.call(id, query: ["plan": "basic"])
    guard let checklist = try? call.send("the title", arguments).value else { return }
    let subject = checklist.videoID == id ? id : "\(id) or its series"
    if checklist.isTakenDown {
      Console.error("note: \(subject) is taken down, and plays nowhere until marquee licence restore\n")
    } else if checklist.isClosed {
      Console.error("note: \(subject) is closed, and plays nowhere until marquee licence add or licence open\n")
    }
  }

  private static func exportTitles(_ arguments: Arguments) throws -> CommandResult {
    let isOneDocument = arguments.has(OptionRule.json.name)
    let format = arguments.text("--format")
    guard [nil, "ndjson", "csv"].contains(format) else { throw UsageFailure(message: "--format must be ndjson or csv") }
    guard format == nil || !isOneDocument else { throw UsageFailure(message: "pass either --format or --json") }
    var titles: [JSON] = []
    var needsHeader = format == "csv"
    try readCatalog(arguments) { page in
      if needsHeader { Console.line(CatalogCSV.header) }
      needsHeader = false
      guard !isOneDocument else {
        titles += page
        return
      }
      for title in page { Console.line(format == "csv" ? CatalogCSV.row(title) : title.text) }
    }
    return CommandResult(.object(["titles": .array(titles)]), "")
  }

  /// - Parameter take: is given each page of the export.
  static func readCatalog(_ arguments: Arguments, take: @escaping ([JSON]) -> Void) throws {
    let client = try APIClient(arguments)
    try RealLoop.run { world in
      var cursor: String?
      repeat {
        let call = CatalogService.exportTitles.call(query: ["cursor": cursor])
        let page = try await call.sendRetrying("the titles", through: client, world: world).value
        take(page.titles.map(\.apiJSON))
        cursor = page.nextCursor
      } while cursor != nil
    }
  }

  private static func importTitles(_ arguments: Arguments) throws -> CommandResult {
    switch (arguments.words.first, arguments.text("--jellyfin")) {
    case (.some, nil):
      if let option = [LibraryImport.kindOption, LibraryImport.draftOption].first(where: { arguments.has($0.name) }) {
        throw UsageFailure(message: "\(option.name) applies to --jellyfin, not to FILE")
      }
      return try CatalogImport(arguments).run()
    case (nil, let folder?):
      if let option = CatalogImport.options.first(where: { $0.name != "--encoding" && arguments.has($0.name) }) {
        throw UsageFailure(message: "\(option.name) applies to FILE, not to --jellyfin")
      }
      return try LibraryImport.run(folder, arguments)
    default: throw UsageFailure(message: "pass either FILE or --jellyfin DIR")
    }
  }

  private static let texts = [
    ("--title", "title", "TEXT", "The title's name."),
    ("--rating", "maturity_rating", "TEXT", "The maturity rating, such as PG-13 or FSK 12."),
    ("--synopsis", "synopsis", "TEXT", "The synopsis."), ("--type", "type", "TYPE", "Either movie or series."),
    ("--trailer", "trailer_id", "VIDEO_ID", "The trailer, which must be a draft title."),
    ("--licensor", "licensor", "NAME", "Whom the reports credit with the title's viewing."),
  ]
  private static let lists = [
    ("--genres", "genres", "A,B", "The genres."), ("--cast", "cast", "A,B", "The cast."),
    ("--directors", "directors", "A,B", "The directors."),
  ]
  private static let numbers = [
    ("--year", "release_year", "YEAR", "The release year."),
    ("--popularity", "popularity", "N", "0 to 1000, relative to the most watched title."),
  ]
  private static var editable: [OptionRule] {
    (texts + lists + numbers).map { OptionRule(name: $0.0, value: $0.2, help: $0.3) }
  }

  /// - Parameter members: in the place of those that are there.
  private static func edit(_ arguments: Arguments, adding members: [JSON.Member]) throws -> CommandResult {
    var changes = members
    for (option, name, _, _) in texts {
      if let text = arguments.text(option) { changes.append(JSON.Member(name, text.isEmpty ? .null : .string(text))) }
    }
    for (option, name, _, _) in lists {
      guard let text = arguments.text(option) else { continue }
      changes.append(JSON.Member(name, .array(text.split(separator: ",").map { .string(String($0)) })))
    }
    for (option, name, _, _) in numbers {
      guard let text = arguments.text(option) else { continue }
      guard let number = Int64(text) else { throw CommandFailure("\(option) must be a whole number, not \(text)") }
      changes.append(JSON.Member(name, .integer(number)))
    }
    let id = arguments.words[0]
    var isNew = false
    do {
      if arguments.has("--title") { try CatalogService.catalogTitle.call(id).send("the title", arguments) }
    } catch let failure as CommandFailure where failure.problem == "no-title" {
      isNew = true
    }
    if let rating = arguments.text("--rating"), !rating.isEmpty,
      let warning = CatalogReader.warning(aboutRating: rating)
    {
      Console.error("warning: \(warning)\n")
    }
    try CatalogService.patchTitle.call(id).with(.bytes(JSON.object(changes).utf8)).send("the title", arguments)
    return changed(arguments, outcome: isNew ? "added" : "changed")
  }
}
