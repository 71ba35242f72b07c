// HTTP requests to Stripe: forms in, JSON out.

import Base
import HTTP
import Ledger
import World

/// Loop-bound.
final class StripeClient {
  typealias Fields = [(String, String)]
  private static let version = "2024-06-20"

  private let url: String
  private let key: String
  private let fetch: any Fetch
  let clock: any Clock
  /// Calls in a row without any answer. After a few it is left alone for a while, so that nobody waits behind it.
  private var silences = 0
  private var awayUntil = Instant(nanoseconds: 0)

  init(url: String, key: String, fetch: any Fetch, clock: any Clock) {
    self.url = url
    self.key = key
    self.fetch = fetch
    self.clock = clock
  }

  /// - Parameters:
  ///   - idempotencyKey: for a day, Stripe repeats its first answer under this key, even an error.
  ///   - statuses: errors that are returned instead of thrown.
  func ask(
    _ method: FetchMethod, _ path: String, _ fields: Fields = [], once idempotencyKey: String? = nil,
    bearing statuses: [Int] = []
  ) async throws(ProviderFailure) -> JSON {
    let form = fields.map { "\($0.percentEncoded)=\($1.percentEncoded)" }.joined(separator: "&")
    let headers = [
      FetchHeader("Authorization", "Bearer \(key)"), FetchHeader("Stripe-Version", Self.version),
      FetchHeader("Content-Type", "application/x-www-form-urlencoded"),
    ]
    let request = FetchRequest(
      method, "\(url)/v1/\(path)" + (method == .post || form.isEmpty ? "" : "?\(form)"),
      headers: headers + (idempotencyKey.map { [FetchHeader("Idempotency-Key", $0)] } ?? []),
      body: method == .post ? .bytes(Array(form.utf8)) : .none, maxBodyBytes: 2 << 20, timeout: .seconds(10))
    let answer: FetchResponse
    guard clock.now >= awayUntil else { throw ProviderFailure("calls to Stripe are paused after repeated failures") }
    do { answer = try await fetch.send(request) } catch {
      silences += 1
      if silences >= 5, error == .timedOut { awayUntil = clock.now + .seconds(30) }
      throw ProviderFailure("\(error)")
    }
    silences = 0
    let json = try? JSON(parsing: answer.body)
    guard let json, answer.isSuccess || statuses.contains(answer.status) && json["error"] != nil else {
      // What it says of a wrong key has a part of the key in it.
      let why = answer.status == 401 ? "" : json?["error"]?["message"]?.string?.prefix(200) ?? ""
      throw ProviderFailure("\(path) returned HTTP \(answer.status) \(why)")
    }
    return json
  }
}

extension JSON {
  func text(_ name: String) throws(ProviderFailure) -> String {
    guard let text = self[name]?.string, text.utf8.count <= 4096 else {
      throw ProviderFailure("Stripe's response has no valid \(name)")
    }
    return text
  }

  func amount(_ name: String, in range: ClosedRange<Int64> = 0...Currency.maxAmount) throws(ProviderFailure) -> Int64 {
    guard let amount = self[name]?.integer, range.contains(amount) else {
      throw ProviderFailure("Stripe's response has no valid \(name)")
    }
    return amount
  }
}
