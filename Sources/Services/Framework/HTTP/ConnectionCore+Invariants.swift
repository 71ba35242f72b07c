// What holds of an HTTP connection between two events.

import Base

extension ConnectionCore {
  public func checkInvariants() throws(BrokenInvariant) {
    try parser.checkInvariants()
    switch phase {
    case .waiting: try holdsWaiting()
    case .serving: try holdsServing()
    case .flushing: try holdsFlushing()
    case .closing: try mustHold(requestDeadline == .never, "a closed connection waits for a request: \(self)")
    }
    try mustHold(answerCloses == nil || phase == .serving, "an answer while \(phase): \(self)")
    try mustHold(!isBodyWanted || phase == .serving, "a body is wanted while \(phase): \(self)")
    try mustHold(requestCount <= limits.maxRequests, "\(requestCount) requests, over \(limits.maxRequests)")
    guard phase != .closing else { return }
    try mustHold((queuedBytes == 0) == (unreadDeadline == .never), "output without a deadline, or none: \(self)")
    // A body that is refused empties the buffer, and nothing more is read.
    try mustHold(isReadingPaused == isInputFull || closesAfterAnswer, "reads on, or does not: \(self)")
  }

  private func holdsWaiting() throws(BrokenInvariant) {
    try mustHold(isBodyComplete, "waits for a request within another's body: \(self)")
    try mustHold(requestDeadline != .never, "waits for a request for ever: \(self)")
  }

  private func holdsServing() throws(BrokenInvariant) {
    // Only while its handler waits is a client held to a time.
    try mustHold(isBodyWanted == (requestDeadline != .never), "a body is wanted for ever, or is not: \(self)")
    try mustHold(!isBodyWanted || !isBodyComplete && bodyFailure == nil, "a body is wanted that is over: \(self)")
    try mustHold(bodyFailure == nil || closesAfterAnswer, "goes on behind a body that failed: \(self)")
  }

  private func holdsFlushing() throws(BrokenInvariant) {
    try mustHold(isBodyComplete == (requestDeadline == .never), "discards a body for ever, or none: \(self)")
    try mustHold(!isBodyComplete || awaitsOutput, "an answer is out and the next request does not begin: \(self)")
  }
}
