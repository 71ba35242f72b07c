// How a leader comes to be. A vote is on disk before it is given, and given once a term: so a term has at most one.

import Base

extension RaftCore {
  private mutating func ask(isTrial: Bool, isCalled: Bool, into directives: inout [Directive]) {
    let body = RaftMessage.Body.askVote(
      lastIndex: log.lastIndex, lastTerm: log.lastTerm, isTrial: isTrial, isCalled: isCalled)
    for voter in log.voters.sorted() where voter != id {
      directives.append(.send(RaftMessage(term: isTrial ? term + 1 : term, body), to: voter))
    }
  }

  mutating func standForTrial(into directives: inout [Directive]) {
    if isMajority([id]) { return stand(into: &directives) }
    role = .hopeful(votes: [id])
    ask(isTrial: true, isCalled: false, into: &directives)
  }

  mutating func stand(isCalled: Bool = false, into directives: inout [Directive]) {
    term += 1
    vote = id
    role = .candidate(votes: [])
    directives.append(.keep(.term(term, vote: id)))
    send(.vote(isGranted: true, isTrial: false), to: id, into: &directives)
    ask(isTrial: false, isCalled: isCalled, into: &directives)
  }

  func answerTrial(_ asked: UInt64, _ isUpToDate: Bool, _ sender: UUID, into directives: inout [Directive]) {
    // A refusal bears the own term, which may be newer than the asker knows.
    let isGranted = isUpToDate && asked > term
    let answer = RaftMessage(term: isGranted ? asked : term, .vote(isGranted: isGranted, isTrial: true))
    directives.append(.send(answer, to: sender))
  }

  mutating func answerVote(
    _ asked: UInt64, _ isUpToDate: Bool, _ sender: UUID, now: Instant, into directives: inout [Directive]
  ) {
    let isGranted = isUpToDate && asked == term && (vote == nil || vote == sender)
    if isGranted {
      lastHeard = now
      if vote == nil {
        vote = sender
        directives.append(.keep(.term(term, vote: vote)))
      }
    }
    send(.vote(isGranted: isGranted, isTrial: false), to: sender, into: &directives)
  }

  mutating func votedInTrial(_ voter: UUID, into directives: inout [Directive]) {
    guard case .hopeful(var votes) = role else { return }
    votes.insert(voter)
    role = .hopeful(votes: votes)
    if isMajority(votes) { stand(into: &directives) }
  }

  mutating func voted(_ voter: UUID, now: Instant, into directives: inout [Directive]) {
    guard case .candidate(var votes) = role else { return }
    votes.insert(voter)
    role = .candidate(votes: votes)
    guard isMajority(votes) else { return }
    var progress: [UUID: Progress] = [:]
    for voter in log.voters.union([id]) { progress[voter] = Progress(next: log.lastIndex + 1, lastHeard: now) }
    role = .leader(progress)
    add(.blank, now: now, into: &directives)
  }
}
