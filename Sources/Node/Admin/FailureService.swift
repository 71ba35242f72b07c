// Has both listeners record their requests, and answers `GET /failures` by asking all members. It never uses the store.

import Base
import Metadata
import Peers
import Ring
import Web
import World

/// Loop-bound.
public final class FailureService: Service {
  public static let list = Operation<NoContent, FailureReport>(
    .get, "/failures", access: .operations, listener: .admin, name: "failures",
    summary: "Lists the recent failed HTTP requests of all nodes that answer. It needs no quorum.",
    command: ["failures"],
    query: [
      RouteField("request_id", .string, isRequired: false, "Only requests with this X-Request-Id.", option: .omitted),
      RouteField(
        "account", .string, format: "uuid", isRequired: false, "Only this account's requests.", option: .omitted),
      RouteField("limit", .integer, isRequired: false, "How many to show (default: \(FailureQuery.defaultLimit))."),
      RouteField("local", .boolean, isRequired: false, "Whether to ask only this node.", option: .omitted),
    ], answers: [(200, "The failures.")])

  private static let timeout = Duration.seconds(2)

  private unowned let node: Node
  private let call: Call<FailureQuery, FailureReport>
  private var recording = RecordingOptions()

  init(node: Node, accessLog: ((String) -> Void)?) {
    self.node = node
    call = Call(.failures, node.peers)
    let failures = RecentFailures(sinceMilliseconds: node.world.clock.wallMilliseconds)
    recording.failures = failures
    recording.accessLog = accessLog
    recording.canary = node.metadata.snapshot.local.hostID
    if !node.configuration.externalStore.isEnabled {
      recording.troubledReplicas = TroubledReplicas(node: node).describe
    }
    call.serve { [unowned node] query, _, answer in
      answer(.success(failures.report(query, node: node.metadata.snapshot.local.address)))
    }
  }

  public func configure(_ options: inout DispatcherOptions, for listener: RouteListener) {
    options.recording = recording
  }

  public var routes: [Route] {
    [
      Self.list.route { request, _ in
        let isLocal = try request.query.optional("local")?.boolean() ?? false
        return await self.gather(try Self.query(request.query), isLocal: isLocal)
      }
    ]
  }

  private static func query(_ values: RequestValue) throws(Problem) -> FailureQuery {
    var query = FailureQuery()
    if let id = values.optional("request_id") {
      query.request = FailureQuery.requestID(try id.text())
      if query.request == nil { throw id.refused("Expected the 32 hexadecimal digits of an X-Request-Id header.") }
    }
    query.account = try values.optional("account")?.uuid()
    if let limit = values.optional("limit") { query.limit = try limit.int(in: FailureQuery.limits) }
    return query
  }

  private func gather(_ query: FailureQuery, isLocal: Bool) async -> FailureReport {
    let local = node.metadata.snapshot.local
    let others = node.metadata.snapshot.members.filter { !isLocal && $0.hostID != local.hostID }
    let questions = ([local] + others).map { member -> () async -> FailureReport in { await self.ask(member, query) } }
    return .merging(await node.world.spawner.concurrently(questions), limit: query.limit)
  }

  private func ask(_ member: Member, _ query: FailureQuery) async -> FailureReport {
    let isUp = member.hostID == node.metadata.snapshot.local.hostID || node.metadata.isAlive(member.hostID)
    guard isUp else { return .missing(member.address, because: "It is down.") }
    let answer: Result<FailureReport, PeerFailure> = await suspend {
      call.ask(query, of: member.hostID, within: Self.timeout, completion: $0)
    }
    return (try? answer.get()) ?? .missing(member.address, because: "It did not answer.")
  }
}
