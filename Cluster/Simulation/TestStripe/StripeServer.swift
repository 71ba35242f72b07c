// Stripe's HTTP API over a `StripeAccount`. It forgets idempotency keys after a day, and events after 30.

import Base
import World

public final class StripeServer: Fetch, FetchTransfer {
  public enum Fault: Sendable { case requestLost, answerLost }

  private struct Call {
    let method: FetchMethod
    let path: [String]
    let pairs: [(name: String, value: String)]

    subscript(name: String) -> JSON { values(name).first.map(JSON.string) ?? .null }
    func values(_ name: String) -> [String] { pairs.filter { $0.name == name }.map(\.value) }
    func number(_ name: String) -> Int64 { values(name).first.flatMap { Int64($0) } ?? 0 }

    var metadata: [JSON.Member] {
      pairs.filter { $0.name.hasPrefix("metadata[") }.map {
        JSON.Member(String($0.name.dropFirst(9).dropLast()), .string($0.value))
      }
    }
  }

  private struct Remembered {
    let form: String
    let answer: JSON
    let seconds: Int64
  }

  public static let url = "http://stripe"

  public let account: StripeAccount
  /// Is asked about each request.
  public var fault: () -> Fault? = { nil }
  public private(set) var requestCount = 0
  private let later: (@escaping () -> Void) -> Void
  private var answers: [String: Remembered] = [:]

  /// - Parameter later: delivers an answer.
  public init(_ account: StripeAccount, later: @escaping (@escaping () -> Void) -> Void) {
    self.account = account
    self.later = later
  }

  public func cancel() {}

  public func start(
    _ request: FetchRequest, progress: ((FetchProgress) -> Void)?,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    requestCount += 1
    let fault = fault()
    let answer = fault == .requestLost ? .null : answer(to: request)
    let errorStatus = answer["error"]?["code"] == "unlisted_conflict" ? 409 : 400
    let response = FetchResponse(
      status: answer["error"] == nil ? 200 : errorStatus, headers: [], body: answer.utf8, bodyBytes: 0)
    later { completion(fault == nil ? .success(response) : .failure(.timedOut)) }
    return self
  }

  private func answer(to request: FetchRequest) -> JSON {
    let target = Self.split(request.url, at: "?")
    var form = target.dropFirst().first ?? ""
    if case .bytes(let bytes) = request.body { form = String(decoding: bytes, as: UTF8.self) }
    let key = request.headers.first { $0.name == "Idempotency-Key" }?.value
    if let key, let first = answers[key], account.seconds() < first.seconds + 86_400 {
      return first.form == form ? first.answer : .object(["error": .object(["type": "idempotency_error"])])
    }
    let pairs = Self.split(form, at: "&").map { Self.split($0, at: "=").map(Self.decoded) + [""] }
    let call = Call(
      method: request.method, path: Self.split(target[0], at: "/").dropFirst(3).filter { $0 != "checkout" },
      pairs: pairs.map { ($0[0], $0[1]) })
    let answer = call.values("expand[]").reduce(perform(call)) { expanded($0, Self.split($1, at: ".")[...]) }
    // Stripe keeps no answer of a request that it has not begun to carry out.
    if let key, answer["error"]?["code"] != "unlisted_conflict" {
      answers[key] = Remembered(form: form, answer: answer, seconds: account.seconds())
    }
    return answer
  }

  private static func split(_ text: String, at separator: Unicode.Scalar) -> [String] {
    text.utf8.split(separator: UInt8(ascii: separator)).map { String(Substring($0)) }
  }

  private static func decoded(_ text: String) -> String {
    var bytes: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        bytes.append(byte)
        continue
      }
      bytes.append(rest.prefix(2).compactMap(Hex.digit).reduce(0) { $0 << 4 | UInt8($1) })
      rest = rest.dropFirst(2)
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  private func expanded(_ json: JSON, _ names: ArraySlice<String>) -> JSON {
    if let items = json.array { return .array(items.map { expanded($0, names) }) }
    let value = account[json]?.json ?? json
    guard let name = names.first, var members = value.members else { return value }
    if name == "subscriptions" {
      let live = account.all("subscription", of: value["id"] ?? .null).filter { $0["status"] != "canceled" }
      members.append(JSON.Member(name, .object(["data": .array(live.map(\.json))])))
    }
    return .object(members.map { $0.key == name ? JSON.Member(name, expanded($0.value, names.dropFirst())) : $0 })
  }

  private func refusal(_ code: String, _ message: String = "") -> JSON {
    .object(["error": .object(["type": "invalid_request_error", "code": .string(code), "message": .string(message)])])
  }

