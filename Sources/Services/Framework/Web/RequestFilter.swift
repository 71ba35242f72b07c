// What operators have done to some of the clients' requests while the nodes run: refused, held up, failed, or shown to
// another server as well. Each ends by itself, so that none is forgotten.

import Base
import World

/// Which requests are meant, and what becomes of them.
public struct RequestFilter: Equatable, Sendable {
  enum Action: Equatable {
    case block
    case delay(milliseconds: Int64)
    /// Answered with this status, from 500 on, as if the node had failed.
    case fail(status: Int)
    /// Its copy goes to `host:port` too; nobody waits for what that answers.
    case mirror(address: String)
  }

  private static let actions = ["block", "delay", "fail", "mirror"]

  public var name = ""
  public var percent: Int64 = 100
  public var operation: String?
  public var subject: String?
  public var actionName = ""
  public var delayMilliseconds: Int64?
  public var status: Int?
  public var target: String?
  /// Only a request has it: a stored filter expires with its row.
  var seconds: Int64?
  /// What the fields amount to, once a request has been read.
  private(set) var action = Action.block

  /// - Parameter draw: 0 to 99, drawn for this request.
  func means(_ operation: String, of subject: String?, draw: UInt64) -> Bool {
    (self.operation ?? operation) == operation && (self.subject == nil || self.subject == subject) && draw < percent
  }
}

extension RequestFilter: APIListItem {
  public static let blank = Self()
  public static let listName = "filters"

  /// - Parameter operations: those that there are.
  init(_ name: String, _ json: RequestValue, operations: [String]) throws(Problem) {
    self.name = name
    _ = try json.optional("operation")?.oneOf(operations)
    try read(json)
  }

  public mutating func list(_ field: inout APIFields) {
    // The action decides which of its parameters count, so `validate` reads them.
    func later<Value>(_: RequestValue) -> Value? { nil }
    field("name", &name, presence: .responseOnly)
    field("percent", &percent, "The percentage of requests affected (default: 100).", presence: .defaulted) {
      try $0.integer(in: 1...100)
    }
    field(
      "operation", &operation, "An OpenAPI operation ID, such as videos (default: all).",
      option: .named("--operation", value: "NAME"))
    field(
      "subject", &subject, "Only this account or token subject (default: all).",
      option: .named("--subject", value: "ID"))
    field("action", &actionName, kind: .oneOf(Self.actions), option: .position("ACTION")) { try $0.oneOf(Self.actions) }
    field("delay_ms", &delayMilliseconds, "For delay: the delay in milliseconds.", option: .named("--ms"), read: later)
    field("status", &status, "For fail: the HTTP status (default: 503).", read: later)
    field(
      "target", &target, "For mirror: where to send the copies.", option: .named("--to", value: "HOST:PORT"),
      read: later)
    field("lasts_s", &seconds, "How many seconds the filter lasts (default: 3600).", option: .named("--seconds")) {
      try $0.integer(in: 1...86_400)
    }
  }

  public mutating func validate(_ request: RequestValue) throws(Problem) {
    switch actionName {
    case "block": action = .block
    case "delay":
      let milliseconds = try request["delay_ms"].integer(in: 1...10_000)
      delayMilliseconds = milliseconds
      action = .delay(milliseconds: milliseconds)
    case "fail":
      let code = try request.optional("status")?.int(in: 500...599) ?? 503
      status = code
      action = .fail(status: code)
    default:
      guard let address = Endpoint(try request["target"].text()) else {
        throw request["target"].refused("Expected host:port.")
      }
      target = "\(address)"
      action = .mirror(address: "\(address)")
    }
  }
}
