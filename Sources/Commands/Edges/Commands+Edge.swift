// `marquee edge …`: runs an edge cache, and manages the cluster's registry of them.

import Base
import CLI
import Configure
import Connect
import EdgeAPI
import Fleet
import LocalSystem
import Sizing
import Web
import World

extension Command {
  public static var edgeCommands: [Command] {
    let configuration = OptionRule(
      name: "--config", value: "FILE", help: "The edge's configuration file.", isRequired: true)
    let keyFile = OptionRule(
      name: "--save-key", value: "FILE", help: "A new file for the edge's key. Copy it to the edge.", isRequired: true)
    return [
      Command(
        words: ["edge"], summary: "Runs one edge cache in the foreground. SIGTERM drains and stops it.",
        options: [configuration],
        notes: "Register it with `marquee edge add` first. `marquee edge config` prints a configuration to start from.",
        run: { EdgeProcess.run(try EdgeConfiguration(path: Files.absolute($0.text("--config") ?? ""))) }),
      .reporting(
        ["edge", "config"], "Prints a commented configuration for an edge cache.",
        notes: "With --json, describes every key: its type, allowed values and default."
      ) { _ in
        let file = ConfigurationFile.edgeDefaults
        let heading = ["An edge cache. Run it with `marquee edge --config FILE`."]
        return CommandResult(file.keysJSON(of: .edge), file.rendered(heading: heading, as: .edge))
      },
      .remote(
        FleetService.addEdge.declaration.command, "Registers an edge cache, and writes its key.", positions: ["NAME"],
        options: [keyFile] + recordOptions(areRequired: true), addEdge),
      .remote(
        FleetService.updateEdge.declaration.command, "Changes an edge's registration.", positions: ["NAME"],
        options: recordOptions(areRequired: false), notes: "An option that is left out keeps its value.", updateEdge),
      FleetService.listEdges.command("the edges") {
        let (list, json) = try fleet($0)
        return CommandResult(json, DeliveryText.registry(list.items))
      },
      FleetService.drainEdge.command(
        "the edge", notes: "It goes on serving the players that still come, and keeps its share of the plan."
      ) { try change($0, outcome: "draining") },
      FleetService.resumeEdge.command("the edge") { try change($0, outcome: "resumed") },
      FleetService.removeEdge.command(
        "the edge", notes: "Its files go to the other edges of its site with the next fill."
      ) { try change($0, outcome: "removed") },
    ]
  }

  /// 4,096 edges with 1,000 prefixes each make a long answer.
  static let maxFleetBytes: Int64 = 256 << 20

  /// Asks for a list of all edges, or of those in `--region`.
  static func fleet<Output>(_ given: OperationArguments<NoContent, Output>) throws -> (Output, JSON) {
    var given = given
    given.call.maxResponseBytes = maxFleetBytes
    let answer = try given.send()
    let json = answer.json
    if let region = given.arguments.text("--region"), json["edges"]?.array?.isEmpty == true {
      throw CommandFailure("region \(region) has no edges; marquee edge list shows the regions", status: 2)
    }
    return (answer.value, json)
  }

  private static func recordOptions(areRequired: Bool) -> [OptionRule] {
    func option(_ name: String, _ value: String, _ help: String, usual: String? = nil) -> OptionRule {
      let shown = areRequired ? usual.map { " (default: \($0))" } ?? "" : ""
      return OptionRule(name: name, value: value, help: "\(help)\(shown).", isRequired: areRequired && usual == nil)
    }
    return [
      option("--url", "URL", "Where players reach it, such as https://edge1.example"),
      option("--site", "NAME", "The place that it shares with other edges"),
      option("--capacity", "BYTES", "The size of its cache, such as 500G or 2TiB"),
      option("--region", "NAME", "Sites of one region share a forecast, and fill from each other", usual: "default"),
      option("--countries", "LIST", "The countries whose plays forecast the region, or all", usual: "all"),
      option(
        "--prefixes", "LIST", "The client networks that it serves, all, or none for a regional tier", usual: "all"),
      option("--probe", "on|off", "off exempts an edge that only its viewers can reach", usual: "on"),
      option("--fill-window", "HOURS", "When it fills, in UTC, or always", usual: FillSettings().window),
      option("--fill-rate", "BITS", "The most bits per second that it fills", usual: "1.2G"),
      option("--fill-limit", "BYTES", "The most that it fills in one window", usual: "6.5T"),
    ]
  }

