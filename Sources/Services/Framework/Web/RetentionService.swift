// Applies the services' retention rules. One node walks each table once a day, a few partitions in each round.

import Base
import Sessions
import World

/// Loop-bound.
public final class RetentionService: Service {
  public static var tables: [ServiceTable] { [RetentionProgress.table] }

  private static let partitionsPerRound = 200
  private static let daySeconds: Int64 = 86_400
  private static let idleTime = Duration.seconds(600)

  private let host: any ServiceHost
  private let session: AvailableSession
  private let time: RetentionClock
  /// By table.
  private var idleUntil: [String: Instant] = [:]

  public init(host: any ServiceHost) {
    self.host = host
    session = host.availableSession
    time = RetentionClock(session: session, clock: host.world.clock)
  }

  public var jobs: [BackgroundJob] {
    [BackgroundJob("apply_retention", every: .seconds(10), isPausable: true, round: apply(in:))]
  }

  public var findings: [ServiceFinding] {
    guard time.isInDoubt else { return [] }
    return [
      ServiceFinding(
        "retention", "old rows are not being removed, because that last ran more than a day from now",
        remedy: "correct the clocks if the date is wrong; otherwise it resumes in \(RetentionClock.probationDays) days")
    ]
  }

  private func apply(in round: JobRound) async throws {
    guard host.isClockRight else { return }
    let instant = host.world.clock.now
    let rules = host.services.flatMap(\.retentionRules).filter {
      round.owns($0.table) && instant >= (idleUntil[$0.table] ?? instant)
    }
    guard !rules.isEmpty || time.isInDoubt, let now = try await time.trustedSeconds() else { return }
    await round.each(rules) { try await advance($0, nowSeconds: now, round) }
  }

  private func advance(_ rule: RetentionRule, nowSeconds: Int64, _ round: JobRound) async throws {
    var progress = try await RetentionProgress(rule.table, in: session)
    if progress.lastKey == nil {
      guard abs(nowSeconds - (progress.seconds ?? 0)) >= Self.daySeconds else {
        idleUntil[rule.table] = host.world.clock.now + Self.idleTime
        return
      }
      progress.seconds = nowSeconds
    }
    let keys = try await partitions(of: rule, after: progress.lastKey)
    let cutoff = nowSeconds - rule.days * Self.daySeconds - RetentionClock.toleranceSeconds
    // A partition that fails is left to the next pass, but without a quorum the next round repeats this page.
    var hasQuorum = true
    await round.each(keys) { key in
      guard hasQuorum else { return }
      do { try await rule.remove(key, cutoff * 1000) } catch let failure as QueryFailure where failure.lacksReplicas {
        hasQuorum = false
        throw failure
      }
    }
    guard hasQuorum, !Task.isCancelled else { return }
    progress.lastKey = keys.count < Self.partitionsPerRound ? nil : keys.last
    try await progress.save(in: session)
  }

  private func partitions(of rule: RetentionRule, after last: UUID?) async throws -> [UUID] {
    let range = last == nil ? "" : " WHERE token(\(rule.key)) > token(?)"
    let rows = try await session.execute(
      "SELECT DISTINCT \(rule.key) AS id FROM \(rule.table)\(range) LIMIT \(Self.partitionsPerRound)",
      last.map { [.uuid($0)] } ?? [])
    return try rows.map { try $0.required("id") }
  }
}
