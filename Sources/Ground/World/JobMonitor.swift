// The outcomes of a node's background jobs, for its log and its metrics.

import Base

/// Loop-bound.
public final class JobMonitor {
  public struct Status {
    public let name: String
    /// Seconds since 1970; 0 before the first success.
    public fileprivate(set) var lastSuccessSeconds: Int64 = 0
    public fileprivate(set) var failures: UInt64 = 0
    /// Nil unless the last round failed.
    public fileprivate(set) var lastError: String?
    fileprivate var nextLine = Instant(nanoseconds: .min)
    /// The log's last line about this job reports a failure.
    fileprivate var isLoggedAsFailing = false
  }

  /// A job logs at most one failure in this time.
  private static let logInterval = Duration.seconds(60)

  private let clock: any Clock
  private var statuses: [String: Status] = [:]
  public var logger = Logger.silent

  init(clock: any Clock) { self.clock = clock }

  /// Sorted by name.
  public var all: [Status] { statuses.values.sorted { $0.name < $1.name } }

  /// Lists a job before its first round has ended.
  public func register(_ name: String) {
    if statuses[name] == nil { statuses[name] = Status(name: name) }
  }

  public func succeeded(_ name: String) {
    var status = statuses[name] ?? Status(name: name)
    if status.isLoggedAsFailing { logger.info("a background job recovered", ["job": name]) }
    status.isLoggedAsFailing = false
    status.lastError = nil
    status.lastSuccessSeconds = clock.wallSeconds
    statuses[name] = status
  }

  public func failed(_ name: String, _ error: any Error) {
    var status = statuses[name] ?? Status(name: name)
    status.failures += 1
    status.lastError = "\(error)"
    if clock.now >= status.nextLine {
      status.nextLine = clock.now + Self.logInterval
      status.isLoggedAsFailing = true
      logger.warning("a background job failed", ["job": name, "error": "\(error)", "failures": "\(status.failures)"])
    }
    statuses[name] = status
  }
}
