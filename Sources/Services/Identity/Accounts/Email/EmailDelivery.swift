// Writes one queued email, hands it to the mail server, and removes or requeues it.

import AccountRecords
import Base
import Branding
import Emails
import Sessions
import Viewers
import Web
import World

/// Loop-bound.
struct EmailDelivery {
  private struct Envelope {
    var address: String
    var code = ""
    /// The change of email address that it is about.
    var change: EmailChange?
  }

  let queue: EmailQueue
  let codes: EmailCodes
  let changes: EmailChanges
  let post: Post
  let logger: Logger

  /// - Returns: false if the mail server failed in a way that may pass.
  func deliver(_ email: QueuedEmail) async throws -> Bool {
    var isFinished = true
    if email.kind == .changeTimer {
      try await changes.advance(email.userID)
    } else if let envelope = try await envelope(of: email) {
      let failure = try await send(email, envelope)
      isFinished = failure?.isPermanent ?? true
      if isFinished, email.kind == .announceChange, let change = envelope.change {
        try await changes.startDelay(change)
      }
      if let failure { try await handle(failure, of: email) } else { post.outcomes.sent() }
    }
    try await queue.remove(email)
    return isFinished
  }

  /// Nil if the account is erased, or the email is no longer needed.
  private func envelope(of email: QueuedEmail) async throws -> Envelope? {
    let kind = email.kind
    let userID = email.userID
    if [.address, .password, .invitation].contains(kind) {
      let state = try await codes.state(of: userID)
      guard let address = state.address, kind != .invitation || state.record.awaitsFirstPassword else { return nil }
      return Envelope(address: address, code: try codes.code(kind, for: userID, mark: state.mark(kind)))
    }
    guard let change = try await changes.table.read(userID) else { return nil }
    if kind == .changed { return change.isApplied ? Envelope(address: change.old.text) : nil }
    guard changes.isPending(change), change.isBySupport == (kind == .announceChange) else { return nil }
    let address = change.isBySupport ? change.old : change.new
    return Envelope(
      address: address.text, code: try codes.code(kind, for: userID, mark: "\(change.id)"), change: change)
  }

  private func send(_ email: QueuedEmail, _ envelope: Envelope) async throws -> MailFailure? {
    let details = try await ifTableExists { try await queue.available.read(AccountDetails.of(email.userID)) }
    try await post.brand.load()
    let translator = post.brand.translator(for: details?.language)
    let content = email.kind.email(code: envelope.code, site: post.site, translator)
    let letter = post.letter(content, to: envelope.address, translator)
    return await suspend { post.mailer.send(letter, completion: $0) }
  }

  private func handle(_ failure: MailFailure, of email: QueuedEmail) async throws {
    let kind = email.kind
    guard !failure.isPermanent, let seconds = kind.backoff.seconds(before: email.tries + 1) else {
      let reason: EmailOutcomes.DropReason = failure.isPermanent ? .noMailbox : .expired
      return post.outcomes.dropped(kind.rawValue, to: email.userID, reason, cause: "\(failure)")
    }
    logger.warning(
      "an email could not be sent", ["kind": kind.rawValue, "account": "\(email.userID)", "why": "\(failure)"])
    try await queue.add(kind, for: email.userID, tries: email.tries + 1, afterSeconds: seconds)
  }
}
