// Describes a listener's finished requests, and passes them to the node's log, its recent failures and its access log.

import Base
import HTTP
import Sessions
import World

/// Where requests are recorded, besides the node's log.
public struct RecordingOptions {
  public var failures: RecentFailures?
  /// Takes each line of the access log. It must not block.
  public var accessLog: ((String) -> Void)?
  /// Describes the nodes that are down or slow now.
  public var troubledReplicas: () -> [String] = { [] }
  /// The subject of the node's own probes. They are no account's requests, and stay out of the access log.
  public var canary: UUID?

  public init() {}
}

/// Loop-bound.
final class RequestRecorder {
  private static let maxCauseBytes = 500

  private let options: RecordingOptions
  private let authorization: Authorization
  private let clock: any Clock
  private let log: FailureLog

  init(_ options: RecordingOptions, authorization: Authorization, world: World, logger: Logger) {
    self.options = options
    self.authorization = authorization
    clock = world.clock
    log = FailureLog(logger: logger, world: world)
  }

  /// - Parameter context: nil if the request was answered from its head alone.
  func record(_ response: WebResponse, id: String, head: RequestHead?, route: Route?, context: RequestContext?) {
    let status = response.head.status
    guard status >= 400 || options.accessLog != nil else { return }
    var request = FinishedRequest(
      id: id, atMilliseconds: clock.wallMilliseconds,
      durationMicroseconds: context?.began.map { clock.exactNow.microseconds(since: $0) } ?? 0, method: head?.method,
      pattern: route?.pattern ?? "", operation: route?.operation ?? "none", status: status, account: context?.userID)
    if context == nil, status != 401, let head { request.account = account(of: head) }
    let isCanary = request.account != nil && request.account == options.canary
    if isCanary { request.account = nil }
    if status >= 400 {
      request.problem = response.problem?.name ?? ""
      request.cause = cause(of: response, context)
      if isCanary { request.cause.text = "The node's canary probe failed. " + request.cause.text }
      options.failures?.add(request)
      log.note(request, thrown: context?.thrown)
    }
    if isCanary { return }
    options.accessLog?(AccessLogLine.text(request, bytes: response.lengthBytes, parent: head.flatMap(TraceParent.init)))
  }

  /// A request may be shed before its token is read. Verified tokens are cached, so this is mostly one lookup.
  private func account(of head: RequestHead) -> UUID? {
    guard head.value(of: "authorization") != nil else { return nil }
    return (try? authorization.authorize(.user, head, nowSeconds: clock.wallSeconds))?.account?.userID
  }

  private func cause(of response: WebResponse, _ context: RequestContext?) -> FailureCause {
    var cause = FailureCause(text: response.problem?.text ?? ResponseHead.reason(response.head.status))
    let failure = (context?.thrown as? QueryFailure) ?? context?.storeFailure
    // The messages of other failures may quote data.
    if response.head.status >= 500, let failure, failure.lacksReplicas || failure.isOverloaded {
      cause.text += " (\(failure.message))"
      cause.replicas = options.troubledReplicas()
    }
    if cause.text.utf8.count > Self.maxCauseBytes {
      cause.text = String(decoding: cause.text.utf8.prefix(Self.maxCauseBytes), as: UTF8.self)
    }
    return cause
  }
}
