// Who takes part where ranges pass from some members to others, or come to have more copies or fewer. All numbers are
// indices into the ring's members, lists stand in the order of its ranges.

public struct Handover: Sendable {
  /// The replicas of each range at one end of the change, and what levels count by there.
  struct Side: Equatable {
    var replicas: [[Int]]
    var factors: Factors
  }

  /// Who will be a replica of a range, and is none.
  private let gains: [[Int]]
  /// Who is one and will be none, and lives.
  private let gives: [[Int]]
  /// Who reads a range from all its replicas: those that gain it; and where copies go for which none come, one that
  /// stays: what the others alone have must be on those that stay, and reading it from all sees to that.
  private let fetching: [[Int]]
  private let before: Factors
  private let after: Factors
  private let step: Transition.Step
  /// They fetch something.
  public let gaining: Set<Int>
  /// Only with these could a node that does not know of the change read or write past the others: who gives ranges up,
  /// and all who have a range that will have more copies or fewer.
  public let touched: Set<Int>
  /// The replicas of the ranges that others fetch.
  public let sources: Set<Int>
  /// Some range has fewer replicas behind the change than before.
  public let losesCopies: Bool
  /// Who is dead and goes: they are not asked.
  public let lost: Set<Int>

  /// - Parameter lost: the dead among those that go.
  init(_ before: Side, _ after: Side, _ step: Transition.Step, lost: Set<Int>) {
    var gains: [[Int]] = []
    var gives: [[Int]] = []
    var fetching: [[Int]] = []
    var touched: Set<Int> = []
    var sources: Set<Int> = []
    var losesCopies = false
    let isRespread = before.factors != after.factors
    for (old, new) in zip(before.replicas, after.replicas) {
      let gained = new.filter { !old.contains($0) }
      let given = old.filter { !new.contains($0) }
      let hasFewer = given.count > gained.count || isRespread && !given.isEmpty
      let keeps = hasFewer ? new.first(where: old.contains) : nil
      gains.append(gained)
      gives.append(given.filter { !lost.contains($0) })
      // What stood on dead ones alone nobody has.
      let isLeft = old.contains { !lost.contains($0) }
      fetching.append(isLeft ? gained + [keeps].compactMap(\.self) : [])
      let isExchanged = gained.count == given.count && !isRespread
      if !gained.isEmpty || !given.isEmpty { touched.formUnion(isExchanged ? given : old) }
      if !gained.isEmpty || keeps != nil { sources.formUnion(old) }
      if new.count < old.count { losesCopies = true }
    }
    self.gains = gains
    self.gives = gives
    self.fetching = fetching
    self.before = before.factors
    self.after = after.factors
    self.step = step
    gaining = Set(fetching.joined())
    self.touched = touched.subtracting(lost)
    self.sources = sources.subtracting(lost)
    self.losesCopies = losesCopies
    self.lost = lost
  }

  /// Who gets a range's writes.
  /// - Parameter replicas: those that are read in this step.
  func writers(_ range: Int, replicas: [Int]) -> [Writer] {
    switch step {
    case .learning: replicas.map { Writer(member: $0) }
    case .writing, .filling:
      replicas.map { Writer(member: $0, isNext: !gives[range].contains($0) && !lost.contains($0)) }
        + gains[range].map { Writer(member: $0, isNow: false) }
    case .reading:
      replicas.map { Writer(member: $0, isNow: !gains[range].contains($0)) }
        + gives[range].map { Writer(member: $0, isNext: false) }
    }
  }

  func isFetched(_ range: Int, by member: Int) -> Bool { step == .filling && fetching[range].contains(member) }

  /// What is asked of the replicas before the change, and of those behind it.
  func requirements(_ level: Consistency, local: Int) -> (now: Requirement, next: Requirement?) {
    let old = before.requirement(level, local: local)
    if step == .learning { return (old, nil) }
    let new = after.requirement(level, local: local)
    // Nobody reads where there are no copies yet, or none any more.
    let hasOld = old.only == nil || before.hasCopies(in: local)
    let hasNew = new.only == nil || after.hasCopies(in: local)
    return (hasOld || !hasNew ? old : .none, hasNew ? new : nil)
  }
}

/// A member that gets a range's writes while the ring changes.
public struct Writer: Equatable, Sendable {
  /// Index into the ring's members.
  public var member: Int
  /// It is a replica before the change.
  public var isNow = true
  /// It is one behind it.
  public var isNext = true
}
