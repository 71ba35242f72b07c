// A search of the audit log: its filters, its time range, and how far it has come.

import Base
import World

struct AuditQuery {
  private static let dayMilliseconds: Int64 = 86_400_000
  private static let keptDays: Int64 = 400

  static var fields: [RouteField] {
    [
      RouteField("days_back", .integer, isRequired: false, "Which day (UTC): 0 is today (default), 1 is yesterday."),
      RouteField(
        "from_ms", .integer, isRequired: false, "The start of a time range, instead of days_back.",
        option: .named("--from")),
      RouteField(
        "until_ms", .integer, isRequired: false, "The end of a time range, exclusive.", option: .named("--until")),
      RouteField(
        "who", .string, isRequired: false, "Only this author's entries. The prefix staff: is optional.",
        option: .named("--who", value: "NAME")),
      RouteField(
        "operation", .string, isRequired: false, "Only this operation, such as setPlan.",
        option: .named("--operation", value: "NAME")),
      RouteField("subject", .string, isRequired: false, "Only subjects that contain this, such as an account ID."),
      RouteField("limit", .integer, isRequired: false, "Entries per page, at most \(AuditEntry.maxPerPage)."),
      Cursors.field,
    ]
  }

  let limit: Int
  private(set) var fromMilliseconds: Int64
  /// The partition to read next.
  var day: Int64
  /// Entries with this ID or a later one are done.
  var before: UUID
  private let who: String?
  private let operation: String?
  private let subject: String?
  private let cursors: Cursors

  init(_ query: RequestValue, nowMilliseconds: Int64) throws(Problem) {
    who = try query.optional("who")?.text()
    operation = try query.optional("operation")?.text()
    subject = try query.optional("subject")?.text().lowercased()
    limit = try query.optional("limit")?.int(in: 1...AuditEntry.maxPerPage) ?? AuditEntry.maxPerPage
    let filters = ["days_back", "from_ms", "until_ms", "who", "operation", "subject"].map { query[$0].text }
    cursors = Cursors(of: "audit " + filters.joined(separator: " "))
    let today = Self.day(of: nowMilliseconds)
    let range = try Self.range(of: query, today: today)
    fromMilliseconds = range.lowerBound
    day = Self.day(of: range.upperBound - 1)
    before = TimeUUIDs.first(atMilliseconds: range.upperBound)

    guard let parts = try cursors.place(query)?.split(separator: " ") else { return }
    guard parts.count == 3, let from = Int64(parts[0]), let next = Int64(parts[1]), (0...today + 1).contains(next),
      from >= 0, let id = UUID(String(parts[2])), id.version == 1
    else { throw Cursors.refusal }
    fromMilliseconds = from
    day = next
    before = id
  }

  private static func range(of query: RequestValue, today: Int64) throws(Problem) -> Range<Int64> {
    let daysBack = try query.optional("days_back")?.integer(in: 0...keptDays)
    let from = try query.optional("from_ms")?.integer(in: 0...Int64.max)
    let until = try query.optional("until_ms")?.integer(in: 0...Int64.max)
    if from == nil, until == nil {
      let start = (today - (daysBack ?? 0)) * dayMilliseconds
      return start..<(start + dayMilliseconds)
    }
    guard daysBack == nil else { throw query["days_back"].refused("Give either one day or a time range, not both.") }
    let start = from ?? 0
    let end = until ?? Int64.max
    guard start < end else { throw query["until_ms"].refused("The end of the range must be after its start.") }
    let oldest = (today - keptDays) * dayMilliseconds
    let newest = (today + 1) * dayMilliseconds
    return (start..<end).clamped(to: oldest..<newest)
  }

  static func day(of milliseconds: Int64) -> Int64 { milliseconds / dayMilliseconds }

  var isFinished: Bool { day < Self.day(of: fromMilliseconds) }

  /// It includes the range's start, because `days_back` means another day after midnight.
  var cursor: String? { cursors.cursor(at: isFinished ? nil : "\(fromMilliseconds) \(day) \(before)") }

  func matches(_ entry: AuditEntry) -> Bool {
    if let who, entry.who != who, entry.who != Bearer.staffPrefix + who { return false }
    if let operation, entry.operation != operation { return false }
    return subject.map { entry.about.lowercased().contains($0) } ?? true
  }
}
