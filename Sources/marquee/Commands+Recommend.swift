// `marquee recommend`: the recommender that nodes answer with, and how good each method is on viewings that are known.

import Base
import Recommend
import World

extension Command {
  static var recommendCommands: [Command] {
    [
      Command(
        words: ["recommend", "evaluate"], summary: "measures the recommender on viewings of which some are held back",
        options: [
          OptionRule(name: "--train", value: "FILE", help: "viewings to learn from", isRequired: true),
          OptionRule(name: "--test", value: "FILE", help: "viewings to be found", isRequired: true),
          OptionRule(
            name: "--core", value: "N",
            help: "how many of the most watched titles EASE solves together (default: \(EASESettings().coreTitles))"),
        ],
        notes: """
          A line is a profile and a title with a tab between, and may have a weight in a third column. Recall@20 and \
          NDCG@10 are means over the test's profiles. What a profile has seen is never recommended to it. Then come \
          the CPU seconds of the training, the microseconds of a median answer, and the recommender's megabytes.
          """,
        run: evaluateRecommender),
      Command(
        words: ["recommend", "status"], summary: "the recommender that nodes answer with, and how good it is",
        options: [admin, secretFile],
        run: { arguments in
          print(describe(recommender: try operate(.get, "/recommender", arguments, "the recommender")))
          return 0
        }),
      Command(
        words: ["recommend", "train"], summary: "has a node learn from all viewings now, and waits for it",
        options: [admin, secretFile],
        notes: "Nodes train by themselves as viewings come; those that plain CQL has written, every six hours.",
        run: trainRecommender),
    ]
  }

  private static func trainRecommender(_ arguments: Arguments) throws -> Int32 {
    _ = try operate(.post, "/recommender/training", arguments, "the training")
    for _ in 0..<3600 {
      try RealLoop.run { world in try await world.spawner.sleep(.milliseconds(500)) }
      let report = try operate(.get, "/recommender", arguments, "the recommender")
      if report["is_training"] == true { continue }
      print(describe(recommender: report))
      return 0
    }
    throw CommandFailure("it has not ended in half an hour; `marquee status` says whether most nodes are up")
  }

  private static func describe(recommender report: JSON) -> String {
    guard let version = report["version"]?.integer else { return "none yet: nodes train once something was watched" }
    func number(_ name: String) -> Int64 { report[name]?.integer ?? 0 }
    let rows = (report["measures"]?.array ?? []).map { one in
      [one["method"]?.string ?? ""]
        + ["recall_at_20", "ndcg_at_10"].map { TextTable.number(one[$0]?.number, digits: 4) }
    }
    return """
      version \(version) (\(report["method"]?.string ?? "")) of \(TextTable.time(number("trained_at_ms")))
      \(number("viewings")) viewings by \(number("profiles")) profiles, \
      \(number("training_ms")) ms, \(number("bytes") / 1024) KiB
      \(TextTable.text(["method", "Recall@20", "NDCG@10"], rows, orElse: "too few viewings to measure it"))
      """
  }

  private static let maxViewingBytes = 1 << 30

  private static func evaluateRecommender(_ arguments: Arguments) throws -> Int32 {
    var ease = EASESettings()
    ease.coreTitles = try arguments.integer("--core", in: 1...32_768, default: ease.coreTitles)
    let split = RecommendSplit(train: try viewings(arguments, "--train"), test: try viewings(arguments, "--test"))
    let methods: [(String, Recommender.Method)] = [
      ("popularity", .popularity), ("neighbours", .neighbours(NeighbourSettings())), ("EASE", .ease(ease)),
    ]
    let rows = try RealLoop.run { world in
      methods.map { name, method in
        [name] + split.evaluate(method, cpuSeconds: cpuSeconds) { world.clock.exactNow.nanoseconds }
      }
    }
    print("\(split.viewings) viewings of \(split.titles) titles by \(split.profiles) profiles")
    for line in TextTable.lines([["method"] + RecommendSplit.columns] + rows) { print(line) }
    return 0
  }

  private static func viewings(_ arguments: Arguments, _ option: String) throws -> [RecommendSplit.Line] {
    let path = arguments.text(option) ?? ""
    let bytes = try Files.read(path, maxBytes: maxViewingBytes)
    do throws(BadLine) {
      return try RecommendSplit.lines(bytes)
    } catch {
      throw CommandFailure("\(path): line \(error.number) is no profile and title with a tab between")
    }
  }
}
