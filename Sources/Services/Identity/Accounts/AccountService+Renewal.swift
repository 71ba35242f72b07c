// Renewing a stream: its slot, its plan and its media URLs.

import Base
import Query
import Web

extension AccountService {
  /// - Parameter lease: from the last renewal. With one that has not ended, no consensus round is needed.
  /// - Throws: where the stream may not go on; `request` where no quorum answers.
  public func renewStream(_ id: UUID, of account: Account, lease: String?) async throws -> StreamRenewal {
    var plan: Plan?
    if seller != nil {
      let user = try await strong.acting(for: .user(account.userID)).readCommitted(UserTable.terms(of: account.userID))
      plan = try Payer(user, seller: seller).plan
    }
    let stream = try await streams.renew(id, of: account.userID, sessionID: account.sessionID, on: plan, lease: lease)
    return StreamRenewal(
      heldUntilMilliseconds: stream.heldUntilMilliseconds, mediaPass: try await mediaPass(stream),
      isPlanLarger: (plan?.rank ?? 0) > (stream.plan?.rank ?? .max), lease: streams.leases.token(for: stream))
  }
}
