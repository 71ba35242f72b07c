// The JSON of the experiments' routes.

import Recommend
import Web

public struct ExperimentRequest: APIObject, Equatable {
  private static let rankerNames = Ranker.allCases.map(\.rawValue)

  public static var blank: Self { Self() }
  public var row: String?
  public var layouts: [String]?
  public var rankers: [String]?
  public var percent = 50

  public mutating func list(_ field: inout APIFields) {
    let rows = Row.Kind.allCases.map(\.rawValue)
    field("row", &row, "Compares pages with and without it.", kind: .oneOf(rows), option: .position("ROW")) {
      try $0.oneOf(rows)
    }
    field("layouts", &layouts, "Or two layouts, such as personal and top_10+no:popular.") {
      try $0.items(max: 2).map { try Layout(request: $0).text }
    }
    field("rankers", &rankers, "Or two of \(Self.rankerNames.joined(separator: ", ")).") {
      try $0.items(max: 2).map { try $0.oneOf(Self.rankerNames) }
    }
    field(
      "percent", &percent, "The profiles that get the row, the first layout, or both rankers. Default: 50.",
      presence: .defaulted
    ) { try $0.int(in: 1...100) }
  }

  public func validate(_ request: RequestValue) throws(Problem) { _ = try design(request) }

  func design(_ request: RequestValue) throws(Problem) -> Experiment.Design {
    guard [row != nil, layouts != nil, rankers != nil].count(where: \.self) == 1 else {
      throw request.refused("Give exactly one of row, layouts and rankers.")
    }
    if let rankers {
      let known = rankers.compactMap(Ranker.init(rawValue:))
      guard Set(known).count == 2 else { throw request["rankers"].refused("Name two different rankers.") }
      return .rankers(known[0], known[1])
    }
    guard percent < 100 else { throw request["percent"].refused("A split needs 1 to 99.") }
    if let kind = row.flatMap(Row.Kind.init(rawValue:)) { return .row(kind) }
    let items = try request["layouts"].items()
    guard items.count == 2 else { throw request["layouts"].refused("Name two layouts.") }
    return .layouts(try Layout(request: items[0]), try Layout(request: items[1]))
  }
}

public struct ExperimentResult: APIListItem {
  public struct Arm: APIObject {
    public static var blank: Self { Self() }
    public var variant = ""
    public var profiles = 0
    public var played = 0
    public var plays = 0

    public mutating func list(_ field: inout APIFields) {
      field("variant", &variant)
      field("profiles", &profiles, "Those that were shown it.")
      field("played", &played, "Those that then played a title.")
      field("plays", &plays, "Their titles: at most 20 of each, or 1 for a row.")
    }

    mutating func add(plays: Int) {
      profiles += 1
      if plays > 0 { played += 1 }
      self.plays += plays
    }
  }

  public static var blank: Self { Self() }
  public static let listName = "experiments"
  public var name = ""
  public var settings = ExperimentRequest()
  public var with = Arm()
  public var without = Arm()
  public var difference = 0.0
  public var margin = 0.0
  public var winner: String?

  public mutating func list(_ field: inout APIFields) {
    field("name", &name)
    settings.list(&field)
    field("with", &with, "With the row, or the first of the layouts or rankers.")
    field("without", &without, "Without the row, or the second.")
    field(
      "difference", &difference,
      "The first less the second: in plays for each profile, or for rankers as a share of all their plays.")
    field("margin", &margin, "For 95% confidence, however often it is looked at.")
    field("winner", &winner, "A variant, once the difference exceeds its margin.")
  }
}
