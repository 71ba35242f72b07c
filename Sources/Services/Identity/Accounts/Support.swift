// What support people do for a customer, on the operators' listener.

import AccountRecords
import Base
import Query
import Web

/// An account as support people see it.
private struct CustomerAccount {
  var userID: UUID
  var plan: String?
  var country: String?
  var signIns: [SignIn]
  var streams: [PlayingStream]
  var downloads: [Download]

  var json: JSON {
    .object([
      "user_id": .string("\(userID)"), "plan": .string(plan ?? ""), "country": .string(country ?? ""),
      "sessions": .array(signIns.map { $0.json }), "streams": .array(streams.map(\.json)),
      "downloads": .array(downloads.map(\.json)),
    ])
  }

  static let fields = [
    RouteField("user_id", .string, format: "uuid"), RouteField("plan", .string), RouteField("country", .string),
    RouteField("sessions", .array(of: .object(SignIn.fields))),
    RouteField("streams", .array(of: .object(PlayingStream.fields))),
    RouteField("downloads", .array(of: .object(Download.fields))),
  ]
}

extension AccountService {
  private static let noAccount = Problem(404, "no-account", "No account has this email address")
  private static let absent = (404, "No account has this email address.")

  var supportRoutes: [Route] {
    [
      Route(
        .get, "/accounts/{email}", access: .support, listener: .admin, operation: "account",
        summary: "Looks up an account by email address: its plan, devices, streams and downloads.",
        answers: [(200, "The account."), Self.absent, Self.noQuorum], result: .json(CustomerAccount.fields)
      ) { request in
        WebResponse(json: try await self.customer(self.customerID(request)).json)
      },
      Route(
        .put, "/accounts/{email}/plan", access: .support, listener: .admin, operation: "setPlan",
        summary: "Changes an account's plan. Available only when plans are free.",
        body: .json([RouteField("plan", .oneOf(Plan.names))]),
        answers: [
          (204, "The plan was changed."), (400, "No such plan."), (409, "Plans are sold."), Self.absent,
          Self.noQuorum,
        ]
      ) { request in
        let plan = try request.json["plan"].oneOf(Plan.names)
        let userID = try await self.customerID(request)
        if let seller = self.seller { throw seller.planIsBought }
        let update = UserTable.set(plan: Plan(stored: plan), of: userID, ifExists: true)
        guard try await self.strong.settle(update) else { throw Self.noAccount }
        return WebResponse(204)
      },
      Route(
        .delete, "/accounts/{email}/sessions", access: .support, listener: .admin, operation: "signOutCustomer",
        summary: "Signs all devices of an account out.",
        answers: [(204, "All devices are signed out."), Self.absent, Self.noQuorum]
      ) { request in
        let userID = try await self.customerID(request)
        try await self.signOut(nil, of: userID)
        return WebResponse(204)
      },
      Route(
        .delete, "/accounts/{email}", access: .support, listener: .admin, operation: "eraseCustomer",
        summary: "Permanently deletes an account and all its personal data.",
        answers: [(204, "The account was deleted."), Self.absent, Self.noQuorum]
      ) { request in
        let userID = try await self.customerID(request)
        try await self.erase(userID)
        return WebResponse(204)
      },
    ]
  }

  private func customerID(_ request: WebRequest) async throws -> UUID {
    let email = try RequestValue(.string(request.parameters["email"] ?? "")).email()
    guard let userID = try await owner(of: try await digest(of: email)) else {
      throw Self.noAccount
    }
    // An address outlives nobody in a log.
    RequestContext.current?.subject = "account \(userID)"
    return userID
  }

  private func customer(_ userID: UUID) async throws -> CustomerAccount {
    let user = try await strong.read(UserTable.terms(of: userID))
    return CustomerAccount(
      userID: userID, plan: try user?.subscription, country: try user?.country,
      signIns: try await signIns(userID), streams: try await streams.playing(userID),
      downloads: try await downloads.kept(userID))
  }
}
