// Files of customers as other systems write them.

import Accounts
import Glibc
import Records
import Testing

@testable import CustomerFiles

@Suite struct CustomerReaderTests {
  private func read(_ lines: String..., columns: String = "") throws -> CustomerFile {
    var template = Array("/tmp/marquee-customers-XXXXXX".utf8CString)
    let descriptor = mkstemp(&template)
    defer { close(descriptor) }
    let path = String(decoding: template.dropLast().map { UInt8($0) }, as: UTF8.self)
    defer { unlink(path) }
    let bytes = Array(lines.joined(separator: "\r\n").utf8)
    try #require(write(descriptor, bytes, bytes.count) == bytes.count)
    var reader = CustomerReader()
    reader.columns = columns
    return try reader.read(path, problems: Findings(), warnings: Findings())
  }

  @Test func theWholeColumnDecidesTheOrderOfDayAndMonth() throws {
    let header = "E-Mail;Plan;Paid until"
    let file = try read(header, "a@example.org;basic;03/04/2027", "b@example.org;basic;3/31/30")
    #expect(file.customers.map(\.paidUntil) == ["2027-03-04", "2030-03-31"])
    let ambiguous = try read(header, "a@example.org;basic;03/04/2027", "b@example.org;basic;2027-02-30")
    #expect(ambiguous.problems.map { $0.message.contains("--date-order") } == [true, false])
  }

  @Test func onlyARunningSubscriptionRenews() throws {
    let file = try read(
      "Customer Email,Plan,Current Period End (UTC),Status,Cancel At Period End",
      "a@example.org,basic,2027-03-04 10:00,active,FALSE", "b@example.org,basic,1804154400,active,true",
      "c@example.org,basic,2027-03-04,Canceled,", "d@example.org,basic,2027-03-04,past_due,",
      "e@example.org,basic,2027-03-04,gekündigt,")
    #expect(file.customers.map(\.isEnding) == [nil, true, true, true] && file.problems.map(\.lines) == [[6]])
    #expect(file.customers.map(\.paidUntil) == ["2027-03-04", "2027-03-04", "2027-03-04", nil])
  }

  @Test func contradictingRowsAreAllRefused() throws {
    let file = try read(
      "email,stripe_customer", "a@example.org,cus_1", "A@example.org,cus_1", "b@example.org,cus_2",
      "c@example.org,cus_2", "d@example.org,cus_3", "d@example.org,cus_4")
    #expect(file.customers.map(\.email) == ["a@example.org"] && file.problems.map(\.lines) == [[4, 5, 6, 7]])
  }

  @Test func twoColumnsForOneFieldNeedAChoice() throws {
    let table = "email,Customer ID,Stripe ID\na@example.org,17,cus_1"
    #expect(throws: RecordFailure.self) { try read(table) }
    #expect(try read(table, columns: "Stripe ID=stripe_customer").customers.map(\.stripeCustomer) == ["cus_1"])
  }

