// What voters tell one another. None of it is answered by the wire: an answer is a message of its own, and what is lost
// is said again with the next heartbeat.

import Base

public struct RaftMessage: Equatable, Sendable {
  public enum Body: Equatable, Sendable {
    /// Somebody stands for election, whose log ends there.
    /// - Parameters:
    ///   - isTrial: only asks how the receiver would vote; the term is that of the election that may come.
    ///   - isCalled: the leader wants it, so that nobody waits for the leader's silence.
    case askVote(lastIndex: UInt64, lastTerm: UInt64, isTrial: Bool, isCalled: Bool)
    case vote(isGranted: Bool, isTrial: Bool)
    /// The leader says what stands behind an entry that the receiver should have, and how far entries are decided.
    case append(previousIndex: UInt64, previousTerm: UInt64, [RaftEntry], decided: UInt64)
    /// The receiver's log is too far behind the leader's.
    case install(RaftSnapshot)
    /// What an `append` led to.
    /// - Parameter index: up to which the logs are the same; where they are not, where to look for that.
    case appended(isSame: Bool, index: UInt64)
    /// Stand for election now.
    case takeOver
  }

  public var term: UInt64
  public var body: Body

  public init(term: UInt64, _ body: Body) {
    self.term = term
    self.body = body
  }
}
