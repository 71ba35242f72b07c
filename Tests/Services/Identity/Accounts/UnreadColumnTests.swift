// A customer whose row has a value that the import does not understand.

import Base
import TestWeb
import Testing

@testable import Accounts

@Suite struct UnreadColumnTests {
  @Test func theRowIsRefusedWithTheOptionThatTakesIt() throws {
    let bed = try AccountBed()
    let line = #"{"email":"ada@example.org","unread_column":"Cancelled At"}"#
    let report = try bed.staff(.post, "/customers/import", line).json
    #expect(report?["problems"]?[0]?["why"]?.string?.contains(#"--columns "Cancelled At=ignore""#) == true)
    #expect(bed.bed.rows("SELECT email FROM marquee.users").isEmpty)
  }
}
