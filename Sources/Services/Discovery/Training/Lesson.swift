// One training, on any thread: each method learns from all but a few viewings, and is measured on those.

import Base
import Recommend

struct Lesson: Sendable {
  /// A node has its store to run: half the titles in the inverse take a quarter of the time and memory, and lose
  /// little (Cluster/docs/design/services.md, "Home page and recommendations").
  private static let coreTitles = 4096
  /// One profile in so many has every fifth of its viewings held back, and no more than `maxTested`.
  private static let testedOneIn = 10
  private static let maxTested = 1000
  /// Measures over fewer say nothing.
  private static let minTested = 20
  /// EASE^R is the best where it is measured well, so another has to be better than by chance.
  private static let margin = 1.1

  let recommender: Recommender
  let bytes: [UInt8]
  /// `profiles`, `viewings`, `method`, and `measures` by method where there were enough.
  let report: TrainingReport

  /// - Parameter likings: by profile, then by the title's place in `ids`.
  init(_ likings: [UUID: [Int32: Float]], ids: [String]) {
    let profiles = likings.sorted { $0.key < $1.key }
    let step = max(Self.testedOneIn, profiles.count / Self.maxTested)
    let tested = Set(stride(from: 0, to: profiles.count, by: step).filter { profiles[$0].value.count >= 5 })
    var (viewings, tests) = (Viewings(), [Test]())
    for (index, (profile, titles)) in profiles.enumerated() {
      var seen = titles.map { SeenTitle(ids[Int($0)], weight: $1) }.filter { $0.weight > 0 }
      if tested.count >= Self.minTested, tested.contains(index) {
        tests.append(Test(seen, of: profile))
        seen = tests[tests.count - 1].seen
      }
      for one in seen { viewings.add(profile: profile, title: one.id, weight: one.weight) }
    }
    var settings = EASESettings()
    settings.coreTitles = Self.coreTitles
    let ease = Candidate("ease", Recommender(viewings, by: .ease(settings)), tests)
    let neighbours = Candidate("neighbours", Recommender(viewings, by: .neighbours(NeighbourSettings())), tests)
    let popularity = Candidate("popularity", Recommender(viewings, by: .popularity), tests)
    let best = neighbours.measures.gain > Self.margin * ease.measures.gain ? neighbours : ease
    recommender = best.recommender
    bytes = recommender.encoded
    report = TrainingReport(
      profiles: profiles.count, viewings: profiles.reduce(0) { $0 + $1.value.count }, bytes: bytes.count,
      method: best.name, measures: tests.isEmpty ? [] : [popularity, neighbours, ease].map(\.measure))
  }
}

private struct Test {
  var seen: [SeenTitle]
  var heldBack: Set<String>

  init(_ all: [SeenTitle], of profile: UUID) {
    var dice = SeededGenerator(seed: profile.low)
    let mixed = all.sorted { $0.id < $1.id }.shuffled(using: &dice)
    heldBack = Set(mixed.prefix(all.count / 5).map(\.id))
    seen = Array(mixed.dropFirst(all.count / 5))
  }
}

private struct Candidate {
  var name: String
  var recommender: Recommender
  var measures = Evaluation()

  init(_ name: String, _ recommender: Recommender, _ tests: [Test]) {
    (self.name, self.recommender) = (name, recommender)
    for test in tests {
      measures.add(
        recommended: recommender.recommendations(after: test.seen, limit: 20).map(\.id), watched: test.heldBack)
    }
  }

  var measure: TrainingReport.Measure { .init(method: name, recall: measures.recall, gain: measures.gain) }
}
