// Changing an email address over HTTP, as the viewer and as support.

import AccountRecords
import Base
import Web

public struct PendingEmail: APIObject {
  public static var blank: Self { Self() }
  public var email = ""
  public var isBySupport = false
  public var dueMilliseconds: Int64?

  public mutating func list(_ field: inout APIFields) {
    field("email", &email, "The new email address.")
    field("is_by_support", &isBySupport, "If false, the change waits for a confirmation from the new address.")
    field("due_at_ms", &dueMilliseconds, "When a change by support applies. Absent until its notice has been sent.")
  }
}

extension EmailChange {
  var shown: PendingEmail { PendingEmail(email: new.text, isBySupport: isBySupport, dueMilliseconds: dueMilliseconds) }
}

private struct EmailChangeRequest: APIObject {
  static var blank: Self { Self() }
  var email = EmailAddress.blank
  var password = ""

  mutating func list(_ field: inout APIFields) {
    field("email", &email, "The new email address.")
    field("password", &password) { try $0.password() }
  }
}

extension AccountService {
  public static let changeEmail = Operation<NoContent, PendingEmail>(
    .put, "/accounts/{email}/email-change", access: .support, listener: .admin, name: "changeCustomerEmail",
    summary: "Changes an account's email address after 48 hours.", command: ["account", "email"],
    query: [
      RouteField(
        "to", .string, "The new email address. Unlike a body, it stays out of the audit log.", option: .position("NEW"))
    ],
    answers: [
      (202, "The change is pending. The old address is told, and can cancel it."),
      (404, "No such account, or email is not configured."), EmailChangeRoutes.conflict,
    ])
  public static let cancelEmailChange = Operation<NoContent, NoContent>(
    .delete, "/accounts/{email}/email-change", access: .support, listener: .admin, name: "cancelCustomerEmailChange",
    summary: "Cancels a pending change of an email address.", command: ["account", "keep-email"],
    answers: [(204, "No change is pending."), noAccount, EmailChangeRoutes.tooLate])
}

struct EmailChangeRoutes {
  private static let path = "/api/v1/account/email-change"
  private static let badCode = (403, "The code is invalid or has expired.")
  fileprivate static let conflict = (409, "The new email address has an account.")
  fileprivate static let tooLate = (409, "The change is being applied.")
  private static let taken = Problem(
    409, "email-taken", "An account already has this email address", "Choose another one.", pointer: "/email")

  let changes: EmailChanges
  let addresses: EmailDirectory
  let passwords: Passwords
  let codes: EmailCodes
  let throttle: EmailThrottle
  let outbox: EmailOutbox?

  var viewerRoutes: [Route] {
    [
      Route(
        .put, Self.path, access: .account, operation: "changeEmail",
        summary: "Asks to change the account's email address, and sends a confirmation email to the new one.",
        body: .request(EmailChangeRequest.self),
        answers: [
          (202, "The change waits for its confirmation."), (403, "The password is wrong."),
          (404, "Email is not configured."), Self.conflict, (429, "Too many wrong passwords or emails."),
        ], result: .response(PendingEmail.self)
      ) { request in
        let form = try EmailChangeRequest(request: request.json)
        let userID = try request.account.userID
        let mark = EmailCodes.mark(of: try await changes.store.read(userID).password)
        guard try await passwords.isRight(form.password, of: userID, from: request.place) else {
          throw AccountFailure.wrongPassword
        }
        return WebResponse(try await begin(userID, to: form.email, passwordMark: mark), status: 202)
      },
      Route(
        .delete, Self.path, access: .account, operation: "cancelEmailChange",
        summary: "Cancels a pending change of the account's email address.",
        answers: [(204, "No change is pending."), Self.tooLate]
      ) { request in
        try await cancel(request.account.userID)
        return WebResponse(204)
      },
      Route(
        .put, Self.path + "/confirmation", access: .open, operation: "confirmEmailChange",
        summary: "Applies a change of email address, with the code that was sent to the new one.",
        body: .request(EmailedCode.self),
        answers: [(204, "The email address has changed."), Self.badCode, Self.conflict]
      ) { request in
        let change = try await change(request, .confirmChange)
        if change.state == .done { return WebResponse(204) }
        guard try await changes.pending(of: change.userID) != nil || change.isApplied else {
          throw AccountFailure.badCode
        }
        guard try await changes.apply(change) else { throw Self.taken }
        return WebResponse(204)
      }.forViewers(),
      Route(
        .put, Self.path + "/refusal", access: .open, operation: "refuseEmailChange",
        summary: "Cancels support's change of an email address, with the code that was sent to the old one.",
        body: .request(EmailedCode.self),
        answers: [(204, "The change is cancelled."), Self.badCode]
      ) { request in
        guard try await changes.cancel(change(request, .announceChange)) else { throw AccountFailure.badCode }
        return WebResponse(204)
      }.forViewers(),
    ]
  }

  var supportRoutes: [Route] {
    [
      AccountService.changeEmail.route { request, _ in
        try await begin(
          addresses.customerID(request), to: EmailAddress(request: request.query["to"]), passwordMark: nil)
      },
      AccountService.cancelEmailChange.perform { request, _ in try await cancel(addresses.customerID(request)) },
    ]
  }

  private func begin(_ userID: UUID, to new: EmailAddress, passwordMark: String?) async throws -> PendingEmail {
    guard let outbox else { throw AccountFailure.noMailServer }
    // A restore drops the timer that would have completed it.
    if let last = try await changes.table.read(userID), last.state == .applying { _ = try await changes.apply(last) }
    let digest = try await addresses.digest(of: new)
    guard try await addresses.owner(of: digest) == nil else { throw Self.taken }
    if passwordMark != nil { try await admitConfirmation(to: new, digest: digest, of: userID) }
    let change = try await changes.begin(userID, to: new, passwordMark: passwordMark)
    try await outbox.send(change.isBySupport ? .announceChange : .confirmChange, to: userID)
    return change.shown
  }

  /// The last email's link works only while its change is pending.
  private func admitConfirmation(to new: EmailAddress, digest: [UInt8], of userID: UUID) async throws {
    let hasLink = try await changes.pending(of: userID).map { $0.new == new && !$0.isBySupport } ?? false
    let burst = hasLink ? 1 : EmailThrottle.repeatBurst
    if try await throttle.admits(.confirmChange, to: new, digest: digest, burst: burst) { return }
    guard hasLink else { throw AccountFailure.tooManyEmails }
    throw Problem(
      429, "email-pause", "This address was sent a confirmation recently", "Use that email, or try again later.")
  }

  private func cancel(_ userID: UUID) async throws {
    if let change = try await changes.table.read(userID), change.state != .done, try await !changes.cancel(change) {
      throw Problem(409, "email-changing", "The change is already being applied")
    }
  }

  private func change(_ request: WebRequest, _ kind: EmailKind) async throws -> EmailChange {
    let (userID, mark) = try codes.read(EmailedCode(request: request.json).code, kind)
    guard let change = try await changes.table.read(userID), mark == "\(change.id)" else {
      throw AccountFailure.badCode
    }
    return change
  }
}
