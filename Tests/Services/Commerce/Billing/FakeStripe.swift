// What stripe-mock cannot do: keep state, and fail. Like Stripe, it repeats the first answer under an idempotency key
// for a day, and refuses the key for other parameters.

import Base
import TestWorld
import World

final class FakeStripe: Fetch, FetchTransfer {
  struct Answer {
    var status = 200
    var body: JSON

    static func error(_ status: Int, _ type: String, _ code: String? = nil, _ message: String = "") -> Answer {
      let error = JSON.present(["type": .string(type), "code": code.map(JSON.string), "message": .string(message)])
      return Answer(status: status, body: .object(["error": error]))
    }

    static func invalid(_ code: String, _ message: String = "") -> Answer {
      .error(400, "invalid_request_error", code, message)
    }

    static var serverError: Answer { .error(500, "api_error") }
  }

  struct Intent {
    var fields: [String: String]
    var created: Int64 = 0
    var status = "requires_confirmation"
    var error = JSON.null
    var charge = JSON.null
  }

  private let loop: TestLoop
  private var cache: [String: (form: String, answer: Answer, seconds: Int64)] = [:]
  private var made = 0
  /// The cards that customers have entered.
  private var entered: [String] = []
  private var refundObjects: [JSON] = []
  /// By series, the last invoice number.
  private var invoiceNumbers: [String: String] = [:]
  /// By call, such as `POST payment_intents/ID/confirm`: answers given instead of doing the work, and after doing it.
  var instead: [String: Answer] = [:]
  var after: [String: Answer] = [:]
  var isDown = false
  /// Stripe goes down at the moment that a payment is to be created.
  var dropsPayments = false
  var cardCountry = "DE"
  var offersMandates = true
  /// The active ones.
  var mandates: Set<String> = []
  /// The decline code for every charge.
  var decline: String?
  /// By ID, whether the customer is deleted.
  var customers: [String: Bool] = [:]
  var intents: [Intent] = []
  var disputeStatus = "needs_response"
  var disputeFees: [Int64] = []
  private(set) var charges: [Int64] = []
  private(set) var refunds: [Int64] = []
  private(set) var attempts = 0

  init(_ loop: TestLoop) { self.loop = loop }

  func cancel() {}

  func start(
    _ request: FetchRequest, progress: ((FetchProgress) -> Void)?,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    let isDropped = isDown || (dropsPayments && request.url.hasSuffix("/payment_intents"))
    let answer = isDropped ? Answer(status: 503, body: .null) : cachedAnswer(to: request)
    loop.completions.add {
      completion(.success(FetchResponse(status: answer.status, headers: [], body: answer.body.utf8, bodyBytes: 0)))
    }
    return self
  }

  private func cachedAnswer(to request: FetchRequest) -> Answer {
    let target = request.url.dropFirst("http://stripe/v1/".count).split(separator: "?").map(String.init)
    let form = target.count > 1 ? target[1] : String(decoding: request.bytes, as: UTF8.self)
    let key = request.headers.first { $0.name == "Idempotency-Key" }?.value
    if let key, let first = cache[key], loop.clock.wallSeconds < first.seconds + 86_400 {
      return first.form == form ? first.answer : .error(400, "idempotency_error")
    }
    var fields: [String: String] = [:]
    for pair in form.split(separator: "&").map({ $0.split(separator: "=", omittingEmptySubsequences: false) }) {
      fields[String(pair[0].replacing("%5B", with: "[").replacing("%5D", with: "]"))] =
        String(pair[1].replacing("%2F", with: "/"))
    }
    let parts = target[0].split(separator: "/").map(String.init)
    let id = parts.dropFirst().first { $0.contains("_") }
    let call = (request.method == .post ? "POST " : "GET ") + parts.map { $0 == id ? "ID" : $0 }.joined(separator: "/")
    let done = instead[call] ?? perform(call, id: id ?? "", fields)
    let answer = after[call] ?? done
    if let key { cache[key] = (form, answer, loop.clock.wallSeconds) }
    return answer
  }

  private func perform(_ call: String, id: String, _ fields: [String: String]) -> Answer {
    if let customer = fields["customer"], customers[customer] != false {
      return .invalid("resource_missing", "No such customer: '\(customer)'")
    }
    let number = Int(id.drop { !$0.isNumber }) ?? 0
    if let answer = performOnInvoiceNumbers(call, fields) { return answer }
    made += 1
    switch call {
    case "POST customers":
      customers["cus_\(made)"] = false
      return Answer(body: .object(["id": .string("cus_\(made)")]))
    case "GET customers/ID":
      let settings = JSON.object(["default_payment_method": method("pm_default")])
      return customers[id].map { Answer(body: .object(["deleted": .bool($0), "invoice_settings": settings])) }
        ?? .error(404, "invalid_request_error", "resource_missing")
    case "POST customers/ID": return Answer(body: .object([]))
    case "GET customers/ID/payment_methods":
      return Answer(body: .object(["data": .array((["pm_newest", "pm_default"] + entered).map(method))]))
    case "POST checkout/sessions": return Answer(body: .object(["id": .string("cs_\(made)"), "url": "https://page"]))
    case "GET checkout/sessions/ID":
      entered.append("pm_\(number)")
      let setup = JSON.object(["payment_method": method("pm_\(number)")])
      return Answer(body: .object(["status": "complete", "setup_intent": setup]))
    case "POST payment_intents":
      intents.append(Intent(fields: fields, created: loop.clock.wallSeconds))
      return fields["confirm"] == nil ? Answer(body: intent(intents.count - 1)) : confirm(intents.count - 1)
    case "POST payment_intents/ID/confirm": return mandateRefusal(number, fields) ?? confirm(number)
    case "POST payment_intents/ID/cancel":
      guard intents[number].status.hasPrefix("requires_") else { return .invalid("payment_intent_unexpected_state") }
      intents[number].status = "canceled"
      return Answer(body: intent(number))
    case "GET payment_intents/ID": return Answer(body: intent(number))
    case "GET payment_intents" where fields["customer"] == nil: return page(of: intents.indices.map(intent), fields)
    case "GET refunds" where fields["payment_intent"] == nil: return page(of: refundObjects, fields)
    case "GET payment_intents": return Answer(body: .object(["data": .array(intents.indices.reversed().map(intent))]))
    case "GET refunds", "GET charges": return Answer(body: .object(["data": .array([])]))
    case "POST refunds":
      guard fields["amount"] != "13" else { return .invalid("balance_insufficient") }
      refunds.append(Int64(fields["amount"] ?? "") ?? 0)
      return Answer(body: addRefund(fields))
    case "GET disputes/ID": return Answer(body: dispute(of: number))
    default: return .error(404, "invalid_request_error")
    }
  }

