// `marquee recommend`: the recommender that nodes answer with, and how good each method is on viewings that are known.

import Base
import CLI
import Connect
import LocalSystem
import Recommend
import Training
import Web
import World

extension Command {
  public static var recommendCommands: [Command] {
    [
      .reporting(
        ["recommend", "evaluate"], "Measures the recommendation methods on held-out viewings.",
        options: [
          OptionRule(name: "--train", value: "FILE", help: "The viewings to train on.", isRequired: true),
          OptionRule(name: "--test", value: "FILE", help: "The held-out viewings to predict.", isRequired: true),
          OptionRule(
            name: "--core", value: "N",
            help: "How many of the most watched titles EASE solves together (default: \(EASESettings().coreTitles))."),
        ],
        notes:
          "Each line has a profile, a title and optionally a weight and a Unix time, separated by tabs. With times, the"
          + " latest viewings count most, and EASE also learns what is watched next. Recall@20 and NDCG@10 are"
          + " means over the test profiles. Titles that a profile has seen are never recommended to it. The other"
          + " columns are the training's CPU seconds, the median latency in microseconds and the model's size in"
          + " megabytes.",
        evaluateRecommender),
      TrainingService.status.command(
        "the recommender", summary: "Shows the current recommendation model and its accuracy.",
        notes: "The measures look for some profiles' latest viewings on the pages that they would have had before."
      ) { describe(recommender: try $0.send().json) },
      TrainingService.trainNow.command(
        "the training", summary: "Trains the recommendation model now and waits for the result.",
        notes:
          "Nodes also train automatically as viewings arrive. Viewings written directly over CQL are picked up every"
          + " six hours.",
        trainRecommender),
    ]
  }

  private static func trainRecommender(_ given: OperationArguments<NoContent, NoContent>) throws -> CommandResult {
    try given.send()
    let status = TrainingService.status.call()
    let client = try APIClient(given.arguments, for: status.operation)
    return try RealLoop.run { world in
      let deadline = world.clock.now + .seconds(1800)
      return try await Poller(world, every: .milliseconds(500)).wait {
        let report = try await status.send("the recommender", through: client, world: world)
        if report.value.isTraining != true { return describe(recommender: report.json) }
        if world.clock.now < deadline { return nil }
        throw CommandFailure(
          "training did not finish in 30 minutes; check with `marquee status` that most nodes are up")
      }
    }
  }

  private static func describe(recommender json: JSON) -> CommandResult {
    let report = TrainingReport(response: json)
    guard let version = report.version else {
      return CommandResult(json, "no model yet: training starts once something has been watched")
    }
    let rows = (report.measures ?? []).map {
      [$0.method, TextTable.number($0.recall, digits: 4), TextTable.number($0.gain, digits: 4)]
    }
    let lack =
      report.viewings == 0
      ? "a title's viewings count once three accounts have watched it" : "too few viewings to measure it"
    let text = """
      version \(version) (\(report.method ?? "")) of \(TextTable.time(report.trainedAtMilliseconds ?? 0))
      \(report.viewings ?? 0) viewings by \(report.profiles ?? 0) profiles, \
      \(report.trainingMilliseconds ?? 0) ms, \((report.bytes ?? 0) / 1024) KiB
      \(TextTable.text(["list", "Recall@20", "NDCG@10"], rows, orElse: lack))
      """
    return CommandResult(json, text)
  }

  private static let maxViewingBytes = 1 << 30

  private static func evaluateRecommender(_ arguments: Arguments) throws -> CommandResult {
    var ease = EASESettings()
    ease.coreTitles = try arguments.integer("--core", in: 1...32_768, default: ease.coreTitles)
    let split = RecommendSplit(train: try viewings(arguments, "--train"), test: try viewings(arguments, "--test"))
    let methods: [(String, Recommender.Method)] = [
      ("popularity", .popularity), ("neighbours", .neighbours(NeighbourSettings())), ("EASE", .ease(ease)),
    ]
    let results = try RealLoop.run { world in
      methods.map { name, method in
        (name, split.evaluate(method, cpuSeconds: cpuSeconds) { world.clock.exactNow.nanoseconds })
      }
    }
    let json = JSON.object([
      "viewings": .count(split.viewings), "titles": .count(split.titles), "profiles": .count(split.profiles),
      "methods": .array(results.map { JSON.object(["method": .string($0)]).adding($1.members) }),
    ])
    let table = TextTable.lines([["method"] + RecommendSplit.columns] + results.map { [$0] + $1.cells })
    return CommandResult(
      json, lines: ["\(split.viewings) viewings of \(split.titles) titles by \(split.profiles) profiles"] + table)
  }

  private static func viewings(_ arguments: Arguments, _ option: String) throws -> [ViewingLine] {
    let path = arguments.text(option) ?? ""
    let bytes = try Files.unmarked(path, maxBytes: maxViewingBytes)
    do throws(BadLine) {
      return try ViewingLine.all(in: bytes)
    } catch {
      throw CommandFailure(
        "\(path): line \(error.number) must have a profile and a title, and may have a weight and a Unix time,"
          + " separated by tabs")
    }
  }
}
