// HTTP requests to Stripe: forms in, JSON out.

import Base
import HTTP
import Ledger
import Web
import World

/// Loop-bound.
final class StripeClient {
  typealias Fields = [(String, String)]
  private static let version = "2024-06-20"

  private let url: String
  private let key: String
  private let fetch: any Fetch
  let clock: any Clock
  private let spawner: Spawner
  /// When the bulk requests so far would have been sent at an even pace.
  private var paceUntil = Instant(nanoseconds: 0)
  /// Calls in a row without any answer. After a few it is left alone for a while, so that nobody waits behind it.
  private var silences = 0
  private var awayUntil = Instant(nanoseconds: 0)

  init(url: String, key: String, fetch: any Fetch, world: World) {
    self.url = url
    self.key = key
    self.fetch = fetch
    clock = world.clock
    spawner = world.spawner
  }

  /// Stripe allows 100 requests a second in live mode, and 25 in a sandbox or for one endpoint
  /// (docs.stripe.com/rate-limits). Bulk work gets 20, in bursts of five.
  func waitForTurn() async throws(ProviderFailure) {
    paceUntil = max(paceUntil, clock.now) + .milliseconds(50)
    let wait = paceUntil - clock.now - .milliseconds(250)
    guard wait > .zero else { return }
    do { try await spawner.sleep(wait) } catch { throw ProviderFailure("the request was cancelled") }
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
      body: method == .post ? .bytes(Array(form.utf8)) : .none, maxBodyBytes: 4 << 20, timeout: .seconds(10))
    let answer: FetchResponse
    guard clock.now >= awayUntil else { throw ProviderFailure("calls to Stripe are paused after repeated failures") }
    do { answer = try await fetch.send(request) } catch {
      silences += 1
      if silences >= 5, error == .timedOut { awayUntil = clock.now + .seconds(30) }
      throw ProviderFailure("\(error)")
    }
    silences = 0
    if answer.status == 429 { paceUntil = max(paceUntil, clock.now + .seconds(1)) }
    let json = try? JSON(parsing: answer.body)
    guard let json, answer.isSuccess || statuses.contains(answer.status) && json["error"] != nil else {
      // What it says of a wrong key has a part of the key in it.
      let why = answer.status == 401 ? "" : json?["error"]?["message"]?.string?.prefix(200) ?? ""
      var failure = ProviderFailure("\(path) returned HTTP \(answer.status) \(why)")
      failure.isRateLimit = answer.status == 429
      throw failure
    }
    return json
  }
}

extension JSON {
  func has(_ name: String) -> Bool { (self[name] ?? .null) != .null }

  func seconds(_ name: String) throws(ProviderFailure) -> Int64 { try amount(name, in: 0...(1 << 36)) }

  func metadata<Value: StoredObject>(_ key: String) -> Value? {
    self["metadata"]?[key]?.string.flatMap { try? JSON(parsing: $0) }.flatMap { Value(stored: $0) }
  }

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
