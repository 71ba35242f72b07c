// Email addresses and passwords as keyboards send them, also beside nodes of the previous release.

import Access
import Base
import Crypto
import TestStore
import TestWeb
import Testing

@testable import Accounts

private let composed = "tr\u{E8}s long pass\u{E9}"
private let decomposed = "tre\u{300}s long passe\u{301}"
private let mixed = "tr\u{E8}s long passe\u{301}"

@Suite struct SignInFormTests {
  private let bed: AccountBed

  init() throws { bed = try AccountBed() }

  private func signUp(password: String) throws -> SiteAnswer {
    try bed.site.ask(
      .post, "/api/v1/accounts", token: "", json: #"{"email":"ada@example.org","password":"\#(password)"}"#)
  }

  /// The previous release hashes the bytes as typed.
  private func setOnAnOlderNode(_ password: String, of account: SiteAnswer) throws {
    let parameters = try #require(ScryptParameters(cost: 16, blockSize: 1, parallelism: 1))
    let salt = [UInt8](repeating: 7, count: StoredPassword.saltBytes)
    let stored = try #require(StoredPassword(password: Array(password.utf8), salt: salt, parameters: parameters))
    let userID = try #require(account.json?["user_id"]?.string)
    let update =
      "UPDATE marquee_strong.accounts SET password = '\(stored.text)' WHERE user_id = \(userID) IF password != ''"
    #expect(bed.bed.error(update) == "")
  }

  @Test func aMailboxHasOneAccountHoweverItIsTyped() throws {
    let account = try bed.signUp(" Ada@M\u{FC}ller.example ")
    #expect(bed.bed.rows("SELECT email FROM marquee.users") == ["ada@xn--mller-kva.example"])
    for address in [
      "ada@xn--mller-kva.example", "ada@XN--MLLER-KVA.example", "ada@mu\u{308}ller.example", "ADA@MÜLLER.EXAMPLE",
      "ａｄａ＠ｍüｌｌｅｒ。ｅｘａｍｐｌｅ", "\u{A0}ada@müller.example\u{3000}", "\u{200E}ada@müller.example\\r\\n",
    ] {
      #expect(try bed.signUp(address).problem == "email", "\(address)")
      #expect(try bed.signIn("analytical engine", address).json?["user_id"] == account.json?["user_id"], "\(address)")
    }
    #expect(try bed.signUp("ada@muller.example").status == 201)
    #expect(try bed.signIn().status == 403)
  }

  @Test func asciiAddressesKeepTheirStoredForm() {
    for address in ["o'a+tv@example.org", "a@under_score.example", "a@xn--0.example", "a@ab--c.example"] {
      #expect(EmailAddress(address)?.text == address)
    }
  }

  @Test func whatIsNoAddressIsRefused() {
    let long = "a@" + String(repeating: "\u{FDFA}", count: 300) + ".example"
    for address in [" ", "josé@example.org", "straße@example.org", "a@ü x.example", "a@ü", "a＠b@ü.example", long] {
      #expect(EmailAddress(address) == nil, "\(address)")
    }
  }

  @Test(arguments: Array([composed, decomposed, mixed, " \(decomposed) "].enumerated()))
  func aPasswordIsTakenInEveryForm(_: Int, password: String) throws {
    #expect(try signUp(password: password).status == 201)
    for typed in [composed, decomposed, mixed, composed + " ", "\u{3000}" + mixed, "tr\u{E8}s\u{A0}long pass\u{E9}"] {
      #expect(try bed.signIn(typed).status == 201, "\(Array(typed.utf8))")
    }
    for wrong in ["tres long passe", composed.uppercased(), "tr\u{E8}slong pass\u{E9}", "   "] {
      #expect(try bed.signIn(wrong).status == 403, "\(wrong)")
    }
    // What a node of the previous release does.
    let stored = try StoredPassword(try #require(bed.bed.rows("SELECT password FROM marquee_strong.accounts").first))
    #expect(stored.matches(Array(password.utf8)) && !stored.matches(Array("tres long passe".utf8)))
  }

  @Test func passwordsOfThePreviousReleaseKeepWorking() throws {
    let account = try signUp(password: "first of all ")
    for (set, others) in [
      (composed, [decomposed, composed + " "]), (decomposed, [composed, " " + mixed]), (mixed, [mixed + " "]),
      (" spaces around ", []), ("        ", []), ("no\u{A0}break here", []),
    ] {
      try setOnAnOlderNode(set, of: account)
      for typed in [set] + others { #expect(try bed.signIn(typed).status == 201, "\(Array(typed.utf8))") }
      #expect(try bed.signIn("first of all").status == 403)
    }
  }

  @Test func allFormsOfAPasswordAreOneAttempt() throws {
    _ = try signUp(password: composed)
    for _ in 0..<5 { #expect(try bed.signIn(" wr\u{F3}ng gue\u{301}ss ").status == 403) }
    #expect(try bed.signIn(decomposed).status == 429)
  }

  @Test func spacesAndAccentsDoNotMakeAPasswordLongEnough() throws {
    for short in ["a       ", String(repeating: "e\u{301}", count: 4), " ada@example.org "] {
      #expect(try signUp(password: short).json?["pointer"]?.string == "/password", "\(short)")
    }
  }
}
