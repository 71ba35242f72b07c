// `marquee failures`: finds failed requests on all nodes.

import Accounts
import Base
import CLI
import Connect
import LocalSystem
import Node
import Web
import World

extension Command {
  public static var failuresCommand: Command {
    FailureService.list.command(
      "the failures", summary: "Shows recent failed HTTP requests from all nodes.", positions: ["[ID]"],
      notes:
        "ID is a request ID, an account ID or an account's email address. Without it, the newest failures are shown."
        + " The command needs no quorum. It exits with 1 if nothing is found for ID."
    ) { given in
      let arguments = given.arguments
      let limit = try arguments.integer("--limit", in: FailureQuery.limits, default: FailureQuery.defaultLimit)
      var call = given.call
      if let word = arguments.words.first { call.query.merge(try failureFilter(word, arguments)) { $1 } }
      let client = try APIClient(arguments, for: call.operation)
      let report = try RealLoop.run { try await FailureSearch(client: client, call: call, world: $0).run(limit: limit) }
      let isMissing = report.failures.isEmpty && !arguments.words.isEmpty
      return CommandResult(report.json, lines: FailureText.lines(report), status: isMissing ? 1 : 0)
    }
  }

  private static func failureFilter(_ word: String, _ arguments: Arguments) throws -> [String: String?] {
    if FailureQuery.requestID(word) != nil { return ["request_id": word] }
    if let account = UUID(word) { return ["account": "\(account)"] }
    guard word.contains("@") else {
      throw UsageFailure(
        message: "ID must be a request ID (32 hexadecimal digits), an account ID (a UUID) or an email address")
    }
    return ["account": try accountID(email: word, arguments)]
  }

  static func accountID(email: String, _ arguments: Arguments) throws -> String {
    try AccountService.accountID.call(email).send("the account", arguments).value.userID.description
  }
}

/// Asks one node for the failures of all, and then each node that it could not reach.
private struct FailureSearch {
  private static let directTimeout = Duration.seconds(3)

  let client: APIClient
  let call: OperationCall<NoContent, FailureReport>
  let world: World

  func run(limit: Int) async throws -> FailureReport {
    var report = try await call.send("the failures", through: client, world: world).value
    let missing = report.nodes.filter { $0.problem != nil && mayAsk($0.address) }
    report.nodes.removeAll { node in missing.contains { $0.address == node.address } }
    let questions = missing.map { node -> () async -> FailureReport in { await askDirectly(node) } }
    let others = await world.spawner.concurrently(questions)
    return .merging([report] + others, limit: limit)
  }

  /// A token that was meant for loopback, as through an SSH tunnel, must not cross the network unencrypted.
  private func mayAsk(_ address: String) -> Bool {
    let isLocal = client.node.host == "localhost" || InternetAddress.isLoopback(client.node.host)
    return client.connection.tls != nil || !isLocal || InternetAddress.isLoopback(address)
  }

  private func askDirectly(_ node: FailureReport.Source) async -> FailureReport {
    var connection = client.connection
    connection.endpoint = Endpoint(node.address, client.node.port)
    var call = call.allowing(Self.directTimeout)
    call.query["local"] = "true"
    var request = call.request(from: client, world: world)
    request.url = connection.url(call.target)
    var outcome: String
    do {
      let response = try await connection.fetch(world).send(request, progress: nil)
      outcome = "HTTP \(response.status)"
      if response.isSuccess { return FailureReport(response: try JSON(parsing: response.body)) }
    } catch {
      outcome = "\(error)"
    }
    return .missing(node.address, because: "\(node.problem ?? "") Asking \(connection.endpoint) failed: \(outcome)")
  }
}
