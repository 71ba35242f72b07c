// `marquee delivery …`: plans and fills the edge caches, shows how they do, and simulates a year of that.

import Base
import CLI
import Connect
import Fleet
import LocalSystem
import Placement
import Web
import World

extension Command {
  private static let planPatience = Duration.seconds(1800)
  /// Until every edge has heard of a request, and its report has come back.
  private static let fillStartPatience = Duration.seconds(15)

  public static var deliveryCommands: [Command] {
    [
      FleetService.deliveryStatus.command("the status") {
        let (status, json) = try fleet($0)
        return CommandResult(json, DeliveryText.status(status))
      },
      FleetService.planDelivery.command(
        "a plan", summary: "Makes a new plan of which files each edge holds, and shows it.",
        notes: "A plan is also made every day at midnight UTC, and when edges are added, resized or removed.", plan),
      FleetService.fillEdges.command(
        "a fill",
        options: [OptionRule(name: "--wait", help: "Waits for the end. Exits with 1 if an edge cannot complete.")],
        notes: "The limits on rate and daily bytes still apply.", fill),
      .reporting(
        ["delivery", "simulate"], "Replays simulated viewing through the real forecast, placement and cache code.",
        options: [
          OptionRule(name: "--zipf", value: "S", help: "The exponent of the titles' popularity (default: 1.0)."),
          OptionRule(name: "--days", value: "N", help: "The number of days (default: 365)."),
          OptionRule(name: "--titles", value: "N", help: "The size of the catalogue (default: 15000)."),
          OptionRule(name: "--plays", value: "N", help: "Plays a day in each of three regions (default: 20000)."),
          OptionRule(name: "--cache", value: "PERCENT", help: "A site's share of the catalogue's bytes (default: 10)."),
          OptionRule(name: "--tier", value: "PERCENT", help: "A regional tier's share of them (default: 60)."),
          OptionRule(name: "--seed", value: "S", help: "The same seed gives the same result (default: 1)."),
        ],
        notes:
          "A year takes some minutes; --days 60 is a quick run. With far fewer titles or plays, the forecast has too"
          + " little to learn from. Hit rates leave out all fills and the first 28 days (half of a shorter run). The"
          + " oracle knows the true popularity.", simulate),
      steeringSimulation,
      .reporting(
        ["delivery", "measure"], "Measures what planning and steering cost for a fleet of some size.",
        options: [
          OptionRule(name: "--edges", value: "N", help: "The number of edges, of 256 TiB each (default: 100)."),
          OptionRule(name: "--titles", value: "N", help: "Titles of 25 files of 400 MB each (default: 15000)."),
        ],
        notes: "A site has ten edges, and a region ten sites. It plans one region after another.", measure),
    ]
  }

  private static func plan(_ given: OperationArguments<NoContent, DeliveryRequest>) throws -> CommandResult {
    let request = try given.send().value
    let status = try followDelivery(given.arguments) { status, waited in
      guard waited < planPatience else { throw CommandFailure("there is no new plan; marquee work list may say why") }
      return (status.plan?.requestMilliseconds ?? 0) >= request.milliseconds ? nil : "planning"
    }
    let plan = status.plan ?? .blank
    return CommandResult(plan.json, DeliveryText.plan(plan))
  }

  private static func fill(_ given: OperationArguments<NoContent, DeliveryRequest>) throws -> CommandResult {
    let request = try given.send().json
    guard given.arguments.has("--wait") else {
      return CommandResult(request, "the edges begin to fill; marquee delivery status shows their progress")
    }
    let status = try followDelivery(given.arguments) { status, waited in
      let reports = status.edges.filter { $0.state != .down }.compactMap { $0.hasCurrentPlan ? $0.report : nil }
      let isStarting = waited < fillStartPatience && !status.edges.allSatisfy(\.isFilled)
      guard isStarting || reports.contains(where: { $0.fillState == .filling }) else { return nil }
      let filled = DeliveryText.bytes(reports.reduce(0) { $0 + $1.filledBytes })
      return "filled \(filled) of \(DeliveryText.bytes(reports.reduce(0) { $0 + $1.plannedBytes }))"
    }
    let unfilled = status.edges.filter { !$0.isFilled }.map(\.record.name)
    let ending = unfilled.isEmpty ? "" : "\nnot filled: \(DeliveryText.some(unfilled)); see STATE and FILL above"
    return CommandResult(status.json, DeliveryText.edges(status.edges) + ending, status: unfilled.isEmpty ? 0 : 1)
  }