  private func perform(_ call: Call) -> JSON {
    let kind = String(call.path[0].dropLast())
    guard call.path.count > 1 else {
      return call.method == .post ? create(kind, call) : list(kind, call["customer"], call)
    }
    guard let object = account[.string(call.path[1])] else { return refusal("resource_missing") }
    if account.unknownErrors[object.id] == .onRead { return refusal("unlisted", "The customer is under review.") }
    if object.isLegacySource, let refusal = refusal(ofMethod: object.link) { return refusal }
    switch call.path.dropFirst(2).first {
    case "payment_methods", "sources":
      let own = account.all("payment_method", of: object.link)
      let listed = own.filter { $0.isLegacySource == (call.path[2] == "sources") }
      return .object(["data": .array(listed.reversed().map(\.json))])
    case "confirm":
      if unknownError(of: object["customer"]) == .onConfirmation { return refusal("unlisted_conflict") }
      guard object["status"] == "requires_confirmation" else { return refusal("payment_intent_unexpected_state") }
      if let refusal = refusal(ofMethod: object["payment_method"]) { return refusal }
      if account.all("mandate").contains(where: { $0["payment_method"] == object["payment_method"] }) {
        return refusal("", "This PaymentIntent requires a mandate, but no existing mandate was found.")
      }
      object["off_session"] = .bool(call["off_session"] == "true")
      account.confirm(object)
      if object["status"] == "requires_payment_method" { return .object(["error": object["last_payment_error"]]) }
    case "cancel":
      guard object["status"].string?.hasPrefix("requires_") == true else {
        return refusal("payment_intent_unexpected_state")
      }
      object["status"] = "canceled"
    default:
      if call.method == .delete { object["deleted"] = true }
      if call["cancel_at_period_end"] == "true" { object["cancel_at_period_end"] = true }
      let kept = (object["metadata"].members ?? []).filter { !call.metadata.map(\.key).contains($0.key) }
      object["metadata"] = .object(kept + call.metadata)
      if kind == "customer", call.method == .post { account.announce("customer.updated", object) }
    }
    return object.json
  }

  private func refusal(ofMethod id: JSON) -> JSON? {
    guard let method = account[id], method["customer"] == .null else { return nil }
    return method.isLegacySource
      ? refusal("", "A source must be attached to a customer to be used as a `payment_method`.")
      : refusal("", "The PaymentMethod was detached from a Customer.")
  }

  private func unknownError(of customer: JSON) -> StripeAccount.UnknownError? {
    account.unknownErrors[customer.string ?? ""]
  }

  private func create(_ kind: String, _ call: Call) -> JSON {
    guard call.metadata.allSatisfy({ ($0.value.string?.utf8.count ?? 0) <= 500 }) else { return refusal("too_long") }
    var fields: [String: JSON] = ["metadata": .object(call.metadata), "customer": call["customer"]]
    if kind == "refund" {
      guard let intent = account[call["payment_intent"]], let charge = account[intent["latest_charge"]] else {
        return refusal("resource_missing")
      }
      if let made = account.refund(call.number("amount"), of: charge, metadata: .object(call.metadata)) {
        return made.json
      }
      if charge["disputed"] == true { return refusal("charge_disputed") }
      return refusal(charge["amount"] == charge["amount_refunded"] ? "charge_already_refunded" : "amount_too_large")
    } else if kind == "payment_intent" {
      if let refusal = refusal(ofMethod: call["payment_method"]) { return refusal }
      if unknownError(of: call["customer"]) == .onCharge { return refusal("unlisted", "This cannot be done.") }
      let type = account[call["payment_method"]]?["type"].string ?? ""
      guard call.values("payment_method_types[]").contains(type) else { return refusal("payment_method_not_available") }
      fields["status"] = "requires_confirmation"
      fields["amount"] = .integer(call.number("amount"))
      for name in ["currency", "payment_method"] { fields[name] = call[name] }
    } else if kind == "session" {
      fields["url"] = "https://checkout.example"
    } else if kind == "customer" {
      fields["email"] = call["email"]
    }
    return account.add(kind, fields).json
  }

  private func list(_ kind: String, _ customer: JSON, _ call: Call) -> JSON {
    let since = max(call.number("created[gte]"), kind == "event" ? account.seconds() - 30 * 86_400 : 0)
    let types = call.values("types[]").map(JSON.string)
    let intent = call["payment_intent"]
    let charge = call["charge"]
    let email = call["email"]
    let last = call["starting_after"]
    var rest = account.all(kind).reversed().prefix { $0.number("created") >= since }
    if last != .null { rest = rest.drop { $0.link != last }.dropFirst() }
    let found = rest.filter {
      (customer == .null || $0["customer"] == customer) && (intent == .null || $0["payment_intent"] == intent)
        && (charge == .null || $0["charge"] == charge)
        && (types.isEmpty || types.contains($0["type"])) && (email == .null || $0["email"] == email)
    }
    let page = found.prefix(Int(call.number("limit")))
    return .object(["data": .array(page.map(\.json)), "has_more": .bool(found.count > page.count)])
  }
}
