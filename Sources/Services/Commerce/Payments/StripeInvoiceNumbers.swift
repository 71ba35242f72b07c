// A series' last invoice number at Stripe. Each series has a customer object of its own, which needs no further
// permission. It is found by its email address, because a ledger that has gone back may not know its ID, and a search
// by metadata may be behind.

import Base
import Crypto
import HTTP
import World

/// Loop-bound.
struct StripeInvoiceNumbers {
  private static let seriesKey = "marquee_invoice_series"
  private static let numberKey = "marquee_last_invoice"

  let client: StripeClient
  let series: String

  /// The domain is reserved, and receives no email.
  private var email: String { "invoices-\(Hex.encode(SHA256.digest(Array(series.utf8)).prefix(8)))@marquee.invalid" }

  func last() async throws(ProviderFailure) -> Int64 { Self.last(of: try await holders()) }

  func raise(to number: Int64) async throws(ProviderFailure) {
    let holders = try await holders()
    guard number > Self.last(of: holders) else { return }
    let metadata = [("metadata[\(Self.seriesKey)]", series), ("metadata[\(Self.numberKey)]", "\(number)")]
    if let holder = holders.first {
      _ = try await client.ask(.post, "customers/\(holder.text("id").percentEncoded)", metadata)
    } else {
      let name = "Invoice numbers \(series) (do not delete)"
      _ = try await client.ask(.post, "customers", [("email", email), ("name", name)] + metadata)
    }
  }

  /// Two nodes may each have created one.
  private func holders() async throws(ProviderFailure) -> [JSON] {
    let list = try await client.ask(.get, "customers", [("email", email), ("limit", "100")])
    guard let customers = list["data"]?.array else { throw ProviderFailure("Stripe's response is not a list") }
    return customers.filter { $0["metadata"]?[Self.seriesKey]?.string == series }
  }

  private static func last(of holders: [JSON]) -> Int64 {
    holders.compactMap { Int64($0["metadata"]?[numberKey]?.string ?? "") }.max() ?? 0
  }
}