  private static func addEdge(_ arguments: Arguments) throws -> CommandResult {
    var record = EdgeRecord.blank
    record.name = arguments.words[0]
    try record.apply(arguments)
    let path = Files.absolute(arguments.text("--save-key") ?? "")
    guard Files.type(of: path) == nil else { throw CommandFailure("\(path) exists; name a new file for the key") }
    // Before the edge is registered, since its key is shown only once.
    try Files.write("\n", to: path, mode: 0o600)
    Files.remove(path)
    let added = try send(FleetService.addEdge.call(input: record), arguments)
    do { try Files.write(added.key + "\n", to: path, mode: 0o600) } catch {
      throw CommandFailure("\(error). The key is lost: run marquee edge remove \(record.name), and add it again")
    }
    return CommandResult(
      record.json.adding([JSON.Member("key_file", .string(path))]), "added: \(record.name); its key is in \(path)")
  }

  private static func updateEdge(_ arguments: Arguments) throws -> CommandResult {
    let name = arguments.words[0]
    let edges = try FleetService.listEdges.call(query: ["name": name]).send("the edge", arguments).value.items
    guard var record = edges.first(where: { $0.record.name == name })?.record else {
      throw CommandFailure("there is no edge \(name); marquee edge list shows their names", status: 2)
    }
    try record.apply(arguments)
    _ = try send(FleetService.updateEdge.call(name, input: record), arguments)
    return CommandResult(record.json, "updated: \(name)")
  }

  /// A refusal names the option, where the node names a JSON field.
  private static func send<Output>(_ call: OperationCall<EdgeRecord, Output>, _ arguments: Arguments) throws -> Output {
    let options = [
      "/url": "--url", "/site": "--site", "/region": "--region", "/countries": "--countries",
      "/capacity_bytes": "--capacity", "/prefixes": "--prefixes", "/fill/window": "--fill-window",
      "/fill/bits_per_second": "--fill-rate", "/fill/daily_bytes": "--fill-limit",
    ]
    do {
      return try call.send("the edge", arguments).value
    } catch let failure as CommandFailure {
      for (field, option) in options {
        guard let cause = "\(failure)".split(separator: " \(field)").dropFirst().first else { continue }
        throw UsageFailure(message: option + cause.drop { $0 != ":" })
      }
      throw failure
    }
  }

  private static func change(_ given: OperationArguments<NoContent, NoContent>, outcome: String) throws -> CommandResult
  {
    try given.send()
    return CommandResult(outcome, given[0], "\(outcome): \(given[0])")
  }
}

extension EdgeRecord {
  /// The node checks the values.
  fileprivate mutating func apply(_ arguments: Arguments) throws(UsageFailure) {
    func list(_ option: String) -> [String]? {
      arguments.text(option)?.split { $0 == "," || $0.isWhitespace }.map(String.init)
    }
    url = arguments.text("--url") ?? url
    site = arguments.text("--site") ?? site
    region = arguments.text("--region") ?? region
    capacityBytes = try arguments.quantity("--capacity") ?? capacityBytes
    if let given = list("--countries") { countries = given == ["all"] ? [] : given.map { $0.uppercased() } }
    switch list("--prefixes") {
    case nil: break
    case ["all"]: prefixes = Self.blank.prefixes
    case ["none"]: prefixes = []
    case []: throw UsageFailure(message: "--prefixes is empty; list networks, or write all or none")
    case let given?: prefixes = given
    }
    if let probe = arguments.text("--probe") {
      guard ["on", "off"].contains(probe) else {
        throw UsageFailure(message: "--probe must be on or off, not \(probe)")
      }
      isProbed = probe == "on"
    }
    fill.window = arguments.text("--fill-window") ?? fill.window
    if let rate = arguments.text("--fill-rate"), rate.hasSuffix("B") {
      throw UsageFailure(message: "--fill-rate is in bits per second, such as 800M, and \(rate) is in bytes")
    }
    fill.bitsPerSecond = try arguments.quantity("--fill-rate") ?? fill.bitsPerSecond
    fill.dailyBytes = try arguments.quantity("--fill-limit") ?? fill.dailyBytes
  }
}

extension Arguments {
  /// A number with an optional decimal or binary prefix: 500G, 500 GB or 2TiB. Nil if the option is absent.
  func quantity(_ name: String) throws(UsageFailure) -> Int64? {
    guard let given = text(name) else { return nil }
    var text = given.uppercased().filter { $0 != " " }
    if text.hasSuffix("B") { text.removeLast() }
    var value = Quantity.value(of: text)
    for (index, prefix) in ["KI", "MI", "GI", "TI"].enumerated() where text.hasSuffix(prefix) {
      value = Double(text.dropLast(2)).map { $0 * Double(1 << (10 * index + 10)) }
    }
    guard let value, (0..<1e18).contains(value) else {
      throw UsageFailure(message: "\(name) must be a number such as 500M, 1.5G or 2TiB, not \(given)")
    }
    return Int64(value)
  }
}
