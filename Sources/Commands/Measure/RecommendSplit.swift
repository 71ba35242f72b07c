// Viewings that are known, some to learn from and some to be found, apart from files and clocks.

import Base
import CLI
import Recommend

struct RecommendSplit {
  private struct Profile {
    var seen: [ViewingLine] = []
    var hidden: Set<Int> = []
  }

  private(set) var viewings = 0
  private(set) var titles = 0
  private var train = Viewings()
  private var people: [Profile] = []
  /// They have no metadata.
  private var catalogue: [TitleMetadata] = []
  private var slots: [String: Int] = [:]
  var profiles: Int { people.count }

  static let columns = ["Recall@20", "NDCG@10", "CPU s", "us", "MB"]

  /// Ids get zeros in front up to one length, so that those that are numbers stand in the order of numbers.
  init(train lines: [ViewingLine], test: [ViewingLine]) {
    let width = (lines + test).reduce(0) { max($0, $1.title.utf8.count) }
    var numbers: [String: Int] = [:]
    func place(of line: ViewingLine) -> (profile: Int, title: Int) {
      if numbers[line.profile] == nil {
        numbers[line.profile] = people.count
        people.append(Profile())
      }
      if slots[line.title] == nil {
        slots[line.title] = catalogue.count
        let id = String(repeating: "0", count: width - line.title.utf8.count) + line.title
        catalogue.append(TitleMetadata(slot: catalogue.count, id: id))
      }
      return (numbers[line.profile] ?? 0, slots[line.title] ?? 0)
    }
    for line in lines {
      let (profile, title) = place(of: line)
      train.add(
        profile: UUID(high: 0, low: UInt64(profile)), title: catalogue[title].id, weight: line.weight,
        seconds: line.seconds)
      people[profile].seen.append(line)
    }
    viewings = lines.count
    titles = catalogue.count
    for line in test {
      let (profile, title) = place(of: line)
      people[profile].hidden.insert(title)
    }
  }

  /// Each title once, the latest first.
  private func history(of profile: Profile) -> [SeenTitle] {
    var known: Set<String> = []
    let latest = profile.seen.sorted { $0.seconds > $1.seconds }.filter { known.insert($0.title).inserted }
    return latest.enumerated().map { age, line in
      SeenTitle(slot: slots[line.title] ?? 0, weight: line.weight, age: line.seconds > 0 ? age : nil)
    }
  }

  /// What `columns` names, for one method.
  func evaluate(
    _ method: Recommender.Method, cpuSeconds: () -> Double, nanoseconds: () -> Int64
  ) -> Figures {
    let start = cpuSeconds()
    let recommender = Recommender(train, by: method)
    let seconds = cpuSeconds() - start
    let scorer = Scorer(CatalogModel(catalogue, recommender: recommender, now: 0))
    var evaluation = Evaluation()
    var times: [Int64] = []
    for profile in people where !profile.hidden.isEmpty {
      let history = history(of: profile)
      let seen = Set(history.map(\.slot))
      let before = nanoseconds()
      scorer.score(history)
      let found = Array(scorer.best().lazy.filter { !seen.contains($0) }.prefix(20))
      times.append(nanoseconds() - before)
      evaluation.add(recommended: found, watched: profile.hidden)
    }
    let middle = times.isEmpty ? 0 : times.sorted()[times.count / 2]
    return Figures(
      recall: evaluation.recall, gain: evaluation.gain, cpuSeconds: seconds, medianMicroseconds: middle / 1000,
      bytes: recommender.encoded.count)
  }

  struct Figures {
    var recall: Double
    var gain: Double
    var cpuSeconds: Double
    var medianMicroseconds: Int64
    var bytes: Int

    /// In the order of `columns`.
    var cells: [String] {
      [
        TextTable.number(recall, digits: 4), TextTable.number(gain, digits: 4), TextTable.number(cpuSeconds, digits: 2),
        "\(medianMicroseconds)", TextTable.number(Double(bytes) / 1e6, digits: 1),
      ]
    }

    var members: [JSON.Member] {
      JSON.members([
        "recall_at_20": .number(recall), "ndcg_at_10": .number(gain), "cpu_seconds": .number(cpuSeconds),
        "median_us": .integer(medianMicroseconds), "bytes": .count(bytes),
      ])
    }
  }
}
