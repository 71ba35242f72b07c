// `marquee upgrade preview`: what this release will change for a cluster that still runs the previous one. It uses only
// routes that the previous release has.

import Accounts
import Base
import CLI
import Catalog
import Configure
import Connect
import LocalSystem
import Node
import Platform
import Titles
import Web
import World

enum UpgradePreview {
  private struct Change {
    enum Kind: String {
      case refusesToStart = "refuses_to_start"
      case portCloses = "port_closes"
      case noPlan = "no_plan"
      case drafts
      case unsynced
      case noSnapshots = "no_snapshots"
    }

    let kind: Kind
    let text: String
    let remedy: String

    var json: JSON { .object(["kind": .string(kind.rawValue), "text": .string(text), "remedy": .string(remedy)]) }
  }

  private static let usualFile = "/etc/marquee/marquee.yaml"

  static var command: Command {
    .remote(
      ["upgrade", "preview"], "Lists what an upgrade from 0.5.0 will change for this cluster.",
      options: [OptionRule(name: "--config", value: "FILE", help: "A node's configuration (default: \(usualFile)).")],
      notes:
        "Run it with the new binary against the running cluster, once for each configuration that differs. It lists"
        + " titles that become adults-only, ports that close, and whether sign-ups get no plan. It changes nothing.",
      run)
  }

  private static func run(_ arguments: Arguments) throws -> CommandResult {
    let path = arguments.text("--config") ?? (Files.exists(usualFile) ? usualFile : nil)
    let changes = try path.map { Self.changes(to: try ConfigurationReader.read(file: $0)) } ?? []
    let titles = try unratedTitles(arguments)
    var lines = changes.flatMap { [$0.text, "  \($0.remedy)"] }
    if let path {
      if changes.isEmpty { lines.append("Nothing changes for the ports and sign-ups of \(path).") }
    } else {
      lines.append("Ports and sign-ups were NOT checked. Name a node's configuration with --config FILE.")
    }
    let json = JSON.object([
      "configuration": .optional(path), "changes": .array(changes.map(\.json)),
      "adults_only": .array(titles.map(Self.json(of:))),
    ])
    return CommandResult(json, lines: lines + [""] + text(of: titles))
  }

  private static func changes(to file: ConfigurationFile) -> [Change] {
    let settings = file.serviceSettings
    let problems = [settings[EmailSettings.self].credentialsProblem, file.plainHTTPProblem].compactMap(\.self)
    var changes = problems.map { Change(kind: .refusesToStart, text: "The node will not start.", remedy: "\($0).") }
    changes += file.closedCQLEndpoints.map {
      Change(
        kind: .portCloses, text: "CQL closes at \($0), and listens only on loopback.",
        remedy: "To keep it open, \(Configuration.Listen.openingCQL).")
    }
    if file.closesPlainHTTP, file.plainHTTPProblem == nil {
      let port = ConfigurationFile.usualHTTPPort
      changes.append(
        Change(
          kind: .portCloses, text: "Plain HTTP closes at port \(port).",
          remedy:
            "Move load balancers, edges and scripts to port \(file.ports.https), or set listen.http_port: \(port)."
        ))
    }
    if settings.withholdsPlans {
      changes.append(
        Change(
          kind: .noPlan, text: "New accounts get no plan, and cannot play. Accounts that have a plan keep it.",
          remedy: "Sell plans with billing.provider, or set billing.free: true."))
    }
    if file.isExposed {
      changes.append(
        Change(
          kind: .drafts, text: "An encode of an unknown ID makes a draft.",
          remedy: "To publish at once, pass --publish to marquee encode, or \"publish\": true to the API."))
    }
    return changes + oldDefaults(in: file.values)
  }

  /// Release 0.5.0 wrote its defaults into the file, where they keep the safer ones from applying.
  private static func oldDefaults(in values: Configuration) -> [Change] {
    var changes: [Change] = []
    if values.durability == .periodic {
      changes.append(
        Change(
          kind: .unsynced, text: "Writes to your own keyspaces are still acknowledged before they are on disk.",
          remedy: "Delete durability: periodic, unless you chose it."))
    }
    if !values.snapshots.isAutomatic {
      changes.append(
        Change(
          kind: .noSnapshots, text: "DROP and TRUNCATE still keep no snapshot.",
          remedy: "Delete auto_snapshot: false, unless you chose it."))
    }
    return changes
  }

  /// Films and series. Episodes and trailers take the rating of their title.
  private static func unratedTitles(_ arguments: Arguments) throws -> [Title] {
    var titles: [Title] = []
    try Command.readCatalog(arguments) { titles += $0.map(Title.init(response:)) }
    let client = try APIClient(arguments)
    let encoded = try client.publishedTitles().map(\.value.videoID)
    // An encode without a catalogue entry plays as a film without a rating.
    titles += Set(encoded).subtracting(titles.map(\.id)).map { Title(id: $0, title: "") }
    var parts = Set(titles.flatMap { $0.episodes.map(\.id) })
    parts.formUnion(titles.filter { $0.state == .draft }.map(\.id).filter(Set(titles.compactMap(\.trailerID)).contains))
    return titles.filter { title in
      title.seriesID == nil && !parts.contains(title.id) && (title.rating ?? "").allSatisfy(\.isWhitespace)
    }.sorted { $0.id < $1.id }
  }

  private static func json(of title: Title) -> JSON {
    .object([
      "video_id": .string(title.id), "title": .string(title.title), "type": .string(title.type),
      "state": .string(title.state.rawValue), "rated_in": .strings(title.ratings.keys.sorted()),
    ])
  }

  private static func text(of titles: [Title]) -> [String] {
    guard !titles.isEmpty else { return ["No title becomes adults-only."] }
    let rows = titles.map { title in
      let countries = title.ratings.keys.sorted().joined(separator: ",")
      let scope = countries.isEmpty ? "everywhere" : "outside \(countries)"
      return [title.id, title.type, title.state.rawValue, scope, title.title]
    }
    return [
      "These titles have no rating, and become adults-only, a series with its episodes. Teen profiles and the",
      "storefront lose them. Rate each with marquee title edit ID --rating RATING, or import a file of ratings.",
      TextTable.text(["id", "type", "state", "where", "title"], rows, orElse: ""),
    ]
  }
}
