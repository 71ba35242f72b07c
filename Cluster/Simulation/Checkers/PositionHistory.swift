// Where profiles left their titles, as players reported it one report after another, and what a node may say of that
// once all is healed: the latest report that every replica is owed, or a later one. A report that nobody answered may
// be done at any later time, since a node takes its own clock for it.

public struct PositionHistory {
  public struct Key: Hashable, Comparable, Sendable {
    public var profile: Int
    public var title: Int

    public init(profile: Int, title: Int) {
      self.profile = profile
      self.title = title
    }

    public static func < (a: Key, b: Key) -> Bool { (a.profile, a.title) < (b.profile, b.title) }
  }

  private struct Report {
    var position: Int64
    var began: Int64
    /// Nil while nobody has answered.
    var answered: Span?
    var isAcknowledged = false
    var hadQuorum = true
  }

  private var reports: [Key: [Report]] = [:]
  private var hints = HintPromise()
  private var promise = WritePromise()
  /// How far two nodes' clocks may be apart.
  private let maxSkewNanoseconds: Int64

  public init(maxSkewNanoseconds: Int64 = 100_000_000) { self.maxSkewNanoseconds = maxSkewNanoseconds }

  /// In order.
  public var keys: [Key] { reports.keys.sorted() }

  /// A player sent a position that is no other report's, after its last report ended one way or another.
  public mutating func sent(_ position: Int64, of key: Key, at time: Int64) {
    reports[key, default: []].append(Report(position: position, began: time))
  }

  /// The last report of a key was answered.
  public mutating func answered(_ key: Key, _ span: Span, isAcknowledged: Bool, hadQuorum: Bool = true) {
    guard let last = reports[key]?.indices.last else { return }
    reports[key]?[last].answered = span
    reports[key]?[last].isAcknowledged = isAcknowledged
    reports[key]?[last].hadQuorum = hadQuorum
  }

  public mutating func suffered(_ damage: Damage, at time: Int64) {
    hints.suffered(damage, at: time)
    promise.suffered(damage, at: time)
  }

  /// Whether a healed node may say what it does, where that tells only which kind of report stands: as with a title
  /// that odd ones put on a list and even ones take off.
  public func admits(_ key: Key, oneThat fits: (_ position: Int64) -> Bool) -> Bool {
    ([0] + (reports[key] ?? []).map(\.position)).contains { fits($0) && check(key, $0, isHealed: true) == nil }
  }

  /// Checks what a node says of a key.
  /// - Parameters:
  ///   - position: 0 where it knows none.
  ///   - isHealed: whether all is healed and handed over; before that an old position is no broken promise.
  /// - Returns: the broken promise, in words.
  public func check(_ key: Key, _ position: Int64, isHealed: Bool) -> String? {
    check(key, position) { span, _ in isHealed && hints.isOwed(span) }
  }

  /// Checks a manifest that a quorum has served, at any time after the key's last report.
  /// - Parameter isNear: whether a node is in the datacenter that served it. Others' reports may not have arrived.
  public func checkResume(_ key: Key, _ position: Int64, isNear: (_ node: Int) -> Bool) -> String? {
    check(key, position) { span, hadQuorum in hadQuorum && isNear(span.node) && promise.isKept(span, hadQuorum: true) }
  }

  /// Checks what all replicas together have, once all is healed.
  public func checkStored(_ key: Key, _ position: Int64) -> String? { check(key, position, isOwed: promise.isKept) }

  private func check(_ key: Key, _ position: Int64, isOwed: (Span, _ hadQuorum: Bool) -> Bool) -> String? {
    let known = reports[key] ?? []
    let shown = known.first { $0.position == position }
    if position != 0, shown == nil { return "\(key) shows \(position), which nobody reported" }
    let latest = known.last { report in
      report.isAcknowledged && (report.answered.map { isOwed($0, report.hadQuorum) } ?? false)
    }
    guard let latest else { return nil }
    guard let shown else { return "\(key) shows nothing, \(latest.position) is lost" }
    guard let answered = shown.answered, answered.ended + maxSkewNanoseconds < latest.began else { return nil }
    return "\(key) shows \(position), older than \(latest.position)"
  }
}
