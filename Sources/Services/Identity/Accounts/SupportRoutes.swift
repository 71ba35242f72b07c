// What support people do for a customer, on the operators' listener.

import AccountRecords
import Base
import Sessions
import Slots
import Viewers
import Web

public struct CustomerAccount: APIObject {
  public static var blank: Self { Self() }
  public var userID = UUID.blank
  public var plan = ""
  public var country = ""
  public var sessions: [SignIn] = []
  public var streams: [PlayingStream] = []
  public var downloads: [Download] = []
  public var details = AccountDetails()
  public var pendingEmail: PendingEmail?
  public var bounce: EmailBounce?

  public mutating func list(_ field: inout APIFields) {
    field("user_id", &userID)
    field("plan", &plan)
    field("country", &country)
    field("sessions", &sessions)
    field("streams", &streams)
    field("downloads", &downloads)
    details.list(&field)
    field("pending_email", &pendingEmail)
    field("email_bounce", &bounce)
  }
}

public struct PlanAssignment: APIObject {
  public static var blank: Self { Self() }
  public var plan = ""

  public mutating func list(_ field: inout APIFields) {
    let names = Plan.names + ["none"]
    field("plan", &plan, kind: .oneOf(names)) { try $0.oneOf(names) }
  }
}

private struct CustomerID: APIObject {
  static var blank: Self { Self() }
  var userID = UUID.blank

  mutating func list(_ field: inout APIFields) { field("user_id", &userID) }
}

struct SupportRoutes {
  private static let absent = (404, "No account has this email address.")

  let strong: StrongSession
  let addresses: EmailDirectory
  let sessions: Sessions
  let streams: Streams
  let downloads: Downloads
  let personalData: PersonalData
  let seller: (any PlanSeller)?

  var routes: [Route] {
    [
      Route(
        .get, "/accounts/{email}", access: .support, listener: .admin, operation: "account",
        summary: "Looks up an account by email address: its plan, devices, streams and downloads.",
        answers: [(200, "The account."), Self.absent, noQuorum], result: .response(CustomerAccount.self)
      ) { WebResponse(try await customer(addresses.customerID($0))) },
      Route(
        .get, "/accounts/{email}/id", access: .support, listener: .admin, operation: "accountID",
        summary: "Returns the ID of the account with an email address. Without a quorum, it asks one replica.",
        answers: [(200, "The ID."), Self.absent, (503, "No replica is up.")], result: .response(CustomerID.self)
      ) { WebResponse(CustomerID(userID: try await addresses.lastKnownCustomerID($0))) },
      Route(
        .put, "/accounts/{email}/plan", access: .support, listener: .admin, operation: "setPlan",
        summary: "Changes an account's plan. Available only when plans are free.",
        body: .request(PlanAssignment.self),
        answers: [
          (204, "The plan was changed."), (400, "No such plan."), (409, "Plans are sold."), Self.absent,
          noQuorum,
        ]
      ) { request in
        let plan = try PlanAssignment(request: request.json).plan
        let userID = try await addresses.customerID(request)
        if let seller { throw seller.planIsBought }
        let update = UserTable.set(plan: Plan(rawValue: plan), of: userID, ifExists: true)
        guard try await strong.settle(update) else { throw AccountFailure.noAccount }
        return WebResponse(204)
      },
      Route(
        .delete, "/accounts/{email}/sessions", access: .support, listener: .admin, operation: "signOutCustomer",
        summary: "Signs all devices of an account out.",
        answers: [(204, "All devices are signed out."), Self.absent, noQuorum]
      ) { request in
        try await sessions.signOut(nil, of: addresses.customerID(request))
        return WebResponse(204)
      },
      Route(
        .delete, "/accounts/{email}", access: .support, listener: .admin, operation: "eraseCustomer",
        summary: "Permanently deletes an account and all its personal data.",
        answers: [(204, "The account was deleted."), Self.absent, noQuorum]
      ) { request in
        try await personalData.eraseAndConfirm(addresses.customerID(request))
        return WebResponse(204)
      },
    ]
  }

  private func customer(_ userID: UUID) async throws -> CustomerAccount {
    let user = try await strong.read(UserTable.terms(of: userID))
    return CustomerAccount(
      userID: userID, plan: try user?.subscription ?? "", country: try user?.country ?? "",
      sessions: try await sessions.all(of: userID), streams: try await streams.playing(userID),
      downloads: try await downloads.kept(userID), details: try await personalData.details(of: userID),
      pendingEmail: try await personalData.emailChanges.pending(of: userID)?.shown,
      bounce: try await personalData.emailChanges.bounces.bounce(of: userID))
  }
}
