// The emails that a viewer can ask for: a password reset, a cancellation link, and another confirmation.

import AccountRecords
import Base
import Web

private struct EmailRequest: APIObject {
  static var blank: Self { Self() }
  var email = EmailAddress.blank

  mutating func list(_ field: inout APIFields) { field("email", &email) }
}

struct EmailRequestRoutes {
  let changes: EmailChanges
  let addresses: EmailDirectory
  let throttle: EmailThrottle
  let outbox: EmailOutbox?

  var routes: [Route] {
    let noEmail = (404, "Email is not configured.")
    return [
      Route(
        .post, "/api/v1/password/letters", access: .open, operation: "forgotPassword",
        summary: "Sends a password reset email.", body: .request(EmailRequest.self),
        answers: [(204, "An email is sent if the address has an account."), noEmail]
      ) { try await send(.password, to: EmailRequest(request: $0.json).email) }.forViewers(),
      Route(
        .post, "/api/v1/cancellation-links", access: .open, operation: "sendCancellationLink",
        summary: "Emails a link that cancels the subscription without a password.", body: .request(EmailRequest.self),
        answers: [(204, "An email is sent if the address has an account with a subscription."), noEmail]
      ) { try await send(.cancellation, to: EmailRequest(request: $0.json).email) }.forViewers(),
      Route(
        .post, "/api/v1/account/confirmation-emails", access: .account, operation: "resendConfirmation",
        summary: "Sends the email that confirms the account's email address again.",
        answers: [(204, "The email is queued."), noEmail, (429, "Too many emails.")]
      ) { try await resendConfirmation(to: $0.account.userID) },
    ]
  }

  private func send(_ kind: EmailKind, to email: EmailAddress) async throws -> WebResponse {
    guard let outbox else { throw AccountFailure.noMailServer }
    let digest = try await addresses.digest(of: email)
    // An unknown email address takes as long. All of them share one row.
    let userID = try await addresses.owner(of: digest)
    let record = try await changes.store.read(userID ?? .blank)
    // Sign-ups under other aliases must not lock the mailbox's owner out.
    let isAdmitted =
      if userID == nil || record.isConfirmed || record.isMigrated {
        try await throttle.admits(kind, to: userID == nil ? [0] : digest)
      } else {
        try await throttle.admits(kind, to: email, digest: digest)
      }
    if isAdmitted { try await outbox.send(kind, to: userID ?? .blank) }
    return WebResponse(204)
  }

  private func resendConfirmation(to userID: UUID) async throws -> WebResponse {
    guard let outbox else { throw AccountFailure.noMailServer }
    guard let email = try await changes.table.currentAddress(of: userID) else { throw AccountFailure.noAccount }
    let digest = try await addresses.digest(of: email)
    guard try await throttle.admits(.address, to: email, digest: digest, burst: EmailThrottle.repeatBurst) else {
      throw AccountFailure.tooManyEmails
    }
    try await outbox.send(.address, to: userID)
    return WebResponse(204)
  }
}
