// `marquee title` and `marquee import`: what content teams do to the catalogue.

import Base
import Glibc
import World

extension Command {
  static var catalogCommands: [Command] {
    [
      Command(
        words: ["title", "show"], summary: "a title as its editors know it, as JSON", positions: ["VIDEO_ID"],
        options: [node, secretFile],
        run: { arguments in
          print(try title(.get, arguments).text)
          return 0
        }),
      Command(
        words: ["title", "edit"], summary: "changes a title, or adds one", positions: ["VIDEO_ID"],
        options: editable + [node, secretFile], notes: "What is not named stays as it is.",
        run: { try edit($0, adding: []) }),
      Command(
        words: ["title", "publish"], summary: "lets viewers find a title, at once or from a time on",
        positions: ["VIDEO_ID"],
        options: [
          OptionRule(name: "--from", value: "TIME", help: "such as 2026-12-24T18:00Z (default: at once)"), node,
          secretFile,
        ],
        run: { arguments in
          let from = try time("--from", arguments).map(JSON.integer) ?? .null
          return try edit(arguments, adding: [JSON.Member("state", "live"), JSON.Member("live_from_ms", from)])
        }),
      Command(
        words: ["title", "withdraw"], summary: "takes a title out of what viewers find", positions: ["VIDEO_ID"],
        options: [node, secretFile],
        notes: "Nobody begins it any more. Who plays it sees it to its end: `marquee licence take-down` ends that.",
        run: { try edit($0, adding: [JSON.Member("state", "withdrawn")]) }),
      Command(
        words: ["import"], summary: "adds titles to the catalogue: a JSON object a line, or a Jellyfin library",
        positions: ["[FILE]"],
        options: [
          OptionRule(name: "--jellyfin", value: "DIR", help: "films and series, with NFO files, artwork and subtitles"),
          OptionRule(
            name: "--replace", help: "the library's texts and pictures win, and failed encodes are tried again"),
          node, secretFile,
        ],
        notes: "FILE has members as `title show` prints them; video_id and title are needed. It replaces titles.\n"
          + "A library adds what is missing, and queues new or changed films for encoding. Both may be run again.",
        run: importTitles),
    ] + archiveCommands
  }

  private static var archiveCommands: [Command] {
    [
      Command(
        words: ["export"], summary: "prints all titles, a JSON object a line, as `import` takes them",
        options: [node, secretFile], run: exportTitles),
      Command(
        words: ["title", "versions"], summary: "what a title has been, who made it so, and when",
        positions: ["VIDEO_ID"],
        options: [node, secretFile],
        run: { arguments in
          let versions = try title(.get, arguments, at: "/versions")["versions"]?.array ?? []
          let rows = versions.map {
            [$0["version"]?.string ?? "", TextTable.time($0["at_ms"]?.integer), $0["editor"]?.string ?? ""]
          }
          print(TextTable.text(["version", "since", "editor"], rows, orElse: "no editor has written this title"))
          return 0
        }),
      Command(
        words: ["title", "restore"], summary: "makes a title what it was, but for its being live",
        positions: ["VIDEO_ID", "VERSION"],
        options: [node, secretFile],
        run: { arguments in
          let old = try title(.get, arguments, at: "?version=\(inPath(arguments.words[1]))").members ?? []
          _ = try title(.put, arguments, .object(old.filter { $0.key != "state" && $0.key != "live_from_ms" }))
          print("\(arguments.words[0]): restored; every node knows within two seconds")
          return 0
        }),
    ]
  }

  private static func exportTitles(_ arguments: Arguments) throws -> Int32 {
    let client = try APIClient(arguments)
    return try RealLoop.run { world in
      var query: String? = ""
      while let next = query {
        let request = FetchRequest(.get, "http://\(client.node)/api/v1/catalog\(next)", headers: client.headers(world))
        let page = try await client.sendRetrying(request, "the titles", world: world)
        for title in page["titles"]?.array ?? [] { print(title.text) }
        query = page["next_cursor"]?.string.map { "?cursor=\($0)" }
      }
      return 0
    }
  }

  private static func importTitles(_ arguments: Arguments) throws -> Int32 {
    switch (arguments.words.first, arguments.text("--jellyfin")) {
    case (.some, nil): return try ImportCommand(arguments).run()
    case (nil, let folder?): return try LibraryImport.run(folder, arguments)
    default: throw UsageFailure(message: "name either FILE or --jellyfin DIR")
    }
  }

