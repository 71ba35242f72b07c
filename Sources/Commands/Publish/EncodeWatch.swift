// Shows the progress of an encode job until it has ended.

import Base
import CLI
import Connect
import Encoding
import LocalSystem
import Web
import World

struct EncodeWatch {
  static let pollInterval = Duration.milliseconds(500)
  /// The job lives in the store, not in this connection: a node that restarts is asked again.
  private static let patience = Duration.seconds(15)

  let client: APIClient
  let world: World
  var status = StatusLine()

  @discardableResult
  func sendRetrying<Output: APIObject>(_ call: OperationCall<some APIObject, Output>, _ what: String) async throws
    -> Output
  {
    try await call.sendRetrying(what, through: client, world: world).value
  }

  /// - Parameter path: names the source in messages.
  @discardableResult
  func wait(for job: String, encoding path: String) async throws -> EncodeJob {
    var percent = 0
    var lastReason: String?
    var busyDelay = RetryDelay()
    return try await Poller(world, every: Self.pollInterval, patience: Self.patience).wait { () -> EncodeJob? in
      do {
        let found = try await JobRoutes.read.call(job).send("the job's state", through: client, world: world).value
        busyDelay.reset()
        percent = found.progressPercent
        if try report(found, path) { return found }
        if let reason = found.reason, reason != lastReason {
          status.say("a task will be tried again: \(reason)")
          lastReason = reason
        }
      } catch let failure as CommandFailure where failure.problem == "busy" {
        // A film takes hours, and its job continues while the node sheds load.
        status.show("waiting for a busy node", percent: percent)
        try await world.spawner.sleep(busyDelay.next(world.entropy, retryAfter: failure.retryAfter))
      }
      return nil
    }
  }

  /// Shows a state; true when the title is published.
  private func report(_ job: EncodeJob, _ path: String) throws -> Bool {
    let state = job.state
    guard !state.isEmpty else {
      throw CommandFailure("the node's response has no job state", status: APIClient.finalStatus)
    }
    if state == "failed" {
      let retry = "\n  Finished work is kept for a day. Once the cause is fixed, run marquee job retry \(job.id)"
      var verb = job.recipe.isConversion == true ? "converted" : "encoded"
      if job.recipe.isRekey == true { verb = "rekeyed" }
      throw CommandFailure(
        "\(path) was not \(verb): \(job.reason ?? "no reason was given")" + (job.isRetryable == true ? retry : ""),
        status: APIClient.finalStatus)
    }
    if state == "cancelled" { throw CommandFailure("the job was cancelled", status: APIClient.finalStatus) }
    if ContentText.isOver(job), job.recipe.isRekey != true { ContentText.remarks(job).forEach(status.say) }
    if state == "held" {
      throw CommandFailure(
        "\(path) was encoded, but QC put it on hold. Correct what it has found, or publish this encode with\n"
          + "  marquee overrule \(job.id) --reason TEXT", status: APIClient.finalStatus)
    }
    if state == "published" { return true }
    status.show(state, percent: job.progressPercent, details: ContentText.pace(job))
    return false
  }
}
