// Who is told of what, and how often.

import Base
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Web
import World

@testable import News

@Suite struct NewsTests {
  private let bed: NewsBed
  private var company: Company { bed.company }

  init() throws {
    bed = try NewsBed()
    try bed.add(1)
  }

  @Test func aFollowerIsToldOnceAtTheRelease() throws {
    bed.release("tides-2", inSeconds: 3600)
    bed.pass()
    #expect(bed.letters.isEmpty)
    bed.pass(hours: 1)
    let letter = try #require(bed.letters.first)
    #expect(letter.subject == "A new episode of Tides" && letter.text.contains("S1:E2, “Part 2”"))
    #expect(letter.text.contains(NewsBed.site + "/title/tides"))
    #expect(try letter.text.contains(#require(letter.unsubscribeURL)))
    company.stop(bed.service)
    _ = bed.node(named: "b")
    bed.pass(hours: 30)
    #expect(bed.recipients == ["1@example.org"])
  }

  @Test func nobodyIsToldWithoutConsent() throws {
    try bed.add(2, agrees: false)
    try bed.add(3)
    try bed.add(4)
    try bed.choose(false, as: 3)
    // A withdrawal whose follows could not be removed.
    try company.cql(
      "INSERT INTO marquee.news_consents (user_id, at, choice) VALUES (\(Company.id(4)), \(company.now), 'withdrawn')")
    #expect(try [1, 2, 3, 4].map(bed.wantsNews) == [true, false, false, false])
    bed.release("tides-2")
    bed.pass()
    #expect(bed.recipients == ["1@example.org"])
  }

  @Test func anAddressThatIsNotConfirmedGetsNothing() throws {
    try company.cql("UPDATE marquee_strong.accounts SET is_confirmed = false WHERE user_id = \(Company.id(1))")
    #expect(try bed.choose(true).json?["needs_confirmation"] == true)
    bed.release("tides-2")
    bed.pass()
    #expect(bed.letters.isEmpty)
  }

  @Test func aProfileHearsOnlyOfWhatItMayWatch() throws {
    try bed.add(2, level: "kids")
    try bed.add(3)
    try company.cql("UPDATE marquee.users SET country = 'DE' WHERE user_id = \(Company.id(3))")
    bed.release("tides-2", rating: "TV-MA")
    try company.license("tides-2", "territories = {'GB'}")
    bed.pass()
    #expect(bed.recipients == ["1@example.org"])
    bed.release("tides-3")
    bed.pass()
    #expect(bed.recipients == ["1@example.org", "2@example.org", "3@example.org"])
    #expect(bed.letters.dropFirst().allSatisfy { $0.text.contains("S1:E3") && !$0.text.contains("S1:E2") })
  }

  @Test func whatAProfileKeepsToItselfOrHasSeenIsNoNews() throws {
    for person in 2...5 { try bed.add(person) }
    let ids = (0...5).map(Company.id)
    try company.cql(
      "INSERT INTO marquee.profile_locks (user_id, profile_id, lock_id) VALUES (\(ids[2]), \(ids[2]), \(ids[0]))")
    try company.cql("DELETE FROM marquee.bookmarks WHERE profile_id = \(ids[3])")
    try company.cql("INSERT INTO marquee.title_marks (profile_id, video_id, thumb) VALUES (\(ids[4]), 'tides', 'down')")
    try bed.watch("tides-2", as: 5)
    bed.release("tides-2")
    bed.pass()
    #expect(bed.recipients == ["1@example.org"])
  }

  @Test func furtherNewsJoinsTheNextDaysEmail() throws {
    bed.add(series: "dunes", name: "Dunes")
    try bed.add(2, watching: ["tides", "dunes"])
    try bed.choose(false)
    bed.release("tides-2")
    bed.pass()
    for id in ["tides-3", "tides-4", "dunes-2"] {
      bed.release(id)
      bed.pass(hours: 7)
    }
    #expect(bed.letters.count == 1)
    bed.pass(hours: 4)
    #expect(bed.letters.count == 2)
    let text = bed.letters.last?.text ?? ""
    #expect(text.contains("Tides has 2 new episodes, from S1:E3.") && text.contains("Dunes has a new episode"))
  }

