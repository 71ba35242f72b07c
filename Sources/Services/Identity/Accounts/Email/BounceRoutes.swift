// Lets staff, or a script that follows the mail provider's reports, record and clear bounces.

import AccountRecords
import Sessions
import Viewers
import Web

struct BounceRoutes {
  private static let path = "/accounts/{email}/bounce"
  private static let absent = (404, "No account has this email address.")

  let addresses: EmailDirectory
  let bounces: EmailBounces

  var routes: [Route] {
    [
      Route(
        .put, Self.path, access: .support, listener: .admin, operation: "recordBounce",
        summary: "Records a hard bounce. The account then gets only the emails that someone asks for.",
        answers: [(204, "The bounce is recorded."), Self.absent, noQuorum]
      ) { request in
        let userID = try await addresses.customerID(request)
        guard let address = try await addresses.strong.read(UserTable.user(userID))?.email else {
          throw AccountFailure.noAccount
        }
        try await bounces.record("reported by staff", at: address, of: userID)
        return WebResponse(204)
      },
      Route(
        .delete, Self.path, access: .support, listener: .admin, operation: "clearBounce",
        summary: "Clears an account's bounce, so that it gets all emails again.",
        answers: [(204, "The account has no bounce."), Self.absent, noQuorum]
      ) { request in
        try await bounces.clear(addresses.customerID(request))
        return WebResponse(204)
      },
    ]
  }
}
