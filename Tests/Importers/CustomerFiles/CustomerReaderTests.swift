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
  ])
  func anUnknownColumnThatCouldStopAChargeIsNamed(column: String, cell: String, matters: Bool) throws {
    let table = "email,plan,\(column)\na@example.org,basic,\(cell)"
    #expect(try read(table).customers.map(\.unreadColumn) == [matters ? column : nil])
    #expect(try read(table, columns: "\(column)=ignore").customers.map(\.unreadColumn) == [nil])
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
