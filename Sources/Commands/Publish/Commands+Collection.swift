// `marquee collection`: the editors' rows and billboards.

import Base
import CLI
import Connect
import Home
import LocalSystem
import Loop
import Web
import World

extension Command {
  public static var collectionCommands: [Command] {
    [
      .remote(["collection", "list"], "Lists the editors' rows and billboards.") { arguments in
        let answer = try collections(.get, arguments)
        return CommandResult(answer, lines: CollectionText.lines(APIList<CollectionReport>(response: answer).items))
      },
      .remote(
        ["collection", "set"], "Creates or replaces a row or a billboard of the home page and the storefront.",
        positions: ["ID"],
        options: [
          OptionRule(name: "--name", value: "TEXT", help: "The heading that viewers see.", isRequired: true),
          OptionRule(
            name: "--titles", value: "LIST", help: "Video IDs in order, with commas between.", isRequired: true),
          OptionRule(name: "--billboard", help: "Shows the first title that a viewer may play at the top of the page."),
          OptionRule(name: "--position", value: "N", help: "Its place among the rows or billboards (default: 1)."),
          OptionRule(name: "--countries", value: "GB,IE", help: "Two-letter country codes (default: everywhere)."),
          OptionRule(name: "--from", value: "TIME", help: "The start, such as 2026-12-24 or 2026-12-24T18:00Z."),
          OptionRule(name: "--until", value: "TIME", help: "The end, exclusive."),
          OptionRule(name: "--translations", value: "LIST", help: "Other names, such as 'de=Klassiker;fr=Classiques'."),
        ]
      ) { arguments in
        let answer = try collections(.put, arguments, body: .request(try collection(from: arguments)))
        return CommandResult(answer, lines: CollectionText.lines([CollectionReport(response: answer)]))
      },
      .remote(["collection", "remove"], "Removes a row or a billboard.", positions: ["ID"]) { arguments in
        _ = try collections(.delete, arguments)
        return CommandResult(.object(["removed": .string(arguments.words[0])]), "removed: \(arguments.words[0])")
      },
    ]
  }

  private static func collection(from arguments: Arguments) throws -> TitleCollection {
    func list(_ option: String) -> [String] {
      (arguments.text(option) ?? "").split { $0 == "," || $0.isWhitespace }.map(String.init)
    }
    var collection = TitleCollection.blank
    collection.name = arguments.text("--name") ?? ""
    collection.videoIDs = list("--titles")
    collection.placement = arguments.has("--billboard") ? .billboard : .row
    collection.position = try arguments.integer("--position", in: TitleCollection.positions, default: 1)
    collection.countries = Set(list("--countries").map { $0.uppercased() })
    collection.startsAt = try time("--from", arguments)
    collection.endsAt = try time("--until", arguments)
    for pair in (arguments.text("--translations") ?? "").split(separator: ";") {
      let parts = pair.drop(while: \.isWhitespace).split(separator: "=", maxSplits: 1).map(String.init)
      guard parts.count == 2 else {
        throw UsageFailure(message: "--translations must have pairs such as de=Klassiker, not \(pair)")
      }
      collection.translations[parts[0]] = parts[1]
    }
    return collection
  }

  private static func collections(_ method: FetchMethod, _ arguments: Arguments, body: FetchBody = .none) throws -> JSON
  {
    let client = try APIClient(arguments)
    let url = client.url("/api/v1/collections" + (arguments.words.first.map { "/" + inPath($0) } ?? ""))
    return try RealLoop.run { world in
      let request = FetchRequest(method, url, headers: client.headers(world), body: body)
      return try await client.send(request, "the collection", world: world)
    }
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
