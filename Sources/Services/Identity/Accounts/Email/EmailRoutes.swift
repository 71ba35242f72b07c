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

struct EmailedCode: APIObject {
  static var blank: Self { Self() }
  var code = ""

  mutating func list(_ field: inout APIFields) {
    field("code", &code, "The code from the email.") { try $0.text(maxBytes: 1024) }
  }
}

struct EmailRoutes {
  let store: AccountStore
  let addresses: EmailDirectory
  let passwords: Passwords
  let codes: EmailCodes
  let throttle: EmailThrottle
  let outbox: EmailOutbox?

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
        guard let outbox else { throw AccountFailure.noMailServer }
        let digest = try await addresses.digest(of: email)
        // An unknown email address takes as long. All of them share one row.
        let userID = try await addresses.owner(of: digest)
        if try await throttle.admits(.password, to: userID == nil ? [0] : digest) {
          try await outbox.send(.password, to: userID ?? .blank)
        }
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
        let state = try await codes.state(of: userID)
        let stored = state.record.password
        guard stored != nil || state.record.awaitsFirstPassword, state.mark(.password) == mark else {
          throw AccountFailure.badCode
        }
        try await passwords.set(password, in: stored, of: userID, keeping: nil, from: request.place)
        return WebResponse(204)
      },
      Route(
        .put, "/api/v1/account/address", access: .open, operation: "confirmAddress",
        summary: "Confirms the account's email address with the code from the confirmation email.",
        body: .request(EmailedCode.self),
        answers: [
          (204, "The email address is confirmed."), (400, "The request is malformed."),
          (403, "The code is invalid or has expired."), noQuorum,
        ]
      ) { request in
        let (userID, mark) = try codes.read(EmailedCode(request: request.json).code, .address)
        let state = try await codes.state(of: userID)
        guard state.lastChangeID == nil || state.mark(.address) == mark else { throw AccountFailure.badCode }
        try await store.change(userID) { record in
          guard record.password != nil else { throw AccountFailure.badCode }
          return ((), record.isConfirmed ? [] : [AccountStore.confirm(userID)])
        }
        return WebResponse(204)
      },
    ]
  }
}