  private static let texts = [
    ("--title", "title", "TEXT", "its name"), ("--rating", "maturity_rating", "TEXT", "such as PG-13 or FSK 12"),
    ("--synopsis", "synopsis", "TEXT", "what happens"), ("--type", "type", "TYPE", "movie or series"),
  ]
  private static let lists = [
    ("--genres", "genres", "A,B", "its genres"), ("--cast", "cast", "A,B", "who plays"),
  ]
  private static let numbers = [
    ("--year", "release_year", "YEAR", "when it came out"),
    ("--popularity", "popularity", "N", "0 to 1000, beside the most watched title"),
  ]
  private static var editable: [OptionRule] {
    (texts + lists + numbers).map { OptionRule(name: $0.0, value: $0.2, help: $0.3) }
  }

  private static func path(_ arguments: Arguments) -> String { "/api/v1/catalog/\(inPath(arguments.words[0]))" }

  private static func title(_ method: FetchMethod, _ arguments: Arguments, _ body: JSON? = nil, at rest: String = "")
    throws -> JSON
  {
    let client = try APIClient(arguments)
    return try RealLoop.run { world in
      let request = FetchRequest(
        method, "http://\(client.node)\(path(arguments))\(rest)",
        headers: client.headers(world, type: "application/json"),
        body: body.map { .bytes($0.utf8) } ?? .none)
      return try await client.send(request, "the title", world: world)
    }
  }

  /// - Parameter members: in the place of those that are there.
  private static func edit(_ arguments: Arguments, adding members: [JSON.Member]) throws -> Int32 {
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
      guard let number = Int64(text) else { throw CommandFailure("\(option) wants a number, not \(text)") }
      changes.append(JSON.Member(name, .integer(number)))
    }
    // A title that is not there yet is made of what is named.
    var known: [JSON.Member] = []
    do {
      known = try title(.get, arguments).members ?? []
    } catch let failure as CommandFailure where failure.problem == "no-title" && arguments.text("--title") != nil {}
    let names = Set(changes.map(\.key))
    _ = try title(.put, arguments, .object(known.filter { !names.contains($0.key) } + changes))
    print("\(arguments.words[0]): \(known.isEmpty ? "added" : "changed"); every node knows within two seconds")
    return 0
  }
}

/// Sends a file's lines in pieces, and a piece again where its node dies.
private struct ImportCommand {
  private static let pieceBytes = 1 << 20
  private static let maxFileBytes = 1 << 30

  private let path: String
  private let client: APIClient

  init(_ arguments: Arguments) throws {
    path = arguments.words[0]
    client = try APIClient(arguments)
  }

  func run() throws -> Int32 {
    let bytes = try Files.read(path, maxBytes: Self.maxFileBytes)
    var (start, lines, imported, refused) = (0, 0, 0, 0)
    while start < bytes.count {
      // A piece ends where a line does.
      let least = min(start + Self.pieceBytes, bytes.count)
      let end = bytes[least...].firstIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? bytes.count
      let piece = Array(bytes[start..<end])
      let report = try send(piece)
      imported += Int(report["imported"]?.integer ?? 0)
      refused += Int(report["refused"]?.integer ?? 0)
      for problem in report["problems"]?.array ?? [] {
        let line = lines + Int(problem["line"]?.integer ?? 0)
        Console.error("\(path):\(line): \(problem["why"]?.string ?? "")\n")
      }
      lines += piece.count { $0 == UInt8(ascii: "\n") }
      start = end
      if isatty(STDERR_FILENO) == 1 { Console.error("\r\(start * 100 / bytes.count)%  \(imported) titles") }
    }
    if isatty(STDERR_FILENO) == 1 { Console.error("\n") }
    print("\(imported) titles were imported" + (refused > 0 ? "; \(refused) lines were refused" : ""))
    return refused > 0 ? 1 : 0
  }

  private func send(_ piece: [UInt8]) throws -> JSON {
    try RealLoop.run { world in
      let request = FetchRequest(
        .post, "http://\(client.node)/api/v1/catalog/import",
        headers: client.headers(world, type: "application/x-ndjson"), body: .bytes(piece), timeout: .seconds(120))
      // What was taken is taken again: nothing is there twice.
      return try await client.sendRetrying(request, "the titles", world: world)
    }
  }
}
