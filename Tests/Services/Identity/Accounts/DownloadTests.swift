// How many titles an account's devices keep, and how long.

import AccountRecords
import Base
import Media
import Sessions
import TestWeb
import TestWorld
import Testing
import Titles
import World

@testable import Accounts
@testable import Slots

@Suite struct DownloadTests {
  private let bed: AccountBed
  private let television: SiteAnswer
  private let userID: UUID

  init() throws {
    bed = try AccountBed()
    television = try bed.signUp()
    userID = try #require(television.json?["user_id"]?.string.flatMap(UUID.init))
  }

  private func download(_ video: String, on device: SiteAnswer?) throws -> Download {
    #expect(bed.bed.error("INSERT INTO marquee.encodes (video_id) VALUES ('\(video)')") == "")
    var sessionID: UUID?
    if let device { sessionID = try #require(device.json?["session_id"]?.string.flatMap(UUID.init)) }
    return Download(
      id: bed.site.loop.world.timeUUIDs.next(), sessionID: sessionID, device: "web", videoID: video,
      profileID: UUID(high: 1, low: 1))
  }

  private func keep(_ video: String, on device: SiteAnswer?, limit: Int = 2) throws -> Download {
    let (wish, userID, downloads) = (try download(video, on: device), userID, bed.downloads)
    return try bed.site.loop.run { try await downloads.keep(wish, of: userID, limit: limit) }
  }

  private func listed(_ device: SiteAnswer) throws -> [String] {
    let list = try bed.ask(.get, "/api/v1/downloads", as: device).json?["downloads"]?.array ?? []
    return list.compactMap { $0["video_id"]?.string }.sorted()
  }

  /// Their addresses are good for a day: else a plan's places would do for any number of titles.
  @Test func givingBackMakesNoMoreOfThem() throws {
    for video in ["a", "b"] {
      let id = try keep(video, on: television).id
      #expect(try bed.ask(.delete, "/api/v1/downloads/\(id)", as: television).status == 204)
    }
    for video in ["c", "d"] { _ = try keep(video, on: television) }
    let id = try keep("d", on: television).id
    #expect(try bed.ask(.delete, "/api/v1/downloads/\(id)", as: television).status == 204)
    #expect(throws: DownloadRefusal.self) { try keep("e", on: television) }
    bed.pass(.seconds(86_401))
    _ = try keep("e", on: television)
    #expect(bed.bed.rows("SELECT id FROM marquee_strong.accounts").count == 1 + 1 + 2)
  }

  @Test func signingOutMakesNoMoreOfThemEither() throws {
    for video in ["a", "b"] {
      let phone = try bed.signIn()
      _ = try keep(video, on: phone, limit: 1)
      #expect(try bed.ask(.delete, "/api/v1/sessions", as: phone).status == 204)
    }
    #expect(throws: DownloadRefusal.self) { try keep("c", on: bed.signIn(), limit: 1) }
  }

  @Test(arguments: ["take-down", "sign-out", "removal", "deletion", "day"])
  func itsURLsEndWithIt(cause: String) throws {
    let id = try keep("a", on: television).id
    let checks = StreamChecks(streams: bed.streams, downloads: bed.downloads, clock: bed.site.loop.clock)
    func secondsLeft() throws -> Int64 {
      try bed.site.loop.run { try await checks.check(StreamCheck(streamID: id)).endsAt } - checks.nowSeconds
    }
    #expect(try secondsLeft() == 600)
    switch cause {
    case "take-down": _ = bed.bed.rows("UPDATE marquee_strong.licences SET taken_down_at = 1 WHERE video_id = 'a'")
    case "sign-out": _ = try bed.ask(.delete, "/api/v1/sessions", as: television)
    case "removal": _ = try bed.ask(.delete, "/api/v1/downloads/\(id)", as: television)
    case "deletion":
      var title = Title(id: "a", title: "A")
      title.deletedAtMilliseconds = 1
      bed.shelf.set(title, as: "a")
      bed.shelf.isWhole = true
      bed.pass(.seconds(11))
    default: bed.pass(.seconds(86_400))
    }
    #expect(try secondsLeft() <= 0)
  }

  /// The profile is a teenager's in Britain. It keeps the episodes a and b of the series s.
  private func keepEpisodes() throws -> Download {
    bed.pass(.seconds(1))
    cql("UPDATE marquee.users SET country = 'GB' WHERE user_id = \(userID)")
    set(level: "teen")
    var series = Title(id: "s", title: "S")
    series.rating = "PG-13"
    series.episodes = [
      .init(season: 1, number: 1, id: "a", title: "A"), .init(season: 1, number: 2, id: "b", title: "B"),
    ]
    bed.shelf.set(series, as: "s")
    for id in ["a", "b"] { bed.shelf.set(rights: nil, isEncoded: true, of: id) }
    bed.shelf.isWhole = true
    let first = try keep("a", on: television)
    _ = try keep("b", on: television)
    #expect(try listed(television) == ["a", "b"])
    return first
  }

  private func cql(_ text: String) {
    bed.pass(.milliseconds(1))
    #expect(bed.bed.error(text) == "")
  }

  private func set(level: String) {
    let key = "user_id = \(userID) AND profile_id = \(UUID(high: 1, low: 1))"
    cql("UPDATE marquee.profiles SET maturity_level = '\(level)' WHERE \(key)")
  }

  /// - Parameter terms: CQL.
  private func license(_ id: String, _ terms: String) throws {
    cql("UPDATE marquee_strong.licences SET \(terms) WHERE video_id = '\(id)' AND id = \(UUID(high: 1, low: 1))")
    let rights = try bed.site.loop.run { [bed] in try await bed.strong.read(LicenceTable.rights(of: id)) }
    bed.shelf.set(rights: rights, isEncoded: id != "s", of: id)
  }

  private func episodeForAdults() -> Title {
    var episode = Title(id: "a", title: "A")
    episode.rating = "R"
    return episode
  }

  @Test(arguments: ["rating", "profile", "territory", "plan", "blackout", "series", "purge"])
  func aStricterRuleEndsItAtTheNextList(cause: String) throws {
    _ = try keepEpisodes()
    switch cause {
    case "rating": bed.shelf.set(episodeForAdults(), as: "a")
    case "profile": set(level: "kids")
    case "territory": try license("a", "territories = {'DE'}")
    case "plan": try license("a", "plans = {'premium'}")
    case "blackout": try license("a", "is_blackout = true, territories = {'GB'}")
    case "series": try license("s", "territories = {'DE'}")
    default:
      cql("DELETE FROM marquee.encodes WHERE video_id = 'a'")
      bed.shelf.set(rights: nil, isEncoded: false, of: "a")
    }
    let left = ["profile", "series"].contains(cause) ? [] : ["b"]
    #expect(try listed(television) == left)
    #expect(bed.bed.rows("SELECT kind FROM marquee_strong.accounts").count { $0 == "download" } == left.count)
  }

  @Test(arguments: ["failed read", "stale shelf", "no country"])
  func aDoubtEndsNone(cause: String) throws {
    _ = try keepEpisodes()
    switch cause {
    case "failed read":
      bed.shelf.set(episodeForAdults(), as: "a")
      bed.titles.isDown = true
    case "stale shelf":
      bed.shelf.set(episodeForAdults(), as: "a")
      bed.titles.newer["a"] = Title(id: "a", title: "A")
    default:
      cql("DELETE country FROM marquee.users WHERE user_id = \(userID)")
      try license("a", "territories = {'DE'}")
    }
    #expect(try listed(television) == ["a", "b"])
  }

  @Test func aRefusedRenewalEndsOnlyWhatIsForbiddenAtHome() throws {
    let first = try keepEpisodes()
    try license("a", "territories = {'GB'}")
    for left in [["a", "b"], ["b"]] {
      try bed.site.loop.run { [bed, userID] in try await bed.downloads.endIfForbidden(first, of: userID) }
      #expect(try listed(television) == left)
      // The shelf does not know of it.
      bed.titles.newer["a"] = episodeForAdults()
    }
  }

  @Test func theListShowsAShorterLicence() throws {
    _ = try keepEpisodes()
    let end = bed.site.loop.clock.wallMilliseconds + 86_400_000
    try license("s", "ends_at = \(end)")
    let list = try bed.ask(.get, "/api/v1/downloads", as: television).json?["downloads"]?.array ?? []
    #expect(list.map { $0["expires_at_ms"]?.integer } == [end - 10_000, end - 10_000])
  }

  /// The account's plan has five.
  @Test func aSmallerPlanKeepsTheNewest() throws {
    for video in ["g", "f", "e", "d", "c", "b", "a"] {
      bed.pass(.seconds(1))
      _ = try keep(video, on: television, limit: 15)
    }
    #expect(try listed(television) == ["a", "b", "c", "d", "e"])
  }

  @Test func thePlanHasSoMany() throws {
    let phone = try bed.signIn()
    let first = try keep("a", on: television)
    _ = try keep("b", on: phone)
    do {
      _ = try keep("c", on: phone)
      Issue.record("a third download was let in")
    } catch DownloadRefusal.full(let others) {
      #expect(Set(others.map(\.device)) == ["television", "phone"])
      #expect(DownloadRefusal.full(others).problem.json["downloads"]?.array?.count == 2)
    }
    // The same title there is the same download, on another device another one.
    bed.pass(.seconds(86_400))
    let again = try keep("a", on: television)
    #expect(again.id == first.id && again.expiresMilliseconds == first.expiresMilliseconds + 86_400_000)
    #expect(throws: DownloadRefusal.self) { try keep("a", on: phone) }
    // It is given back from where one is.
    let fresh = try bed.refresh(phone)
    #expect(try bed.ask(.delete, "/api/v1/downloads/\(first.id)", as: fresh).status == 204)
    _ = try keep("c", on: phone)
    #expect(try listed(fresh) == ["b", "c"])
  }

  @Test func itEndsByItself() throws {
    let first = try keep("a", on: television, limit: 1)
    bed.pass(.seconds(30 * 86_400))
    // Clocks differ.
    #expect(throws: DownloadRefusal.self) { try keep("b", on: television, limit: 1) }
    bed.pass(.seconds(10))
    let fresh = try bed.refresh(television)
    #expect(try listed(fresh) == [])
    // Late, and nobody has its place yet.
    #expect(try keep("a", on: television, limit: 1).id == first.id)
    bed.pass(.seconds(31 * 86_400))
    _ = try keep("b", on: television, limit: 1)
    #expect(bed.bed.rows("SELECT kind FROM marquee_strong.accounts").count { $0 == "download" } == 1)
  }

  @Test func aDeviceTakesItsDownloadsAlong() throws {
    let old = try bed.signIn(esn: "PHONE-1")
    let kept = try keep("a", on: old)
    let new = try bed.signIn(esn: "PHONE-1")
    #expect(try listed(television) == ["a"])
    #expect(try keep("a", on: new).id == kept.id)
    #expect(throws: StreamRefusal.signedOut) { try keep("b", on: old) }
    // What another device has is no place for this one.
    let (userID, downloads) = (userID, bed.downloads)
    let other = try download("a", on: television).sessionID
    #expect(throws: DownloadRefusal.gone) {
      try bed.site.loop.run { try await downloads.find(kept.id, of: userID, sessionID: other) }
    }
    let id = new.json?["session_id"]?.string ?? ""
    #expect(try bed.ask(.delete, "/api/v1/sessions/\(id)", as: television).status == 204)
    #expect(try listed(television) == [])
  }

