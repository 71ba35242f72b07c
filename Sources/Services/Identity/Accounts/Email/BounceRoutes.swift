// Lets staff, or a script that follows the mail provider's reports, record and clear bounces.

import AccountRecords
import Sessions
import Viewers
import Web

extension AccountService {
  public static let recordBounce = Operation<NoContent, NoContent>(
    .put, "/accounts/{email}/bounce", access: .support, listener: .admin, name: "recordBounce",
    summary: "Records that emails to an account cannot be delivered.", command: ["account", "bounce"],
    answers: [(204, "The account now gets only the emails that someone asks for."), noAccount])
  public static let clearBounce = Operation<NoContent, NoContent>(
    .delete, "/accounts/{email}/bounce", access: .support, listener: .admin, name: "clearBounce",
    summary: "Resumes emails to an account after a bounce.", command: ["account", "clear-bounce"],
    answers: [(204, "The account has no bounce."), noAccount])
}

struct BounceRoutes {
  let addresses: EmailDirectory
  let bounces: EmailBounces

  var routes: [Route] {
    [
      AccountService.recordBounce.perform { request, _ in
        let userID = try await addresses.customerID(request)
        guard let address = try await addresses.strong.read(UserTable.user(userID))?.email else {
          throw AccountFailure.noAccount
        }
        try await bounces.record("reported by staff", at: address, of: userID)
      },
      AccountService.clearBounce.perform { request, _ in try await bounces.clear(addresses.customerID(request)) },
    ]
  }
}
