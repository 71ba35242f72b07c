// Works out an account email's recipients and content, from the account as it is now.

import AccountRecords
import Base
import Branding
import Emails
import Sessions
import Viewers
import Web
import World

struct ComposedEmail {
  var letter: Letter
  /// The change by support that it announces.
  var announced: EmailChange?
}

/// Loop-bound.
struct EmailComposer {
  let available: AvailableSession
  let codes: EmailCodes
  let changes: EmailChanges
  let seller: (any PlanSeller)?
  let post: Post

  /// None if the account is erased, or the email is no longer needed.
  func emails(_ kind: EmailKind, of userID: UUID) async throws -> [ComposedEmail] {
    let state = try await codes.state(of: userID)
    guard let address = state.address else { return [] }
    if kind == .invitation || kind == .erased, try await changes.bounces.bounce(of: userID) != nil { return [] }
    let texts = try await texts(for: userID)
    func code() throws -> String { try codes.code(kind, for: userID, mark: state.mark(kind)) }
    let content: Email
    switch kind {
    case .address: content = texts.confirmation(code: try code())
    case .password: content = texts.reset(code: try code())
    case .invitation:
      guard state.record.awaitsFirstPassword else { return [] }
      content = texts.invitation(
        code: try code(), charge: try await seller?.nextCharge(of: userID),
        cancellationPath: seller?.cancellationPath(for: userID, email: address))
    case .cancellation:
      guard try await isSubscribed(userID), let path = seller?.cancellationPath(for: userID, email: address) else {
        return []
      }
      content = texts.cancellation(path: path)
    case .erased: content = texts.erasure(endsSubscription: try await isSubscribed(userID))
    case .formerAddresses:
      guard let current = EmailAddress(address) else { return [] }
      return try await changes.former.untold(of: userID, current: current).map {
        ComposedEmail(letter: post.letter(texts.changed, to: $0.text, texts.t))
      }
    case .confirmChange, .announceChange, .changed:
      guard let change = try await changes.table.read(userID), let email = try email(kind, about: change, texts) else {
        return []
      }
      return [email]
    case .changeTimer: return []
    }
    return [ComposedEmail(letter: post.letter(content, to: address, texts.t))]
  }

  private func email(_ kind: EmailKind, about change: EmailChange, _ texts: AccountEmails) throws -> ComposedEmail? {
    if kind == .changed {
      return change.isApplied ? ComposedEmail(letter: post.letter(texts.changed, to: change.old.text, texts.t)) : nil
    }
    guard changes.isPending(change), change.isBySupport == (kind == .announceChange) else { return nil }
    let code = try codes.code(kind, for: change.userID, mark: "\(change.id)")
    guard change.isBySupport else {
      return ComposedEmail(letter: post.letter(texts.changeConfirmation(code: code), to: change.new.text, texts.t))
    }
    let letter = post.letter(texts.changeAnnouncement(code: code), to: change.old.text, texts.t)
    return ComposedEmail(letter: letter, announced: change)
  }

  private func texts(for userID: UUID) async throws -> AccountEmails {
    let details = try await available.read(AccountDetails.of(userID))
    try await post.brand.load()
    return AccountEmails(site: post.site, t: post.brand.translator(for: details.language))
  }

  private func isSubscribed(_ userID: UUID) async throws -> Bool {
    try await seller?.subscription(of: userID).map { !["", "cancelled"].contains($0.state) } ?? false
  }
}