  private func performOnInvoiceNumbers(_ call: String, _ fields: [String: String]) -> Answer? {
    if let series = fields["metadata[marquee_invoice_series]"] {
      invoiceNumbers[series] = fields["metadata[marquee_last_invoice]"]
      return Answer(body: .object([]))
    }
    guard call == "GET customers" else { return nil }
    let holders = invoiceNumbers.map { series, last -> JSON in
      let metadata = JSON.object(["marquee_invoice_series": .string(series), "marquee_last_invoice": .string(last)])
      return .object(["id": "cus_numbers", "metadata": metadata])
    }
    return Answer(body: .object(["data": .array(holders)]))
  }

  /// Newest first, and only two at a time, so that every list has pages.
  private func page(of objects: [JSON], _ fields: [String: String]) -> Answer {
    let since = Int64(fields["created[gte]"] ?? "") ?? 0
    var rest = objects.reversed().filter { ($0["created"]?.integer ?? 0) >= since }[...]
    if let last = fields["starting_after"] { rest = rest.drop { $0["id"]?.string != last }.dropFirst() }
    return Answer(body: .object(["data": .array(Array(rest.prefix(2))), "has_more": .bool(rest.count > 2)]))
  }

  private func addRefund(_ fields: [String: String]) -> JSON {
    let refund = JSON.object([
      "id": .string("re_\(made)"), "status": "succeeded", "created": .integer(loop.clock.wallSeconds),
      "amount": .integer(refunds.last ?? 0), "currency": "eur",
      "payment_intent": .string(fields["payment_intent"] ?? ""),
      "metadata": .object(["reference": .string(fields["metadata[reference]"] ?? "")]),
    ])
    refundObjects.append(refund)
    return refund
  }

  private func method(_ id: String) -> JSON {
    let card = JSON.object([
      "brand": "visa", "last4": "4242", "exp_year": 2040, "exp_month": 1, "country": .string(cardCountry),
    ])
    return .object(["id": .string(id), "card": card])
  }

  /// Registers the mandate that a confirmation asks for, or checks the one that it names.
  private func mandateRefusal(_ number: Int, _ fields: [String: String]) -> Answer? {
    if fields["payment_method_options[card][mandate_options][supported_types][]"] == "india" {
      guard offersMandates, fields["setup_future_usage"] == "off_session" else { return .invalid("parameter_unknown") }
      mandates.insert("mandate_\(number)")
      let card = JSON.object(["mandate": .string("mandate_\(number)")])
      intents[number].charge = .object(["payment_method_details": .object(["card": card])])
    }
    guard cardCountry == "IN", fields["off_session"] != nil, !mandates.contains(fields["mandate"] ?? "") else {
      return nil
    }
    return .invalid("payment_intent_mandate_invalid")
  }

  private func confirm(_ number: Int) -> Answer {
    guard intents[number].status == "requires_confirmation" else { return .invalid("payment_intent_unexpected_state") }
    attempts += 1
    if let decline {
      intents[number].status = "requires_payment_method"
      intents[number].error = .object(["type": "card_error", "code": "card_declined", "decline_code": .string(decline)])
      return Answer(status: 402, body: .object(["error": intents[number].error]))
    }
    intents[number].status = "succeeded"
    charges.append(Int64(intents[number].fields["amount"] ?? "") ?? 0)
    return Answer(body: intent(number))
  }

  private func intent(_ number: Int) -> JSON {
    let intent = intents[number]
    return .object([
      "id": .string("pi_\(number)"), "status": .string(intent.status), "last_payment_error": intent.error,
      "metadata": .object(["reference": .string(intent.fields["metadata[reference]"] ?? "")]),
      "created": .integer(intent.created), "amount": .integer(Int64(intent.fields["amount"] ?? "") ?? 0),
      "currency": .string(intent.fields["currency"] ?? ""), "customer": .string(intent.fields["customer"] ?? ""),
      "latest_charge": intent.charge,
      "payment_method": method(intent.fields["payment_method"] ?? ""),
    ])
  }

  private func dispute(of number: Int) -> JSON {
    let fields = intents[number].fields
    let currency = JSON.string(fields["currency"] ?? "")
    return .object([
      "status": .string(disputeStatus), "amount": .integer(Int64(fields["amount"] ?? "") ?? 0), "currency": currency,
      "payment_intent": intent(number),
      "balance_transactions": .array(disputeFees.map { .object(["fee": .integer($0), "currency": currency]) }),
    ])
  }
}
