// One staff action in the audit log, as the API shows it.

public struct AuditEntry: APIListItem, Sendable {
  public static let blank = Self()
  public static let listName = "changes"
  public static let maxPerPage = 500
  public var atMilliseconds: Int64 = 0
  public var status: Int64 = 0
  public var who = ""
  public var operation = ""
  public var about = ""
  public var what: String?

  public mutating func list(_ field: inout APIFields) {
    field("at_ms", &atMilliseconds)
    field("status", &status)
    field("who", &who, "The token's subject, or the CQL role.")
    field("operation", &operation)
    field("about", &about)
    field("what", &what, "The request body, or the CQL client's IP address.")
  }
}
