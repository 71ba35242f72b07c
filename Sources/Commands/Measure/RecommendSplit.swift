// Viewings that are known, some to learn from and some to be found, apart from files and clocks.

import Base
import CLI
import Recommend

/// A line that says nothing that can be understood.
struct BadLine: Error, Equatable {
  /// From 1.
  var number: Int
}

struct RecommendSplit {
  struct Line: Equatable {
    var profile: String
    var title: String
    var weight: Float = 1
  }
  private struct Profile {
    var seen: [SeenTitle] = []
    var hidden: Set<String> = []
  }

  private(set) var viewings = 0
  private(set) var titles = 0
  private var train = Viewings()
  private var people: [Profile] = []
  var profiles: Int { people.count }

  static let columns = ["Recall@20", "NDCG@10", "CPU s", "us", "MB"]

  /// Ids get zeros in front up to one length, so that those that are numbers stand in the order of numbers.
  init(train lines: [Line], test: [Line]) {
    let width = (lines + test).reduce(0) { max($0, $1.title.utf8.count) }
    func id(_ line: Line) -> String { String(repeating: "0", count: width - line.title.utf8.count) + line.title }
    var numbers: [String: Int] = [:]
    func number(_ line: Line) -> Int {
      if let known = numbers[line.profile] { return known }
      numbers[line.profile] = people.count
      people.append(Profile())
      return people.count - 1
    }
    var known: Set<String> = []
    for line in lines {
      let profile = number(line)
      train.add(profile: UUID(high: 0, low: UInt64(profile)), title: id(line), weight: line.weight)
      people[profile].seen.append(SeenTitle(id(line), weight: line.weight))
      known.insert(line.title)
    }
    for line in test { people[number(line)].hidden.insert(id(line)) }
    (viewings, titles) = (lines.count, known.count)
  }

  /// - Throws: for the first line that is not a profile and a title, and maybe a weight, with tabs between.
  static func lines(_ bytes: [UInt8]) throws(BadLine) -> [Line] {
    var lines: [Line] = []
    for (index, line) in bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).enumerated() {
      let line = line.last == UInt8(ascii: "\r") ? line.dropLast() : line
      if line.isEmpty { continue }
      let words = line.split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false).map {
        String(decoding: $0, as: UTF8.self)
      }
      guard 2...3 ~= words.count, !words.contains(""), let weight = words.count == 3 ? Float(words[2]) : 1 else {
        throw BadLine(number: index + 1)
      }
      lines.append(Line(profile: words[0], title: words[1], weight: weight))
    }
    return lines
  }

  /// What `columns` names, for one method.
  func evaluate(
    _ method: Recommender.Method, cpuSeconds: () -> Double, nanoseconds: () -> Int64
  ) -> Figures {
    let start = cpuSeconds()
    let recommender = Recommender(train, by: method)
    let seconds = cpuSeconds() - start
    var evaluation = Evaluation()
    var times: [Int64] = []
    for profile in people where !profile.hidden.isEmpty {
      let before = nanoseconds()
      let found = recommender.recommendations(after: profile.seen, limit: 20)
      times.append(nanoseconds() - before)
      evaluation.add(recommended: found.map(\.id), watched: profile.hidden)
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
