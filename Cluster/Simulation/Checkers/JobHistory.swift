// Jobs that a service accepted, and how each ended: published once, or failed for good with a reason; never lost, never
// both. Services read in one datacenter alone, so what another has missed stays missed where hints are gone: then it is
// enough that some node knows.

public struct JobHistory {
  public enum End: Equatable, Sendable {
    /// The title can be played.
    case published
    case failed(reason: String)
    /// No such job is known.
    case gone
    /// It is still worked on.
    case open
  }

  private struct Job {
    var accepted: Span
    var end = End.open
    /// For each node whether it knows of anything published under its title.
    var titles: [Bool] = []
  }

  private var jobs: [String: Job] = [:]
  private var hints = HintPromise()
  private var powerLostAt = Int64.min

  public init() {}

  /// In order.
  public var ids: [String] { jobs.keys.sorted() }

  public mutating func accepted(_ id: String, _ span: Span) { jobs[id] = Job(accepted: span) }
  public mutating func suffered(_ damage: Damage, at time: Int64) {
    hints.suffered(damage, at: time)
    if case .powerLost = damage { powerLostAt = time }
    if case .filesDamaged = damage { powerLostAt = time }
  }

  /// What was found of a job after healing.
  /// - Parameter titles: of each node, whether it knows of anything published under the job's title.
  public mutating func ended(_ id: String, _ end: End, titles: [Bool]) {
    jobs[id]?.end = end
    jobs[id]?.titles = titles
  }

  public func count(where matches: (End) -> Bool) -> Int { jobs.values.count { matches($0.end) } }

  /// Broken promises, in words.
  public func problems() -> [String] {
    ids.compactMap { id in
      guard let job = jobs[id] else { return nil }
      let hasTitle = job.titles.contains(true)
      // One of the two rows may have stood on machines alone that lost power since.
      let agree = powerLostAt < job.accepted.began
      switch job.end {
      case .published where !hasTitle: return agree ? "job \(id) is published, and its title is not" : nil
      case .published:
        guard job.titles.contains(false), hints.areOwed(since: job.accepted.began) else { return nil }
        return "job \(id) is published, and not every node knows of its title"
      case .failed(let reason):
        if hasTitle, agree { return "job \(id) has failed (\(reason)), and its title is published" }
        // Workloads send good clips alone.
        if ["the source is not supported", "the source cannot be read"].contains(where: reason.hasPrefix) {
          return "job \(id) blames a good clip: \(reason)"
        }
        return reason.isEmpty ? "job \(id) has failed without a reason" : nil
      // The same of its own row.
      case .gone: return hints.isOwed(job.accepted) ? "job \(id) was accepted and is gone" : nil
      case .open: return "job \(id) has no end"
      }
    }
  }
}
