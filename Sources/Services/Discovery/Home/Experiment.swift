// What an experiment compares. A profile's part in it follows from its ID, the same on every node.

import Base
import Codec
import Recommend
import Web

struct Experiment {
  enum Design: Equatable {
    /// A split: with the row, and without it.
    case row(Row.Kind)
    /// A split.
    case layouts(Layout, Layout)
    /// Interleaved in the top picks.
    case rankers(Ranker, Ranker)

    /// Two experiments of the same subject would change the same thing.
    var subject: String {
      switch self {
      case .row(let kind): kind.rawValue
      case .layouts: "layouts"
      case .rankers: "rankers"
      }
    }

    func name(of side: Side) -> String {
      switch self {
      case .row(let kind): (side == .first ? "with " : "without ") + kind.rawValue
      case .layouts(let first, let second): (side == .first ? first : second).text
      case .rankers(let first, let second): (side == .first ? first : second).rawValue
      }
    }
  }

  var name: String
  /// Drawn for it, so that no two divide the profiles alike.
  var seed: Int64
  var settings: ExperimentRequest
  var design: Design

  /// Nil unless the settings name exactly one design.
  init?(name: String, seed: Int64, _ settings: ExperimentRequest) {
    guard let design = try? settings.design(RequestValue(settings.json)) else { return nil }
    self.name = name
    self.seed = seed
    self.settings = settings
    self.design = design
  }

  func digest(_ bytes: [UInt8]) -> Int64 { Int64(XXH3.hash(bytes, seed: UInt64(bitPattern: seed)) >> 1) }
  func digest(_ profileID: UUID) -> Int64 { digest(profileID.bytes) }

  /// For two rankers, the profiles of the first side are those that take part.
  func side(of digest: Int64) -> Side { digest % 100 < settings.percent ? .first : .second }

  func includes(_ profileID: UUID) -> Bool {
    guard case .rankers = design else { return true }
    return side(of: digest(profileID)) == .first
  }
}

/// Adds up an experiment's profiles.
struct ExperimentTally {
  /// So that no profile decides a result alone.
  private static let maxPlays = 20

  private let design: Experiment.Design
  private var arms = (first: ExperimentResult.Arm(), second: ExperimentResult.Arm())
  private var samples = (first: Comparison.Sample(), second: Comparison.Sample())
  private var leads = Comparison.Sample()

  init(_ design: Experiment.Design) { self.design = design }

  /// A profile of a split.
  mutating func add(plays: Int, on side: Side) {
    let counted = if case .row = design { min(plays, 1) } else { min(plays, Self.maxPlays) }
    if side == .first {
      arms.first.add(plays: counted)
      samples.first.add(counted)
    } else {
      arms.second.add(plays: counted)
      samples.second.add(counted)
    }
  }

  /// A profile that was shown two rankers.
  mutating func add(playsOfFirst first: Int, ofSecond second: Int) {
    let counted = (first: min(first, Self.maxPlays), second: min(second, Self.maxPlays))
    arms.first.add(plays: counted.first)
    arms.second.add(plays: counted.second)
    if counted.first != counted.second { leads.add(counted.first - counted.second) }
  }

  var comparison: Comparison {
    guard case .rankers = design else { return Comparison(split: samples.first, samples.second) }
    return Comparison(leads: leads, plays: arms.first.plays + arms.second.plays)
  }

  func result(of experiment: Experiment) -> ExperimentResult {
    let comparison = comparison
    var result = ExperimentResult(
      name: experiment.name, settings: experiment.settings, with: arms.first, without: arms.second,
      difference: comparison.difference, margin: comparison.margin, winner: comparison.winner.map(design.name))
    result.with.variant = design.name(of: .first)
    result.without.variant = design.name(of: .second)
    return result
  }
}
