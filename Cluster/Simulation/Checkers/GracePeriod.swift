// Counts the days on which one customer watches a period that is not paid, against the grace periods of the manual. It
// shares no code with billing.

public struct GracePeriod {
  /// What the customer is waiting for on a day.
  public enum Wait { case payment, debit, providerError }

  /// Lost requests and webhooks put an attempt off until the next day.
  private static let slackDays = 5
  private static let declineDays = 7
  private static let errorDays = 21

  private var period: Int64?
  private var daysDeclined = 0
  private var daysOfErrors = 0

  public init() {}

  /// Errors count only since the last attempt that reached a bank.
  public mutating func bankWasAsked() { daysOfErrors = 0 }

  /// - Parameters:
  ///   - unpaid: the first day of the unpaid period. Nil if the customer has paid, or has no plan.
  ///   - hasDifference: whether staff have been told of the errors.
  /// - Returns: what is wrong.
  public mutating func pass(unpaid: Int64?, waitingFor wait: Wait, hasDifference: () -> Bool) -> String? {
    if unpaid != period { self = GracePeriod() }
    period = unpaid
    guard unpaid != nil else { return nil }
    if wait == .payment { daysDeclined += 1 }
    if wait == .providerError { daysOfErrors += 1 }
    if daysDeclined > Self.declineDays + Self.slackDays { return "watches unpaid for \(daysDeclined) days" }
    // The errors may begin while a declined renewal waits for its next attempt.
    if daysOfErrors > Self.declineDays + Self.errorDays + Self.slackDays {
      return "watches unpaid for \(daysOfErrors) days of errors"
    }
    if daysOfErrors == Self.declineDays + Self.slackDays, !hasDifference() { return "has errors, and no difference" }
    return nil
  }
}
