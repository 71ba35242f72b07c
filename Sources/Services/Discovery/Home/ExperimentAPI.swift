// The JSON of the experiments' routes.

import Web

public struct ExperimentRequest: APIObject {
  public static var blank: Self { Self() }
  public var row = ""
  public var percent = 0

  public mutating func list(_ field: inout APIFields) {
    let rows = Row.Kind.allCases.map(\.rawValue)
    field("row", &row, kind: .oneOf(rows), option: .position("ROW")) { try $0.oneOf(rows) }
    field("percent", &percent, option: .omitted) { try $0.int(in: 1...99) }
  }
}

public struct ExperimentResult: APIListItem {
  /// The profiles on one side. Its share has one success and one failure more than were seen, so that few profiles give
  /// a wide margin and not none (A. Agresti, B. Caffo, 2000).
  public struct Arm: APIObject {
    public static var blank: Self { Self() }
    public var profiles = 0
    public var played = 0

    public mutating func list(_ field: inout APIFields) {
      field("profiles", &profiles)
      field("played", &played)
    }

    mutating func add(_ hasPlayed: Bool) {
      profiles += 1
      if hasPlayed { played += 1 }
    }

    var share: Double { Double(played + 1) / Double(profiles + 2) }
    var variance: Double { share * (1 - share) / Double(profiles + 2) }
  }

  public static var blank: Self { Self() }
  public static let listName = "experiments"
  public var name = ""
  public var settings = ExperimentRequest()
  public var with = Arm()
  public var without = Arm()
  public var difference = 0.0
  public var margin = 0.0

  public mutating func list(_ field: inout APIFields) {
    field("name", &name)
    settings.list(&field)
    field("with", &with)
    field("without", &without)
    field("difference", &difference)
    field("margin", &margin)
  }
}
