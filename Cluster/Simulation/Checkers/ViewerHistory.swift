// What viewers were refused and granted, compared with the policy for outages. Times are seconds, and faults do not
// overlap.

public struct ViewerHistory {
  public struct Fault {
    var name: String
    var period: ClosedRange<Double>
    /// No node has a quorum. Otherwise one node is unwell.
    var isOutage: Bool

    public init(_ name: String, _ period: ClosedRange<Double>, isOutage: Bool) {
      self.name = name
      self.period = period
      self.isOutage = isOutage
    }
  }

  public enum Action {
    case start, heartbeat, refresh, browse
  }

  /// The cluster has so long to notice that a fault has begun or ended.
  private static let detectionSeconds = 10.0
  /// The documented bound for a sign-out or a take-down, on nodes with a quorum.
  private static let revocationSeconds = 2.0
  /// A player whose pass has expired gets a new one with its next heartbeat.
  private static let recoverySeconds = 35.0

  public var faults: [Fault] = []
  public private(set) var problems: [String] = []
  private let graceSeconds: Double
  private let allowsStarts: Bool

  public init(graceSeconds: Double, allowsStarts: Bool) {
    self.graceSeconds = graceSeconds
    self.allowsStarts = allowsStarts
  }

  /// The first problem of each kind, since one cause fails many requests.
  public var summary: [String] {
    var kinds: Set<Substring> = []
    return problems.filter { kinds.insert($0.prefix { !$0.isNumber }).inserted }
  }

  /// For what no fault excuses.
  public mutating func fail(_ text: String, at time: Double) {
    let fault = faults.last { $0.period.lowerBound <= time }
    let cause = fault.map { ", after \($0.name) from \(Int($0.period.lowerBound)) to \(Int($0.period.upperBound)) s" }
    problems.append("\(text) at \(Int(time)) s\(cause ?? "")")
  }

  /// An action has failed in spite of its retries.
  public mutating func failed(_ action: Action, during span: ClosedRange<Double>, why: String) {
    let isAllowed = faults.contains { fault in
      let began = fault.period.lowerBound
      if span.overlaps(began...began + Self.detectionSeconds) { return true }
      let refusedFrom = action == .start && !allowsStarts ? began : began + graceSeconds
      return fault.isOutage && span.upperBound >= refusedFrom && refusedFrom < fault.period.upperBound
        && span.lowerBound <= fault.period.upperBound + Self.detectionSeconds
    }
    if !isAllowed { fail("a viewer's \(action) has failed (\(why))", at: span.lowerBound) }
  }

  public mutating func stalled(at time: Double, why: String) {
    let isAllowed = faults.contains {
      $0.isOutage && $0.period.lowerBound + graceSeconds < min(time, $0.period.upperBound)
        && time < $0.period.upperBound + Self.recoverySeconds
    }
    if !isAllowed { fail("a film has stalled (\(why))", at: time) }
  }

  /// - Parameters:
  ///   - time: when it was asked for.
  ///   - isProvisional: the node has said that it had no quorum.
  ///   - revokedAt: when the device's sign-out or the title's take-down was acknowledged.
  public mutating func granted(_ action: Action, at time: Double, isProvisional: Bool, revokedAt: Double?) {
    let fault = faults.last { $0.period.lowerBound <= time + Self.detectionSeconds }
    let began = fault?.period.lowerBound ?? -.infinity
    if isProvisional, time > min(began + graceSeconds, fault?.period.upperBound ?? 0) + Self.detectionSeconds {
      fail("a \(action) was granted outside any grace period", at: time)
    }
    if action == .start, !allowsStarts, let fault, fault.isOutage, time > began,
      time + Self.detectionSeconds < fault.period.upperBound
    {
      fail("a stream was begun without a quorum", at: time)
    }
    guard let revokedAt, time > revokedAt + Self.revocationSeconds else { return }
    if !isProvisional || revokedAt + Self.revocationSeconds < began {
      fail("a \(action) was granted in spite of a revocation that the node knows of", at: time)
    }
  }
}
