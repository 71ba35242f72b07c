// What operators have done to some of the clients' requests while the nodes run: refused, held up, failed, or shown to
// another server as well. Each ends by itself, so that none is forgotten.

import Base
import World

/// Which requests are meant, and what becomes of them.
struct RequestFilter: Equatable {
  enum Action: Equatable {
    case block
    case delay(milliseconds: Int64)
    /// Answered with this status, from 500 on, as if the node had failed.
    case fail(status: Int)
    /// Its copy goes to `host:port` too; nobody waits for what that answers.
    case mirror(address: String)
  }

  static let actions = ["block", "delay", "fail", "mirror"]

  var name: String
  /// Nil: all.
  var operation: String?
  /// A token's, such as an account's id; nil: everybody's.
  var subject: String?
  /// So many of a hundred requests.
  var percent: Int64
  var action: Action

  /// - Parameter draw: 0 to 99, drawn for this request.
  func means(_ operation: String, of subject: String?, draw: UInt64) -> Bool {
    (self.operation ?? operation) == operation && (self.subject == nil || self.subject == subject) && draw < percent
  }
}

extension RequestFilter {
  /// As one is asked for.
  static let fields = [
    RouteField("action", .oneOf(actions)),
    RouteField("operation", .string, isRequired: false, "The operationId to match. Default: all API operations."),
    RouteField("subject", .string, isRequired: false, "The token subject to match, such as a user ID. Default: all."),
    RouteField("percent", .integer, isRequired: false, "Percentage of matching requests to affect. Default: 100."),
    RouteField("delay_ms", .integer, isRequired: false, "For delay: the time to wait, in milliseconds."),
    RouteField("status", .integer, isRequired: false, "For fail: the status to return. Default: 503."),
    RouteField("target", .string, isRequired: false, "For mirror: the host:port that receives the copies."),
    RouteField("lasts_s", .integer, isRequired: false, "Seconds until the filter expires. Default: 3600."),
  ]

  /// - Parameter operations: those that there are.
  init(_ name: String, _ json: RequestValue, operations: [String]) throws(Problem) {
    self.name = name
    operation = try json.optional("operation")?.oneOf(operations)
    subject = try json.optional("subject")?.text()
    percent = try json.optional("percent")?.integer(in: 1...100) ?? 100
    switch try json["action"].oneOf(Self.actions) {
    case "block": action = .block
    case "delay": action = .delay(milliseconds: try json["delay_ms"].integer(in: 1...10_000))
    case "fail": action = .fail(status: Int(try json.optional("status")?.integer(in: 500...599) ?? 503))
    default:
      let target = try json["target"].text()
      guard let address = Endpoint(target) else { throw json["target"].refused("Expected host:port.") }
      action = .mirror(address: "\(address)")
    }
  }

  var json: JSON {
    var members = [JSON.Member("name", .string(name)), JSON.Member("percent", .integer(percent))]
    if let operation { members.append(JSON.Member("operation", .string(operation))) }
    if let subject { members.append(JSON.Member("subject", .string(subject))) }
    switch action {
    case .block: members.append(JSON.Member("action", "block"))
    case .delay(let milliseconds):
      members += [JSON.Member("action", "delay"), JSON.Member("delay_ms", .integer(milliseconds))]
    case .fail(let status): members += [JSON.Member("action", "fail"), JSON.Member("status", .integer(Int64(status)))]
    case .mirror(let address): members += [JSON.Member("action", "mirror"), JSON.Member("target", .string(address))]
    }
    return .object(members)
  }
}
