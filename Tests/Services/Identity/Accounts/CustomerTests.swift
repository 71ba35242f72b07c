// The list, the export and the import of customers, without billing.

import Base
import HTTP
import TestStore
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Accounts

@Suite struct CustomerTests {
  private let bed: AccountBed

  init() throws { bed = try AccountBed() }

  private var accounts: Int { bed.bed.rows("SELECT user_id FROM marquee.users").count }

  @Test func aSecondImportCreatesAndInvitesNobody() throws {
    #expect(try bed.importCustomers(["ada"], query: "dry_run=true&invite=true")?["created"] == 1 && accounts == 0)
    #expect(try bed.importCustomers(["ada"])?["created"] == 1 && bed.signUp().status == 409)
    #expect(try bed.importCustomers(["ADA"], query: "invite=true")?["invited"] == 1)
    #expect(try bed.importCustomers(["ada"], query: "invite=true")?["invited"] == 0 && accounts == 1)
    let code = try bed.deliver(after: .seconds(1))
    bed.pass(.seconds(13 * 86_400))
    #expect(try bed.resetPassword(code: code) == 204 && bed.resetPassword(code: code) == 403)
    let profiles = try bed.ask(.get, "/api/v1/profiles", as: bed.signIn("difference engine")).json?["profiles"]
    #expect(profiles?.array?.count == 1 && bed.letterbox.letters.count == 1)
  }

  @Test func anImportLeavesOwnMovedAndErasedAccountsAlone() throws {
    _ = try bed.signUp()
    try bed.importCustomers(["moved", "erased"])
    try bed.staff(.delete, "/accounts/erased@example.org")
    try bed.staff(.put, "/accounts/moved@example.org/email-change?to=new@example.org")
    try bed.deliver(after: .seconds(49 * 3600))
    let report = try #require(try bed.importCustomers(["ada", "moved", "erased", "not valid"]))
    #expect(report["existing"] == 2 && report["problems"]?.array?.map { $0["line"]?.integer } == [3, 4])
    #expect(bed.bed.rows("SELECT email FROM marquee.users").sorted() == ["ada@example.org", "new@example.org"])
  }

  @Test(arguments: [("", 12), ("&search=P1", 3), ("&search=p1@example.org", 1), ("&search=nobody", 0)])
  func pagesHaveEachMatchOnce(search: String, count: Int) throws {
    try bed.importCustomers((0..<12).map { "p\($0)" })
    var emails: [String] = []
    var cursor: String? = ""
    while let next = cursor {
      let page = APIPage<Customer>(response: try bed.staff(.get, "/customers?limit=2\(search)\(next)").json ?? .null)
      emails += page.items.map(\.email)
      cursor = page.nextCursor.map { "&cursor=\($0)" }
    }
    #expect(emails.count == count && Set(emails).count == count)
  }

  @Test func anExportHasNoFormula() throws {
    try bed.importCustomers(["=1+1"])
    #expect(try bed.staff(.get, "/customers/export").json?["csv"]?.string?.contains("\n\"'=1+1@example.org\"") == true)
  }
}
