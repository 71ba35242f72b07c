// Turns reports into verdicts. A network leaves a source when three of its accounts have found a faster one, and they
// outweigh the source's content viewers there. Times are seconds since 1970.

import Base

public struct SourceJudge {
  private struct Evidence {
    /// By account.
    var complaints: [UInt64: (at: Int64, kilobits: Int)] = [:]
    var content: [UInt64: (at: Int64, kilobits: Int, viewers: Int)] = [:]
  }

  /// A content viewer says so this often.
  static let contentSeconds = 30
  private static let minAccounts = 3
  /// Some viewers' own lines fail just as they change sources. One that is twice as fast on that source speaks against
  /// so many complaints, and any other content viewer against one.
  private static let complaintsPerFasterViewer = 8
  /// A report may be a little late.
  private static let contentLifeSeconds = Int64(contentSeconds) + 5
  private static let complaintSeconds: Int64 = 300
  /// A source also returns without a trial, because a service may have no player that makes them.
  private static let edgeAbsenceSeconds: Int64 = 3600
  /// New streams get no URLs for a CDN that was left, so few can try it.
  private static let cdnAbsenceSeconds: Int64 = 600
  private static let damageSeconds: Int64 = 3600
  /// With these, verdicts take at most 4 MiB, and evidence 64 MiB.
  private static let maxLeft = 8192
  private static let maxDamaged = 100
  private static let maxDamagedByAccount = 4
  private static let maxEvidence = 500_000

  public var verdicts = SourceVerdicts()
  private var evidence: [SourceInNetwork: Evidence] = [:]
  private var evidenceCount = 0
  private let cdn: String

  /// - Parameter cdn: the CDN's name as a source.
  public init(cdn: String) { self.cdn = cdn }

  public mutating func take(_ report: SourceReport, at now: Int64) {
    let subject = report.subject
    switch report.kind {
    case .probed:
      verdicts.probes[subject.source, default: .init()].failure = report.text.isEmpty ? nil : report.text
      if report.text.isEmpty { verdicts.probes[subject.source]?.hasEverPassed = true }
    case .damaged: noteDamage(report, at: now)
    case .recovered:
      // On a slow line, a slow source seems as good as any.
      if let departure = verdicts.left[subject], report.kilobits >= 2 * departure.kilobits {
        verdicts.left[subject] = nil
      }
    case .slow where verdicts.left[subject] != nil:
      let until = Self.extended(verdicts.left[subject]?.until, by: absence(of: subject), at: now)
      verdicts.left[subject]?.until = until
    case .slow where evidenceCount < Self.maxEvidence:
      evidenceCount += 1
      evidence[subject, default: Evidence()].complaints[report.account] = (now, report.kilobits)
    case .content where evidenceCount < Self.maxEvidence:
      evidenceCount += 1
      evidence[subject, default: Evidence()].content[report.account] = (now, report.kilobits, report.viewers)
    case .slow, .content: break
    }
  }

  /// - Parameters:
  ///   - isServing: false for a source that is out for another reason. It starts afresh when it is back.
  ///   - isProbed: whether an edge with this name and URL is registered.
  public mutating func decide(at now: Int64, isServing: (String) -> Bool, isProbed: (String) -> Bool) {
    verdicts.probes = verdicts.probes.filter { isProbed($0.key) }
    verdicts.damaged = verdicts.damaged.filter { now < $0.value.until }
    verdicts.left = verdicts.left.filter { now < $0.value.until && isServing($0.key.source) }
    evidenceCount = 0
    for (subject, var found) in evidence {
      found.complaints = found.complaints.filter { now - $0.value.at < Self.complaintSeconds }
      found.content = found.content.filter { account, content in
        now - content.at < Self.contentLifeSeconds && content.at > (found.complaints[account]?.at ?? .min)
      }
      let count = found.complaints.count + found.content.count
      let isSettled = count == 0 || !isServing(subject.source) || leave(subject, given: found, at: now)
      evidence[subject] = isSettled ? nil : found
      if !isSettled { evidenceCount += count }
    }
  }

  private mutating func leave(_ subject: SourceInNetwork, given found: Evidence, at now: Int64) -> Bool {
    guard found.complaints.count >= Self.minAccounts, verdicts.left.count < Self.maxLeft else { return false }
    let rates = found.complaints.values.map(\.kilobits).sorted()
    let median = rates[rates.count / 2]
    let against = found.content.values.reduce(0) {
      $0 + $1.viewers * ($1.kilobits > 2 * median ? Self.complaintsPerFasterViewer : 1)
    }
    guard rates.count > against else { return false }
    verdicts.left[subject] = .init(since: now, until: now + absence(of: subject), kilobits: median)
    return true
  }

  private mutating func noteDamage(_ report: SourceReport, at now: Int64) {
    if verdicts.damaged[report.text] == nil {
      let own = verdicts.damaged.values.count { $0.account == report.account }
      guard own < Self.maxDamagedByAccount, verdicts.damaged.count < Self.maxDamaged else { return }
    }
    let known = verdicts.damaged[report.text]
    verdicts.damaged[report.text] = .init(
      until: Self.extended(known?.until, by: Self.damageSeconds, at: now), account: known?.account ?? report.account,
      isConfirmed: known.map { $0.isConfirmed || $0.account != report.account } ?? false)
  }

  private func absence(of subject: SourceInNetwork) -> Int64 {
    subject.source == cdn ? Self.cdnAbsenceSeconds : Self.edgeAbsenceSeconds
  }

  /// Seldom, because every node reads each change.
  private static func extended(_ end: Int64?, by seconds: Int64, at now: Int64) -> Int64 {
    if let end, end - now >= seconds / 2 { end } else { now + seconds }
  }
}
