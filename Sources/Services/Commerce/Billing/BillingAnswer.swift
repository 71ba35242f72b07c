// The statuses that many of billing's routes document.

enum BillingAnswer {
  static let unsuited = (409, "The request conflicts with the current state.")
  static let unavailable = (
    503, "Too few nodes are up, the payment provider is unavailable, or billing is paused after a restore."
  )
}
