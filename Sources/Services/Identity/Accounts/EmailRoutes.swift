// Resetting a password and confirming an email address.

import AccountRecords
import Base
import Web

private struct ResetEmailRequest: APIObject {
  static var blank: Self { Self() }
  var email = EmailAddress.blank

  mutating func list(_ field: inout APIFields) { field("email", &email) }
}

private struct PasswordReset: APIObject {
  static var blank: Self { Self() }
  var code = ""
  var password = DeferredText()

  mutating func list(_ field: inout APIFields) {
    field("code", &code, "The code from the email.") { try $0.text(maxBytes: 1024) }
    field("new_password", &password)
  }
}

private struct Confirmation: APIObject {
  static var blank: Self { Self() }
  var code = ""

  mutating func list(_ field: inout APIFields) {
    field("code", &code, "The code from the email.") { try $0.text(maxBytes: 1024) }
  }
}

struct EmailRoutes {
  private static let noPost = Problem(404, "no-post", "Email is not configured", "An operator must set mail.url.")
  private static let nobody = UUID(high: 0, low: 0)

  let store: AccountStore
  let addresses: EmailDirectory
  let passwords: Passwords
  let codes: EmailCodes
  let outbox: EmailOutbox

  var routes: [Route] {
    [
      Route(
        .post, "/api/v1/password/letters", access: .open, operation: "forgotPassword",
        summary: "Sends a password reset email.",
        body: .request(ResetEmailRequest.self),
        answers: [
          (204, "An email is sent if the address has an account."), (400, "The request is malformed."),
          (404, "Email is not configured."), noQuorum,
        ]
      ) { request in
        let email = try ResetEmailRequest(request: request.json).email
        guard outbox.post != nil else { throw Self.noPost }
        let digest = try await addresses.digest(of: email)
        // An unknown email address takes as long. All of them share one row.
        let userID = try await addresses.owner(of: digest)
        try await outbox.enqueue(.password, for: userID ?? Self.nobody, at: userID == nil ? [0] : digest)
        return WebResponse(204)
      },
      Route(
        .put, "/api/v1/password/forgotten", access: .open, operation: "resetPassword",
        summary: "Sets a new password with the code from a reset email and signs all devices out.",
        body: .request(PasswordReset.self),
        answers: [
          (204, "The password was changed."), (400, "The request is malformed."),
          (403, "The code is invalid or has expired."),
          (429, "Too many password changes. See Retry-After."), noQuorum,
        ]
      ) { request in
        let reset = try PasswordReset(request: request.json)
        let (userID, mark) = try codes.read(reset.code, .password)
        let password = try reset.password.value.newPassword(of: nil)
        let record = try await store.read(userID)
        let stored = record.password
        guard stored != nil || record.awaitsFirstPassword, EmailCodes.mark(of: stored) == mark else {
          throw AccountFailure.badCode
        }
        try await passwords.set(password, in: stored, of: userID, keeping: nil, from: request.place)
        return WebResponse(204)
      },
      Route(
        .put, "/api/v1/account/address", access: .open, operation: "confirmAddress",
        summary: "Confirms the account's email address with the code from the confirmation email.",
        body: .request(Confirmation.self),
        answers: [
          (204, "The email address is confirmed."), (400, "The request is malformed."),
          (403, "The code is invalid or has expired."), noQuorum,
        ]
      ) { request in
        let (userID, _) = try codes.read(Confirmation(request: request.json).code, .address)
        try await store.change(userID) { record in
          guard record.password != nil else { throw AccountFailure.badCode }
          return ((), record.isConfirmed ? [] : [AccountStore.confirm(userID)])
        }
        return WebResponse(204)
      },
    ]
  }
}
