import Base
import Ledger
import Payments
import TestWeb
import Testing

@Suite struct SupportTests {
  private let bed: BillingBed
  private let account = "/billing/accounts/\(BillingBed.id(1))"

  init() throws {
    bed = try BillingBed(hasListener: true)
    try bed.add()
  }

  @Test func refundsInPartsGiveBackNoMoreThanWasPaid() throws {
    try bed.choose("standard")
    let statuses = try ["1300", "-1", "433", "433", "434", "null", "null"].map {
      try bed.adjust(#""kind":"refund","payment":1,"amount":\#($0)"#).status
    }
    #expect(
      try statuses == [409, 400, 200, 200, 409, 200, 409] && bed.adjust(#""kind":"refund","payment":2"#).status == 409)
    #expect(try bed.check() == ["provider": -37, "fees": 37])
    #expect(try bed.books().documents.map(\.corrects) == [nil, 1, 1, 1])
  }

  @Test(arguments: [("late", 0), ("lapsing", 799)]) func aRefundMayTakeLongOrFail(card: String, credit: Int64) throws {
    try bed.give(card)
    try bed.choose("basic")
    try bed.rest()
    try bed.adjust(#""kind":"refund","payment":1"#)
    #expect(try bed.check()["credits", default: 0] == -credit)
  }

  @Test func aboveTheLimitSomebodyElseHasToApprove() throws {
    try bed.choose("basic")
    let asked = try [("credit", 1000), ("credit", 800), ("extension", 14), ("extension", 1)].map {
      try bed.adjust(#""kind":"\#($0)","amount":\#($1)"#).json?["state"]
    }
    #expect(
      try asked == ["done", "waiting", "done", "waiting"]
        && bed.adjust(#""kind":"credit","amount":5000000"#).status == 409)
    let reviews = try [
      (2, true, "sam"), (2, true, "kim"), (2, true, "lou"), (4, false, "kim"), (4, true, "kim"), (5, true, "kim"),
    ].map {
      try bed.staff(.put, account + "/adjustments/\($0)", #"{"is_approved":\#($1)}"#, as: $2).status
    }
    #expect(try reviews == [403, 200, 200, 200, 409, 404] && bed.check()["goodwill"] == 1800)
    #expect(try bed.ask(.get, "").json?["next_day"] == "2027-03-14")
  }

  @Test func otherSystemsHearEachEventInOrder() throws {
    bed.listener.status = 500
    try bed.choose("basic")
    try bed.rest()
    #expect(bed.listener.sequences.count > 1 && Set(bed.listener.sequences) == [1])
    bed.listener.status = 204
    try bed.pass(days: 1)
    try bed.staff(.post, account + "/replays", #"{"after":2}"#)
    try bed.rest()
    #expect(bed.listener.sequences.drop { $0 == 1 } == [2, 3, 4, 3, 4] && bed.listener.letters.count == 1)
    let last = try #require(bed.listener.requests.last)
    try WebhookSignature.check(
      last.headers.first { $0.name == "Marquee-Signature" }?.value, of: last.bytes, secret: Listener.secret,
      nowSeconds: bed.loop.clock.wallSeconds)
    #expect(try JSON(parsing: last.bytes)["type"] == "invoice.paid")
  }
}
