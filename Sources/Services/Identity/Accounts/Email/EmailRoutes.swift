// Resetting a password and confirming an email address, with the code from an email.

import AccountRecords
import Base
import Web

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
  let passwords: Passwords
  let codes: EmailCodes
  let bounces: EmailBounces

  private func confirm(_ userID: UUID) async throws {
    try await store.change(userID) { record in
      guard record.password != nil else { throw AccountFailure.badCode }
      return ((), record.isConfirmed ? [] : [AccountStore.confirm(userID)])
    }
    try await bounces.clear(userID)
  }

  var routes: [Route] {
    [
      Route(
        .put, "/api/v1/password/forgotten", access: .open, operation: "resetPassword",
        summary: "Sets a new password with the code from a reset email and signs all devices out.",
        body: .request(PasswordReset.self),
        answers: [
          (204, "The password was changed."), (403, "The code is invalid or has expired."),
          (429, "Too many password changes. See Retry-After."),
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
        // The code is used up, so a failure here must not fail the reset.
        try? await confirm(userID)
        return WebResponse(204)
      }.forViewers(),
      Route(
        .put, "/api/v1/account/address", access: .open, operation: "confirmAddress",
        summary: "Confirms the account's email address with the code from the confirmation email.",
        body: .request(EmailedCode.self),
        answers: [(204, "The email address is confirmed."), (403, "The code is invalid or has expired.")]
      ) { request in
        let (userID, mark) = try codes.read(EmailedCode(request: request.json).code, .address)
        let state = try await codes.state(of: userID)
        guard state.lastChangeID == nil || state.mark(.address) == mark else { throw AccountFailure.badCode }
        try await confirm(userID)
        return WebResponse(204)
      }.forViewers(),
    ]
  }
}