  /// Asks for the status until `progress` returns nil, and shows what it returns on a terminal.
  private static func followDelivery(
    _ arguments: Arguments, progress: @escaping (DeliveryStatus, _ waited: Duration) throws -> String?
  ) throws -> DeliveryStatus {
    var call = FleetService.deliveryStatus.call()
    call.maxResponseBytes = maxFleetBytes
    let client = try APIClient(arguments, for: call.operation)
    defer { showProgress("") }
    return try RealLoop.run { world in
      let began = world.clock.now
      return try await Poller(world, every: .milliseconds(500)).wait {
        let status = try await call.sendRetrying("the status", through: client, world: world).value
        guard let text = try progress(status, world.clock.now - began) else { return status }
        showProgress(text)
        try await world.spawner.sleep(.milliseconds(status.edges.count))
        return nil
      }
    }
  }

  private static func showProgress(_ text: String) {
    if Console.isErrorTerminal { Console.error("\r\u{1B}[K\(text)") }
  }

  private static func measure(_ arguments: Arguments) throws -> CommandResult {
    let edges = try arguments.integer("--edges", in: 1...4096, default: 100)
    let titles = try arguments.integer("--titles", in: 1...200_000, default: 15_000)
    let cost = try RealLoop.run { world in PlanningCost(edges: edges, titles: titles) { world.clock.exactNow } }
    let json = JSON.object([
      "edges": .count(edges), "regions": .count(cost.regions), "titles": .count(titles), "files": .count(cost.files),
      "region_s": .number(cost.regionSeconds), "list_bytes": .count(cost.listBytes),
      "directory_bytes": .count(cost.directoryBytes), "steering_us": .number(cost.steeringMicroseconds),
    ])
    let heading =
      "\(TextTable.counted(edges, "edge")) in \(TextTable.counted(cost.regions, "region")), \(cost.files) files."
    let rows = [
      ["Planning one region", TextTable.number(cost.regionSeconds, digits: 2) + " s"],
      ["The longest list of an edge", DeliveryText.bytes(Int64(cost.listBytes))],
      ["All plans in a node's memory", DeliveryText.bytes(Int64(cost.directoryBytes))],
      ["Steering one playback", TextTable.number(cost.steeringMicroseconds) + " µs"],
    ]
    return CommandResult(json, lines: [heading] + TextTable.lines(rows))
  }

  private static func simulate(_ arguments: Arguments) throws -> CommandResult {
    var settings = DeliverySimulation.Settings()
    if let text = arguments.text("--zipf") {
      guard let zipf = Double(text), (0.1...3).contains(zipf) else {
        throw UsageFailure(message: "--zipf must be a number from 0.1 to 3, not \(text)")
      }
      settings.zipf = zipf
    }
    settings.days = try arguments.integer("--days", in: 2...3650, default: settings.days)
    settings.titles = try arguments.integer("--titles", in: 100...200_000, default: settings.titles)
    settings.dailyPlays = try arguments.integer("--plays", in: 100...5_000_000, default: settings.dailyPlays)
    settings.sitePercent = try arguments.integer("--cache", in: 1...100, default: settings.sitePercent)
    settings.tierPercent = try arguments.integer("--tier", in: 0...100, default: settings.tierPercent)
    settings.seed = try arguments.integer("--seed", in: 1...Int.max, default: settings.seed)
    let result = DeliverySimulation.run(settings) { showProgress("day \($0) of \(settings.days)") }
    showProgress("")
    return report(result, of: settings)
  }

  private static func report(_ result: DeliverySimulation.Result, of settings: DeliverySimulation.Settings)
    -> CommandResult
  {
    let figures = [
      ("site_hit_rate", "Served by the site", result.site), ("oracle_hit_rate", "  with an oracle", result.oracle),
      ("s3fifo_hit_rate", "  with S3-FIFO alone", result.s3FIFO), ("lru_hit_rate", "  with LRU alone", result.lru),
      ("edge_hit_rate", "Served by the site or the tier", result.siteOrTier),
      ("mean_fill", "Of a cache, written in a night", result.meanFill), ("max_fill", "  at most", result.maxFill),
    ]
    let json = JSON.object([
      "zipf": .number(settings.zipf), "days": .count(settings.days), "titles": .count(settings.titles),
      "plays": .count(settings.dailyPlays), "cache_percent": .count(settings.sitePercent),
      "tier_percent": .count(settings.tierPercent), "seed": .count(settings.seed),
    ])
    let heading =
      "\(settings.days) days, \(settings.titles) titles, Zipf \(settings.zipf). A site holds"
      + " \(settings.sitePercent)% of the bytes, and a tier \(settings.tierPercent)%."
    return CommandResult(
      json.adding(figures.map { JSON.Member($0.0, .number(($0.2 * 10_000).rounded() / 10_000)) }),
      lines: [heading] + TextTable.lines(figures.map { [$0.1, DeliveryText.percent($0.2)] }))
  }
}

extension EdgeStatus {
  fileprivate var isFilled: Bool { state != .down && hasCurrentPlan && report?.fillState == .complete }
}
