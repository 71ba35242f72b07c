// Keeps imports from giving one Stripe customer two subscriptions. That would happen to a customer who changes their
// email address in the old system between two of its exports.

import Base
import Viewers
import Web

/// Loop-bound.
struct StripeCustomerClaims {
  struct Claim {
    fileprivate let digest: [UInt8]
    /// An account that no longer pays with this customer.
    fileprivate let formerOwner: UUID?
  }

  let addresses: EmailDirectory
  let keys: EmailKeys
  let seller: any PlanSeller

  /// - Returns: nil if there is nothing to claim.
  /// - Throws: if the customer pays for another account.
  func check(_ customerID: String?, for userID: UUID) async throws -> Claim? {
    guard let customerID else { return nil }
    let digest = keys.digest(ofStripeCustomer: customerID)
    let owner = try await addresses.owner(of: digest)
    guard owner != userID else { return nil }
    if let owner, let other = try await seller.subscription(of: owner), other.customerID == customerID,
      !["", "cancelled"].contains(other.state)
    {
      throw Problem.badRequest(
        "It was imported with another email address, and would pay twice. Use that address in this row."
          + " marquee customers export shows it.", pointer: "/stripe_customer")
    }
    return Claim(digest: digest, formerOwner: owner)
  }

  func take(_ claim: Claim, for userID: UUID) async throws {
    if let owner = claim.formerOwner { try await addresses.release(claim.digest, of: owner) }
    guard try await addresses.claim(claim.digest, for: userID) else {
      throw Problem.busy("A Stripe customer could not be reserved. Run the import again.")
    }
  }
}
