// Where in an app the viewer chose a title.

import Web

public struct PlayOrigin: APIObject, Equatable, Sendable {
  public static let maxPosition: Int64 = 10_000
  private static let maxRowBytes = 256
  /// The rest of such a row's ID names a title that the profile has watched.
  private static let revealingRow = "because_you_watched"

  public static var blank: Self { Self() }
  public var row = ""
  public var position: Int64?

  public init(row: String = "", position: Int64? = nil) {
    self.row = row
    self.position = position
  }

  public mutating func list(_ field: inout APIFields) {
    field("row", &row, "A home page row's ID, billboard, similar or search.", read: Self.row)
    field("position", &position, "The card's place in it, from 1.") { try $0.integer(in: 1...Self.maxPosition) }
  }

  /// A row's ID as it is stored.
  public static func row(_ value: RequestValue) throws(Problem) -> String {
    let id = try value.text(maxBytes: maxRowBytes)
    guard !id.isEmpty, !id.contains(where: \.isWhitespace) else {
      throw value.refused("Expected a row's ID, such as for_you. Never send the words of a search.")
    }
    return id.hasPrefix(revealingRow) ? revealingRow : id
  }
}

public protocol OriginCounter: AnyObject {
  /// Is told once of each stream that was granted with an origin.
  /// - Parameter titleID: a film's or a series'.
  func count(startOf titleID: String, from origin: PlayOrigin, _ request: WebRequest)
}