  @Test func aPersonSeesThemAndHasThemDeleted() throws {
    _ = try keep("a", on: television)
    _ = try keep("b", on: nil)
    #expect(try bed.ask(.get, "/api/v1/account/data", as: television).json?["downloads"]?.array?.count == 2)
    let password = #"{"password":"analytical engine"}"#
    #expect(try bed.ask(.post, "/api/v1/account/erasure", as: television, json: password).status == 204)
    #expect(bed.bed.rows("SELECT kind FROM marquee_strong.accounts WHERE kind = 'download' ALLOW FILTERING") == [])
  }

  /// Two nodes, which know nothing of each other's requests.
  @Test func ofManyWhoRaceNoMoreThanThePlanHasAreLetIn() throws {
    let world = bed.site.loop.world
    let nodes = [
      bed.downloads,
      Downloads(
        store: bed.anotherStore(), session: bed.available, rules: bed.downloadRules, clock: world.clock),
    ]
    let userID = userID
    let answers = try (0..<20).map { number in
      let (node, wish) = (nodes[number % 2], try download("title \(number)", on: television))
      return world.start { try await node.keep(wish, of: userID, limit: 3) }
    }
    bed.site.loop.drain()
    let kept = answers.compactMap { try? $0.get() }
    #expect(kept.count == 3)
    #expect(try listed(television) == kept.map(\.videoID).sorted())
  }
}