  @Test(arguments: [
    ("Cancelled At", "2027-01-02", true), ("Cancelled At", "", false), ("isPaused", "true", true),
    ("isPaused", "false", false), ("Active", "no", true), ("Active", "yes", false), ("Do not bill", "1", true),
    ("Discount", "0.00", false), ("Discount", "50%", true), ("subscription_ends", "2027-05-01", true),
    ("Gekündigt am", "02.01.2027", true), ("Notes", "Cancelled", true), ("Notes", "likes westerns", false),
    ("Address State", "CA", false), ("Gender", "f", false), ("subscribed_to_emails", "false", false),
    ("Beendet am", "01.01.2027", true), ("Automatische Verlängerung", "nein", true),
    ("Withdrawn", "2027-01-01", true), ("Revoked", "yes", true), ("Deceased", "yes", true),
    ("Payment failed", "yes", true), ("Do not invoice", "yes", true), ("Membership", "Ended", true),
    ("Last day", "2027-01-08", true), ("Valid through", "2027-01-08", true),
    ("Collection method", "send_invoice", true), ("Vertragsende", "31.01.2027", true), ("Pausiert", "ja", true),
    ("Rabatt", "50%", true), ("Estado", "Baja", true), ("Statut", "Suspendu", true),
    ("Uppsagd", "2027-01-01", true), ("Отменено", "да", true), ("解約日", "2027-01-01", true), ("Active", "", true),
    ("Subscribed", "", true), ("State", "Ended", true), ("Card revoked", "yes", true),
    ("Cancelled At", "WAHR", true), ("left_us (metadata)", "true", true), ("Credit card brand", "visa", false),
    ("State", "CA", false), ("Newsletter unsubscribed", "yes", false), ("Last charge date", "2026-12-08", false),
    ("Paused", "FALSCH", false), ("Active", "WAHR", false), ("Cancelled At", "0000-00-00", false),
    ("Tax ID", "DE1", false), ("Last name", "King", false), ("Collection method", "charge_automatically", false),
  ])
  func anUnknownColumnThatCouldStopAChargeIsNamed(column: String, cell: String, matters: Bool) throws {
    let table = "email,plan,\(column)\na@example.org,basic,\(cell)"
    #expect(try read(table).customers.map(\.unreadColumn) == [matters ? column : nil])
    #expect(try read(table, columns: "\(column)=ignore").customers.map(\.unreadColumn) == [nil])
  }

  @Test func oneListNamesEveryUnreadColumnOfTheFile() throws {
    let table =
      "email,plan,\"Weg, seit\",,Phone\na@example.org,basic,x,,1\nb@example.org,basic,,x,2\nc@example.org,,x,,3"
    let list = "Weg  seit, (column 4)"
    #expect(try read(table).customers.map(\.unreadColumn) == [list, list, nil])
    let pairs = "Weg  seit=ignore,(column 4)=ignore"
    #expect(ColumnScreen.option(ignoring: list) == "--columns \"\(pairs)\"")
    #expect(try read(table, columns: pairs).customers.map(\.unreadColumn) == [nil, nil, nil])
  }

  @Test func aTrialMattersOnlyIfItOutlastsThePaidDays() throws {
    let file = try read(
      "email,plan,paid_until,Trial End", "a@example.org,basic,2027-01-08,2025-01-01",
      "b@example.org,basic,2027-01-08,2027-02-01")
    #expect(file.customers.map(\.unreadColumn) == [nil, "Trial End"])
  }

  @Test func anEmptyAutoRenewIsRefused() throws {
    let file = try read(
      "email,plan,Auto Renew", "a@example.org,basic,WAHR", "b@example.org,basic,FALSCH", "c@example.org,basic,",
      "d@example.org,,")
    #expect(file.customers.map(\.isEnding) == [nil, true, nil] && file.problems.map(\.lines) == [[4]])
  }

  @Test(arguments: [
    "id", "Customer Description", "Product", "Product ID", "Created (UTC)", "Start Date (UTC)",
    "Current Period Start (UTC)", "Application Fee Percent", "Card Last4", "Card Funding", "Card Exp Month",
    "Card Address Line1", "Card Address State", "Card Issue Country", "Card CVC Status",
    "Card Tokenization Method", "Total Spend", "Payment Count", "Average Order", "Business Vat ID",
    "campaign (metadata)",
  ])
  func stripesOwnColumnsPass(column: String) throws {
    #expect(try read("email,plan,\(column)", "a@example.org,basic,12").customers.map(\.unreadColumn) == [nil])
  }

  @Test func aDateOfCancellationCanBeMapped() throws {
    let table = "email,plan,Cancelled At\na@example.org,basic,2027-01-02 08:00\nb@example.org,basic,"
    let customers = try read(table, columns: "Cancelled At=is_ending").customers
    #expect(customers.map(\.isEnding) == [true, nil] && customers.map(\.unreadColumn) == [nil, nil])
  }

  @Test func aRowThatEndsAnywayIsTaken() throws {
    let file = try read("email,plan,status,Cancelled At", "a@example.org,basic,cancelled,2027-01-02")
    #expect(file.customers.map(\.isEnding) == [true] && file.customers.map(\.unreadColumn) == [nil])
  }
}
