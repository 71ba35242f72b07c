// The JSON of the charts and quality totals that operators read.

import Web

public struct ChartReport: APIObject {
  public struct Entry: APIObject {
    public static var blank: Self { Self() }
    public var videoID = ""
    public var title = ""
    public var plays = 0.0
    public var margin = 0.0

    public mutating func list(_ field: inout APIFields) {
      field("video_id", &videoID)
      field("title", &title)
      field("plays", &plays)
      field("margin", &margin)
    }
  }

  public static var blank: Self { Self() }
  public var sampled = 1.0
  public var top: [Entry] = []

  public mutating func list(_ field: inout APIFields) {
    field("sampled", &sampled)
    field("top", &top)
  }
}

public struct QualityTotals: APIListItem {
  public static var blank: Self { Self() }
  public static let listName = "sums"
  public var name = ""
  public var sums = QualitySums()

  public mutating func list(_ field: inout APIFields) {
    field("name", &name)
    for figure in QualitySums.Figure.allCases { field(figure.rawValue, &sums[figure]) }
  }
}
