// Rows that release 0.5.0 wrote, from `Cluster/Compatibility/format-5.tar.xz`. Their bytes must not change: some
// lightweight transactions compare them, and Stripe compares a charge's period when a request is repeated.

import Base
import Ledger
import Testing
import Web

@testable import Billing

@Suite struct StoredRowTests {
  private func check<Row: StoredObject>(_ type: Row.Type, _ text: String) throws {
    let json = try JSON(parsing: text)
    #expect(Row(stored: json)?.json.text == text)
    #expect(Row(stored: json.adding([JSON.Member("of_a_later_release", 1)]))?.json.text == text)
    #expect(Row(stored: .object([])) == Row())
    for row in damaged(json) { #expect(Row(stored: row) == nil, "\(row.text)") }
  }

  /// Each copy has one part, at any depth, that is null, of another type or too large.
  private func damaged(_ json: JSON) -> [JSON] {
    var copies: [JSON] = [.null, .integer(1 << 53), json.bool == nil ? .bool(true) : .string("true")]
    if let number = json.integer { copies.append(.string("\(number)")) }
    let items = json.array ?? []
    for (index, item) in items.enumerated() {
      copies += damaged(item).map { .array(Array(items[..<index]) + [$0] + Array(items[(index + 1)...])) }
    }
    let members = json.members ?? []
    for member in members {
      let others = members.filter { $0.key != member.key }
      copies += damaged(member.value).map { .object(others + [JSON.Member(member.key, $0)]) }
    }
    return copies
  }

  @Test func anAccount() throws {
    try check(
      Standing.self,
      """
      {"country":"US","subscription":{"state":"active","plan":"standard","next_plan":"premium","terms":{"id":"club",\
      "name":"Club","interval":"month","tier":"standard","max_streams":3,"max_downloads":2,"max_lines":1080},\
      "next_terms":{"id":"season","name":"Season ticket","interval":"year","tier":"premium","max_streams":4,\
      "max_downloads":50,"max_lines":2160},"price":{"plan_id":"club","amount":800,"currency":"USD",\
      "is_tax_included":false},"next_price":{"plan_id":"season","amount":8000,"currency":"USD",\
      "is_tax_included":false},"anchor":4,"from":"2027-01-04","until":"2027-02-04","next_day":"2027-02-04","rate":400,\
      "promotion":{"code":"ONCE","percent":50,"months":3,"max_uses":1},"is_ending":false,"pause_months":0,\
      "first_document":1,"is_unpaid":false,"failures":0},"region":"NY","instruction":{"at_ms":1799102759117,\
      "plan_id":"season","day":"2027-02-04","price":{"plan_id":"season","amount":8000,"currency":"USD",\
      "is_tax_included":false}},"withdrawal":{"last_day":"2027-01-18","first_document":1},"credit":{},\
      "redeemed":["ONCE"],"customer_id":"cus_2d07aabf-319c-4691-a02f-5f77cad96aa3","card":{"id":"good","brand":"test",\
      "last_digits":"4242","year":2029,"month":12,"kind":"card","added_ms":1799102759081},"is_card_warned":false,\
      "is_erased":false,"days_ahead":0,"wish_day":"2027-01-04","wishes":7,"entries":4,"events":6}
      """)
  }

  @Test func anInvoice() throws {
    try check(
      Document.self,
      """
      {"serial":2,"day":"2027-01-04","seller":{"id":"INV","name":"Alder Films GmbH",\
      "address":"Erlenweg 1, 50667 Köln","tax_id":"DE000000000"},"country":"US","region":"NY","currency":"USD",\
      "lines":[{"text":"Club, 2027-01-04 to 2027-02-03","amount":800},{"text":"50% off (ONCE)","amount":-400}],\
      "tax_rule":{"name":"Sales tax","basis_points":400,"is_included":false},"tax":16,"total":416,"from":"2027-01-04",\
      "until":"2027-02-04",\
      "why":"The plan was chosen, with 50% off. The prices are those in effect since 2027-01-04."}
      """)
  }

  @Test func aPayment() throws {
    try check(
      Payment.self,
      """
      {"state":"succeeded","currency":"USD","amount":416,"from_credit":0,"invoice":1,"card_id":"good",\
      "return_url":"http://127.0.0.1:8080/membership","began_ms":1799102759088,\
      "provider_id":"pi_2d07aabf-319c-4691-a02f-5f77cad96aa3_1.0","refunds":[],"disputed_amount":0,"reclaimed":0,\
      "method":"card","period":{"price":{"plan_id":"club","amount":800,"currency":"USD","is_tax_included":false},\
      "promotion":{"code":"ONCE","percent":50,"months":3,"max_uses":1},"from":"2027-01-04","anchor":4,"total":416}}
      """)
  }

  @Test func anEntry() throws {
    try check(
      Entry.self,
      """
      {"currency":"EUR","from":"2027-01-04","until":"2027-01-05","about":"document 1","postings":{"deferred":-587,\
      "receivables":699,"tax":-112}}
      """)
  }

  @Test func anEvent() throws {
    try check(
      Event.self,
      """
      {"type":"invoice.paid","at_ms":1799102725157,"day":"2027-01-04",\
      "text":"EUR 6.99 was paid: Club, 2027-01-04 to 2027-02-03.","plan":"standard","plan_id":"club",\
      "plan_name":"Club","interval":"month","amount":699,"currency":"EUR","next_day":"2027-02-04","document":1,\
      "payment":1,"renewal":{"terms":{"id":"club","name":"Club","interval":"month","tier":"standard","max_streams":3,\
      "max_downloads":2,"max_lines":1080},"day":"2027-02-04","total":699,"currency":"EUR"}}
      """)
  }

  @Test func anAdjustment() throws {
    try check(
      Adjustment.self,
      """
      {"id":"1e960823-e487-4d6b-8200-7caf72b1ead0","kind":"change_plan","state":"done","amount":0,"currency":"USD",\
      "day":"2027-01-04","plan_id":"season","reason":"Asked by phone","author":"marquee"}
      """)
  }

  @Test func anAccountsTasks() throws {
    try check(
      Tasks.self,
      """
      {"version":2,"plan_stamp":1799102759269842,"mirrored_stamp":1799102759269842,"told":{"mail":1},\
      "saved_instruction_ms":1799102759269,"stalls":0,"due_ms":1799937509858,"due_version":2,"shard":14}
      """)
  }

  @Test(arguments: [
    #"{"day":"2027-02-30"}"#, #"{"tax_rule":{"basis_points":887.555}}"#, #"{"tax_rule":{"basis_points":-1}}"#,
    #"{"total":4.5}"#,
  ])
  func anImpossibleValueIsNotRead(text: String) throws { #expect(try Document(stored: JSON(parsing: text)) == nil) }
}