  @Test(arguments: [true, false])
  func anEpisodeThatIsPostponedOrTakenDownSendsNothing(isAfterItsRelease: Bool) throws {
    // The mail server holds up the news of both.
    bed.failure = MailFailure("down")
    for id in ["tides-2", "tides-3"] { bed.release(id, inSeconds: isAfterItsRelease ? 1 : 600) }
    bed.pass()
    bed.release("tides-2", inSeconds: 86_400)
    try company.license("tides-3", "taken_down_at = 1")
    bed.failure = nil
    bed.pass(hours: 1)
    #expect(bed.letters.isEmpty)
    bed.pass(hours: 24)
    #expect(bed.letters.count == 1 && bed.letters[0].text.contains("has a new episode: S1:E2"))
  }

  @Test func whatCameBeforeTheConsentOrByAnImportIsNoNews() throws {
    try bed.choose(false)
    bed.release("tides-2")
    bed.pass()
    try bed.choose(true)
    bed.pass(hours: 48)
    let midnight = company.now / CivilTime.millisecondsPerDay * CivilTime.millisecondsPerDay
    bed.put("tides-3") { $0.publishedAtMilliseconds = midnight }
    bed.put("tides-4") { $0.liveFromMilliseconds = company.now - 400 * CivilTime.millisecondsPerDay }
    bed.pass()
    #expect(bed.letters.isEmpty)
    bed.release("tides-4")
    bed.pass()
    #expect(bed.letters.count == 1 && bed.letters[0].text.contains("has a new episode: S1:E4"))
  }

  @Test func aMailServerThatWasDownLosesNothingAndABounceIsRecorded() throws {
    for person in 2...20 { try bed.add(person) }
    bed.failure = MailFailure("down")
    bed.release("tides-2")
    bed.pass()
    bed.failure = nil
    bed.pass(hours: 1)
    #expect(bed.recipients == (1...20).map { "\($0)@example.org" }.sorted())
    bed.failure = MailFailure("no mailbox", isPermanent: true)
    bed.release("tides-3", inSeconds: 86_400)
    bed.pass(hours: 25)
    #expect(company.bed.rows("SELECT reason FROM marquee_strong.email_bounces").count == 20)
  }

  @Test func aReminderComesOnceTheTitleCanBePlayed() throws {
    company.add(title: "film") { $0.title = "<b>Film</b> {0}" }
    #expect(try company.ask(.put, "reminders/film").status == 204)
    #expect(try company.ask(.put, "reminders/tides").problem == "already-available")
    try bed.add(2, level: "kids")
    #expect(try company.ask(.put, "reminders/none").status == 404)
    #expect(try company.ask(.put, "reminders/film", as: 2).status == 404)
    #expect(try company.ask(.get, "reminders").json?["video_ids"]?.array == ["film"])
    bed.pass(hours: 1)
    #expect(bed.letters.isEmpty)
    company.shelf.set(rights: nil, isEncoded: true, of: "film")
    bed.pass()
    bed.pass(hours: 30)
    #expect(bed.letters.map(\.subject) == ["<b>Film</b> {0} is here"])
    #expect(try company.ask(.get, "reminders").json?["video_ids"]?.array == [])
  }

  @Test func anEmailIsInTheAccountsLanguage() throws {
    try company.cql("INSERT INTO marquee.account_details (user_id, language) VALUES (\(Company.id(1)), 'de')")
    var series = try #require(company.entry("tides"))
    series.translations["de"] = Title.Translation(title: "Gezeiten", synopsis: nil)
    company.shelf.set(series, as: "tides")
    bed.release("tides-2")
    bed.pass()
    #expect(bed.letters.first?.text.contains("Gezeiten") == true)
  }
}
