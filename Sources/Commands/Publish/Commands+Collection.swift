// `marquee collection`: the editors' rows and billboards.

import Base
import CLI
import Connect
import Home
import LocalSystem
import Web
import World

extension Command {
  public static var collectionCommands: [Command] {
    [
      Collections.list.command("the collection") {
        let all = try $0.send()
        return CommandResult(all.json, lines: CollectionText.lines(all.value.items))
      },
      .remote(
        ["collection", "set"], "Creates or changes a row or a billboard of the home page and the storefront.",
        positions: ["ID"],
        options: [
          OptionRule(name: "--name", value: "TEXT", help: "The heading that viewers see."),
          OptionRule(name: "--titles", value: "LIST", help: "Video IDs in order, with commas between."),
          OptionRule(name: "--billboard", help: "Shows the first title that a viewer may play at the top of the page."),
          OptionRule(name: "--row", help: "Makes a billboard a row."),
          OptionRule(name: "--position", value: "N", help: "Its place among the rows or billboards."),
          OptionRule(name: "--countries", value: "GB,IE", help: "Two-letter country codes, or all."),
          OptionRule(name: "--from", value: "TIME", help: "The start, such as 2026-12-24T18:00Z, or none."),
          OptionRule(name: "--until", value: "TIME", help: "The end, exclusive, or none."),
          OptionRule(
            name: "--translations", value: "LIST",
            help: "Other names, such as 'de=Klassiker;fr=Classiques'. 'de=' removes one."),
        ],
        notes:
          "Options that are not given keep their values. A new collection requires --name and --titles, and is by"
          + " default the first row, everywhere and at once.", setCollection),
      Collections.remove.command("the collection", summary: "Removes a row or a billboard.", positions: ["ID"]) {
        try $0.send()
        return CommandResult("removed", $0[0], "removed: \($0[0])")
      },
    ]
  }

  private static let maxCollectionTries = 8

  private static func setCollection(_ arguments: Arguments) throws -> CommandResult {
    var tries = 0
    while true {
      tries += 1
      let all = try Collections.list.call().send("the collection", arguments).value.items
      let stored = all.first { $0.collection.id == arguments.words[0] }
      var put = Collections.put.call(
        arguments.words[0], input: try collection(stored?.collection, changedBy: arguments))
      put.headers = [stored.map { FetchHeader("If-Match", "\"\($0.version)\"") } ?? FetchHeader("If-None-Match", "*")]
      do {
        let answer = try put.send("the collection", arguments)
        return CommandResult(answer.json, lines: CollectionText.lines([answer.value]))
      } catch let failure as CommandFailure where failure.problem == "precondition" && tries < maxCollectionTries {
        // Another editor has changed it since it was read.
        continue
      }
    }
  }

  private static func collection(_ stored: TitleCollection?, changedBy arguments: Arguments) throws -> TitleCollection {
    func list(_ option: String) -> [String]? {
      arguments.text(option)?.split { $0 == "," || $0.isWhitespace }.map(String.init)
    }
    func limit(_ option: String, or old: Int64?) throws -> Int64? {
      arguments.text(option) == "none" ? nil : try time(option, arguments) ?? old
    }
    if stored == nil, let missing = ["--name", "--titles"].first(where: { !arguments.has($0) }) {
      throw UsageFailure(message: "no collection has the ID \(arguments.words[0]), and a new one requires \(missing)")
    }
    if arguments.has("--billboard"), arguments.has("--row") {
      throw UsageFailure(message: "pass either --billboard or --row")
    }
    var collection = stored ?? .blank
    collection.name = arguments.text("--name") ?? collection.name
    collection.videoIDs = list("--titles") ?? collection.videoIDs
    if arguments.has("--billboard") { collection.placement = .billboard }
    if arguments.has("--row") { collection.placement = .row }
    collection.position = try arguments.integer(
      "--position", in: TitleCollection.positions, default: collection.position)
    if let countries = list("--countries")?.map({ $0.uppercased() }) {
      collection.countries = countries == ["ALL"] ? [] : Set(countries)
    }
    collection.startsAt = try limit("--from", or: collection.startsAt)
    collection.endsAt = try limit("--until", or: collection.endsAt)
    for pair in (arguments.text("--translations") ?? "").split(separator: ";") {
      let parts = pair.drop(while: \.isWhitespace).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.count == 2 else {
        throw UsageFailure(message: "--translations must have pairs such as de=Klassiker, not \(pair)")
      }
      collection.translations[String(parts[0])] = parts[1].isEmpty ? nil : String(parts[1])
    }
    return collection
  }
}

private enum CollectionText {
  static func lines(_ reports: [CollectionReport]) -> [String] {
    reports.isEmpty ? ["there are no collections"] : reports.flatMap(describe)
  }

  private static func describe(_ report: CollectionReport) -> [String] {
    let collection = report.collection
    let facts: [String?] = [
      "\(collection.placement.rawValue) \(collection.position)", report.state.rawValue,
      collection.countries.isEmpty ? "everywhere" : "in " + collection.countries.sorted().joined(separator: ","),
      collection.startsAt.map { "from \(TextTable.time($0))" }, collection.endsAt.map { "until \(TextTable.time($0))" },
    ]
    let titles = report.titles.map { [$0.videoID, $0.title, $0.hiddenBecause.map { "hidden: " + $0 } ?? ""] }
    let heading = [collection.id, collection.name, "(\(facts.compactMap(\.self).joined(separator: ", ")))"]
    return TextTable.lines([heading]) + TextTable.lines(titles).map { "  " + $0 }
  }
}
