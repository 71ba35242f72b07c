// Hands one queued email to the mail server, and removes or requeues it.

import AccountRecords
import Base
import Emails
import Web
import World

/// Loop-bound.
struct EmailDelivery {
  let queue: EmailQueue
  let composer: EmailComposer
  let logger: Logger

  var post: Post { composer.post }
  private var changes: EmailChanges { composer.changes }

  /// - Returns: false if the mail server failed in a way that may pass.
  func deliver(_ email: QueuedEmail) async throws -> Bool {
    let userID = email.userID
    if email.kind == .changeTimer { try await changes.advance(userID) }
    var isFinished = true
    var retrySeconds: Int64?
    for composed in try await composer.emails(email.kind, of: userID) {
      let failure = await send(composed.letter)
      if let failure { retrySeconds = report(failure, email.kind, to: userID, tries: email.tries) ?? retrySeconds }
      if failure?.isPermanent == false {
        isFinished = false
      } else {
        try await finish(composed, of: email, bounce: failure)
      }
    }
    if let retrySeconds {
      try await queue.add(email.kind, for: userID, tries: email.tries + 1, afterSeconds: retrySeconds)
    }
    try await queue.remove(email)
    return isFinished
  }

  func send(_ letter: Letter) async -> MailFailure? {
    let failure: MailFailure? = await suspend { post.mailer.send(letter, completion: $0) }
    if failure == nil { post.outcomes.sent() }
    return failure
  }

  /// - Returns: the seconds until the next try; nil if the email is dropped.
  func report(_ failure: MailFailure, _ kind: EmailKind, to userID: UUID, tries: Int64) -> Int64? {
    guard !failure.isPermanent, let seconds = kind.backoff.seconds(before: tries + 1) else {
      post.outcomes.dropped(kind.rawValue, to: userID, failure.isPermanent ? .noMailbox : .expired, cause: "\(failure)")
      return nil
    }
    logger.warning("an email could not be sent", ["kind": kind.rawValue, "account": "\(userID)", "why": "\(failure)"])
    post.outcomes.deferred()
    return seconds
  }

  private func finish(_ composed: ComposedEmail, of email: QueuedEmail, bounce: MailFailure?) async throws {
    let recipient = composed.letter.recipient
    if let bounce { try await changes.bounces.record("\(bounce)", at: recipient, of: email.userID) }
    if let change = composed.announced { try await changes.startDelay(change) }
    if email.kind == .formerAddresses, let address = EmailAddress(recipient) {
      try await changes.former.remove(address, of: email.userID)
    }
  }
}
