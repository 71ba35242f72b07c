// What billing's emails say.

import Base
import HTTP
import TestStore
import Testing
import World

@Suite struct BillingEmailTests {
  private let bed: BillingBed

  init() throws { bed = try BillingBed(hasListener: true) }

  @Test func cancellingNamesTheLastDay() throws {
    try bed.add()
    try bed.choose("basic")
    for when in ["period_end", "period_end", "never"] {
      try bed.ask(.put, "/subscription/ending", #"{"when":"\#(when)"}"#)
    }
    try bed.rest()
    let texts = [
      "EUR 7.99 was paid: Basic, 2027-01-31 to 2027-02-27.\n\n"
        + "Basic renews on 2027-02-28 for EUR 7.99, and then every month until you cancel.\n\n"
        + "You can cancel at any time on your membership page.\n",
      "Your subscription will not renew. The last day on which you can watch is 2027-02-27.\n",
    ]
    #expect(bed.listener.letters.map(\.text) == texts)
  }

  @Test func noEnglishIsLeftInAGermanAccountsEmails() throws {
    for person in 1...3 {
      try bed.add(person, card: person == 1 ? "lapsing" : "good")
      let update = "UPDATE marquee.account_details SET language = 'de' WHERE user_id = \(BillingBed.id(person))"
      #expect(bed.bed.error(update) == "")
      try bed.choose("basic", as: person)
    }
    try bed.adjust(#""kind":"refund","payment":1,"amount":100"#, of: 2)
    try bed.ask(.put, "/subscription/pause", #"{"months":2}"#, as: 2)
    try bed.ask(.put, "/subscription/ending", #"{"when":"period_end"}"#, as: 3)
    try bed.pass(days: 37)
    let words = bed.listener.letters.flatMap { "\($0.subject) \($0.text)".lowercased().split(separator: " ") }
    #expect(Set(bed.listener.letters.map(\.subject)).count == 6)
    #expect(Set(words).isDisjoint(with: ["the", "to", "was", "we", "your", "please"]))
  }
}
