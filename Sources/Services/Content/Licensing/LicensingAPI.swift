// The JSON of the licensing routes.

import Titles
import Web

public struct TitleLicences: APIObject, Sendable {
  public static let blank = Self()
  public var windows: [RightsWindow] = []
  public var isClosed = false
  public var takenDownAt: Int64?
  public var takenDownWhy: String?

  public mutating func list(_ field: inout APIFields) {
    field("windows", &windows, "A title without windows may be shown everywhere, unless it is closed.")
    field("is_closed", &isClosed, "Whether its last admitting window was removed, so that it is shown nowhere.")
    field("taken_down_at_ms", &takenDownAt, "Absent unless the title is taken down.")
    field("taken_down_why", &takenDownWhy)
  }
}

public struct AddedWindow: APIObject, Sendable {
  public static let blank = Self()
  public var id = ""
  public var isPublished = true

  public mutating func list(_ field: inout APIFields) {
    field("window_id", &id, format: "uuid")
    field("is_published", &isPublished, "Whether the title has a published encode.")
  }
}

public struct TakeDownRequest: APIObject, Sendable {
  public static let blank = Self()
  public var why = ""

  public mutating func list(_ field: inout APIFields) { field("why", &why, "The reason, for the audit trail.") }
}
